package engine

import (
	"fmt"
	"sync"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
)

// propertyExclusion is the property that no lock has two holders and no election has two
// leaders.
const propertyExclusion = "mutual-exclusion"

// exclusion verifies mutual exclusion among the threads of one load generator in one
// phase. Threads release a lock as soon as they have it, so two simultaneous holders would
// rarely be observed. The check therefore also compares fencing tokens, which reveal a
// thread that has overtaken another in the queue.
//
// A nil *exclusion checks nothing.
type exclusion struct {
	mu        sync.Mutex
	locks     map[string]holder
	checked   int64
	violation string // the first violation
	failed    bool   // a request failed, but may still have released a lock later
}

// holder is the thread that acquired a lock last.
type holder struct {
	thread int
	token  int64
	holds  bool
}

// acquired records that the store has granted a lock to a thread.
func (x *exclusion) acquired(prefix string, thread int, token int64) {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.checked++
	switch last := x.locks[prefix]; {
	case x.violation != "":
	case last.holds:
		x.violation = fmt.Sprintf("thread %d acquired %s while thread %d held it", thread, prefix, last.thread)
	case token < last.token:
		x.violation = fmt.Sprintf("thread %d acquired %s with fencing token %d after thread %d had held it with token %d",
			thread, prefix, token, last.thread, last.token)
	}
	x.locks[prefix] = holder{thread, token, true}
}

// releasing records that a thread is about to ask the store to release a lock.
func (x *exclusion) releasing(prefix string) {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	last := x.locks[prefix]
	last.holds = false
	x.locks[prefix] = last
}

// releaseFailed records a release whose outcome is unknown.
func (x *exclusion) releaseFailed() {
	if x == nil {
		return
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.failed = true
}

// verdict returns the result for the phase. If a holder's session expires, the holder
// loses its lock without knowing. That does not count as a violation by the store.
func (x *exclusion) verdict(sessionsExpired, allThreads bool) record.Verdict {
	x.mu.Lock()
	defer x.mu.Unlock()
	v := record.Verdict{Property: propertyExclusion, Result: record.Held, Checked: x.checked}
	switch {
	case x.violation != "" && (sessionsExpired || x.failed):
		v.Result, v.Detail = record.Undecided, x.violation+", which an expired session or a failed release may explain"
	case x.violation != "":
		v.Result, v.Detail = record.Violated, x.violation
	case x.checked == 0:
		v.Result, v.Detail = record.Undecided, "no lock or leadership was acquired"
	case allThreads:
		v.Detail = fmt.Sprintf("none of %d acquisitions overlapped with another", x.checked)
	default:
		v.Detail = fmt.Sprintf("the first load generator's %d acquisitions did not overlap with each other", x.checked)
	}
	return v
}

// verifyExclusion sends the mutual exclusion verdict for the phase that has just ended.
func (e *engine) verifyExclusion(index int) error {
	if len(e.workers) == 0 || e.workers[0].meeting.exclusion == nil {
		return nil
	}
	return e.outbox.Put(protocol.Verdict(index, e.workers[0].meeting.exclusion.verdict(e.incidents.expired(), len(e.workers) == e.Threads)))
}
