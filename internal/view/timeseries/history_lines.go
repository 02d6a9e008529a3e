// Package timeseries turns the lines of a history into tracks and events on a common axis. They
// are all that the builder of history charts draws.
package timeseries

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// Track is one line of a chart over time.
type Track struct {
	Series   chart.Series
	Values   []stats.Estimate // by place; N is 0 if there is no value
	Doubtful []bool           // by place; the result is invalid or incomplete
	Runs     [][]chart.Run    // by place
	Levels   []chart.Level    // they place the labels
	Drifts   []chart.Span
}

func newTrack(series chart.Series, places int) *Track {
	return &Track{Series: series, Values: make([]stats.Estimate, places), Doubtful: make([]bool, places), Runs: make([][]chart.Run, places)}
}

// set stores a finite value without its confidence interval. The scatter of the points shows the noise, including the machine's drift.
func (t *Track) set(place int, e stats.Estimate) {
	if e.N > 0 && !math.IsInf(e.Value, 0) {
		e.Low, e.High = math.Inf(-1), math.Inf(1)
		t.Values[place] = e
	}
}

// OfLines pools the runs of some lines at each place. It labels their listed shifts or, if the axis has one place, the value.
func OfLines(axis *Axis, series chart.Series, lines Group, doubtful map[int64]bool) *Track {
	t := newTrack(series, len(axis.Places))
	rows := make([][]*comparison.Row, len(axis.Places))
	ratios := map[int][]float64{}
	for _, l := range lines {
		for i := range l.Series.Points {
			invalid := l.WhyInvalid(i) != ""
			for _, r := range l.Rows(i) {
				place := axis.placeOfRun[r.ID]
				t.Doubtful[place] = t.Doubtful[place] || invalid || doubtful[r.ID]
				t.Runs[place] = append(t.Runs[place], chart.Run{Start: r.StartedAt, Experiment: r.Experiment})
				if l.Ratios == nil {
					rows[place] = append(rows[place], r)
				} else if l.Ratios[i] > 0 {
					ratios[place] = append(ratios[place], l.Ratios[i])
				}
			}
		}
		for _, s := range l.Listed {
			if axis.follows(l.Series) {
				t.addShift(axis, l, s)
			}
		}
	}
	for place, pooled := range rows {
		if pooled != nil {
			t.set(place, lines[0].Measure.Estimate(pooled))
		}
	}
	for place, pooled := range ratios {
		t.set(place, stats.Summarize(pooled))
	}
	e := t.Values[0]
	if len(rows) == 1 && rows[0] != nil && e.N > 0 {
		t.Levels = []chart.Level{{Value: e.Value, Label: lines[0].Metric.Unit.Format(e.Value)}}
	}
	return t
}

// addShift labels a step at its first result, and a drift in its middle.
func (t *Track) addShift(axis *Axis, l *Line, s *history.Shift) {
	label := chart.Level{Place: axis.placeOf(l.Series, s.At), Value: s.After, Label: s.Label()}
	if s.End > 0 {
		t.Drifts = append(t.Drifts, chart.Span{From: axis.X(label.Place), To: axis.X(axis.placeOf(l.Series, s.End))})
		label = chart.Level{Place: axis.placeOf(l.Series, (s.At+s.End)/2), Value: (s.Before + s.After) / 2, Label: "drift " + s.Label()}
	}
	before := chart.Level{Place: label.Place, Value: s.Before}
	if i := slices.IndexFunc(l.Ratios, func(ratio float64) bool { return ratio > 0 }); i >= 0 {
		scale := l.Ratios[i] / l.Values[i]
		before.Value *= scale
		label.Value *= scale
	}
	t.Levels = append(t.Levels, before, label)
}

// RatioOf divides one track by another. It returns nil unless both have values at several places.
func RatioOf(series chart.Series, a, b *Track) *Track {
	t := newTrack(series, len(a.Values))
	shared := 0
	for place, e := range a.Values {
		if other := b.Values[place]; e.Value > 0 && other.Value > 0 && !e.AtLeast && !other.AtLeast {
			e.Value /= other.Value
			t.set(place, e)
			t.Doubtful[place] = a.Doubtful[place] || b.Doubtful[place]
			t.Runs[place] = slices.Concat(a.Runs[place], b.Runs[place])
			shared++
		}
	}
	if shared < 2 {
		return nil
	}
	return t
}
