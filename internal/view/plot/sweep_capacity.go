package plot

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const maxCapacityPanels = 6

// searchesOf returns the capacity searches over a key that the workload's runs belong to, or
// those over the first such key if `over` is empty.
func searchesOf(w *concluded.Workload, over string) (searches []*sizing.Capacity) {
	if w.Verdict == nil {
		return nil
	}
	selected := func(run sizing.CapacityRun) bool {
		return slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.ID == run.ID })
	}
	for _, c := range w.Verdict.Capacities {
		isOverKey := over == "" || over == c.Param || over == selection.ParamPrefix+c.Param
		if isOverKey && slices.ContainsFunc(c.Steps, func(s sizing.CapacityStep) bool { return slices.ContainsFunc(s.Runs, selected) }) {
			searches = append(searches, c)
			over = c.Param // later searches must have the same key
		}
	}
	return searches
}

// capacitySweep is the sweep of capacity searches. It draws the values that their steps were judged
// by, with each target as a line.
func capacitySweep(w *concluded.Workload, searches []*sizing.Capacity) chart.Figure {
	const maxStated = 3
	first := searches[0]
	f := figure(slide.Title(format.If(isUsable(w), stateCapacities(searches)), "How much does a cluster carry?"), "", w)
	f.XLabel = cmp.Or(first.Noun, keyLabel(w, selection.ParamPrefix+first.Param))
	if first.Unit == workload.UnitBytes {
		f.XLabel = "size " + f.XLabel
	}
	var sizes []float64
	for _, c := range searches {
		f.Series = append(f.Series, chart.Series{Words: []string{c.Names.Name(c.Store), c.Setup}, Store: c.Store})
		f.Caption = append(f.Caption, c.Sentence)
		if len(searches) <= maxStated {
			f.Subtitle = joinSentences(f.Subtitle, c.Sentence)
		}
		for _, s := range c.Steps {
			if len(s.Runs) > 0 {
				sizes = append(sizes, s.Size)
			}
		}
	}
	sizes = slices.Compact(slices.Sorted(slices.Values(sizes)))
	values := make([]string, len(sizes))
	for i, size := range sizes {
		values[i] = strconv.FormatFloat(size, 'f', -1, 64)
	}
	axis := axisOf(values, first.Unit)
	if first.Unit == workload.UnitDuration {
		axis.Unit = chart.Time
	}
	for _, m := range shownMeasures(searches) {
		f.Panels = append(f.Panels, capacityPanel(searches, m, axis, values))
	}
	if len(f.Panels) > maxPanels {
		f.Columns = maxCapacityPanels / 2
	}
	Kind{omits: isUnrelatedToSteps}.footerOf(&f, w, claim{lead: 1}) // its targets must hold in every run
	f.Notes = append(f.Notes, "Each point is the worst of a step's runs, and a hollow one missed its target.")
	writeFooter(&f, w)
	return f
}

// stateCapacities states the size that every search passed, or returns "" if there is none.
func stateCapacities(searches []*sizing.Capacity) string {
	minCarried := math.Inf(1)
	for _, c := range searches {
		if c.Carries == nil {
			return ""
		}
		minCarried = min(minCarried, *c.Carries)
	}
	first := searches[0]
	subject := "Every cluster"
	if len(searches) == 1 {
		subject = first.Names.Name(first.Store)
	}
	if first.Noun == "" {
		return subject + " carries at least " + first.Param + "=" + first.Size(minCarried)
	}
	return subject + " carries at least " + first.Size(minCarried) + " " + first.Noun
}

// isUnrelatedToSteps recognizes the warnings that do not concern the values of a capacity search: notes,
// the overload that it causes on purpose, and those about intervals, outages and percentiles that it does not show.
func isUnrelatedToSteps(w *concluded.Workload, c comparison.Caveat) bool {
	return isOfIntervals(w, c) || c.Severity == record.SeverityNote || c.Code == warning.OutageIsTimeout.Code || c.Code == warning.RateNotReached.Code
}

// shownMeasures returns the measures that missed a target, followed by the primary ones. If there
// are none of those, it returns any.
func shownMeasures(searches []*sizing.Capacity) []sizing.CapacityMeasure {
	var missed, primary, others []sizing.CapacityMeasure
	for _, c := range searches {
		for _, m := range c.Measures {
			positive := func(s sizing.CapacityStep) bool { value, _ := s.Worst(m); return value > 0 }
			switch {
			case !slices.ContainsFunc(c.Steps, positive):
			case slices.ContainsFunc(c.Steps, func(s sizing.CapacityStep) bool { return s.Misses(m) }):
				missed = append(missed, m)
			case m.Primary:
				primary = append(primary, m)
			default:
				others = append(others, m)
			}
		}
	}
	if len(missed)+len(primary) > 0 {
		others = nil
	}
	var shown []sizing.CapacityMeasure
	for _, m := range slices.Concat(missed, primary, others) {
		if len(shown) < maxCapacityPanels && !slices.ContainsFunc(shown, func(other sizing.CapacityMeasure) bool { return other.Name == m.Name }) {
			shown = append(shown, m)
		}
	}
	return shown
}

func capacityPanel(searches []*sizing.Capacity, m sizing.CapacityMeasure, axis *chart.Axis, values []string) chart.Panel {
	lines := chart.Lines{}
	for _, c := range searches {
		estimates, flags := make([]stats.Estimate, len(values)), make([]bool, len(values))
		for _, s := range c.Steps {
			if value, known := s.Worst(m); known {
				at := slices.Index(axis.Places, s.Size)
				estimates[at] = stats.Estimate{Value: value, Low: math.Inf(-1), High: math.Inf(1), N: len(s.Runs)}
				flags[at] = s.Misses(m)
			}
		}
		lines.Estimates, lines.Flags = append(lines.Estimates, estimates), append(lines.Flags, flags)
	}
	scale := scaleFor(m.Unit, lines.Estimates)
	panel := chart.Panel{Title: format.Capitalize(m.Name), Groups: values, X: axis, Y: scale, Marks: []chart.Mark{lines}}
	if m.Limit != nil {
		panel.Marks = append(panel.Marks, chart.Target{At: *m.Limit, Label: targetLabel + m.FormatLimit(), Short: "target"})
	}
	return panel
}
