package comparison

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// Threshold is a limit on a side's difference from the baseline, such as p99>+10%.
type Threshold struct {
	Text    string
	Metric  string
	Op      string // an operation, phase, client group or GROUP/OP; empty matches all
	Share   float64
	Points  bool // Share is an absolute difference of fractions, not a change relative to the baseline
	Implied bool // the user did not set the threshold
}

// String returns the threshold as it was written.
func (t Threshold) String() string { return t.Text }

// Limit returns the threshold in the form that package judge takes.
func (t Threshold) Limit() judge.Limit { return judge.Limit{Change: t.Share, Points: t.Points} }

// Covers reports whether the threshold applies to an operation of a phase.
func (t Threshold) Covers(p Part) bool {
	return t.Op == "" || t.Op == p.Op || t.Op == p.Phase || t.Op == p.Group || t.Op == p.Label()
}

// AppliesTo reports whether the threshold names a result that runs of a load can have.
func (t Threshold) AppliesTo(l *load.Load, threads int) bool {
	if m, _ := FindMetric(t.Metric); m.Fault {
		return slices.ContainsFunc(target.ClientsOf(l, threads), func(c target.Clients) bool {
			return slices.ContainsFunc(c.Faults, metric.Of(m.Name).AppliesTo)
		})
	}
	return slices.ContainsFunc(target.ClientsOf(l, threads), func(c target.Clients) bool {
		return slices.ContainsFunc(c.Ops, func(op string) bool { return t.Covers(Part{Phase: c.Phase, Group: c.Group, Op: op}) })
	})
}
