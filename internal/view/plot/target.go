package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// againstTarget draws each candidate's worst value at the stated load as a bar.
func againstTarget(w *concluded.Workload, _ Options) (chart.Figure, error) {
	s := w.Verdict.Sizing
	var stated []sizing.CapacityStep
	for _, c := range s.Results() {
		stated = append(stated, c.Stated())
	}
	layout := layOutBars(s.Candidates)
	measures := sizingMeasures(s, stated)
	f := sizingSlide(w, targetTitle(w, measures), "At "+finding.StateLoad(s.Writes, s.Reads))
	f.Series = layout.series
	for _, m := range measures {
		bars := targetBars(s, layout, m)
		panel := chart.Panel{
			Title:  nameMeasure(m),
			Groups: layout.groups,
			Y:      barScale(m, bars.Estimates),
			Marks:  []chart.Mark{bars},
		}
		addSizingTarget(&panel, s, m)
		f.Panels = append(f.Panels, panel)
	}
	f.Panels = append(f.Panels, limitPanels(s, layout)...)
	drawn := func(c *sizing.Candidate) []sizing.CapacityStep { return []sizing.CapacityStep{c.Stated()} }
	f.Missing = missingValues(s, drawn)
	noteUnsteady(&f, s, drawn)
	meaning := "Each " + format.If(s.HasNodeLimits(), "target's ") + "bar is " + describeSizingValue(s, measures, stated) + "."
	if len(s.Results()) > len(s.Candidates) {
		addNotes(&f, "a range has the worst verdict of its experiments")
	}
	useSizingFooter(&f, w, explainPaleBars(s), meaning, describeObserved(stated, "bar"),
		"Rare stalls, a slow rise or a bad deployment may have been missed.")
	return f, nil
}

// targetBars draws the worst result of each candidate. If several experiments have measured one, its label has their range.
func targetBars(s *sizing.Sizing, layout barLayout, m sizing.CapacityMeasure) chart.Bars {
	remark := func(c *sizing.Candidate) string {
		return joinWords(remarkOn(c, m), format.If(s.SetsApart(c), comparison.Unlike.String()))
	}
	bars := rangeBars(layout, m.AtStatedLoad)
	bars.Unjudged = eachBar(layout, func(c *sizing.Candidate) bool { return isOpen(c.Result) })
	bars.Remarks = eachBar(layout, remark)
	for i, candidates := range layout.candidates {
		for j, c := range candidates {
			e := &bars.Estimates[i][j]
			worst := worstOf(c.Stated(), m)
			e.N = max(e.N, worst.N)
			if metric.Of(m.Metric).Better == metric.Higher {
				e.Value = e.Min
			}
		}
	}
	if len(s.Results()) > len(s.Candidates) {
		bars.Texts = eachBar(layout, func(c *sizing.Candidate) string { return joinWords(c.Range(m.AtStatedLoad), remark(c)) })
	}
	return bars
}

// failsOnlyInFailover reports whether a candidate passed at the stated load, and failed when its leader did.
func failsOnlyInFailover(c *sizing.Candidate) bool {
	failed := func(r sizing.CapacityRun) bool { return r.Result == sizing.StepFail }
	return c.Result == sizing.StepFail && c.Stated().Result == sizing.StepPass && slices.ContainsFunc(c.Failover, failed)
}

// targetTitle says which clusters meet the drawn targets.
func targetTitle(w *concluded.Workload, drawn []sizing.CapacityMeasure) string {
	s := w.Verdict.Sizing
	targets := nameDrawnTargets(s, drawn)
	if targets == "" {
		return "How long does a request take at this load?"
	}
	drawsAll := targets == allTargets
	var met []string
	var missed, open int
	for _, c := range s.Candidates {
		failed := c.Result == sizing.StepFail || c.Result == sizing.StepMixed
		switch {
		case c.Result == sizing.StepPass, !drawsAll && failsOnlyInFailover(c):
			met = append(met, c.Label())
		case failed && (drawsAll || slices.ContainsFunc(drawn, c.Stated().Misses)):
			missed++
		default:
			open++
		}
	}
	claim := finding.WhoMeets("cluster", targets, met, missed, open)
	return slide.Title(format.If(isUsable(w), claim), "Which cluster meets "+targets+"?")
}

func explainPaleBars(s *sizing.Sizing) string {
	pale := moreslices.Filter(s.Candidates, func(c *sizing.Candidate) bool { return isOpen(c.Result) })
	switch {
	case len(pale) == 0:
		return ""
	case len(pale) == 1 && pale[0].Result == sizing.StepTooClose: // the bar alone may look far from the target
		return "The hollow bar is too close to call: " + pale[0].Stated().Cause + "."
	case slices.ContainsFunc(pale, func(c *sizing.Candidate) bool { return !c.MachineLimited || !isUnjudged(c.Stated()) }):
		return "A hollow bar is inconclusive or not judged."
	}
	return "A hollow bar is not judged: " + finding.NameTestbed(s.Remote()) + " was the limit."
}

// remarkOn returns a candidate's result, for the label of its bar.
func remarkOn(c *sizing.Candidate, m sizing.CapacityMeasure) string {
	switch {
	case c.Result == sizing.StepPass:
		if m.Limit == nil {
			return ""
		}
		return "meets"
	case c.Result == sizing.StepNotJudged:
		return "not judged"
	case c.Result == sizing.StepTooClose:
		return "too close"
	case c.Stated().Misses(m):
		return "misses"
	case failsOnlyInFailover(c):
		return "fails in a failover"
	case len(c.Unusable) > 0:
		return "no result"
	}
	return "fails another check"
}
