package load

import (
	"math"
	"math/rand/v2"
	"sync/atomic"
	"time"
)

// Schedule is the one sequence of arrivals that the threads of a pooled group share in a phase. A
// thread that becomes idle claims the earliest unclaimed arrival, so an operation starts late only
// if all threads are busy. The times depend on the seed alone. Claiming takes no lock.
type Schedule struct {
	phase Phase
	seed  uint64
	gap   float64 // mean growth of the rate's integral from one arrival to the next

	// next holds the bits of the rate's integral at the earliest unclaimed arrival. It also seeds
	// the following gap, so that one word is the whole state.
	next atomic.Uint64
}

// NewSchedule returns the schedule of the phase with the given index, for `local` of a group's
// threads, starting at `first`. They get their part of the rate.
func NewSchedule(p Phase, seed uint64, index, first, local, threads int) *Schedule {
	s := &Schedule{
		phase: p,
		seed:  rand.NewPCG(seed, uint64(first)<<16|uint64(index+1)).Uint64(),
		gap:   float64(threads) / float64(local),
	}
	start := float64(first) / float64(local)
	if p.Arrivals == ProcessPoisson {
		start = s.after(0)
	}
	s.next.Store(math.Float64bits(start))
	return s
}

// Arrivals returns one thread's view of the schedule. Each arrival goes to exactly one view.
func (s *Schedule) Arrivals() *Arrivals {
	a := NewArrivals(s.phase, 0, 0, 0, 1)
	a.shared = s
	return a
}

// after returns the rate's integral at the arrival that follows the one at `due`.
func (s *Schedule) after(due float64) float64 {
	if s.phase.Arrivals != ProcessPoisson {
		return due + s.gap
	}
	var source rand.PCG
	source.Seed(s.seed, math.Float64bits(due))
	uniform := float64(source.Uint64()>>11+1) / (1 << 53)
	// A gap that is lost in rounding would repeat forever.
	return max(due-s.gap*math.Log(uniform), math.Nextafter(due, math.Inf(1)))
}

// claim takes the earliest unclaimed arrival if it falls in a segment.
func (s *Schedule) claim(in *segment) (time.Duration, bool) {
	for {
		bits := s.next.Load()
		due := math.Float64frombits(bits)
		if due >= in.after {
			return 0, false
		}
		if s.next.CompareAndSwap(bits, math.Float64bits(s.after(due))) {
			return in.reach(due), true
		}
	}
}
