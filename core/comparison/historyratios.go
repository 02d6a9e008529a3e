package comparison

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
)

// followRatios divides the values of each series that has a baseline by those of the baseline, so
// that the machine's drift cancels. Fractions and rare events stay as they are.
func followRatios(series []*HistorySeries) {
	for _, s := range series {
		i := slices.IndexFunc(series, func(other *HistorySeries) bool { return other.analysis == s.analysis.Baseline })
		if i < 0 {
			continue
		}
		s.Baseline = series[i].Name
		for _, l := range s.Lines {
			j := slices.IndexFunc(series[i].Lines, func(b *HistoryLine) bool { return b.Metric.Name == l.Metric.Name && b.Part.key() == l.Part.key() })
			if j >= 0 && l.Metric.Unit != Fraction && !l.Metric.countsRareEvents() {
				l.divideBy(series[i].Lines[j])
			}
		}
	}
}

// divideBy sets the values that are analyzed to the ratios to a baseline. It multiplies them by the
// baseline's median, so that they keep the metric's unit.
func (l *HistoryLine) divideBy(baseline *HistoryLine) {
	known := slices.DeleteFunc(slices.Clone(baseline.Values), math.IsNaN)
	if len(known) == 0 || slices.Min(known) <= 0 {
		return
	}
	typical, values := stats.Summarize(known).Value, make([]float64, len(l.Values))
	for i, p := range l.Series.Points {
		values[i] = math.NaN()
		if j, has := baseline.Series.analysis.PointAt(p.Time); has {
			values[i] = typical * l.ratioAt(i, baseline, j)
		}
	}
	l.baseline, l.analysis.Values, l.analysis.Relative, baseline.analysis.Fixed = baseline, values, true, true
	joined, _ := l.Series.analysis.PointAt(baseline.Series.Points[0].Time)
	l.analysis.Unpaired = l.Values[:joined]
	l.analysis.Scale = typical
	l.analysis.WhyInvalid = func(point int) string {
		theirs, has := baseline.Series.analysis.PointAt(l.Series.Points[point].Time)
		if !has {
			return l.whyInvalid(point)
		}
		return cmp.Or(l.whyInvalid(point), baseline.whyInvalid(theirs))
	}
}

// ratioAt returns the median ratio of paired runs, or else the ratio of the medians.
func (l *HistoryLine) ratioAt(point int, baseline *HistoryLine, theirs int) float64 {
	ratio := l.Values[point] / baseline.Values[theirs]
	if math.IsNaN(ratio) || !l.rows[point][0].Setup.Paired {
		return ratio
	}
	var ratios []float64
	for _, r := range l.rows[point] {
		for _, b := range baseline.rows[theirs] {
			own, _ := l.Metric.of(r)
			if other, _ := l.Metric.of(b); b.Repeat == r.Repeat && other > 0 {
				ratios = append(ratios, own/other)
			}
		}
	}
	if len(ratios) == 0 {
		return ratio
	}
	return stats.Summarize(ratios).Value
}
