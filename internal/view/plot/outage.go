package plot

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrNoFaults marks errors for a selection in which no fault was injected.
var ErrNoFaults = errors.New("no faults")

// withFaults rejects a workload that has no fault with a measured impact.
func withFaults(w *concluded.Workload) error {
	if len(w.Faults) == 0 {
		return usererr.With(usererr.RunFaults, usererr.Errorf(ErrNoFaults, "no fault was injected in the selected runs"))
	}
	return nil
}

const withoutWrites = "an outage is the longest time without an acknowledged write after a fault"

// faultCost is a duration that the outage chart shows. Its function also returns the number of faults for
// which the duration never ended.
type faultCost struct {
	name   string
	figure workload.MetricName // empty if no target can limit the duration
	of     func(*comparison.FaultImpact) (e stats.Estimate, endless int)
}

const worstThread = "outage of the worst thread"

var costsOfFaults = []faultCost{
	{"outage", workload.FigureOutage, func(f *comparison.FaultImpact) (stats.Estimate, int) { return f.Outage, f.Silent }},
	{worstThread, "", func(f *comparison.FaultImpact) (stats.Estimate, int) { return f.OfThread, f.Silent }},
	{"until throughput recovered", workload.FigureRecovery, func(f *comparison.FaultImpact) (stats.Estimate, int) {
		if f.LostOps.N == 0 && f.Silent == 0 { // without a pre-fault throughput, recovery is undefined
			return f.Recovered, 0
		}
		return f.Recovered, f.NotBack
	}},
}

// leadingCosts returns the durations that precede the outage, such as the stall of a defragmentation.
func leadingCosts(w *concluded.Workload) (costs []faultCost) {
	impact := w.Summarize().Findings.Impact
	if impact == nil {
		return nil
	}
	for _, period := range impact.Periods {
		costs = append(costs, costOf(workload.MetricName(period.Metric.Name)))
	}
	return costs
}

// costOf returns the duration behind a metric of faults.
func costOf(of workload.MetricName) faultCost {
	i := slices.IndexFunc(costsOfFaults, func(c faultCost) bool { return c.figure == of })
	if i >= 0 {
		return costsOfFaults[i]
	}
	m := metric.Of(of)
	return faultCost{m.Label, of, func(f *comparison.FaultImpact) (stats.Estimate, int) {
		unended := moreslices.Filter(f.All, func(one record.Fault) bool { return one.Unended && m.AppliesTo(one) })
		return f.Period(m.Name), len(unended)
	}}
}

// bar returns the duration after a fault, which may be nil, and any reason not to take it at face value.
func (c faultCost) bar(f *comparison.FaultImpact) (e stats.Estimate, remark string) {
	if f == nil {
		return e, ""
	}
	e, unended := c.of(f)
	switch {
	case e.N == 0 && unended > 0:
		return chart.Endless(f.Runs), ""
	case unended > 0 && !math.IsInf(e.Value, 1):
		remark = format.Integer(unended) + " unended"
	}
	isTimeout := c.figure == workload.FigureOutage && f.OutageIsTimeout || c.figure == workload.FigureRecovery && f.RecoveryIsTimeout()
	if isTimeout || c.name == worstThread && f.OfThreadIsTimeout {
		remark = joinWords(clientTimeout, remark)
	}
	return e, remark
}

// outage has a panel for each duration, and a row for each kind of fault and setup.
func outage(w *concluded.Workload, _ Options) (chart.Figure, error) {
	f := figure("", joinSentences(stateUndecided(w), withoutWrites), w)
	rows := partRows{setupRowsOf(w), w.ComparedFaults()}
	f.Series = rows.stores
	for _, cost := range slices.Concat(leadingCosts(w), costsOfFaults) {
		var bars chart.Bars
		bars.Estimates = inPartRows(rows, func(s *comparison.Series, part comparison.Part) stats.Estimate {
			e, _ := cost.bar(s.Fault(part))
			return e
		})
		bars.Remarks = inPartRows(rows, func(s *comparison.Series, part comparison.Part) string {
			_, remark := cost.bar(s.Fault(part))
			return remark
		})
		panel := rows.panel(format.Capitalize(cost.name), metric.Nanoseconds)
		panel.Marks = []chart.Mark{bars}
		rows.addTargets(&panel, w, cost.figure)
		f.Panels = append(f.Panels, panel)
	}
	chart.Align(f.Panels)
	f.Title = "How long does a fault affect the store?"
	if len(f.Panels) == len(costsOfFaults) {
		f.Title = stateOutages(w, "Writes stopped for ", func(f *comparison.FaultImpact) float64 { return f.Outage.Value })
	}
	explainEndless(&f, "an arrow means no recovery in at least half of the runs")
	explainWhiskers(&f)
	addNotes(&f, w.FailureDetection()...)
	return f, nil
}

// explainEndless adds a note if some bars never end, and says so if none does.
func explainEndless(f *chart.Figure, note string) {
	endless := func(e stats.Estimate) bool { return math.IsInf(e.Value, 1) }
	if slices.ContainsFunc(f.Estimates(), endless) {
		addNotes(f, note)
	}
	if len(slices.DeleteFunc(f.Estimates(), endless)) == 0 {
		f.Missing = append(f.Missing, "the outage did not finish in most runs")
	}
}

// stateOutages returns a title with the outage of each of one or two stores, or "" if that needs more words.
func stateOutages(w *concluded.Workload, opening string, of func(*comparison.FaultImpact) float64) string {
	oneFault := len(w.ComparedFaults()) == 1 && len(w.Faults) == 1
	onePerStore := len(w.Series) <= len(selection.ValuesOf(w.Runs, "store"))
	if !oneFault || !onePerStore || len(w.Series) > 2 || !mayStateValues(w) {
		return ""
	}
	var clauses []string
	for _, s := range w.Series {
		f := s.Fault(w.ComparedFaults()[0])
		if f == nil || f.Runs < 2 || f.Outage.N == 0 || f.Silent > 0 || f.OutageIsTimeout || math.IsInf(of(f), 0) {
			return ""
		}
		clauses = append(clauses, formatNanoseconds(of(f))+" on "+w.Names.Name(s.Store))
	}
	return opening + strings.Join(clauses, " and ")
}

// stateUndecided says why a repeated comparison of faults has no leader, or returns "".
func stateUndecided(w *concluded.Workload) string {
	if !w.PrimaryFigure().OfFaults() || len(w.Runs) == len(w.Series) {
		return ""
	}
	found := w.Summarize().Findings
	i := slices.IndexFunc(found.Cases, func(c finding.Case) bool { return c.Outcome() == finding.Inconclusive })
	if i >= 0 && !found.NamesLeader() {
		return "The lead in " + found.Metric.Phrasing().Noun + " is " + found.Cases[i].StateLead("") + "."
	}
	return ""
}
