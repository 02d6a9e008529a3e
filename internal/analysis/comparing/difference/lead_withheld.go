package difference

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
)

// A lead needs two values that describe the stores. This file finds the values that do not.

// standing holds what decides whether a side's value can lead.
type standing struct {
	flaw    finding.Flaw
	omitted FailureCount // the failed requests, if the value is a latency of the successful ones
}

func standingOf(m comparison.RunMetric, rows []*comparison.Row) standing {
	s := standing{flaw: flawOf(m, rows)}
	group := m.Definition().Group
	if group == metric.Latency || group == metric.ServiceTime {
		s.omitted = CountFailures(rows)
	}
	return s
}

// flawAgainst returns why the value cannot lead that of a rival, or "".
func (s standing) flawAgainst(rival standing) finding.Flaw {
	if s.flaw == "" && s.omitted.Many() && s.omitted.Rate() > rival.omitted.Rate() {
		return finding.ManyFailed
	}
	return s.flaw
}

// flawOf returns why a side's value cannot lead, or "".
func flawOf(m comparison.RunMetric, rows []*comparison.Row) finding.Flaw {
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
	waited := slices.ContainsFunc(rows, func(r *comparison.Row) bool { return r.LacksFailoverIn(r.Phase) })
	switch {
	case waited:
		return finding.NotReplaced
	case 2*down >= len(rows):
		return finding.NeverBack
	case failed > 0 && failed >= succeeded:
		return finding.MostlyFailed
	case comparison.LimitingTimer(m, rows) > 0:
		return finding.AtTimer
	case comparison.StillImproves(rows):
		return finding.StillImproving
	}
	return ""
}

// flawOfFault recognizes an outage that is benchctl's timeout, a recovery that ended with it, and faults without an outage.
func flawOfFault(m comparison.RunMetric, rows []*comparison.Row) finding.Flaw {
	f := comparison.FaultOf(rows[0].Part(), comparison.RunsOf(rows))
	if m.Name == string(workload.FigureOutage) && f.OutageIsTimeout || m.Name == string(workload.FigureRecovery) && f.RecoveryIsTimeout() {
		return finding.Timeout
	}
	if m.Definition().Actions == nil && f.HasNoOutage() {
		return finding.NoOutage
	}
	return ""
}

// decidingFlaw returns the flaw that withholds the lead between a baseline and a side, which differs from it by `effect`.
//   - A timeout, a timer, a missing failover or a missing steady state counts on either side.
//   - A missing outage counts only if both sides lack one.
//   - Any other flaw counts only on the side that is ahead, because it can flatter a value but never explain a loss.
func decidingFlaw(m comparison.RunMetric, baseline, side standing, effect float64) finding.Flaw {
	switch {
	case baseline.flaw == finding.Timeout, side.flaw == finding.Timeout:
		return finding.Timeout
	case baseline.flaw == finding.NotReplaced, side.flaw == finding.NotReplaced:
		return finding.NotReplaced
	case baseline.flaw == finding.AtTimer, side.flaw == finding.AtTimer:
		return finding.AtTimer
	case baseline.flaw == finding.StillImproving, side.flaw == finding.StillImproving:
		return finding.StillImproving
	case (baseline.flaw == finding.NoOutage) != (side.flaw == finding.NoOutage):
		return ""
	case effect == 0:
		return cmp.Or(baseline.flaw, side.flaw)
	case (effect > 0) == (m.Better == metric.Higher): // the side is ahead
		return side.flawAgainst(baseline)
	}
	return baseline.flawAgainst(side)
}

// withholdLead withdraws the verdict of a cell whose values cannot give a lead. More repeats would not help.
func (c Compared) withholdLead() {
	c.NoLead = ""
	if c.hasThreshold { // a gate has its own rules for such values
		return
	}
	c.NoLead = string(decidingFlaw(c.Table.RunMetric, c.standings[0], c.standings[1], cmp.Or(c.Absolute, c.Difference).Effect))
	if c.NoLead == "" {
		return
	}
	c.Outcome = finding.Inconclusive
	c.Verdict = Same
	c.RepeatsNeeded = 0
}

// withholdLead applies the same rule to the interim analyses of two sides.
func (l *Look) withholdLead(m comparison.RunMetric, baseline, side []*comparison.Row) {
	if l.Difference != nil {
		l.NoLead = string(decidingFlaw(m, standingOf(m, baseline), standingOf(m, side), l.Difference.Effect))
	}
}
