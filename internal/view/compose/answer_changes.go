package compose

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file words the changes that the judges have found. It judges nothing itself.

const noLead = "none"

// change returns a side's change from the baseline, as the gate has judged it or else as the table has it.
func (g *Grid) change(at position, side int, m metric.Metric) (change answer.Change) {
	// In a setup that the first side lacks, the next one is the baseline.
	base := max(0, slices.IndexFunc(at.setup.series, func(series []*comparison.Series) bool { return len(series) > 0 }))
	c := at.setup.judged[keyOf(m, at.Part)]
	hasBaseline := side > base && (base == 0 || g.asLeads)
	hasPair := hasBaseline && c.Row != nil && c.Row.Pair(base, side) != nil
	if !hasPair || !appliesAt(at, m) || g.repeatsLead(at, m) {
		return change
	}
	c.Cell = c.Row.Pair(base, side)
	c.Versus = base
	c.Side = side
	gated := moreslices.Filter(g.gated[c.Row], func(r gate.Check) bool { return r.Side == side })
	if len(gated) > 0 {
		c = gated[0].Compared
	}
	change = g.changeOfCell(c, m)
	if change.Effect != "" && c.IsInvalid() {
		change.Mark = comparison.Invalid.Symbol()
	}
	if len(gated) > 0 {
		change.Verdict, change.Limit = gateStatus(g.gate, gated)
	} else if g.gate != nil && len(g.gate.Gate.Unjudged) > 0 && c.Ratio().Unknown().Word != finding.NotJudgedWord {
		change.Verdict = format.JoinNames(change.Verdict, finding.NotJudgedWord)
	}
	g.shown.addChange(change, c)
	g.noteChange(c, m)
	return change
}

// noteChange records whether a change is not the ratio of the values in its row, so that the footer explains it.
func (g *Grid) noteChange(c difference.Compared, m metric.Metric) {
	if c.NoLead != "" || g.asLeads && c.Outcome == finding.NotTested {
		return
	}
	before := c.Row.Cells[c.Versus].Estimate.Value
	after := c.Row.Cells[c.Side].Estimate.Value
	if g.asLeads && c.Absolute == nil {
		g.shown.unlikeValues = g.shown.unlikeValues || !c.Ratio().Follows(before, after, m.Better)
		return
	}
	var absolute *stats.Difference
	if c.Absolute != nil {
		absolute = &stats.Difference{Effect: after - before}
	}
	drawn, _ := finding.SignedChange(&stats.Difference{Effect: after/before - 1}, absolute)
	judged, _ := finding.SignedChange(c.Difference, c.Absolute)
	g.shown.unlikeValues = g.shown.unlikeValues || drawn != judged
}

// repeatsLead reports whether a line's throughput follows from that of the first line of its mix, whose shares
// are fixed. Its own lead would add only the noise of those shares. An import may come from separate clients.
func (g *Grid) repeatsLead(at position, m metric.Metric) bool {
	isShare := m.Additive && at.Op != "" && !at.opensGroup
	return g.asLeads && isShare && !slices.ContainsFunc(g.Runs, func(r *comparison.ComparedRun) bool { return r.Origin != nil })
}

func (g *Grid) changeOfCell(c difference.Compared, m metric.Metric) (change answer.Change) {
	switch {
	case c.NoLead != "":
		return answer.Change{Verdict: finding.Flaw(c.NoLead).NoLead(), NoLead: c.NoLead}
	case g.asLeads && c.Absolute == nil:
		change = g.lead(c, m)
	case g.asLeads:
		change = g.leadInPoints(c, m)
	default:
		effect, interval := finding.SignedChange(c.Difference, c.Absolute)
		change = answer.Change{Effect: cmp.Or(effect, tables.UnknownCell), Interval: interval}
	}
	change.Tested = !c.PairMarks().Has(comparison.TooFewRuns)
	change.Unlike = c.PairMarks().Has(comparison.Unlike) && c.ReservedBy == "" // otherwise the verdict names the reason
	switch {
	case c.ReservedBy != "":
		change.Verdict = "set by " + c.ReservedBy
	case c.Outcome == finding.NotTested && g.asLeads:
		return answer.Change{Verdict: "fixed rate"}
	case c.Outcome == finding.NotTested:
		return answer.Change{Effect: change.Effect, Verdict: "fixed rate"}
	case !change.Tested: // the heading of the column says so
		change.Interval = ""
	case c.Outcome != finding.Differs || !g.asLeads || c.Absolute != nil:
		change.Verdict = c.StateOutcome()
	case change.Interval == "": // otherwise a clear lead needs no word
		change.Verdict = "significant"
	}
	if g.detailed && change.Tested && !math.IsNaN(c.Adjusted) {
		change.P = format.Probability(c.Adjusted)
	}
	return change
}

