package plot

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has what the three charts of a sizing experiment share. They draw only the values of its verdict.

// OfSizing returns the charts of a sizing experiment, in the order of a presentation.
func OfSizing() (chosen []Chosen) {
	for _, name := range []string{"target", "headroom", "failover"} {
		kind, _ := Find(name)
		kind.ordinary = nil
		chosen = append(chosen, Chosen{Kind: kind})
	}
	return chosen
}

func withSizing(w *concluded.Workload) error {
	if len(w.Sizings()) == 0 {
		return errors.New("the selected runs are not from a sizing experiment, such as the suite sizing")
	}
	return nil
}

// sizingSlide returns a figure with the conditions and the doubts of a sizing experiment.
func sizingSlide(w *concluded.Workload, title, shows string) chart.Figure {
	s := w.Verdict.Sizing
	f := figure(title, strings.TrimSpace(asSentence(shows)+" "+asSentence(s.BriefLoad())), w)
	f.Caption = s.Conditions
	if s.Experiments != nil {
		addNotes(&f, "the results are from "+finding.NameExperiments(s.Experiments))
	}
	var doubts []sizing.Doubt
	var once []string
	for _, doubt := range w.Verdict.Doubts() {
		if doubt.Text == finding.RestsOnOneRun { // that is no reason for red
			once = append(once, doubt.Candidate.Label())
		} else {
			doubts = append(doubts, doubt)
		}
	}
	f.Warnings = sizing.StateDoubts(doubts)
	if once != nil {
		addNotes(&f, "for "+finding.List(once)+", "+finding.RestsOnOneRun)
	}
	if !s.LikeForLike() && selection.Varies(w.Runs, "promise") {
		sides := describeUnequal(w)
		f.Warnings = append(f.Warnings, sides)
		f.Cautions = append(f.Cautions, sides)
		setWording(&f, sides, asSentence(sides))
	}
	return f
}

// isUsable reports whether a title may state a sizing's results. They need not meet the targets.
func isUsable(w *concluded.Workload) bool {
	return w.Verdict.Status != verdict.Violated
}

