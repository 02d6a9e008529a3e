package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/text/format"
)

func (v *Verdict) describeGate(g *gate.Gate) {
	for _, r := range g.Results {
		switch {
		case r.Status == gate.Regressed:
			v.Regressions = append(v.Regressions, r.String())
		case r.Suspect():
			v.Suspects = append(v.Suspects, r.String())
		}
		if r.Status == gate.Inconclusive && r.Threshold.Limit().FarExceededBy(difference.InUnitOf(r.Threshold, r.Compared).Effect) {
			v.FarBeyond = append(v.FarBeyond, r.String())
		}
	}
	for _, why := range g.Unjudged {
		v.Obstacles = append(v.Obstacles, "not judged: "+why)
	}
	v.NoteRemedies(g.Remedies...)
	if len(g.Accepted) > 0 {
		v.Notes = append(v.Notes, "not like for like: you accepted that the sides differ in "+strings.Join(g.Accepted, " and "))
	}
}

// summarizeGate counts the gate's results. The verdict must have its status.
func (v *Verdict) summarizeGate(g *gate.Gate) {
	if len(g.Results) == 0 {
		v.Summary = "No result could be judged."
		return
	}
	inconclusive := len(g.With(gate.Inconclusive))
	within := "passed"
	were := "were"
	if inconclusive == 1 {
		were = "was"
	}
	if v.Status != Pass {
		within = "stayed within the threshold"
	}
	v.Summary = fmt.Sprintf("Of %s, %d regressed, %d %s and %d %s inconclusive.", format.Count(len(g.Results), "gated result"),
		len(v.Regressions), len(g.With(gate.Passed)), within, inconclusive, were)
	if sides := g.Results[0].Of.Sides; len(sides) == 2 {
		v.Summary += fmt.Sprintf(" The %s, and the %s.", g.JudgedSide(0).InRole("baseline"), g.JudgedSide(1).InRole("candidate"))
	}
	if inconclusive > 0 {
		effect := "does not fail the gate, but"
		if g.FailOnInconclusive {
			effect = "fails this gate, because it"
		}
		v.Notes = append(v.Notes, "an inconclusive result "+effect+" may hide a regression: "+
			"its interval includes the threshold, so it needs more repeats or a quieter machine")
	}
	percent := format.Exact(100 * comparison.Significance)
	v.Notes = append(v.Notes,
		fmt.Sprintf("intervals are corrected so that the whole gate raises a false alarm in less than %s %% of experiments", percent))
}

// noteUngated lists the results without a threshold that are worse by more than the margin.
// It names the first for the headline.
func (v *Verdict) noteUngated(all []*difference.Differences, g *gate.Gate) (first string) {
	for _, d := range all {
		for _, c := range d.Compared() {
			gated := func(t difference.ThresholdTest) bool { return t.Covers(d) && difference.Applies(t.Threshold, c) }
			if c.Verdict != difference.Worse || !c.BeyondMargin() || slices.ContainsFunc(g.Tests, gated) {
				continue
			}
			v.Ungated = append(v.Ungated, gate.Check{Compared: c}.String())
			first = cmp.Or(first, c.Subject())
		}
	}
	return first
}

// noteFailures lists the operations that failed. It returns a clause about the worst for the
// headline, unless the failures are rare. The clause names their side if no other has any.
func (v *Verdict) noteFailures(c *comparison.Comparison, judged []*difference.Differences) (clause string) {
	var all []OperationFailures
	for _, w := range c.Workloads {
		var d *difference.Differences
		if i := slices.IndexFunc(judged, func(d *difference.Differences) bool { return d.Workload == w }); i >= 0 {
			d = judged[i]
		}
		for _, f := range Failures(w, d) {
			all = append(all, f)
			where := f.Series.Label + format.If(f.Shared, ", "+f.Side)
			if f.Expected {
				where += ", in a phase that injects a fault"
			}
			v.Failures = append(v.Failures, fmt.Sprintf("%s: %s of %s %s operations failed (%s) on %s",
				w.Name, format.Integer(f.Failed), format.Integer(f.Total), f.Op, f.FailureCount, where))
		}
	}
	worst, found := WorstFailures(all)
	if !found {
		return ""
	}
	_, elsewhere := WorstFailures(slices.DeleteFunc(all, func(f OperationFailures) bool { return f.Side == worst.Side }))
	return worst.clause() + format.If(worst.Side != "" && !elsewhere, " on "+worst.Side)
}
