package difference

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
)

// A lead needs two values that describe the stores. This file finds the values that do not.

// flawOf returns why a side's value cannot lead, or "".
func flawOf(m comparison.Metric, rows []*comparison.Row) finding.Flaw {
	switch {
	case len(rows) == 0, m.Name == metric.ErrorRate:
		return ""
	case m.Fault:
		return flawOfFault(m, rows)
	}
	var succeeded, failed int64
	down := 0
	for _, r := range rows {
		succeeded += r.Ops
		failed += r.Errors
		if r.StaysDownIn(r.Phase) {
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
func flawOfFault(m comparison.Metric, rows []*comparison.Row) finding.Flaw {
	f := comparison.FaultOf(rows[0].Part(), comparison.RunsOf(rows))
	if m.Name == string(workload.FigureOutage) && f.OutageIsTimeout || m.Name == string(workload.FigureRecovery) && f.RecoveryIsTimeout() {
		return finding.Timeout
	}
	return ""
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
