package recovery

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Stall is the longest time that a thread waited for a write during a maintenance operation.
type Stall struct {
	Longest time.Duration // 0 if no write ended after the operation began
	Unended bool          // a thread was still waiting when the phase ended
}

// wait is the time from the intended start of a write until the store answered it. If the write
// timed out or no node could serve it, the wait continues with the thread's next write.
type wait struct {
	from, to int64
	open     bool // there was no answer yet
}

// Stalls returns the stall of each maintenance operation of a phase. A wait counts from the
// injection at the earliest, and to its own end. If the operation was so brief that no write was
// due during it, the next write stands in.
func Stalls(operations []record.Fault, all Samples) ([]Stall, error) {
	stalls := make([]Stall, len(operations))
	next := make([]wait, len(operations)) // the first wait after each operation
	take := func(w wait) {
		for i, f := range operations {
			from, to := int64(f.Injected), int64(f.Undone)
			if to == 0 {
				to = math.MaxInt64
			}
			switch {
			case w.to <= from:
			case w.from <= to:
				stalls[i].Longest = max(stalls[i].Longest, time.Duration(w.to-max(w.from, from)))
				stalls[i].Unended = stalls[i].Unended || w.open
			case next[i].to == 0 || w.from < next[i].from || w.from == next[i].from && w.to > next[i].to:
				next[i] = w
			}
		}
	}
	threads := map[int]wait{}
	err := all(func(thread int, chunk []sample.Sample) {
		w := threads[thread]
		for i := range chunk {
			s := &chunk[i]
			if !writes[s.Op] {
				continue
			}
			unanswered := s.Status == sample.Timeout || s.Status == sample.Unavailable
			switch {
			case !w.open:
				w.from = s.Intended
			case !unanswered && s.Intended > w.to: // the time until this write was due says nothing about the store
				take(wait{from: w.from, to: w.to + s.End() - s.Intended})
				w.from = s.Intended
			}
			w.to, w.open = s.End(), unanswered
			if !w.open {
				take(w)
			}
		}
		threads[thread] = w
	})
	if err != nil {
		return nil, err
	}
	for _, w := range threads {
		if w.open {
			take(w)
		}
	}
	for i, w := range next {
		if stalls[i].Longest == 0 {
			stalls[i] = Stall{time.Duration(w.to - w.from), w.open}
		}
	}
	return stalls, nil
}
