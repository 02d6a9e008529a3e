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

// Standing holds what decides whether a side's value can lead.
type Standing struct {
	Flaw    finding.Flaw
	omitted FailureCount // the failed requests, if the value is a latency of the successful ones
}

// StandingOf returns what may keep the value of some rows from giving a lead.
func StandingOf(m comparison.RunMetric, rows []*comparison.Row) Standing {
	s := Standing{Flaw: flawOf(m, rows)}
	group := m.Definition().Group
	if group == metric.Latency || group == metric.ServiceTime {
		s.omitted = CountFailures(rows)
	}
	return s
}

// flawAgainst returns why the value cannot lead that of a rival, or "".
func (s Standing) flawAgainst(rival Standing) finding.Flaw {
	if s.Flaw == "" && s.omitted.Many() && s.omitted.Rate() > rival.omitted.Rate() {
		return finding.ManyFailed
	}
	return s.Flaw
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
	if m.Definition().Actions == nil && f.HasRareOutages() {
		return finding.RareOutages
	}
	return ""
}

// isPause reports whether the value describes an ordinary pause between writes.
func (s Standing) isPause() bool { return s.Flaw == finding.NoOutage || s.Flaw == finding.RareOutages }

// DecidingFlaw returns the flaw that withholds the lead between a baseline and a side, which differs from it by `effect`.
//   - A timeout, a timer, a missing failover or a missing steady state counts on either side.
//   - An ordinary pause between writes is not compared with another pause, and never loses to an outage.
//   - Any other flaw counts only on the side that is ahead, because it can flatter a value but never explain a loss.
func DecidingFlaw(m comparison.RunMetric, baseline, side Standing, effect float64) finding.Flaw {
	ahead, behind := baseline, side
	if (effect > 0) == (m.Better == metric.Higher) {
		ahead, behind = side, baseline
	}
	switch {
	case baseline.Flaw == finding.Timeout, side.Flaw == finding.Timeout:
		return finding.Timeout
	case baseline.Flaw == finding.NotReplaced, side.Flaw == finding.NotReplaced:
		return finding.NotReplaced
	case baseline.Flaw == finding.AtTimer, side.Flaw == finding.AtTimer:
		return finding.AtTimer
	case baseline.Flaw == finding.StillImproving, side.Flaw == finding.StillImproving:
		return finding.StillImproving
	case ahead.Flaw == finding.RareOutages && behind.isPause():
		return ahead.Flaw
	case behind.isPause() && (ahead.isPause() || m.Name == string(workload.FigureOutage)):
		return behind.Flaw
	case ahead.isPause(), behind.isPause():
		return ""
	case effect == 0:
		return cmp.Or(baseline.Flaw, side.Flaw)
	}
	return ahead.flawAgainst(behind)
}

// withholdLead withdraws the verdict of a cell whose values cannot give a lead. More repeats would not help.
func (c Compared) withholdLead() {
	c.NoLead = ""
	if c.hasThreshold { // a gate has its own rules for such values
		return
	}
	c.NoLead = string(DecidingFlaw(c.Table.RunMetric, c.standings[0], c.standings[1], cmp.Or(c.Absolute, c.Difference).Effect))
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
		l.NoLead = string(DecidingFlaw(m, StandingOf(m, baseline), StandingOf(m, side), l.Difference.Effect))
	}
	if l.NoLead != "" {
		l.RepeatsNeeded = 0
	}
}
