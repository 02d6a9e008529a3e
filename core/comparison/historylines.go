package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/internal/metric"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// addLines computes the lines of the series of one workload's versions.
func addLines(series []*HistorySeries, loads []*Workload) {
	type place struct{ series, point int }
	places, rows := map[*Run]place{}, make([]map[Part][][]*Row, len(series))
	for i, s := range series {
		rows[i] = map[Part][][]*Row{}
		for j, p := range s.Points {
			for _, r := range p.Runs {
				places[r] = place{i, j}
			}
		}
	}
	add := func(at place, part Part, r *Row) {
		points := rows[at.series][part]
		if points == nil {
			points = make([][]*Row, len(series[at.series].Points))
			rows[at.series][part] = points
		}
		if n := len(points[at.point]); n == 0 {
			points[at.point] = append(make([]*Row, 0, len(series[at.series].Points[at.point].Runs)), r)
		} else if points[at.point][n-1].Run != r.Run { // a phase needs one row per run
			points[at.point] = append(points[at.point], r)
		}
	}
	failing := false
	for _, l := range loads {
		var at place
		for i, r := range l.Rows {
			if i == 0 || r.Run != l.Rows[i-1].Run {
				at = places[r.Run]
			}
			add(at, r.part(), r)
			add(at, Part{Phase: r.Phase}, r)
			failing = failing || r.Errors > 0
		}
		for _, fault := range l.Faults {
			for _, r := range faultRows(l.Runs, fault) {
				add(places[r.Run], fault.key(), r)
			}
		}
	}
	for _, subject := range historySubjects(loads, failing) {
		for i, s := range series {
			line := subject
			if line.Series, line.rows = s, rows[i][subject.Part.key()]; line.rows != nil && line.fill(slices.Contains(loads[0].requested, line.Metric.Name)) {
				s.Lines = append(s.Lines, &line)
			}
		}
	}
}

// historySubjects returns a line without values for each metric and part of the workloads. The
// error rate is included if any operation failed.
func historySubjects(loads []*Workload, failing bool) (all []HistoryLine) {
	type subject struct {
		metric string
		part   Part
	}
	seen := map[subject]bool{}
	for _, l := range slices.Backward(loads) {
		of := l.Metrics()
		if m, _ := FindMetric(errorRate); failing {
			of = append(of, m)
		}
		for _, m := range of {
			answer := slices.ContainsFunc(l.Answers.Figures, func(f workload.Figure) bool { return metricOf(f).Name == m.Name })
			covers := l.coversPart(m)
			for _, part := range m.Parts(l) {
				if id := (subject{m.Name, part.key()}); !seen[id] {
					seen[id] = true
					all = append(all, HistoryLine{Metric: m, Part: part, answer: answer && covers(part)})
				}
			}
		}
	}
	return all
}

// fill computes the values from the rows, and reports whether the line is worth keeping. A
// percentile or a requested metric without any value is kept, because a gate must not pass it.
func (l *HistoryLine) fill(requested bool) bool {
	l.Values = make([]float64, len(l.rows))
	var values []float64
	some := false
	for i, rows := range l.rows {
		values = values[:0]
		for _, r := range rows {
			if v, known := l.Metric.of(r); known {
				values = append(values, v)
			}
		}
		n := len(values)
		if some = some || n > 0; n == 0 || n < len(rows) { // see Metric.repeats
			l.Values[i] = math.NaN()
			continue
		}
		slices.Sort(values)
		l.Values[i] = (values[(n-1)/2] + values[n/2]) / 2
	}
	if l.Metric.server && !some { // a series that lacks the metric must not pass either
		return l.Metric.whyNoServerValue(l.rows[len(l.rows)-1]) != metric.NothingToMeasure
	}
	return some || !l.Metric.phase || requested && l.Metric.expectedIn(l.rows[len(l.rows)-1])
}

// fewestInLevel is the number of results that make a level.
const fewestInLevel = stats.FewestForChanges / 2

// detect finds the shifts of all lines.
func (h *History) detect() (shifts []*HistoryShift) {
	lines := h.lines()
	sequences := make([]stats.Sequence, len(lines))
	for i, l := range lines {
		sequences[i] = stats.Sequence{Values: l.Values, Breaks: l.Series.breaks}
	}
	var found []stats.Segments
	found, h.level = stats.SegmentTogether(sequences)
	for i, l := range lines {
		l.segments = found[i]
		l.findShifts(h.level)
		shifts = append(shifts, l.Shifts...)
	}
	return shifts
}

// findShifts sets the shifts at the line's change points, and tests its breaks.
func (l *HistoryLine) findShifts(level float64) {
	s, start := l.Series, 0
	for _, end := range append(slices.Clone(s.breaks), len(l.Values)) {
		l.Searched, start = l.Searched || l.segments.Known(start, end) >= stats.FewestForChanges, end
	}
	for _, at := range l.segments.Cuts {
		l.Shifts = append(l.Shifts, &HistoryShift{Line: l, At: at, earliest: at, latest: at})
	}
	for _, shift := range l.Shifts {
		shift.measure()
		shift.earliest, shift.latest = l.segments.Plausible(shift.From, shift.At, shift.Until)
		shift.preferEvent()
	}
	for _, at := range s.breaks {
		l.try(at, level/float64(len(s.breaks)))
	}
}

