package plot

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// headroom draws each candidate's worst values over the multiples of the load that were measured. A line never joins two experiments.
func headroom(w *concluded.Workload, _ Options) (chart.Figure, error) {
	s := w.Verdict.Sizing
	var steps []sizing.CapacityStep
	axis := &chart.Axis{Unit: chart.Count}
	for _, c := range s.Results() {
		for _, step := range drawnSteps(s, c) {
			if len(step.Runs) > 0 {
				steps = append(steps, step)
				axis.Places = append(axis.Places, step.Size)
			}
		}
	}
	slices.Sort(axis.Places)
	axis.Places = slices.Compact(axis.Places)
	axis.Log = prefersLogAxis(axis.Places)
	for _, multiple := range axis.Places {
		axis.Names = append(axis.Names, format.Exact(multiple)+"×")
	}
	measures := sizingMeasures(s, steps)
	f := sizingSlide(w, headroomTitle(w, measures), "1× is "+finding.StateLoad(s.Writes, s.Reads))
	f.XLabel = "multiple of the load"
	saturated := false
	for _, c := range s.Results() {
		f.Series = append(f.Series, candidateSeries(c))
		saturated = saturated || c.MachineLimited
	}
	for _, m := range measures {
		f.Panels = append(f.Panels, headroomPanel(s, m, axis))
	}
	drawn := func(c *sizing.Candidate) []sizing.CapacityStep { return drawnSteps(s, c) }
	f.Missing = missingValues(s, drawn)
	noteUnsteady(&f, s, drawn)
	useSizingFooter(&f, w,
		format.If(slices.ContainsFunc(steps, isMissed) || slices.ContainsFunc(steps, isUnjudged),
			"A hollow point missed the target or is inconclusive or not judged."),
		format.If(saturated, format.Capitalize(finding.NameTestbed(s.Remote()))+" was saturated at some steps, so a store may carry more."),
		"Each point is "+describeSizingValue(s, measures, steps)+".", describeObserved(steps, "point"))
	return f, nil
}

// headroomTitle states the load that all clusters are known to carry, if that is more than the required one.
func headroomTitle(w *concluded.Workload, drawn []sizing.CapacityMeasure) string {
	targets := nameDrawnTargets(w.Verdict.Sizing, drawn)
	minHeadroom := math.Inf(1)
	for _, c := range w.Verdict.Sizing.Candidates {
		minHeadroom = min(minHeadroom, *cmp.Or(c.Headroom, new(0.0)))
	}
	const question = "How much more load does a cluster carry?"
	if !isUsable(w) || targets == "" || minHeadroom <= ramp.Stated {
		return question
	}
	subject := "Every cluster"
	if len(w.Verdict.Sizing.Candidates) == 1 {
		subject = "The cluster"
	}
	return slide.Title(subject+" still meets "+targets+" at "+finding.StateMultiple(minHeadroom), question)
}

// drawnSteps returns the steps of a candidate that are drawn. They end with the first step, at or above the stated load,
// that did not pass. A step that is too close to call does not end them if a higher one passed.
func drawnSteps(s *sizing.Sizing, c *sizing.Candidate) []sizing.CapacityStep {
	highestPass := 0.0
	for _, step := range c.Steps {
		if step.Result == sizing.StepPass {
			highestPass = step.Size
		}
	}
	end := slices.IndexFunc(c.Steps, func(step sizing.CapacityStep) bool {
		passedAbove := step.Result == sizing.StepTooClose && step.Size < highestPass
		return step.Size >= ramp.Stated && step.Result != sizing.StepPass && !passedAbove
	})
	if !s.Pooled || end < 0 {
		return c.Steps
	}
	return c.Steps[:end+1]
}

func headroomPanel(s *sizing.Sizing, m sizing.CapacityMeasure, axis *chart.Axis) chart.Panel {
	var lines chart.Lines
	for _, c := range s.Results() {
		values := make([]stats.Estimate, len(axis.Places))
		missed := make([]bool, len(values))
		unjudged := make([]bool, len(values))
		for _, step := range drawnSteps(s, c) {
			if at := slices.Index(axis.Places, step.Size); at >= 0 {
				values[at] = worstOf(step, m)
				missed[at] = isMissed(step)
				unjudged[at] = isUnjudged(step)
			}
		}
		lines.Estimates = append(lines.Estimates, values)
		lines.Flags = append(lines.Flags, missed)
		lines.Unjudged = append(lines.Unjudged, unjudged)
	}
	panel := chart.Panel{Title: nameMeasure(m), Groups: axis.Names, X: axis, Y: barScale(m, lines.Estimates), Marks: []chart.Mark{lines}}
	addSizingTarget(&panel, s, m)
	return panel
}
