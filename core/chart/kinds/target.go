package kinds

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// againstTarget draws each candidate's worst value at the stated load as a bar.
func againstTarget(l *conclusion.Workload, _ Options) (chart.Figure, error) {
	s := l.Verdict.Sizing
	var stated []comparison.CapacityStep
	for _, c := range s.Candidates {
		stated = append(stated, c.Stated())
	}
	layout := layOutBars(s.Candidates)
	unjudged := eachBar(layout, func(c *comparison.Candidate) bool { return isOpen(c.Result) })
	measures := sizingMeasures(s, stated)
	f := sizingSlide(l, targetTitle(l, measures), "At "+finding.StateLoad(s.Writes, s.Reads))
	f.Series = layout.series
	for _, m := range measures {
		bars := chart.Bars{
			Estimates: eachBar(layout, func(c *comparison.Candidate) stats.Estimate { return worstOf(c.Stated(), m) }),
			Remarks:   eachBar(layout, func(c *comparison.Candidate) string { return remarkOn(c, m) }),
			Unjudged:  unjudged,
		}
		panel := chart.Panel{
			Title:  nameMeasure(m),
			Groups: layout.groups,
			Y:      barScale(m, bars.Estimates),
			Marks:  []chart.Mark{bars},
		}
		addSizingTarget(&panel, s, m)
		f.Panels = append(f.Panels, panel)
	}
	drawn := func(c *comparison.Candidate) []comparison.CapacityStep { return []comparison.CapacityStep{c.Stated()} }
	f.Missing = missingValues(s, drawn)
	noteUnsteady(&f, s, drawn)
	useSizingFooter(&f, l, explainPaleBars(s), "Each bar is "+describeSizingValue(s, measures, stated)+".", describeObserved(stated, "bar"),
		"Rare stalls, a slow rise or a bad deployment may have been missed.")
	return f, nil
}

// failsOnlyInFailover reports whether a candidate passed at the stated load, and failed when its leader did.
func failsOnlyInFailover(c *comparison.Candidate) bool {
	failed := func(r comparison.CapacityRun) bool { return r.Result == comparison.StepFail }
	return c.Result == comparison.StepFail && c.Stated().Result == comparison.StepPass && slices.ContainsFunc(c.Failover, failed)
}

// targetTitle says which clusters meet the drawn targets.
func targetTitle(l *conclusion.Workload, drawn []comparison.CapacityMeasure) string {
	s := l.Verdict.Sizing
	targets := nameDrawnTargets(s, drawn)
	if targets == "" {
		return "How long does a request take at this load?"
	}
	drawsAll := targets == allTargets
	var met []string
	var missed, open int
	for _, c := range s.Candidates {
		failed := c.Result == comparison.StepFail || c.Result == comparison.StepMixed
		switch {
		case c.Result == comparison.StepPass, !drawsAll && failsOnlyInFailover(c):
			met = append(met, storename.Label(c.Name()))
		case failed && (drawsAll || slices.ContainsFunc(drawn, c.Stated().Misses)):
			missed++
		default:
			open++
		}
	}
	claim := strings.TrimSuffix(finding.WhoMeets("cluster", met, missed, open), allTargets) + targets
	return slideTitle(l, phrase.If(isUsable(l), claim), "Which cluster meets "+targets+"?")
}

func explainPaleBars(s *comparison.Sizing) string {
	pale := slices.DeleteFunc(slices.Clone(s.Candidates), func(c *comparison.Candidate) bool { return !isOpen(c.Result) })
	switch {
	case len(pale) == 0:
		return ""
	case len(pale) == 1 && pale[0].Result == comparison.StepTooClose: // the bar alone may look far from the target
		return "The hollow bar is too close to call: " + pale[0].Stated().Cause + "."
	case slices.ContainsFunc(pale, func(c *comparison.Candidate) bool { return !c.MachineLimited || !isUnjudged(c.Stated()) }):
		return "A hollow bar is undecided."
	}
	return "A hollow bar is not judged: " + finding.NameTestbed(s.Remote()) + " was the limit."
}

// remarkOn returns a candidate's result, for the label of its bar.
func remarkOn(c *comparison.Candidate, m comparison.CapacityMeasure) string {
	switch {
	case c.Result == comparison.StepPass:
		return phrase.If(m.Limit != nil, "meets")
	case c.Result == comparison.StepNotJudged:
		return "not judged"
	case c.Result == comparison.StepTooClose:
		return "too close"
	case c.Stated().Misses(m):
		return "misses"
	case failsOnlyInFailover(c):
		return "fails in a failover"
	}
	return "fails otherwise"
}
