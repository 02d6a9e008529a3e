package load

import (
	"cmp"
	"math"
	"math/bits"
	"sort"
	"time"
)

// staircase is a ramp from one value to another, inclusive, in equal steps over a
// duration.
type staircase struct {
	from, to float64
	steps    int // 1 means that the value stays at `from`
	over     time.Duration
}

// at returns the index of the step in effect at the given time.
func (s staircase) at(at time.Duration) int {
	if s.steps == 1 || at <= 0 {
		return 0
	}
	if at >= s.over {
		return s.steps - 1
	}
	hi, lo := bits.Mul64(uint64(at), uint64(s.steps))
	step, _ := bits.Div64(hi, lo, uint64(s.over))
	return int(step)
}

// begins returns the start time of a step. For step == s.steps it returns the end of the
// ramp.
func (s staircase) begins(step int) time.Duration {
	hi, lo := bits.Mul64(uint64(step), uint64(s.over))
	at, remainder := bits.Div64(hi, lo, uint64(s.steps))
	if remainder > 0 {
		at++
	}
	return time.Duration(at)
}

func (s staircase) level(step int) float64 {
	if s.steps == 1 {
		return s.from
	}
	return s.from + (s.to-s.from)*float64(step)/float64(s.steps-1)
}

// active returns the ramp of active threads over the phase.
func (p Phase) active(threads int) staircase {
	from := threads
	if p.Active > 0 {
		from = min(p.Active, threads)
	}
	to := from
	if p.ActiveTo > 0 {
		to = min(p.ActiveTo, threads)
	}
	steps := 1
	if from != to {
		steps = cmp.Or(p.Steps, max(from, to)-min(from, to)+1)
	}
	return staircase{float64(from), float64(to), steps, p.For}
}

func (s staircase) threads(step int) int { return int(math.Round(s.level(step))) }

// Activity returns the interval [from, to) in which a thread is active, relative to the
// phase start. The result `ok` is false if the thread is never active. If the phase is not
// timed, `to` is the maximum duration.
func (p Phase) Activity(thread, threads int) (from, to time.Duration, ok bool) {
	s := p.active(threads)
	end := cmp.Or(p.UntilRecovered, p.For, math.MaxInt64)
	first, last := s.threads(0), s.threads(s.steps-1)
	if thread >= max(first, last) {
		return 0, 0, false
	}
	switch {
	case thread >= first:
		from = s.begins(sort.Search(s.steps, func(step int) bool { return s.threads(step) > thread }))
	case thread >= last:
		end = s.begins(sort.Search(s.steps, func(step int) bool { return s.threads(step) <= thread }))
	}
	return from, end, true
}
