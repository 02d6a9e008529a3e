package plot

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// spans are the durations that the recovery chart shows.
var spans = [...]struct {
	name   string
	figure workload.MetricName
	of     func(record.Fault) (float64, bool)
}{
	{"outage", workload.FigureOutage, comparison.OutageOf},
	{"throughput recovery", workload.FigureRecovery, comparison.RecoveredOf},
}

// recovery shows the outage and recovery time of every fault: as distributions, or as bars if the faults are few.
func recovery(w *concluded.Workload, o Options) (chart.Figure, error) {
	title := stateOutages(w, "The median outage is ", func(f *comparison.FaultImpact) float64 { return medianOf(durationsOf(f, comparison.OutageOf)) })
	f := figure(title, withoutWrites, w)
	if slices.ContainsFunc(w.Series, hasDistribution) {
		drawDistributions(&f, w, o)
	} else {
		drawEachFault(&f, w, o)
	}
	addNotes(&f, w.FailureDetection()...)
	if o.Published {
		return citeElections(f, w)
	}
	return f, nil
}

// drawEachFault draws a bar for each fault, in the order of their injection.
func drawEachFault(f *chart.Figure, w *concluded.Workload, o Options) {
	rows := partRows{setupRowsOf(w), w.ComparedFaults()}
	f.Series = rows.stores
	addNotes(f, "each bar is one fault")
	faults := inPartRows(rows, func(s *comparison.Series, part comparison.Part) []record.Fault {
		return cmp.Or(s.Fault(part), &comparison.FaultImpact{}).All
	})
	timeouts := inPartRows(rows, func(s *comparison.Series, part comparison.Part) float64 {
		fault := s.Fault(part)
		if fault == nil || !fault.OutageIsTimeout {
			return 0
		}
		return fault.Outage.Value
	})
	for _, span := range spans {
		panel := rows.panel(format.Capitalize(span.name), metric.Nanoseconds)
		names := panel.Groups
		panel.Groups = nil
		bars := chart.Bars{Estimates: make(chart.Estimates, len(faults)), Remarks: make([][]string, len(faults))}
		var parts []comparison.Part
		for row, name := range names {
			maxFaults := 0
			for _, own := range faults {
				maxFaults = max(maxFaults, len(own[row]))
			}
			for n := range maxFaults {
				panel.Groups = append(panel.Groups, joinWords(name, format.If(maxFaults > 1, "fault "+format.Integer(n+1))))
				parts = append(parts, rows.parts[row/len(rows.names)])
				for i, own := range faults {
					e := nthDuration(own[row], n, span.figure, span.of)
					bars.Estimates[i] = append(bars.Estimates[i], e)
					bars.Remarks[i] = append(bars.Remarks[i], format.If(isNearTimeout(e.Value, timeouts[i][row]), clientTimeout))
				}
			}
		}
		panel.Marks = []chart.Mark{bars}
		addTargets(&panel, w, span.figure, parts...)
		if o.Published && span.figure == workload.FigureOutage {
			panel.Marks = append(panel.Marks, publishedElections())
		}
		f.Panels = append(f.Panels, panel)
	}
	chart.Align(f.Panels)
	explainEndless(f, "an arrow means no recovery")
}

// nthDuration returns the bar of one fault. It is empty if there is no such fault, or if its recovery could not be observed.
func nthDuration(faults []record.Fault, n int, figure workload.MetricName, of func(record.Fault) (float64, bool)) stats.Estimate {
	if n >= len(faults) {
		return stats.Estimate{}
	}
	one := faults[n]
	ns, over := of(one)
	switch {
	case over:
		return singleValue(ns)
	case figure == workload.FigureRecovery && one.Recovery.FirstAck != nil && (one.Recovery.RateBefore == 0 || one.EndsPhase):
		return stats.Estimate{}
	}
	return chart.Endless(1)
}

