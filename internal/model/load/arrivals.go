package load

import (
	"math"
	"math/rand/v2"
	"time"
)

// Arrivals generates the intended start times of one thread's operations in an open loop.
// The same seed gives the same times. Next does not allocate. Arrivals is not safe for
// concurrent use.
//
// Constant arrivals form one sequence for all threads. The k-th arrival occurs when the
// integral of the rate reaches k, and the active threads take the arrivals round-robin.
//
// Poisson arrivals are generated per thread. Each thread has an equal part of the rate, so
// together the threads form a Poisson process with the full rate. A thread's next arrival
// occurs when the integral of its rate reaches the next point of a Poisson process of rate
// 1. See E. Çinlar, "Introduction to Stochastic Processes" (1975), chapter 4.
type Arrivals struct {
	thread    int
	perThread bool
	poisson   bool
	random    *rand.Rand
	shared    *Schedule // if set, it supplies the arrivals

	rates  staircase
	smooth bool // the rate changes linearly, not in steps
	active staircase
	over   time.Duration // when the phase ends

	segment
	number int64   // constant: index of this thread's next arrival in the common sequence
	due    float64 // Poisson: integral of the thread's rate at its next arrival
}

// segment is a part of a phase between two step changes of the rate or the thread count.
// For constant arrivals, its rate is the total of all threads. For Poisson arrivals, its
// rate is that of one thread.
type segment struct {
	begin, end  time.Duration
	threads     int
	rate, slope float64 // arrivals per second, and the change of that rate per second
	before      float64 // integral of the rate at the start of the segment
	after       float64 // integral of the rate at the end of the segment
}

// NewArrivals returns the arrivals of one thread in an open-loop phase. The argument
// `index` is the phase's position in the load. For a rate search, pass one rate at a time:
// see Phase.At.
func NewArrivals(p Phase, seed uint64, index, thread, threads int) *Arrivals {
	a := &Arrivals{
		thread:    thread,
		perThread: p.Per == PerThread,
		poisson:   p.Arrivals == ProcessPoisson,
		random:    rand.New(rand.NewPCG(seed, 1<<63|uint64(thread)<<16|uint64(index+1))),
		rates:     staircase{p.Rate, p.RateTo, max(p.Steps, 1), p.For},
		smooth:    p.RateTo > 0 && p.Steps == 0,
		active:    p.active(threads),
		over:      p.Longest(),
	}
	if p.RateTo == 0 {
		a.rates.steps = 1
	}
	if a.over == 0 {
		a.over = math.MaxInt64
	}
	a.due = a.random.ExpFloat64()
	a.enter(0)
	return a
}

// Next returns the next intended start, relative to the phase start. It returns false if
// the phase ends first.
func (a *Arrivals) Next() (time.Duration, bool) {
	for {
		if at, ok := a.nextInSegment(); ok {
			return at, true
		}
		if a.end >= a.over {
			return 0, false
		}
		a.enter(a.end)
	}
}

// nextInSegment returns the thread's next arrival if it falls in the current segment.
func (a *Arrivals) nextInSegment() (time.Duration, bool) {
	if a.shared != nil {
		return a.shared.claim(&a.segment)
	}
	due := float64(a.number)
	if a.poisson {
		due = a.due
	}
	if a.thread >= a.threads || due >= a.after {
		return 0, false
	}
	if a.poisson {
		a.due += a.random.ExpFloat64()
	} else {
		a.number += int64(a.threads)
	}
	return a.reach(due), true
}

// enter moves to the segment that starts at the given time.
func (a *Arrivals) enter(begin time.Duration) {
	rateStep, activeStep := a.rates.at(begin), a.active.at(begin)
	s := segment{begin: begin, end: a.over, threads: a.active.threads(activeStep), before: a.after}
	if rateStep < a.rates.steps-1 {
		s.end = min(s.end, a.rates.begins(rateStep+1))
	}
	if activeStep < a.active.steps-1 {
		s.end = min(s.end, a.active.begins(activeStep+1))
	}
	s.rate = a.rates.level(rateStep)
	if a.smooth {
		s.slope = (a.rates.to - a.rates.from) / a.over.Seconds()
		s.rate += s.slope * begin.Seconds()
	}
	if part := a.part(s.threads); part != 1 {
		s.rate *= part
		s.slope *= part
	}
	seconds := (s.end - s.begin).Seconds()
	s.after = s.before + seconds*(s.rate+s.slope*seconds/2)
	a.segment = s
	first := int64(math.Ceil(s.before))
	a.number = first + int64(mod(a.thread-int(first%int64(s.threads)), s.threads))
}

// part returns the factor that converts the configured rate to the segment's rate.
func (a *Arrivals) part(threads int) float64 {
	switch {
	case a.poisson && a.thread >= threads:
		return 0
	case a.poisson && !a.perThread:
		return 1 / float64(threads)
	case !a.poisson && a.perThread:
		return float64(threads)
	}
	return 1
}

// reach returns the time at which the integral of the rate reaches the given number.
func (s *segment) reach(number float64) time.Duration {
	more := number - s.before
	seconds := more / s.rate
	if s.slope != 0 {
		seconds = 2 * more / (s.rate + math.Sqrt(s.rate*s.rate+2*s.slope*more))
	}
	return min(s.begin+time.Duration(math.Round(seconds*1e9)), s.end-1)
}

func mod(a, n int) int { return (a%n + n) % n }
