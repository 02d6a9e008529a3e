package kinds

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// againstTarget draws each candidate's worst value at the stated load as a bar.
func againstTarget(l *comparison.Workload, _ Options) (chart.Figure, error) {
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

func nameMeasure(m comparison.CapacityMeasure) string {
	return capital(m.Name) + phrase.If(metric.Of(m.Metric).Percent > 0, " latency")
}

const allTargets = "the target"

// nameDrawnTargets names the targets that a slide with some measures may claim. It returns "" if it draws none.
func nameDrawnTargets(s *comparison.Sizing, drawn []comparison.CapacityMeasure) string {
	drawn = slices.DeleteFunc(slices.Clone(drawn), func(m comparison.CapacityMeasure) bool { return m.Limit == nil })
	latencies := slices.DeleteFunc(slices.Clone(s.Measures), func(m comparison.CapacityMeasure) bool { return metric.Of(m.Metric).Group != metric.Latency })
	switch {
	case len(drawn) == len(s.Measures):
		return allTargets
	case len(drawn) == 0:
		return ""
	case len(drawn) > 1:
		return "these targets"
	case len(latencies) == 1:
		return "the latency target"
	}
	return "the " + drawn[0].Name + " target"
}

// failsOnlyInFailover reports whether a candidate passed at the stated load, and failed when its leader did.
func failsOnlyInFailover(c *comparison.Candidate) bool {
	failed := func(r comparison.CapacityRun) bool { return r.Result == comparison.StepFail }
	return c.Result == comparison.StepFail && c.Stated().Result == comparison.StepPass && slices.ContainsFunc(c.Failover, failed)
}

// targetTitle says which clusters meet the drawn targets.
func targetTitle(l *comparison.Workload, drawn []comparison.CapacityMeasure) string {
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

// describeSizingValue says how the runs of a step give the value that is drawn.
func describeSizingValue(s *comparison.Sizing, measures []comparison.CapacityMeasure, steps []comparison.CapacityStep) string {
	name := "value"
	if len(measures) == 1 {
		name = measures[0].Name
	}
	if !s.Pooled || s.Latency().Limit == nil || metric.Of(s.Latency().Metric).Percent == 0 {
		return "the worst " + name + " of any operation in " + runsOfSteps(steps)
	}
	both := slices.ContainsFunc(steps, func(step comparison.CapacityStep) bool { return len(step.Slow) > 1 })
	return "the " + name + phrase.If(both, " of the slower of reads and writes") + " in " + runsOfSteps(steps)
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

// missingValues names the steps that were executed, but have no latency to draw.
func missingValues(s *comparison.Sizing, steps func(*comparison.Candidate) []comparison.CapacityStep) (notes []string) {
	m := s.Latency()
	for _, c := range s.Candidates {
		var multiples []string
		cause := ""
		for _, step := range steps(c) {
			if len(step.Runs) > 0 && worstOf(step, m).N == 0 {
				multiples = append(multiples, format.Exact(step.Size)+"×")
				cause = cmp.Or(cause, step.Runs[0].Cause)
			}
		}
		if len(multiples) > 1 {
			cause = "at " + multiples[0] + ", " + cause
		}
		if len(multiples) > 0 {
			notes = append(notes, fmt.Sprintf("%s has no %s at %s; %s", storename.Label(c.Name()), m.Name, finding.List(multiples), cause))
		}
	}
	return notes
}

// headroom draws each candidate's worst values over the multiples of the load that were measured.
func headroom(l *comparison.Workload, _ Options) (chart.Figure, error) {
	s := l.Verdict.Sizing
	var steps []comparison.CapacityStep
	axis := &chart.Axis{Unit: chart.Count}
	for _, c := range s.Candidates {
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
	f := sizingSlide(l, headroomTitle(l, measures), "1× is "+finding.StateLoad(s.Writes, s.Reads))
	f.XLabel = "multiple of the load"
	saturated := false
	for _, c := range s.Candidates {
		f.Series = append(f.Series, candidateSeries(c))
		saturated = saturated || c.MachineLimited
	}
	for _, m := range measures {
		f.Panels = append(f.Panels, headroomPanel(s, m, axis))
	}
	drawn := func(c *comparison.Candidate) []comparison.CapacityStep { return drawnSteps(s, c) }
	f.Missing = missingValues(s, drawn)
	noteUnsteady(&f, s, drawn)
	useSizingFooter(&f, l,
		phrase.If(slices.ContainsFunc(steps, isMissed) || slices.ContainsFunc(steps, isUnjudged), "A hollow point missed the target or is undecided."),
		phrase.If(saturated, capital(finding.NameTestbed(s.Remote()))+" was saturated at some steps, so a store may carry more."),
		"Each point is "+describeSizingValue(s, measures, steps)+".", describeObserved(steps, "point"))
	return f, nil
}

// headroomTitle states the load that all clusters are known to carry, if that is more than the required one.
func headroomTitle(l *comparison.Workload, drawn []comparison.CapacityMeasure) string {
	targets := nameDrawnTargets(l.Verdict.Sizing, drawn)
	least := math.Inf(1)
	for _, c := range l.Verdict.Sizing.Candidates {
		least = min(least, *cmp.Or(c.Headroom, new(0.0)))
	}
	const question = "How much more load does a cluster carry?"
	if !isUsable(l) || targets == "" || least <= sizing.Stated {
		return question
	}
	subject := "Every cluster"
	if len(l.Verdict.Sizing.Candidates) == 1 {
		subject = "The cluster"
	}
	return slideTitle(l, subject+" still meets "+targets+" at "+finding.StateMultiple(least), question)
}

func isMissed(step comparison.CapacityStep) bool {
	return step.Result == comparison.StepFail || step.Result == comparison.StepMixed
}

func isUnjudged(step comparison.CapacityStep) bool { return isOpen(step.Result) }

func isOpen(result comparison.StepResult) bool {
	return result == comparison.StepNotJudged || result == comparison.StepTooClose
}

// drawnSteps returns the steps of a candidate up to the first from the stated load on that did not pass,
// whatever the reason.
// A step that is too close to call does not hide a higher one that passed.
func drawnSteps(s *comparison.Sizing, c *comparison.Candidate) []comparison.CapacityStep {
	highestPass := 0.0
	for _, step := range c.Steps {
		if step.Result == comparison.StepPass {
			highestPass = step.Size
		}
	}
	end := slices.IndexFunc(c.Steps, func(step comparison.CapacityStep) bool {
		passedAbove := step.Result == comparison.StepTooClose && step.Size < highestPass
		return step.Size >= sizing.Stated && step.Result != comparison.StepPass && !passedAbove
	})
	if !s.Pooled || end < 0 {
		return c.Steps
	}
	return c.Steps[:end+1]
}

func headroomPanel(s *comparison.Sizing, m comparison.CapacityMeasure, axis *chart.Axis) chart.Panel {
	var lines chart.Lines
	for _, c := range s.Candidates {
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

func hasOutages(c *comparison.Candidate) bool { return len(c.Outages) > 0 }

func withFailover(l *comparison.Workload) error {
	err := withSizing(l)
	if err != nil || slices.ContainsFunc(l.NewestSizing().Verdict.Sizing.Candidates, hasOutages) {
		return err
	}
	return errors.New("no failover was measured: it needs a valid run on several nodes that benchctl has started")
}

// failover draws what the clients went through. If that is unknown, it draws each candidate's longest outage.
func failover(l *comparison.Workload, o Options) (chart.Figure, error) {
	s := l.Verdict.Sizing
	if len(s.FailoverExamples()) > 0 {
		return failoverOfClients(l, o.Brief), nil
	}
	var measured []*comparison.Candidate
	var omitted []string
	var counts []int
	for _, c := range s.Candidates {
		if hasOutages(c) {
			measured = append(measured, c)
			counts = append(counts, len(c.Outages))
		} else if c.Nodes > 1 {
			omitted = append(omitted, c.Name())
		}
	}
	f := sizingSlide(l, "How long do writes stop when the leader fails?", "Time without an acknowledged write, at "+finding.StateLoad(s.Writes, s.Reads))
	method := []string{"Each bar is the longest of " + countRange(counts, "failover") + ", which are too few to rank the stores."}
	for _, note := range l.FailureDetection() {
		method = append(method, capital(note)+". A hung leader may take that long to replace.")
	}
	f.Warnings = slices.Concat(s.OutageDoubts(), f.Warnings)
	if len(omitted) > 0 {
		f.Missing = append(f.Missing, "no failover was measured for "+strings.Join(omitted, ", "))
	}
	if len(measured)+len(omitted) < len(s.Candidates) {
		f.Missing = append(f.Missing, "a single node has no failover")
	}
	layout := layOutBars(measured)
	f.Series = layout.series
	panel := chart.Panel{
		Groups: layout.groups,
		Y:      chart.Scale{Unit: chart.Time},
		Marks:  []chart.Mark{chart.Bars{Estimates: eachBar(layout, outageRange)}},
	}
	for _, m := range s.Measures {
		if m.Metric == "outage" {
			addSizingTarget(&panel, s, m)
		}
	}
	f.Panels = []chart.Panel{panel}
	useSizingFooter(&f, l, method...)
	return f, nil
}

// outageRange returns a candidate's longest outage, with the range of all as its interval.
func outageRange(c *comparison.Candidate) stats.Estimate {
	e := stats.Estimate{N: len(c.Outages), Low: float64(c.Outages[0].Duration)}
	for _, o := range c.Outages {
		e.Low = min(e.Low, float64(o.Duration))
		e.High = max(e.High, float64(o.Duration))
		e.AtLeast = e.AtLeast || o.AtLeast
	}
	e.Value = e.High
	return e
}
