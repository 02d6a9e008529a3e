package terminal

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file words the changes that the judges have found. It judges nothing itself.

// The verdicts on an inconclusive change.
const (
	unclear     = "unclear"       // its interval includes zero
	mayBeChance = "may be chance" // only the correction for many tests withholds a verdict
)

const noLead = "none"

// change returns a side's change from the baseline. It is that of the gate, or else that of the summary's pair of
// stores, or else that of the cell. Their intervals differ, because they allow for different tests.
func (g *Grid) change(at position, side int, m metric.Metric) (change answer.Change) {
	// In a setup that the first side lacks, the next one is the baseline.
	base := max(0, slices.IndexFunc(at.setup.series, func(series []*comparison.Series) bool { return len(series) > 0 }))
	if side <= base || g.repeatsLead(at, m) {
		return change
	}
	c := at.setup.judged[keyOf(m, at.Part)]
	gated := without(g.gated[c.Row], func(r gate.Result) bool { return r.Side != side })
	pair, isRanked := g.pair(at, base, side, m)
	switch {
	case isRanked:
		change = g.lead(pair.Ratio, m, base, side)
		change.Unlike = pair.Incomparable != "" && pair.Ratio.Flaw == ""
		g.shown.addChange(change, pair.Ratio.Confidence)
		g.noteLead(pair.Ratio, at, m, base, side)
		return change
	case c.Row == nil || c.Row.Cells[side].Difference == nil || !appliesAt(at, m):
		return change
	case len(gated) > 0:
		c = gated[0].Compared
	default:
		c.Cell = &c.Row.Cells[side]
	}
	change = g.changeOfCell(c, m, side)
	if len(gated) > 0 {
		change.Verdict, change.Limit = gateStatus(g.gate, gated)
	} else if g.gate != nil && len(g.gate.Gate.Unjudged) > 0 {
		change.Verdict = format.JoinNames(change.Verdict, "not judged")
	}
	g.shown.addChange(change, c.Confidence)
	g.shown.widened = g.shown.widened || c.Widened && change.Interval != ""
	g.noteChange(c, at, m, side)
	return change
}

// noteLead records whether a lead is not the ratio of the values in its row, so that the footer explains it.
func (g *Grid) noteLead(r finding.Ratio, at position, m metric.Metric, base, side int) {
	follows := r.Follows(g.value(at, base, m).Value, g.value(at, side, m).Value, m.Better)
	g.shown.unlikeValues = g.shown.unlikeValues || !follows
}

// noteChange is like noteLead, for the change of a cell.
func (g *Grid) noteChange(c difference.Compared, at position, m metric.Metric, side int) {
	if c.NoLead != "" || g.asLeads && c.Outcome == finding.NotTested {
		return
	}
	if g.asLeads && c.Absolute == nil {
		g.noteLead(c.Ratio(), at, m, 0, side)
		return
	}
	before := g.value(at, 0, m).Value
	after := g.value(at, side, m).Value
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
	return g.asLeads && isShare && !slices.ContainsFunc(g.Runs, func(r *comparison.Run) bool { return r.Origin != nil })
}

func (g *Grid) changeOfCell(c difference.Compared, m metric.Metric, side int) (change answer.Change) {
	if c.NoLead != "" {
		return g.withoutLead(finding.Flaw(c.NoLead))
	}
	switch {
	case g.asLeads && c.Absolute == nil:
		change = g.lead(c.Ratio(), m, 0, side)
	case g.asLeads:
		change = g.leadInPoints(*c.Absolute, m, side)
		change.Verdict = verdictOnChange(*c.Cell)
	default:
		effect, interval := finding.SignedChange(c.Difference, c.Absolute)
		change = answer.Change{Effect: cmp.Or(effect, tables.UnknownCell), Interval: interval, Verdict: verdictOnChange(*c.Cell)}
	}
	change.Tested = c.Verdict != difference.TooFew
	change.Unlike = c.Unequal || c.OtherTransport || c.SetBy != ""
	switch {
	case c.ReservedBy != "":
		change.Verdict = "set by " + c.ReservedBy
	case c.Outcome == finding.NotTested:
		return answer.Change{Effect: format.If(!g.asLeads, change.Effect), Verdict: "fixed rate"}
	case c.Outcome == finding.Inconclusive && c.AtCeiling:
		change.Verdict = "search at its ceiling"
	case !change.Tested:
		change.Verdict = ""
		change.Interval = ""
	}
	if g.detailed && change.Tested && !math.IsNaN(c.Adjusted) {
		change.P = format.Probability(c.Adjusted)
	}
	return change
}

func verdictOnChange(c difference.Cell) string {
	d := cmp.Or(c.Absolute, c.Difference)
	switch {
	case c.Outcome == finding.Equivalent:
		return string(c.Outcome)
	case c.Outcome != finding.Inconclusive:
		return string(c.Verdict)
	case d.Low > 0 || d.High < 0:
		return mayBeChance
	}
	return unclear
}

