package plot

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// withSeconds rejects a workload in which no run can have a slowest second.
func withSeconds(w *concluded.Workload) error {
	suits := func(r *comparison.Row) bool {
		return r.Origin == nil && !r.Setup.Paired && r.Seconds >= metric.FewestSeconds
	}
	if slices.ContainsFunc(w.Rows, suits) {
		return nil
	}
	return errors.New("this chart needs " + metric.Of(metric.SlowestSecond).Needs)
}

// aboutStability reports whether the slowest second is among the primary metrics, and can be drawn.
func aboutStability(w *concluded.Workload) bool {
	known := func(s *comparison.Series) bool {
		return slices.ContainsFunc(w.Parts, func(p comparison.Part) bool { return s.Answer(metric.SlowestSecond, p).N > 0 })
	}
	return w.Answers.Has(metric.SlowestSecond) && slices.ContainsFunc(w.Series, known)
}

// stability draws each series' throughput over time, and marks its slowest second.
func stability(w *concluded.Workload, _ Options) (chart.Figure, error) {
	f := figure(format.If(w.Answers.Chart == workload.ChartTimeline && len(w.Faults) == 0, w.Answers.Question), describeFailed(w), w)
	f.Series = legend(w)
	f.Columns = 1
	axis := &chart.Axis{Unit: chart.Time}
	var phases []string
	for _, part := range w.Answering() {
		phases = append(phases, part.Phase)
	}
	phases = slices.Compact(phases)
	drains := false
	for _, phase := range phases {
		drains = addStability(&f, w, phase, axis) || drains
	}
	f, empty := f.WithoutEmpty()
	for _, s := range empty {
		f.Missing = append(f.Missing, "the slowest second is unknown for "+s.Name())
	}
	switch {
	case len(w.Runs) > len(w.Series):
		addNotes(&f, "by that second, it is the median of "+runsPerSeries(w))
	case len(phases) == 1 && len(empty) == 0 && mayStateValues(w):
		f.Title = stateSlowest(f, w.Names)
	}
	if drains {
		addNotes(&f, "where it is thin, some threads had finished")
	}
	return f, nil
}

// addStability adds a panel with the throughput of a phase, and one with its failures if there were any.
// It reports whether any line includes a drain.
func addStability(f *chart.Figure, w *concluded.Workload, phase string, axis *chart.Axis) (drains bool) {
	loaded := chart.Curves{Series: make([][]chart.Point, len(w.Series))}
	whole := chart.Curves{Series: make([][]chart.Point, len(w.Series)), Thin: true}
	failed := chart.Curves{Series: make([][]chart.Point, len(w.Series))}
	table := chart.Values{Title: phase, Columns: []string{"series", "slowest second, ops/s", "from"}}
	var failures int64
	for i, s := range w.Series {
		seconds := medianRun(w, s, phase)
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
		at := metric.FindSlowestSecond(seconds)
		slowest := format.Integer(seconds[at].Ops)
		// The result of several runs is their average, which a value of the drawn run would seem to contradict.
		loaded.Series[i][at].Label = "slowest" + format.If(s.Runs == 1, ": "+slowest)
		table.Rows = append(table.Rows, []string{s.Label, slowest, format.ExactDuration(time.Duration(at) * time.Second)})
	}
	if len(table.Rows) == 0 {
		f.Missing = append(f.Missing, "phase "+phase+" has no slowest second")
		return false
	}
	f.Tables = append(f.Tables, table)
	during := format.If(len(w.Phases) > 1, ", phase "+phase)
	scale := LinearScale(metric.PerSecond)
	f.Panels = append(f.Panels, chart.Panel{YLabel: "Requests per second" + during, Wide: true, X: axis, Y: scale, Marks: []chart.Mark{loaded, whole}})
	if failures > 0 {
		f.Panels = append(f.Panels, chart.Panel{YLabel: "Failed requests per second" + during, X: axis, Y: scale, Marks: []chart.Mark{failed}})
	}
	return drains
}

// medianRun returns the seconds of the run with the median slowest second, or of the lower of two.
// An average of runs would smooth their stalls away. It returns nil unless every run has a slowest second.
func medianRun(w *concluded.Workload, s *comparison.Series, phase string) []metric.Second {
	var runs [][]metric.Second
	for _, r := range comparison.RunsOf(s.Rows) {
		seconds := w.Details.PerSecond[r.ID][phase]
		if seconds == nil {
			return nil
		}
		runs = append(runs, seconds)
	}
	if len(runs) == 0 {
		return nil
	}
	slices.SortStableFunc(runs, func(a, b []metric.Second) int {
		return cmp.Compare(a[metric.FindSlowestSecond(a)].Ops, b[metric.FindSlowestSecond(b)].Ops)
	})
	return runs[(len(runs)-1)/2]
}

// stateSlowest states the marked points of the first panel, if it has one or two stores.
func stateSlowest(f chart.Figure, names storename.Names) string {
	if len(f.Panels) == 0 || len(f.Series) > 2 || len(f.Series) == 2 && f.Series[0].Store == f.Series[1].Store {
		return ""
	}
	var values []string
	for i, points := range f.Panels[0].Marks[0].(chart.Curves).Series {
		slowest := points[slices.IndexFunc(points, func(p chart.Point) bool { return p.Label != "" })]
		amount := format.Integer(int(slowest.Y))
		if i == 0 {
			amount = "served " + format.Count(int(slowest.Y), "request")
		}
		values = append(values, names.Name(f.Series[i].Store)+" "+amount)
	}
	return "In its slowest second, " + finding.List(values)
}

// describeFailed counts the failed operations of all runs, including those that are not drawn.
func describeFailed(w *concluded.Workload) string {
	var failed int64
	for _, row := range w.Rows {
		failed += row.Errors
	}
	if failed == 0 {
		return "no operation failed"
	}
	return format.Count(int(failed), "operation") + " failed in " + format.Count(w.Compared, "run")
}