// lead names the side that is ahead.
func (g *Grid) lead(c difference.Compared, m metric.Metric) answer.Change {
	r := c.Ratio()
	ahead, behind := g.Names[c.Versus], g.Names[c.Side]
	if r.Value < 1 {
		r = r.Inverse()
		ahead, behind = behind, ahead
	}
	change := answer.Change{Effect: ahead + " " + r.Factor(), Interval: strings.TrimSpace(r.ShortInterval())}
	if r.AtCeiling && r.Outcome == finding.Differs {
		change.Effect = ahead + " " + answer.AtLeast + r.Factor()
	}
	switch {
	case !r.Known():
		change.Effect, _ = finding.StateRatio(m, r, behind, ahead)
	case r.IsEven():
		change.Effect = noLead
	case c.Versus > 0:
		change.Effect += " vs " + behind
	}
	return change
}

// leadInPoints names the side that is ahead in a fraction.
func (g *Grid) leadInPoints(c difference.Compared, m metric.Metric) answer.Change {
	d := *c.Absolute
	ahead := g.Names[c.Versus]
	if (d.Effect > 0) == (m.Better == metric.Higher) {
		ahead = g.Names[c.Side]
	}
	if d.Effect < 0 {
		d.Effect = -d.Effect
		d.Low, d.High = -d.High, -d.Low
	}
	size, interval := finding.SignedChange(nil, &d)
	if d.Effect == 0 {
		return answer.Change{Effect: noLead, Interval: interval}
	}
	return answer.Change{Effect: ahead + " by " + strings.TrimPrefix(size, "+"), Interval: interval}
}

// gateStatus returns the status of a cell for each of its thresholds, and those thresholds without their metric.
func gateStatus(v *verdict.Verdict, results []gate.Check) (status, limit string) {
	var statuses, limits []string
	for _, r := range results {
		text := v.Label(r.Status)
		if r.Suspect() {
			text += ", but " + string(r.Verdict)
		}
		statuses = append(statuses, text)
		threshold := r.Threshold.String()
		limits = append(limits, strings.TrimSpace(threshold[strings.IndexAny(threshold, "<>")+1:]))
	}
	return strings.Join(statuses, "; "), strings.Join(limits, "; ")
}

// isSummarized reports whether the summary compares the grid's runs and sides.
func (g *Grid) isSummarized() bool {
	if g.Concluded == nil || g.Sides == nil || g.Concluded.Differences == nil || g.unpooled.HasRange() {
		return false
	}
	d := g.Concluded.Differences
	sameKeys := g.Asked != nil && g.gate == nil || slices.Equal(d.By, g.Sides.By)
	return sameKeys && len(d.Sides) == len(g.Names) && len(d.Workload.Runs) == len(g.Runs)
}

// statesVerdict reports whether the summary can give a verdict on the grid's sides. A gate has its own, and a sweep has none.
func (g *Grid) statesVerdict() bool {
	if g.gate != nil || !g.isSummarized() {
		return false
	}
	found := g.Concluded.Findings
	// An anomaly, or an outage that did not end on one side, is a verdict without a ranking.
	answers := len(found.Cases) > 0 || found.Metric.Aggregation == metric.Worst || found.Metric.Scope == metric.Fault
	return answers && !ranksAxis(g.Concluded) || g.statesFinding()
}

// statesFinding reports whether the summary decides between the grid's stores, at least in one result.
func (g *Grid) statesFinding() bool {
	if !g.asLeads || !g.isSummarized() {
		return false
	}
	found := g.Concluded.Findings
	return slices.Contains(g.Concluded.Differences.By, "store") && (found.Decided() || found.NamesLeader())
}