// lead names the side that is ahead. The ratio says how many times worse `side` is than `base`. A clear
// lead needs no word beside its interval.
func (g *Grid) lead(r finding.Ratio, m metric.Metric, base, side int) answer.Change {
	if r.Flaw != "" {
		return g.withoutLead(r.Flaw)
	}
	ahead, behind := g.Names[base], g.Names[side]
	if r.Value < 1 {
		r = r.Inverse()
		ahead, behind = behind, ahead
	}
	change := answer.Change{Interval: strings.TrimSpace(r.ShortInterval()), Tested: r.Bounded() || r.Outcome != finding.Inconclusive}
	change.Effect = ahead + " " + format.If(r.AtCeiling && r.Outcome == finding.Differs, answer.AtLeast) + r.Factor() + format.If(base > 0, " vs "+behind)
	if !r.Known() {
		change.Effect, _ = finding.StateRatio(m, r, behind, ahead)
	} else if r.IsEven() {
		change.Effect = noLead
	}
	switch {
	case r.Outcome == finding.Equivalent:
		change.Verdict = string(r.Outcome)
	case r.Outcome == finding.Differs:
		change.Verdict = format.If(change.Interval == "", "significant")
	case r.Low > 1:
		change.Verdict = mayBeChance
	case r.Bounded() || r.Low > 0 || !math.IsInf(r.High, 0):
		change.Verdict = unclear
		change.Tested = true
	}
	return change
}

// leadInPoints names the side that is ahead in a fraction. `d` is the difference of `side` from the baseline.
func (g *Grid) leadInPoints(d stats.Difference, m metric.Metric, side int) answer.Change {
	ahead := g.Names[0]
	if d.Effect > 0 == (m.Better == metric.Higher) {
		ahead = g.Names[side]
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

// withoutLead stands for a change that a flaw of one side's value withholds.
func (g *Grid) withoutLead(flaw finding.Flaw) answer.Change {
	word := "not compared"
	if g.asLeads {
		word = noLead
	}
	return answer.Change{Verdict: word + " (" + string(flaw) + ")"}
}

// gateStatus returns the status of a cell for each of its thresholds, and those thresholds without their metric.
func gateStatus(v *verdict.Verdict, results []gate.Result) (status, limit string) {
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
	if g.Concluded == nil || g.Sides == nil || g.Concluded.Differences == nil {
		return false
	}
	d := g.Concluded.Differences
	sameKeys := g.Asked != nil && g.gate == nil || slices.Equal(d.By, g.Sides.By)
	return sameKeys && len(d.Sides) == len(g.Names) && len(d.Workload.Runs) == len(g.Runs)
}

// statesVerdict reports whether the summary can give a verdict on the grid's sides. A gate has its own, and a sweep has none.
func (g *Grid) statesVerdict() bool {
	return g.gate == nil && g.isSummarized() && !ranksAxis(g.Concluded)
}

// statesFinding reports whether the summary decides between the grid's stores, at least in one result. The verdict
// then has all its sentences.
func (g *Grid) statesFinding() bool {
	if !g.asLeads || !g.isSummarized() {
		return false
	}
	found := g.Concluded.Findings
	return slices.Contains(g.Concluded.Differences.By, "store") && (found.Decided() || found.NamesLeader())
}

// ranked returns the summary's result at a position, or nil.
func (g *Grid) ranked(at position, m metric.Metric) *finding.SetupResult {
	if !g.asLeads || !g.isSummarized() {
		return nil
	}
	claim := g.Concluded.Findings.Setups()
	series := slices.Concat(at.setup.series...)
	if m.Name != g.Concluded.Metric.Name || len(series) == 0 {
		return nil
	}
	for _, setup := range claim.All {
		if slices.ContainsFunc(series, func(s *comparison.Series) bool { return !slices.Contains(setup.Series, s.Name) }) {
			continue
		}
		for i, r := range setup.Results {
			first := r.Operations[0]
			covers := first.Phase == at.Phase && at.Op == format.If(len(r.Operations) == 1, first.Op)
			if r.Combined && at.Part == meanLine || !r.Combined && covers {
				return &setup.Results[i]
			}
		}
	}
	return nil
}

// storeOf returns the index that the summary has for a side's store. The side must have runs at the position.
func (g *Grid) storeOf(at position, side int) int {
	return slices.Index(g.Concluded.Findings.Setups().Stores, at.setup.series[side][0].Store)
}

// pair returns the summary's comparison of a side with `base`, which is then the pair's first store.
func (g *Grid) pair(at position, base, side int, m metric.Metric) (_ finding.Pair, found bool) {
	r := g.ranked(at, m)
	if r == nil || len(at.setup.series[base]) == 0 || len(at.setup.series[side]) == 0 {
		return finding.Pair{}, false
	}
	wanted := finding.Pair{Ahead: at.setup.series[base][0].Store, Behind: at.setup.series[side][0].Store}
	for _, p := range r.Pairs {
		if p.Mirrors(wanted) {
			p.Ratio = p.Ratio.Inverse()
		}
		if p.Matches(wanted) || p.Mirrors(wanted) {
			return p, true
		}
	}
	return finding.Pair{}, false
}
