package comparison

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

func (v *FinalVerdict) describeGate(g *Gate) {
	for _, r := range g.Results {
		switch {
		case r.Status == GateRegressed:
			v.Regressions = append(v.Regressions, r.String())
		case r.Suspect():
			v.Suspects = append(v.Suspects, r.String())
		}
		if r.Status == GateInconclusive && r.Threshold.limit().FarExceededBy(r.Threshold.difference(r.Compared).Effect) {
			v.FarBeyond = append(v.FarBeyond, r.String())
		}
	}
	for _, why := range g.Unjudged {
		v.Obstacles = append(v.Obstacles, "not judged: "+why)
	}
	v.noteRemedies(g.remedies...)
	if len(g.Accepted) > 0 {
		v.Notes = append(v.Notes, "not like for like: you accepted that the sides differ in "+strings.Join(g.Accepted, " and "))
	}
}

// summarizeGate counts the gate's results. The verdict must have its status.
func (v *FinalVerdict) summarizeGate(g *Gate) {
	if len(g.Results) == 0 {
		v.Summary = "No result could be judged."
		return
	}
	inconclusive := len(g.With(GateInconclusive))
	within := "passed"
	were := "were"
	if inconclusive == 1 {
		were = "was"
	}
	if v.Status != StatusPass {
		within = "stayed within the threshold"
	}
	v.Summary = fmt.Sprintf("Of %s, %d regressed, %d %s and %d %s inconclusive.", format.Count(len(g.Results), "gated result"),
		len(v.Regressions), len(g.With(GatePassed)), within, inconclusive, were)
	if sides := g.Results[0].Of.Sides; len(sides) == 2 {
		v.Summary += fmt.Sprintf(" The %s, and the %s.", g.judgedSide(0).inRole("baseline"), g.judgedSide(1).inRole("candidate"))
	}
	if inconclusive > 0 {
		effect := "does not fail the gate, but"
		if g.FailOnInconclusive {
			effect = "fails this gate, because it"
		}
		v.Notes = append(v.Notes, "an inconclusive result "+effect+" may hide a regression: "+
			"its interval includes the threshold, so it needs more repeats or a quieter machine")
	}
	percent := format.Exact(100 * Significance)
	v.Notes = append(v.Notes,
		fmt.Sprintf("intervals are corrected so that the whole gate raises a false alarm in less than %s %% of experiments", percent))
}

// noteUngated lists the results without a threshold that are worse by more than the margin.
// It names the first for the headline.
func (v *FinalVerdict) noteUngated(all []*Differences, g *Gate) (first string) {
	for _, d := range all {
		for _, c := range d.Compared() {
			gated := func(t thresholdTest) bool { return t.covers(d) && t.threshold.names(c) }
			if c.Verdict != Worse || !c.beyondMargin() || slices.ContainsFunc(g.tests, gated) {
				continue
			}
			v.Ungated = append(v.Ungated, GateResult{Compared: c}.String())
			first = cmp.Or(first, c.subject())
		}
	}
	return first
}

// noteFailures lists the operations that failed. It returns a clause about the worst for the
// headline, unless the failures are rare. The clause names their side if no other has any.
func (v *FinalVerdict) noteFailures(c *Comparison, judged []*Differences) (clause string) {
	var all []operationFailures
	for _, l := range c.Workloads {
		var d *Differences
		if i := slices.IndexFunc(judged, func(d *Differences) bool { return d.Workload == l }); i >= 0 {
			d = judged[i]
		}
		for _, f := range l.failures(d) {
			all = append(all, f)
			v.Failures = append(v.Failures, fmt.Sprintf("%s: %s of %s %s operations failed (%s) on %s",
				l.Name, format.Integer(f.failed), format.Integer(f.total), f.op, f.failureCount, f.series.Name+phrase.If(f.shared, ", "+f.side)))
		}
	}
	worst, found := worstFailures(all)
	if !found {
		return ""
	}
	_, elsewhere := worstFailures(slices.DeleteFunc(all, func(f operationFailures) bool { return f.side == worst.side }))
	return worst.clause() + phrase.If(worst.side != "" && !elsewhere, " on "+worst.side)
}
