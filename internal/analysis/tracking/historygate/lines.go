package historygate

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// addLines computes the lines of the series of one workload's versions.
func (h *History) addLines(series []*history.Series, loads []*comparison.Workload) {
	type place struct{ series, point int }
	places, rows := map[*comparison.ComparedRun]place{}, make([]map[comparison.Part][][]*comparison.Row, len(series))
	for i, s := range series {
		rows[i] = map[comparison.Part][][]*comparison.Row{}
		for j, p := range s.Points {
			for _, r := range RunsAt(p) {
				places[r] = place{i, j}
			}
		}
	}
	add := func(at place, part comparison.Part, r *comparison.Row) {
		points := rows[at.series][part]
		if points == nil {
			points = make([][]*comparison.Row, len(series[at.series].Points))
			rows[at.series][part] = points
		}
		if n := len(points[at.point]); n == 0 {
			points[at.point] = append(make([]*comparison.Row, 0, len(series[at.series].Points[at.point].Runs)), r)
		} else if points[at.point][n-1].ComparedRun != r.ComparedRun { // a phase needs one row per run
			points[at.point] = append(points[at.point], r)
		}
	}
	failing := false
	for _, w := range loads {
		var at place
		for i, r := range w.OwnRows {
			if i == 0 || r.ComparedRun != w.OwnRows[i-1].ComparedRun {
				at = places[r.ComparedRun]
			}
			add(at, r.Part(), r)
			add(at, comparison.Part{Phase: r.Phase}, r)
			failing = failing || r.Errors > 0
		}
		for _, fault := range w.Faults {
			for _, r := range comparison.FaultRows(w.Runs, fault) {
				add(places[r.ComparedRun], fault.Key(), r)
			}
		}
	}
	invalidRuns := h.OverTime.InvalidRuns()
	for _, subject := range historySubjects(loads, failing) {
		for i, s := range series {
			l := &MeasuredLine{Line: subject.lineOf(s), Measure: subject.metric, rows: rows[i][subject.part.Key()], invalidRuns: invalidRuns}
			l.Named = slices.Contains(loads[0].Requested, l.Metric.Name)
			if l.rows == nil || !l.fill(loads[0].InHistoryGate) {
				continue
			}
			closedLoop := func(r *comparison.Row) bool { return r.FixedRate(r.Phase, r.Group) == 0 }
			l.Paced = l.Metric.Name == string(workload.FigureThroughput) && !slices.ContainsFunc(slices.Concat(l.rows...), closedLoop)
			l.Values = l.Averages
			l.Measured = l.Averages
			l.Current = len(l.rows[len(l.rows)-1]) > 0
			l.WhyInvalid = l.whyInvalid
			if subject.controlled {
				l.Runs = func(point int) []float64 { return l.Measure.Values(l.rows[point]) }
			}
			s.Lines = append(s.Lines, l.Line)
			h.lines[s] = append(h.lines[s], l)
		}
	}
}

// lineSubject is what the lines of different series have in common.
type lineSubject struct {
	metric     comparison.RunMetric
	part       comparison.Part // for a per-phase metric, only Phase and Name are set
	primary    bool            // one of the workload's primary metrics
	main       bool            // the one by which the workload's own answer ranks
	controlled bool            // it is tested against controls
}

// lineOf returns a line without values.
func (s lineSubject) lineOf(series *history.Series) *history.Line {
	return &history.Line{
		Series:  series,
		Subject: s.name(),
		Part:    history.Part(s.part),
		Primary: s.primary,
		Main:    s.main,
		Metric:  history.Scale{Name: s.metric.Name, Unit: s.metric.Unit, Better: s.metric.Better, AbsoluteMargin: difference.DefaultErrorRate.Share},
	}
}

// name names the metric and the part, as in "p99 of set".
func (s lineSubject) name() string {
	m := metric.Of(s.metric.Name)
	if m.Group == metric.Resources || m.Group == metric.Server {
		return s.metric.Label() + " in phase " + s.part.Name
	}
	return m.Short + " of " + s.part.Name
}

