// Package journal records the outcome of every write of a thread. From the journals of all
// threads it derives the state that each key must have in the store.
//
// A thread's operations depend only on the seed, so a journal holds no keys or values. It
// stores the number of operations and their run-length encoded outcomes, and replays the
// generator for the rest. Recording allocates nothing. The package does no I/O.
package journal

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// Outcome is what a client knows about a write.
type Outcome uint8

// The outcomes.
const (
	Acknowledged Outcome = iota
	Rejected             // it had no effect
	Uncertain            // it may have taken effect, or may still do so
	forgotten            // the journal was full

	outcomeBits = 2
)

// Run holds the inputs that determine a run's operations.
type Run struct {
	Load    *load.Load
	Seed    uint64
	Threads int
	Prefix  string
	Limits  Limits
}

// Of returns the run as the threads of one group execute it.
func (r Run) Of(g load.Group) Run {
	r.Load = r.Load.Of(g)
	return r
}

// Sharing groups the journals by the set of shared keys that their threads use. It omits
// the sets that only one thread uses.
func (r Run) Sharing(journals []*Journal) (sets [][]*Journal) {
	for _, threads := range r.keySets(len(journals)) {
		var set []*Journal
		for _, thread := range threads {
			set = append(set, journals[thread])
		}
		if len(set) > 1 {
			sets = append(sets, set)
		}
	}
	return sets
}

// keySets partitions the first n threads by the keys that they use. A thread without shared
// keys is alone in its set.
func (r Run) keySets(n int) (sets [][]int) {
	groups, shared := r.Load.Members(r.Threads), map[string]int{}
	for _, m := range groups {
		for thread := m.First; thread < min(m.First+m.Threads, n); thread++ {
			i, known := shared[m.Owner]
			if !known || m.Keys.Space != load.SpaceShared {
				i, sets = len(sets), append(sets, nil)
			}
			if m.Keys.Space == load.SpaceShared {
				shared[m.Owner] = i
			}
			sets[i] = append(sets[i], thread)
		}
	}
	return sets
}

// tracks reports whether the writes of a stage are verified. With per-thread keys, a
// warm-up uses separate keys that no later phase touches, so it is not verified.
func (r Run) tracks(stage load.Stage) bool {
	return !r.Load.Phases[stage.Of].Warmup || r.Load.Keys.Space == load.SpaceShared
}

// Journal is the record of one thread. It is not safe for concurrent use. Its fields are
// exported for encoding/gob.
type Journal struct {
	Ops []int64 // operations executed, by stage

	// Outcomes is run-length encoded: it has one varint for each finished streak of writes
	// with the same outcome. Last and Length describe the current streak. Once Full is
	// set, further outcomes are not recorded.
	Outcomes []byte
	Last     Outcome
	Length   uint64
	Full     bool

	Adds     bool // the thread has keys that no other thread writes
	Timings  Timings
	Sequence Sequence

	stage   int
	tracked bool
	tracks  []bool // by stage
	shared  int64  // number of shared keys
}

// New returns an empty journal for one thread of a run. If the load has groups, pass the
// run that [Run.Of] returns for the thread's group.
func New(r Run) *Journal {
	const minSize = 64 // minimum size in bytes or entries, however many threads there are
	share := func(limit int) int { return max(limit/r.Threads, minSize) }
	j := &Journal{Outcomes: make([]byte, 0, share(r.Limits.Outcomes)), shared: int64(r.Load.Keys.Count)}
	for _, stage := range r.Load.Stages() {
		j.Ops, j.tracks = append(j.Ops, 0), append(j.tracks, r.tracks(stage))
	}
	ops := r.Load.Ops()
	if slices.ContainsFunc(ops, sample.Op.Numbered) {
		j.Sequence.Deltas = make([]byte, 0, share(r.Limits.Numbers))
	}
	if r.Threads > 1 && j.shared > 0 && slices.ContainsFunc(ops, overwrites) {
		j.Timings = newTimings(min(r.Load.Keys.Count, share(r.Limits.Timings)))
	}
	return j
}

func overwrites(op sample.Op) bool { return op.Effect() == sample.EffectWrite }

// Begin starts a stage.
func (j *Journal) Begin(stage int) { j.stage, j.tracked = stage, j.tracks[stage] }

// Record adds the operation that g generated last. It must be called exactly once per
// operation. If the operation creates a sequential key, `created` is the key that the
// store returned.
func (j *Journal) Record(g *load.Generator, op sample.Op, outcome Outcome, start, end time.Duration, created string) {
	j.Ops[j.stage]++
	if !j.tracked || op.Effect() == sample.EffectNone {
		return
	}
	j.Adds = j.Adds || g.Adds()
	j.extend(outcome)
	switch {
	case outcome != Acknowledged || j.Full:
	case op.Numbered():
		j.Sequence.add(g.Key(), created)
	case j.Timings.Slots == nil || !overwrites(op):
	case op.Several():
		for i, key := range g.Keys() {
			if overwrites(g.Step(op, i)) {
				j.time(key, start, end)
			}
		}
	default:
		j.time(g.Key(), start, end)
	}
}

func (j *Journal) time(key []byte, start, end time.Duration) {
	if number := numberOf(key); number < j.shared {
		j.Timings.put(number, start, end)
	}
}

// extend appends an outcome.
func (j *Journal) extend(outcome Outcome) {
	switch {
	case j.Full:
	case outcome == j.Last:
		j.Length++
	case !hasRoom(j.Outcomes):
		j.Full = true
	default:
		j.Outcomes = binary.AppendUvarint(j.Outcomes, j.Length<<outcomeBits|uint64(j.Last))
		j.Last, j.Length = outcome, 1
	}
}

// hasRoom reports whether a varint can be appended without allocating.
func hasRoom(log []byte) bool { return cap(log)-len(log) >= binary.MaxVarintLen64 }

// outcomes returns a function that yields the outcome of each write in turn.
func (j *Journal) outcomes() (next func() Outcome) {
	log, open := j.Outcomes, j.Length
	var run, left uint64
	return func() Outcome {
		for left == 0 && len(log) > 0 {
			var size int
			run, size = binary.Uvarint(log)
			log, left = log[size:], run>>outcomeBits
		}
		switch {
		case left > 0:
			left--
			return Outcome(run & (1<<outcomeBits - 1))
		case open > 0:
			open--
			return j.Last
		}
		return forgotten
	}
}

// numberOf returns the number that a key's name ends with.
func numberOf(key []byte) (number int64) {
	for i, unit := len(key)-1, int64(1); key[i] != '/'; i, unit = i-1, unit*10 {
		number += int64(key[i]-'0') * unit
	}
	return number
}
