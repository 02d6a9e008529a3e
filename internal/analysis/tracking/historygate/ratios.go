package historygate

import (
	"cmp"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// followRatios divides the values of each series that has a baseline by those of the baseline, so
// that the machine's drift cancels. Fractions and rare events stay as they are.
func (h *History) followRatios(series []*history.Series) {
	for _, s := range series {
		if s.Baseline == nil {
			continue
		}
		s.BaselineName = s.Baseline.Name
		baselines := h.lines[s.Baseline]
		for _, l := range h.lines[s] {
			part := comparison.Part(l.Part).Key()
			j := slices.IndexFunc(baselines, func(line *MeasuredLine) bool {
				return line.Metric.Name == l.Metric.Name && comparison.Part(line.Part).Key() == part
			})
			if j >= 0 && l.Measure.Unit != metric.Fraction && !gate.CountsRareEvents(l.Measure) {
				l.divideBy(baselines[j])
			}
		}
	}
}

// divideBy sets the values that are analyzed to the ratios to a baseline. It multiplies them by the
// baseline's median, so that they keep the metric's unit.
func (l *MeasuredLine) divideBy(baseline *MeasuredLine) {
	known := moreslices.Filter(baseline.Averages, func(v float64) bool { return !math.IsNaN(v) })
	if len(known) == 0 || slices.Min(known) <= 0 {
		return
	}
	typical, values := stats.Summarize(known).Value, make([]float64, len(l.Averages))
	for i, p := range l.Series.Points {
		values[i] = math.NaN()
		if j, has := baseline.Series.PointAt(p.Time); has {
			values[i] = typical * l.ratioAt(i, baseline, j)
		}
	}
	l.baseline = baseline
	l.Values = values
	l.Relative = true
	baseline.Fixed = true
	joined, _ := l.Series.PointAt(baseline.Series.Points[0].Time)
	l.Unpaired = l.Averages[:joined]
	l.Scale = typical
	l.WhyInvalid = func(point int) string {
		theirs, has := baseline.Series.PointAt(l.Series.Points[point].Time)
		if !has {
			return l.whyInvalid(point)
		}
		return cmp.Or(l.whyInvalid(point), baseline.whyInvalid(theirs))
	}
}

// ratioAt returns the median ratio of paired runs, or else the ratio of the medians.
func (l *MeasuredLine) ratioAt(point int, baseline *MeasuredLine, theirs int) float64 {
	ratio := l.Averages[point] / baseline.Averages[theirs]
	if math.IsNaN(ratio) || !l.rows[point][0].Setup.Paired {
		return ratio
	}
	var ratios []float64
	for _, r := range l.rows[point] {
		for _, row := range baseline.rows[theirs] {
			own, _ := l.Measure.Of(r)
			if other, _ := l.Measure.Of(row); row.Repeat == r.Repeat && other > 0 {
				ratios = append(ratios, own/other)
			}
		}
	}
	if len(ratios) == 0 {
		return ratio
	}
	return stats.Summarize(ratios).Value
}
