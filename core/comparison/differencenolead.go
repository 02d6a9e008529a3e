package comparison

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// A lead needs two values that describe the stores. This file finds the values that do not.

// flawOf returns why a side's value cannot lead, or "".
func flawOf(m Metric, rows []*Row) finding.Flaw {
	switch {
	case len(rows) == 0, m.Name == metric.ErrorRate:
		return ""
	case m.fault:
		return flawOfFault(m, rows)
	}
	var succeeded, failed int64
	down := 0
	for _, r := range rows {
		succeeded += r.Ops
		failed += r.Errors
		if r.staysDownIn(r.Phase) {
			down++
		}
	}
	switch {
	case 2*down >= len(rows):
		return finding.NeverBack
	case failed > 0 && failed >= succeeded:
		return finding.MostlyFailed
	}
	return ""
}

// flawOfFault recognizes an outage that is benchctl's timeout, and a recovery that ended with it.
func flawOfFault(m Metric, rows []*Row) finding.Flaw {
	f := faultOf(rows[0].part(), runsOf(rows))
	if m.Name == string(workload.FigureOutage) && f.OutageIsTimeout || m.Name == string(workload.FigureRecovery) && f.RecoveryIsTimeout() {
		return finding.Timeout
	}
	return ""
}

// staysDownIn reports whether the store acknowledged no write after a fault of a phase.
func (r *Run) staysDownIn(phase string) bool {
	return slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == phase && f.Recovery != nil && f.Recovery.FirstAck == nil })
}

// decidingFlaw returns the flaw that withholds the cell's lead. A timeout does so on either side.
// The other flaws do so only on the side that is ahead, because they can flatter a value but never explain a loss away.
func (c Compared) decidingFlaw() finding.Flaw {
	if c.hasThreshold { // a gate has its own rules for such values
		return ""
	}
	if slices.Contains(c.flaws[:], finding.Timeout) {
		return finding.Timeout
	}
	effect := cmp.Or(c.Absolute, c.Difference).Effect
	switch {
	case effect == 0:
		return cmp.Or(c.flaws[0], c.flaws[1])
	case effect > 0 == (c.Table.Better == metric.Higher):
		return c.flaws[1]
	}
	return c.flaws[0]
}

// withholdLead withdraws the verdict of a cell whose values cannot give a lead. More repeats would not help.
func (c Compared) withholdLead() {
	c.NoLead = string(c.decidingFlaw())
	if c.NoLead == "" {
		return
	}
	c.Outcome = finding.Inconclusive
	c.Verdict = Same
	c.RepeatsNeeded = 0
}
