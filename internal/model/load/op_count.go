package load

import (
	"cmp"
	"slices"
)

// counted reports whether the phase ends after a number of operations.
func (p Phase) counted() bool { return p.Ops != 0 || p.TotalOps != 0 }

func (p Phase) validateCount() *Breach {
	return cmp.Or(
		within("total-ops", p.TotalOps, Limits.Ops),
		rule(p.TimeLimit == 0 || p.TimeLimit > 0 && p.counted(), "time-limit", "`time-limit` needs a duration above 0, and `ops` or `total-ops`"),
		rule(p.TotalOps == 0 || p.Active == 0, "active", "`total-ops` is divided among all threads: remove `active`, or use `ops`"),
		rule(p.TotalOps == 0 && p.TimeLimit == 0 || !p.HasBarrier(), "mix", "all threads enter a barrier equally often: use `ops` or `for` alone"),
	)
}

// OpsOf returns the number of operations after which one of a run's threads ends the phase.
// If the phase has TotalOps, 0 means that there are more threads than operations.
func (p Phase) OpsOf(thread, threads int) int64 {
	if p.TotalOps == 0 {
		return p.Ops
	}
	ops := p.TotalOps / int64(threads)
	if int64(thread) < p.TotalOps%int64(threads) {
		ops++
	}
	return ops
}

// WithThreads returns a copy in which each phase with TotalOps also has Ops, rounded up. That
// number bounds the samples that a plugin may send for one thread.
func (l *Load) WithThreads(threads int) *Load {
	if l == nil {
		return nil
	}
	changed := *l
	changed.Phases = slices.Clone(l.Phases)
	for i, phase := range l.Phases {
		changed.Phases[i].Ops = phase.OpsOf(0, threads)
	}
	return &changed
}
