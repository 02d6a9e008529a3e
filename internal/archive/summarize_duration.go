package archive

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
)

// This file has the durations by which the counts of a summary are divided.

func (p *phaseTotals) start() int64 {
	if p.Begun {
		return min(p.first, int64(p.Started))
	}
	return p.first
}

func (p *phaseTotals) secondsUntil(end int64) float64 { return float64(max(end-p.start(), 1)) / 1e9 }

// secondsOfGroup returns the time that a client group's rates cover. The planned duration is its lower bound,
// because a group with a low rate may send its last request long before the phase ends.
func (p *phaseTotals) secondsOfGroup(index int) float64 {
	g := p.Groups[index]
	if !g.OwnTime {
		return p.secondsUntil(p.last)
	}
	planned := min(p.start()+int64(g.Planned), p.last)
	return p.secondsUntil(max(p.groups[index].last, planned))
}

// secondsOfOp returns the time over which an operation's throughput is the sum of those of its client groups.
func (p *phaseTotals) secondsOfOp(op sample.Op) float64 {
	var times []float64
	var ops, throughput float64
	for i, g := range p.groups {
		if int(op) >= len(g.ops) || g.ops[op] == nil {
			continue
		}
		seconds := p.secondsOfGroup(i)
		times = append(times, seconds)
		ops += float64(g.ops[op].ops)
		throughput += float64(g.ops[op].ops) / seconds
	}
	switch {
	case len(times) == 0:
		return p.secondsUntil(p.last)
	case ops == 0 || slices.Min(times) == slices.Max(times): // a division could change the last bit of a stored value
		return slices.Max(times)
	}
	return ops / throughput
}
