package archive

import (
	"math/bits"
	"time"
)

// presence is a bitmap of the times at which a phase had operations in flight, with one
// bit per presenceStep since the run start. Threads can be added in any order.
type presence struct {
	marks []uint64
	last  int64 // the step that was marked last
	over  bool  // the run is too long for the bitmap
}

const (
	presenceStep = int64(10 * time.Millisecond)
	maxPresence  = 1 << 23 // in steps; about 23 hours
)

// mark records an operation that was in flight from start to end.
func (p *presence) mark(start, end int64) {
	from, to := max(start, 0)/presenceStep, end/presenceStep
	if from == to && to == p.last && len(p.marks) > 0 {
		return
	}
	if to >= maxPresence {
		p.over = true
		return
	}
	for int64(len(p.marks)) <= to/64 {
		p.marks = append(p.marks, 0)
	}
	for word := from / 64; word <= to/64; word++ {
		steps := ^uint64(0)
		if word == from/64 {
			steps <<= from % 64
		}
		if word == to/64 {
			steps &= ^uint64(0) >> (63 - to%64)
		}
		p.marks[word] |= steps
	}
	p.last = to
}

// idle returns the longest gap in which no operation was in flight, rounded to whole
// steps. It considers the time between `from` and the last operation. It returns 0 if
// there was no gap or the bitmap overflowed.
func (p *presence) idle(from time.Duration) time.Duration {
	if p.over {
		return 0
	}
	longest, free := int64(0), from.Nanoseconds()/presenceStep+1
	for i, word := range p.marks {
		for ; word != 0; word &= word - 1 {
			step := int64(i*64 + bits.TrailingZeros64(word))
			longest = max(longest, step-free)
			free = max(free, step+1)
		}
	}
	return time.Duration(longest * presenceStep)
}
