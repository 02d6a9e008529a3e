package engine

import (
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
)

// propertyExclusion is the property that no lock has two holders and no election has two
// leaders.
const propertyExclusion = "mutual-exclusion"

// exclusion verifies mutual exclusion among the threads of one load generator in one
// phase. Without `hold`, two simultaneous holders would rarely be observed. The check therefore
// also compares fencing tokens, which reveal a thread that has overtaken another in the queue.
//
// A lock lasts only as long as its holder's session, and the holder learns of the loss when it
// releases the lock. Two holders are therefore judged once both have released.
//
// A nil *exclusion checks nothing.
type exclusion struct {
	mu      sync.Mutex
	locks   map[string]holder
	pending map[int][]*overlap // by thread, the overlaps that wait for its release
	checked int64

	violation string // the first overlap of two holders whose releases succeeded
	unknown   string // the first overlap in which a release has an unknown outcome
	lost      string // the first overlap in which a holder found its lock gone
	losses    int    // the number of such overlaps
}

// holder is the thread that acquired a lock last.
type holder struct {
	thread int
	token  int64
	state  tenure
}

// tenure is what is known about a holder. Of two final states, the greater explains an overlap better.
type tenure uint8

const (
	tenureNone tenure = iota
	tenureHolding
	tenureReleasing
	tenureKept    // the release succeeded, so the session had lasted
	tenureUnknown // the release failed
	tenureLost    // the release found the lock gone
)

// overlap is a pair of acquisitions that contradict each other if both sessions lasted.
type overlap struct {
	text    string
	waiting int    // the holders that have not released yet
	outcome tenure // the greatest state of the others
}

func newExclusion() *exclusion {
	return &exclusion{locks: map[string]holder{}, pending: map[int][]*overlap{}}
}

// acquired records that the store has granted a lock to a thread.
func (e *exclusion) acquired(prefix string, thread int, token int64) {
	if e == nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.checked++
	last := e.locks[prefix]
	e.locks[prefix] = holder{thread, token, tenureHolding}
	var text string
	switch {
	case last.state == tenureHolding:
		text = fmt.Sprintf("thread %d acquired %s while thread %d held it", thread, prefix, last.thread)
	case token < last.token:
		text = fmt.Sprintf("thread %d acquired %s with fencing token %d after thread %d had held it with token %d",
			thread, prefix, token, last.thread, last.token)
	default:
		return
	}
	o := &overlap{text: text, waiting: 1, outcome: last.state}
	e.pending[thread] = append(e.pending[thread], o)
	if last.state < tenureKept {
		o.waiting++
		e.pending[last.thread] = append(e.pending[last.thread], o)
	}
}

// releasing records that a thread is about to ask the store to release a lock.
func (e *exclusion) releasing(prefix string, thread int) {
	if e == nil {
		return
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.advance(prefix, thread, tenureReleasing)
}

// released records the store's answer to a release. `err` must be nil only if the store has confirmed that
// the thread still had the lock, and so not after a retry that found the lock gone.
func (e *exclusion) released(prefix string, thread int, err error) {
	if e == nil {
		return
	}
	state := tenureUnknown
	if err == nil {
		state = tenureKept
	} else if driver.Classify(err) == sample.NotFound {
		state = tenureLost
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.advance(prefix, thread, state)
	for _, o := range e.pending[thread] {
		o.outcome = max(o.outcome, state)
		o.waiting--
		if o.waiting == 0 {
			e.settle(o)
		}
	}
	delete(e.pending, thread)
}

// advance changes the state of a lock's holder, unless another thread has acquired the lock since.
func (e *exclusion) advance(prefix string, thread int, state tenure) {
	last := e.locks[prefix]
	if last.thread == thread {
		last.state = state
		e.locks[prefix] = last
	}
}

// settle files an overlap whose holders have both released.
func (e *exclusion) settle(o *overlap) {
	first := &e.unknown
	if o.outcome == tenureKept {
		first = &e.violation
	}
	if o.outcome == tenureLost {
		first = &e.lost
		e.losses++
	}
	if *first == "" {
		*first = o.text
	}
}

// verdict returns the result for the phase.
func (e *exclusion) verdict(sessionsExpired, allThreads bool) record.Verdict {
	e.mu.Lock()
	defer e.mu.Unlock()
	v := record.Verdict{Property: propertyExclusion, Result: record.Undecided, Checked: e.checked}
	switch {
	case e.violation != "":
		v.Result, v.Detail = record.Violated, e.violation
	case e.unknown != "":
		v.Detail = e.unknown + ", and a failed release leaves open whether both sessions had lasted"
	case e.lost != "" && !sessionsExpired:
		v.Detail = e.lost + ", and one of them found its lock gone, although the driver reported no expired session"
	case len(e.pending) > 0:
		v.Detail = "two threads acquired one lock, and the phase ended before both had released it"
	case e.checked == 0:
		v.Detail = "no lock or leadership was acquired"
	case allThreads:
		v.Result = record.Held
		v.Detail = fmt.Sprintf("none of %d acquisitions overlapped with another", e.checked)
	default:
		v.Result = record.Held
		v.Detail = fmt.Sprintf("the first load generator's %d acquisitions did not overlap with each other", e.checked)
	}
	if v.Result == record.Held && e.losses > 0 {
		v.Detail += fmt.Sprintf(" while both sessions lasted; %d followed an expired session", e.losses)
	}
	return v
}

// verifyExclusion sends the mutual exclusion verdict for the phase that has just ended.
func (e *engine) verifyExclusion(index int) error {
	if len(e.workers) == 0 || e.workers[0].meeting == nil || e.workers[0].meeting.exclusion == nil {
		return nil
	}
	return e.outbox.Put(protocol.Verdict(index, e.workers[0].meeting.exclusion.verdict(e.incidents.expired(), len(e.workers) == e.Threads)))
}