// around returns the bounds of the levels on both sides of a point, whether or not a level
// begins there.
func (l *HistoryLine) around(at int) (from, until int) {
	until = len(l.Values)
	i, is := slices.BinarySearch(l.Series.breaks, at)
	if i > 0 {
		from = l.Series.breaks[i-1]
	}
	if is {
		i++
	}
	if i < len(l.Series.breaks) {
		until = l.Series.breaks[i]
	}
	if i, is = l.find(at); i > 0 {
		from = max(from, l.Shifts[i-1].At)
	}
	if is {
		i++
	}
	if i < len(l.Shifts) {
		until = min(until, l.Shifts[i].At)
	}
	return from, until
}

// find returns the index of the first shift at or after a point, and whether it is at the point.
func (l *HistoryLine) find(at int) (int, bool) {
	return slices.BinarySearchFunc(l.Shifts, at, func(s *HistoryShift, at int) int { return s.At - at })
}

// try adds and returns a shift at a given point, if the levels on both sides differ significantly.
func (l *HistoryLine) try(at int, level float64) *HistoryShift {
	from, until := l.around(at)
	i, exists := l.find(at)
	if exists || min(l.segments.Known(from, at), l.segments.Known(at, until)) < fewestInLevel {
		return nil
	}
	shift := l.between(from, at, until)
	if shift.step.P > level {
		return nil
	}
	l.Shifts = slices.Insert(l.Shifts, i, shift)
	return shift
}

// between compares the points [from, at) with [at, until). It sets no interval.
func (l *HistoryLine) between(from, at, until int) *HistoryShift {
	s := &HistoryShift{Line: l, At: at, earliest: at, latest: at}
	s.compare(from, until)
	return s
}

// measure compares the levels on both sides of the shift, as far as they now extend.
func (s *HistoryShift) measure() { s.compare(s.Line.around(s.At)) }

func (s *HistoryShift) compare(from, until int) {
	s.From, s.Until, s.step = from, until, s.Line.segments.Step(from, s.At, until)
	s.Before, s.After, s.Effect = s.step.Before, s.step.After, s.step.Effect()
	if s.Line.Metric.Unit == Fraction {
		s.Effect = s.After - s.Before
	}
	s.Worse = s.Line.Metric.Better != "" && s.Line.Metric.order(s.Before, s.After) < 0
}

// interval returns the confidence interval of the effect at a significance level.
func (s *HistoryShift) interval(level float64) (low, high float64) {
	if s.Line.Metric.Unit == Fraction {
		return s.step.AbsoluteInterval(level)
	}
	return s.step.Interval(level)
}

// exceeds reports whether the shift is at least as large as a margin. A fraction has the margin of
// a gate's default threshold.
func (s *HistoryShift) exceeds(margin float64) bool {
	if s.Line.Metric.Unit == Fraction {
		margin = defaultErrorRate.share
	}
	return math.Abs(s.Effect) >= margin
}

// moveTo moves the shift to another point, if both levels keep a value.
func (s *HistoryShift) moveTo(at int) bool {
	from, until := s.Line.around(s.At)
	if at <= from || at >= until || s.Line.segments.Known(from, at) == 0 || s.Line.segments.Known(at, until) == 0 {
		return at == s.At
	}
	s.At, s.earliest, s.latest = at, min(s.earliest, at), max(s.latest, at)
	return true
}

// preferEvent moves the shift to the nearest point at which something rare happened, if the values
// allow that.
func (s *HistoryShift) preferEvent() {
	best := -1
	for _, e := range s.Line.Series.eventsIn(s.earliest, s.latest) {
		if !e.Routine && (best < 0 || max(e.At-s.At, s.At-e.At) < max(best-s.At, s.At-best)) {
			best = e.At
		}
	}
	if best >= 0 {
		s.moveTo(best)
	}
}

// finish computes the final sizes of the line's shifts, and looks for a change in its newest
// results.
func (l *HistoryLine) finish(level, margin float64) {
	for i, s := range l.Shifts {
		s.measure()
		s.Low, s.High = s.interval(Significance)
		if i == 0 {
			continue
		}
		if earlier := l.Shifts[i-1]; earlier.Until == s.At && !slices.Contains(l.Series.breaks, s.At) && earlier.undoneBy(s, margin) {
			earlier.Undone = s.At
		}
	}
	l.recent = l.departure(level, margin)
}

// undoneBy reports whether the next shift returns to about the level before this one.
func (s *HistoryShift) undoneBy(next *HistoryShift, margin float64) bool {
	left := math.Abs(next.After - s.Before)
	return next.After > next.Before != (s.After > s.Before) && left <= max(margin*math.Abs(s.Before), math.Abs(s.After-s.Before)/10)
}

// departure returns the shift to the newest one to three results, if they all lie significantly
// outside the range of the level before them.
func (l *HistoryLine) departure(level, margin float64) *HistoryShift {
	n := len(l.Values)
	from, _ := l.around(n)
	for at := n - fewestInLevel + 1; at < n; at++ {
		if at <= from || l.segments.Known(from, at) < fewestInLevel || l.segments.Known(at, n) < n-at {
			continue
		}
		low, high := math.Inf(1), math.Inf(-1)
		for _, v := range l.Values[from:at] {
			if !math.IsNaN(v) {
				low, high = min(low, v), max(high, v)
			}
		}
		if slices.Min(l.Values[at:]) <= high && slices.Max(l.Values[at:]) >= low {
			continue
		}
		// An outlier must not carry an ordinary neighbour along.
		mildest := slices.Min(l.Values[at:])
		if mildest < low {
			mildest = slices.Max(l.Values[at:])
		}
		if s := l.between(from, at, n); s.step.P <= level && s.exceeds(margin) && 2*math.Abs(mildest-s.Before) >= math.Abs(s.After-s.Before) {
			s.Low, s.High = s.interval(Significance)
			return s
		}
	}
	return nil
}
