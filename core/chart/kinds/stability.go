package kinds

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/persecond"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// mostStated is the number of series whose values fit into a sentence.
const mostStated = 4

// withSeconds rejects a workload in which no run can have a slowest second.
func withSeconds(l *comparison.Workload) error {
	suits := func(r *comparison.Row) bool {
		return r.Origin == nil && !r.Setup.Paired && r.Seconds >= persecond.Fewest
	}
	if slices.ContainsFunc(l.Rows, suits) {
		return nil
	}
	return errors.New("this chart needs " + metric.Of(metric.SlowestSecond).Needs)
}

// aboutStability reports whether the slowest second is among the primary metrics, and can be drawn.
func aboutStability(l *comparison.Workload) bool {
	known := func(s *comparison.Series) bool {
		return slices.ContainsFunc(l.Parts, func(p comparison.Part) bool { return s.Answer(metric.SlowestSecond, p).N > 0 })
	}
	return l.Answers.Has(metric.SlowestSecond) && slices.ContainsFunc(l.Series, known)
}

// stability draws each series' throughput over time, and marks its slowest second.
func stability(l *comparison.Workload, o Options) (chart.Figure, error) {
	f := figure("throughput over time", "", l)
	f.Series = legend(l)
	f.XLabel = "time since the phase started"
	var phases []string
	for _, part := range l.Answering() {
		phases = append(phases, part.Phase)
	}
	phases = slices.Compact(phases)
	drains := false
	for _, phase := range phases {
		drains = addStability(&f, l, phase) || drains
	}
	if len(phases) == 1 {
		f.Columns = 1
	}
	f, empty := f.WithoutEmpty()
	for _, s := range empty {
		f.Missing = append(f.Missing, "the slowest second is unknown for "+s.Name())
	}
	observe(&f, l, stateSlowest)
	f.Subtitle = describeWorkload(l) + ". Each line is one run"
	if l.Compared > len(l.Series) {
		f.Subtitle += ", the median by slowest second of " + runsPerSeries(l)
	}
	f.Subtitle += "; the marker is its slowest second."
	if drains {
		f.Subtitle += " Thin: some threads had finished."
	}
	if f.Finding != nil {
		f.Findings = stateTails(l)
		f.ListFindings = true
	}
	f.Notes = append(f.Notes, describeFailed(l))
	f.Provenance.Basis = noteBasis(&f, l, o)
	Kind{omits: ofIntervals}.footer(&f, l)
	if !o.Brief {
		useSlideFooter(&f, l)
		return f, nil
	}
	f.Title = "How steady is the throughput?"
	f.Subtitle = asSentence(describeWorkload(l, condition.Nodes, condition.Threads))
	for i, p := range f.Panels {
		f.Panels[i].Title = capital(p.YLabel)
		f.Panels[i].Marks = p.Marks[:1]
	}
	useBriefFooter(&f, l, "Each line is the run with the median slowest second, and ends with its last value.")
	return f, nil
}

// addStability adds a panel with the throughput of a phase, and one with its failures if there were any.
// It reports whether any line includes a drain.
func addStability(f *chart.Figure, l *comparison.Workload, phase string) (drains bool) {
	loaded := chart.Curves{Series: make([][]chart.Point, len(l.Series))}
	whole := chart.Curves{Series: make([][]chart.Point, len(l.Series)), Thin: true}
	failed := chart.Curves{Series: make([][]chart.Point, len(l.Series))}
	slowest := chart.Points{Series: make([][]chart.Point, len(l.Series))}
	table := chart.Values{Title: phase, Columns: []string{"series", "slowest second, ops/s", "from"}}
	axis := &chart.Axis{Unit: chart.Time}
	var failures int64
	for i, s := range l.Series {
		seconds := medianRun(l, s, phase)
		if seconds == nil {
			continue
		}
		axis.High = max(axis.High, float64(len(seconds))*float64(time.Second))
		for n, second := range seconds {
			point := chart.Point{X: (float64(n) + 0.5) * float64(time.Second), Y: float64(second.Ops)}
			whole.Series[i] = append(whole.Series[i], point)
			failed.Series[i] = append(failed.Series[i], chart.Point{X: point.X, Y: float64(second.Errors)})
			failures += second.Errors
			if second.Draining {
				point.Y = math.NaN()
				drains = true
			}
			loaded.Series[i] = append(loaded.Series[i], point)
		}
		at := persecond.Slowest(seconds)
		marker := whole.Series[i][at]
		marker.Label = format.Integer(seconds[at].Ops)
		slowest.Series[i] = []chart.Point{marker}
		table.Rows = append(table.Rows, []string{s.Name, marker.Label, format.ExactDuration(time.Duration(at) * time.Second)})
	}
	if len(table.Rows) == 0 {
		f.Missing = append(f.Missing, "phase "+phase+" has no slowest second")
		return false
	}
	f.Tables = append(f.Tables, table)
	f.Panels = append(f.Panels, chart.Panel{YLabel: phase + ", successful ops/s", X: axis, Marks: []chart.Mark{loaded, whole, slowest}})
	if failures > 0 {
		f.Panels = append(f.Panels, chart.Panel{YLabel: phase + ", failed ops/s", X: axis, Marks: []chart.Mark{failed}})
	}
	return drains
}