// useSizingFooter finishes a sizing's slide. The first two sentences of the method are never omitted.
func useSizingFooter(f *chart.Figure, w *concluded.Workload, method ...string) {
	s := w.Verdict.Sizing
	if s.RaisedWrites+s.RaisedReads > 0 {
		f.Notes = append(f.Notes, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
	}
	method = slices.DeleteFunc(method, func(text string) bool { return text == "" })
	kept := min(len(method), 2)
	f.Notes = slices.Concat(method[:kept], f.Notes)
	f.SlideFooter = method[kept:]
	useBriefFooter(f, w, statedBySizing...)
}

// statedBySizing lists the conditions that the subtitle of a sizing's slide has.
var statedBySizing = []condition.Kind{condition.Load, condition.Emulated}

// describeObserved says how long the steps behind each mark were measured.
func describeObserved(steps []sizing.CapacityStep, mark string) string {
	var lengths []time.Duration
	for _, step := range steps {
		if step.Observed > 0 {
			lengths = append(lengths, step.Observed)
		}
	}
	if lengths == nil {
		return ""
	}
	return "Each " + mark + " was measured for " + finding.StateLengths(slices.Min(lengths), slices.Max(lengths)) + "."
}

// noteUnsteady names the candidates whose warm-up was not steady. A cold store looks slower than it is, so this is a
// warning only if a drawn step did not pass. An unjudged step does not count if the machine limited the headroom.
func noteUnsteady(f *chart.Figure, s *sizing.Sizing, steps func(*sizing.Candidate) []sizing.CapacityStep) {
	var doubtful, passed []string
	for _, c := range s.Candidates {
		switch {
		case !c.Unsteady():
		case slices.ContainsFunc(steps(c), isMissed), slices.ContainsFunc(steps(c), isUnjudged) && (!c.MachineLimited || c.Headroom == nil):
			doubtful = append(doubtful, c.Label())
		default:
			passed = append(passed, c.Label())
		}
	}
	if doubtful != nil {
		f.Warnings = append(f.Warnings, finding.StateUnsteady(doubtful))
		f.Cautions = append(f.Cautions, finding.StateUnsteady(doubtful))
	}
	if passed != nil {
		f.Caveats = append(f.Caveats, finding.StateUnsteady(passed))
	}
}

// sizingMeasures returns the latency, and other measures that explain a miss in some steps.
func sizingMeasures(s *sizing.Sizing, steps []sizing.CapacityStep) []sizing.CapacityMeasure {
	const maxMeasures = 3
	shown := []sizing.CapacityMeasure{s.Latency()}
	for _, m := range s.Measures {
		explains := func(step sizing.CapacityStep) bool {
			_, known := step.Worst(m)
			return known && step.Misses(m) && !slices.ContainsFunc(shown, step.Misses)
		}
		if len(shown) < maxMeasures && slices.ContainsFunc(steps, explains) {
			shown = append(shown, m)
		}
	}
	return shown
}

// worstOf returns the worst value of a step, which has no confidence interval.
func worstOf(step sizing.CapacityStep, m sizing.CapacityMeasure) stats.Estimate {
	value, known := step.Worst(m)
	if !known {
		return stats.Estimate{}
	}
	e := singleValue(value)
	e.N = len(step.Runs)
	return e
}

func singleValue(value float64) stats.Estimate {
	return stats.Estimate{Value: value, Low: math.Inf(-1), High: math.Inf(1), N: 1}
}

func addSizingTarget(p *chart.Panel, s *sizing.Sizing, m sizing.CapacityMeasure) {
	if m.Limit != nil {
		p.Marks = append(p.Marks, chart.Target{At: *m.Limit, Label: targetLabel + s.Target(m), Short: "target"})
	}
}

// countRange formats the range of the counts above 0, as in "2 to 3 runs".
func countRange(counts []int, noun string) string {
	counts = slices.DeleteFunc(counts, func(n int) bool { return n == 0 })
	if len(counts) == 0 {
		return "no " + noun
	}
	return finding.CountRange(counts) + " " + noun + format.If(slices.Max(counts) > 1, "s")
}

func runsOfSteps(steps []sizing.CapacityStep) string {
	var counts []int
	for _, step := range steps {
		counts = append(counts, len(step.Runs))
	}
	return countRange(counts, "run")
}

func candidateSeries(c *sizing.Candidate) chart.Series {
	return chart.Series{Words: []string{c.StoreLabel(), c.Setup}, Store: c.Store}
}

// shadeOfVersion tells apart the versions of a store.
func shadeOfVersion(c *sizing.Candidate) float64 {
	if c.Version == "" {
		return 0
	}
	versions := c.Names.Versions(c.Store)
	return shadeAt(slices.Index(versions, storename.Version(c.Store, c.Version)), len(versions))
}

// rangeBars returns bars that reach the highest valid result of each candidate, with the range of those results as whiskers.
func rangeBars(layout barLayout, of sizing.Figure) chart.Bars {
	return chart.Bars{Ranges: true, Estimates: eachBar(layout, func(c *sizing.Candidate) stats.Estimate {
		var values []float64
		for _, result := range c.Each(of) {
			// A valid candidate shows its valid results, and an invalid one its invalid results.
			if result.Value != nil && result.Invalid != c.Valid() {
				values = append(values, *result.Value)
			}
		}
		if values == nil {
			return stats.Estimate{}
		}
		e := singleValue(slices.Max(values))
		e.Min = slices.Min(values)
		e.Max = e.Value
		return e
	})}
}

// barLayout places the bars of some candidates.
type barLayout struct {
	series     []chart.Series
	groups     []string
	candidates [][]*sizing.Candidate // by series and then by group
}

// layOutBars gives each setup a group with a bar for each store. If the stores differ in their
// setups, each candidate is a series instead.
func layOutBars(candidates []*sizing.Candidate) barLayout {
	var grid barLayout
	single := barLayout{groups: []string{""}}
	for _, c := range candidates {
		single.series = append(single.series, candidateSeries(c))
		single.candidates = append(single.candidates, []*sizing.Candidate{c})
		grid.groups = appendOnce(grid.groups, c.Setup)
		if !slices.ContainsFunc(grid.series, func(s chart.Series) bool { return s.Words[0] == c.StoreLabel() }) {
			grid.series = append(grid.series, chart.Series{Words: []string{c.StoreLabel()}, Store: c.Store, Shade: shadeOfVersion(c)})
		}
	}
	if len(grid.series)*len(grid.groups) != len(candidates) {
		return single
	}
	for _, s := range grid.series {
		var own []*sizing.Candidate
		for _, setup := range grid.groups {
			i := slices.IndexFunc(candidates, func(c *sizing.Candidate) bool { return c.StoreLabel() == s.Words[0] && c.Setup == setup })
			if i < 0 {
				return single
			}
			own = append(own, candidates[i])
		}
		grid.candidates = append(grid.candidates, own)
	}
	return grid
}

// eachBar returns a value for each bar of a layout.
func eachBar[T any](layout barLayout, of func(*sizing.Candidate) T) [][]T {
	values := make([][]T, len(layout.candidates))
	for i, candidates := range layout.candidates {
		for _, c := range candidates {
			values[i] = append(values[i], of(c))
		}
	}
	return values
}

// limitPanels shows each candidate's busiest node against its limits, if there are any.
func limitPanels(s *sizing.Sizing, layout barLayout) (panels []chart.Panel) {
	if !s.HasNodeLimits() {
		return nil
	}
	for _, resource := range sizing.NodeResources {
		bars := rangeBars(layout, resource.Usage)
		panel := chart.Panel{Title: "Busiest node: " + resource.Name, Groups: layout.groups, Y: scaleOf(resource.Unit), Marks: []chart.Mark{bars}}
		addLimits(&panel, resource, eachBar(layout, resource.LimitOf))
		panels = append(panels, panel)
	}
	return panels
}

// barScale returns a linear axis. It cuts off bars that would squash the target and the other bars.
func barScale(m sizing.CapacityMeasure, values chart.Estimates) chart.Scale {
	const aboveTarget, aboveLowest = 3, 1.5
	scale := LinearScale(m.Unit)
	drawn := knownValues(values)
	if drawn == nil || m.Limit == nil || *m.Limit <= 0 {
		return scale
	}
	limit := *m.Limit
	top := max(aboveTarget*limit, aboveLowest*slices.Min(drawn))
	if slices.Max(drawn) > top {
		scale.To = &top
	}
	return scale
}

func isMissed(step sizing.CapacityStep) bool {
	return step.Result == sizing.StepFail || step.Result == sizing.StepMixed
}

func isUnjudged(step sizing.CapacityStep) bool { return isOpen(step.Result) }

func isOpen(result sizing.StepResult) bool {
	return result == sizing.StepNotJudged || result == sizing.StepTooClose
}

func nameMeasure(m sizing.CapacityMeasure) string {
	return format.Capitalize(m.Name) + format.If(metric.Of(m.Metric).Percent > 0, " latency")
}

const allTargets = "the target"

// nameDrawnTargets names the targets that a slide with some measures may claim. It returns "" if it draws none.
func nameDrawnTargets(s *sizing.Sizing, drawn []sizing.CapacityMeasure) string {
	drawn = moreslices.Filter(drawn, func(m sizing.CapacityMeasure) bool { return m.Limit != nil })
	latencies := moreslices.Filter(s.Measures, func(m sizing.CapacityMeasure) bool { return metric.Of(m.Metric).Group == metric.Latency })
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

// describeSizingValue says how the runs of a step give the value that is drawn.
func describeSizingValue(s *sizing.Sizing, measures []sizing.CapacityMeasure, steps []sizing.CapacityStep) string {
	name := "value"
	if len(measures) == 1 {
		name = measures[0].Name
	}
	if !s.Pooled || s.Latency().Limit == nil || metric.Of(s.Latency().Metric).Percent == 0 {
		return "the worst " + name + " of any operation in " + runsOfSteps(steps)
	}
	both := slices.ContainsFunc(steps, func(step sizing.CapacityStep) bool { return len(step.Slow) > 1 })
	return "the " + name + format.If(both, " of the slower of reads and writes") + " in " + runsOfSteps(steps)
}

// missingValues names the steps that were executed, but have no latency to draw.
func missingValues(s *sizing.Sizing, steps func(*sizing.Candidate) []sizing.CapacityStep) (notes []string) {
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
			notes = append(notes, fmt.Sprintf("%s has no %s at %s; %s", c.Label(), m.Name, finding.List(multiples), cause))
		}
	}
	return notes
}