// historySubjects returns each metric and part of the workloads. The
// error rate is included if any operation failed.
func historySubjects(loads []*comparison.Workload, failing bool) (all []lineSubject) {
	type subject struct {
		metric string
		part   comparison.Part
	}
	seen := map[subject]bool{}
	for _, w := range slices.Backward(loads) {
		w = w.WithOwnMetrics() // a chart must show the changes that the history lists
		of := w.Metrics()
		if m, _ := comparison.FindMetric(metric.ErrorRate); failing {
			of = append(of, m)
		}
		sized := slices.ContainsFunc(w.Runs, (*comparison.ComparedRun).OfSizing) // its steps overload the controls on purpose
		for _, m := range of {
			answer := slices.ContainsFunc(w.Answers.Figures, func(f workload.MetricName) bool { return comparison.MetricOf(f).Name == m.Name })
			main := m.Name == w.Primary().Name
			controlled := !sized && (main || m.Name == string(workload.FigureP99))
			covers := w.CoversPart(m)
			for _, part := range m.Parts(w) {
				if id := (subject{m.Name, part.Key()}); !seen[id] {
					seen[id] = true
					all = append(all, lineSubject{metric: m, part: part, primary: answer && covers(part), main: main, controlled: controlled && covers(part)})
				}
			}
		}
	}
	return all
}

// fill computes the averages from the rows, and reports whether the line is worth keeping. A
// percentile or a requested metric without any value is kept, because a gate must not pass it.
// A gate judges the median of each point, so that one disturbed run cannot decide it. A maximum is always the largest.
func (l *MeasuredLine) fill(gated bool) bool {
	l.Averages = make([]float64, len(l.rows))
	var values []float64
	some := false
	isMaximum := l.Measure.Definition().Maximum
	for i, rows := range l.rows {
		values = values[:0]
		for _, r := range rows {
			if v, known := l.Measure.Of(r); known {
				values = append(values, v)
			}
		}
		n := len(values)
		some = some || n > 0
		if n == 0 || n < len(rows) { // see comparison.RunMetric.Repeats
			l.Averages[i] = math.NaN()
			continue
		}
		if isMaximum {
			l.Averages[i] = slices.Max(values)
			continue
		}
		if !gated && l.Measure.UsesGeometricMean(rows) {
			l.Averages[i] = stats.Average(values, true).Value
			continue
		}
		slices.Sort(values)
		l.Averages[i] = (values[(n-1)/2] + values[n/2]) / 2
	}
	if l.Measure.Server && !some { // a series that lacks the metric must not pass either
		return l.Measure.WhyNoServerValue(l.rows[len(l.rows)-1]) != metric.NothingToMeasure
	}
	return some || !l.Measure.Phase || l.Named && difference.ExpectedIn(l.Measure, l.rows[len(l.rows)-1])
}

// Rows returns the rows from which the value at a point is computed.
func (l *MeasuredLine) Rows(point int) []*comparison.Row { return l.rows[point] }

// whyInvalid returns the message of a warning that voids the value at a point, or "". Failed operations
// do not void the metrics that measure them, and interference cancels in the ratio to a baseline.
func (l *MeasuredLine) whyInvalid(point int) string {
	ofFailures := l.Metric.Name == metric.ErrorRate || l.Measure.Fault
	for _, r := range l.rows[point] {
		for _, w := range r.ArchivedVoiding(comparison.Part(l.Part)) {
			if l.Relative || l.Fixed {
				w = r.InComparison(w)
			}
			if w.Severity == record.SeverityInvalid && (!ofFailures || w.Code != warning.OperationsFailed.Code) {
				return w.Message
			}
		}
		// An archived warning knows its phase and operations, so it takes precedence over the experiment's summary.
		isArchived := func(w record.Warning) bool { return w.Severity == record.SeverityInvalid }
		if l.invalidRuns[r.ID] != "" && !ofFailures && !slices.ContainsFunc(r.WarningDetails, isArchived) {
			return l.invalidRuns[r.ID]
		}
	}
	return ""
}