// drawDistributions draws a panel for each duration and kind of fault. A series with few faults has a point for each.
func drawDistributions(f *chart.Figure, w *concluded.Workload, o Options) {
	f.Series = legend(w)
	f.XLabel = "share of the faults, from the shortest"
	f.Columns = len(spans)
	addNotes(f, "each step is one fault")
	axis := &chart.Axis{Unit: chart.Share, High: 1, Places: []float64{0, 0.5, 1}, Names: []string{"0 %", "50 %", "100 %"}}
	for _, part := range w.ComparedFaults() {
		for _, span := range spans {
			var curves chart.Curves
			for _, s := range w.Series {
				times := durationsOf(s.Fault(part), span.of)
				if len(times) >= fewestDistributed {
					curves.Series = append(curves.Series, steps(times))
				} else {
					curves.Series = append(curves.Series, separatePoints(times))
				}
				if len(times) > 0 && len(times) < fewestDistributed {
					f.Notes = appendOnce(f.Notes, "A point without a line is one fault.")
				}
				if slices.Contains(times, math.Inf(1)) {
					f.Notes = appendOnce(f.Notes, "A line ends early, or is absent, if the other faults had no recovery.")
				}
			}
			if len(slices.Concat(curves.Series...)) == 0 {
				f.Missing = append(f.Missing, part.Name+", "+span.name+": did not finish after any fault")
				continue
			}
			panel := chart.Panel{
				YLabel: format.Capitalize(span.name) + " after " + cmp.Or(part.Name, "the fault"),
				Set:    part.Name,
				X:      axis,
				Y:      chart.Scale{Unit: chart.Time},
				Marks:  []chart.Mark{curves},
			}
			addTargets(&panel, w, span.figure, part)
			if o.Published && span.figure == workload.FigureOutage && (killsLeaders(part) || part.Op == comparison.AnyFault) {
				panel.Marks = append(panel.Marks, publishedElections())
			}
			f.Panels = append(f.Panels, panel)
			chart.Match(f.Panels[len(f.Panels)-1:])
		}
	}
}

// separatePoints returns a labelled point for each of some sorted durations that ended, with gaps between them.
func separatePoints(times []float64) (points []chart.Point) {
	for i, t := range times {
		if !math.IsInf(t, 1) {
			x := (float64(i) + 0.5) / float64(len(times))
			points = append(points, chart.Point{X: x, Y: t, Label: formatNanoseconds(t)}, chart.Point{X: x, Y: math.NaN()})
		}
	}
	return points
}

// durationsOf returns a duration of each fault in ascending order. One that never ended is infinite.
func durationsOf(f *comparison.FaultImpact, of func(record.Fault) (float64, bool)) (times []float64) {
	if f == nil {
		return nil
	}
	for _, one := range f.All {
		t, over := of(one)
		if !over {
			t = math.Inf(1)
		}
		times = append(times, t)
	}
	slices.Sort(times)
	return times
}

func medianOf(sorted []float64) float64 {
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

// steps returns a level for each of some sorted durations that ended, and labels their median.
func steps(times []float64) (points []chart.Point) {
	n := len(times)
	for i, t := range times {
		if !math.IsInf(t, 1) {
			points = append(points, chart.Point{X: float64(i) / float64(n), Y: t}, chart.Point{X: float64(i+1) / float64(n), Y: t})
		}
	}
	if len(points) > n { // each duration has two points, so more than half of them ended
		median := medianOf(times)
		points = slices.Insert(points, n, chart.Point{X: 0.5, Y: median, Label: formatNanoseconds(median)})
	}
	return points
}

func publishedElections() (rules chart.Rules) {
	for _, e := range published.Elections {
		rules.Y = append(rules.Y, chart.Rule{At: float64(e.Took), Label: e.Label + " " + format.Duration(e.Took)})
	}
	return rules
}

func killsLeaders(part comparison.Part) bool { return part.Op == "kill:leader" }

// citeElections cites the sources of the published election times. These times apply only to
// runs that kill the leader.
func citeElections(f chart.Figure, w *concluded.Workload) (chart.Figure, error) {
	if !slices.ContainsFunc(w.Faults, killsLeaders) {
		return f, usererr.Errorf(ErrPublished, "no published result is comparable with these runs: results exist only for kill:leader")
	}
	addNotes(&f, "dashed: published leader election times, which end before the first write succeeds")
	for _, e := range published.Elections {
		f.Caption = append(f.Caption, fmt.Sprintf("dashed, %s %s: published in %s: %s", e.Label, format.Duration(e.Took), e.Source, e.Lacks))
	}
	return f, nil
}