// medianRun returns the seconds of the run with the median slowest second, or of the lower of two.
// An average of runs would smooth their stalls away. It returns nil unless every run has a slowest second.
func medianRun(l *comparison.Workload, s *comparison.Series, phase string) []persecond.Second {
	var runs [][]persecond.Second
	seen := map[int64]bool{}
	for _, row := range s.Rows {
		if seen[row.RunID] {
			continue
		}
		seen[row.RunID] = true
		seconds := l.Details.PerSecond[row.RunID][phase]
		if seconds == nil {
			return nil
		}
		runs = append(runs, seconds)
	}
	if len(runs) == 0 {
		return nil
	}
	slices.SortStableFunc(runs, func(a, b []persecond.Second) int {
		return cmp.Compare(a[persecond.Slowest(a)].Ops, b[persecond.Slowest(b)].Ops)
	})
	return runs[(len(runs)-1)/2]
}

// stateSlowest states the markers of a figure that has one phase and few series.
func stateSlowest(f chart.Figure) string {
	var markers []chart.Points
	for _, panel := range f.Panels {
		for _, mark := range panel.Marks {
			if points, ok := mark.(chart.Points); ok {
				markers = append(markers, points)
			}
		}
	}
	if len(markers) != 1 || len(f.Series) > mostStated {
		return ""
	}
	var values []finding.Extreme
	for i, points := range markers[0].Series {
		for _, p := range points {
			values = append(values, finding.Extreme{Value: p.Label + "/s", Of: shortName(f, i)})
		}
	}
	return finding.StateValues("throughput in the slowest second", values)
}

// shortName returns the store of a series, or its full name if the store has several series.
func shortName(f chart.Figure, series int) string {
	own := f.Series[series]
	for i, other := range f.Series {
		if i != series && other.Store == own.Store {
			return storename.Label(own.Name())
		}
	}
	return storename.Label(own.Store)
}

// stateTails states the throughput and the p99.9 of a workload that has one operation and one series for each store.
func stateTails(l *comparison.Workload) (sentences []string) {
	stores := map[string]bool{}
	for _, s := range l.Series {
		stores[s.Store] = true
	}
	parts := l.Answering()
	if len(parts) != 1 || len(l.Series) > min(len(stores), mostStated) {
		return nil
	}
	state := func(quantity string, of workload.Figure, suffix string) {
		var values []finding.Extreme
		for _, s := range l.Series {
			e := s.Answer(of, parts[0])
			if e.N == 0 {
				return
			}
			values = append(values, finding.Extreme{Value: metric.Of(of).Unit.Format(e.Value) + suffix, Of: storename.Label(s.Store)})
		}
		sentences = append(sentences, finding.StateValues(quantity, values)+".")
	}
	state("Overall throughput", workload.FigureThroughput, "/s")
	state("The p99.9 latency", workload.FigureP999, "")
	return sentences
}

// describeFailed counts the failed operations of all runs, including those that are not drawn.
func describeFailed(l *comparison.Workload) string {
	var failed int64
	for _, row := range l.Rows {
		failed += row.Errors
	}
	if failed == 0 {
		return "no operation failed"
	}
	return format.Count(int(failed), "operation") + " failed in " + format.Count(l.Compared, "run")
}
