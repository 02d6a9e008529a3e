package plot

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// scaleOf returns the y axis for a unit. Durations get a logarithmic axis.
func scaleOf(unit metric.Unit) chart.Scale {
	scale := LinearScale(unit)
	scale.Log = unit == metric.Nanoseconds
	return scale
}

// LinearScale returns a linear axis for a unit.
func LinearScale(unit metric.Unit) chart.Scale {
	units := map[metric.Unit]chart.Unit{metric.Nanoseconds: chart.Time, metric.Bytes: chart.Bytes, metric.Fraction: chart.Share}
	return chart.Scale{Unit: units[unit], Of: string(unit)}
}

// onScale replaces the names of presets with their numbers, unless two values would coincide.
func onScale(w *concluded.Workload, key string, values []string) []string {
	numbers := slices.Clone(values)
	for i, value := range values {
		if x, ok := w.OnScale(key, value); ok {
			numbers[i] = strconv.FormatFloat(x, 'f', -1, 64)
		}
		if key == dimension.NodeMemory.Key && value != "" {
			numbers[i] = strconv.FormatInt(dimension.Bytes(value), 10)
		}
		if i > 0 && numbers[i] == numbers[i-1] {
			return values
		}
	}
	return numbers
}

// unitOf returns the unit of a key that is a parameter or a size.
func unitOf(w *concluded.Workload, key string) (unit workload.Unit) {
	if key == dimension.NodeMemory.Key {
		return workload.UnitBytes
	}
	if name, isParam := strings.CutPrefix(key, selection.ParamPrefix); isParam {
		unit = w.Params[name].Unit
	}
	return unit
}

// spansMagnitudes reports whether the medians span more than two orders of magnitude, so that a linear
// scale would flatten the small ones.
func spansMagnitudes(medians []float64) bool {
	medians = slices.DeleteFunc(medians, func(x float64) bool { return math.IsInf(x, 1) })
	return len(medians) > 0 && slices.Min(medians) > 0 && slices.Max(medians)/slices.Min(medians) > 100
}

// axisOf returns a numeric axis for values that are all numbers or all durations, and otherwise
// nil.
func axisOf(values []string, unit workload.Unit) *chart.Axis {
	number := func(text string) (float64, error) { return strconv.ParseFloat(text, 64) }
	duration := func(text string) (float64, error) { d, err := time.ParseDuration(text); return float64(d), err }
	axis := chart.Axis{Unit: chart.Count, Places: parsed(values, number)}
	if unit == workload.UnitBytes {
		axis.Unit = chart.Bytes
	}
	if axis.Places == nil {
		axis.Unit = chart.Time
		axis.Places = parsed(values, duration)
	}
	if axis.Places == nil {
		return nil
	}
	axis.Log = prefersLogAxis(axis.Places)
	return &axis
}

// prefersLogAxis reports whether ascending positions would be much more crowded on a linear axis
// than on a logarithmic one. Crowding is measured as the smallest gap relative to the
// whole range.
func prefersLogAxis(places []float64) bool {
	const much = 1.4
	if len(places) < 2 || places[0] <= 0 {
		return false
	}
	smallestGap := func(of func(float64) float64) float64 {
		whole := of(places[len(places)-1]) - of(places[0])
		distance := math.Inf(1)
		for i := range len(places) - 1 {
			distance = min(distance, of(places[i+1])-of(places[i]))
		}
		return distance / whole
	}
	return smallestGap(math.Log) > much*smallestGap(func(x float64) float64 { return x })
}

// parsed parses all values, or returns nil if any is invalid or not finite.
func parsed(values []string, parse func(string) (float64, error)) []float64 {
	places := make([]float64, len(values))
	for i, value := range values {
		x, err := parse(value)
		if err != nil || math.IsInf(x, 0) || math.IsNaN(x) {
			return nil
		}
		places[i] = x
	}
	return places
}

// wideRange is the ratio of two values beyond which they need a logarithmic scale.
const wideRange = 30

// withOwnScale makes a panel's scale logarithmic if its values span a wide range.
func withOwnScale(p chart.Panel) chart.Panel {
	alone := []chart.Panel{p}
	chart.Match(alone)
	p.Y.Log = alone[0].Y.Log
	return p
}

// matchLogScales makes all panels of a set logarithmic if one is, so that their shapes can be compared.
func matchLogScales(panels []chart.Panel) {
	for i, p := range panels {
		isLog := func(other chart.Panel) bool { return other.Set == p.Set && other.Y.Log }
		isZero := func(e stats.Estimate) bool { return e.N > 0 && e.Value <= 0 }
		if slices.ContainsFunc(panels, isLog) && !slices.ContainsFunc(slices.Concat(valuesIn(p)...), isZero) {
			panels[i].Y.Log = true
		}
	}
}

// shareScales gives the bars of each metric one scale, unless that makes the bars of some panel too short to compare.
// The figure then says that its scales differ.
func shareScales(panels []chart.Panel) {
	bySet := map[string][]int{}
	for i, p := range panels {
		isBars := func(m chart.Mark) bool {
			_, is := m.(chart.Bars)
			return is
		}
		if !p.Y.Log && slices.ContainsFunc(p.Marks, isBars) {
			bySet[p.Set] = append(bySet[p.Set], i)
		}
	}
	for _, indexes := range bySet {
		var set []chart.Panel
		for _, i := range indexes {
			set = append(set, panels[i])
		}
		if len(set) == 1 || !suitOneScale(set) {
			continue
		}
		chart.Align(set)
		for n, i := range indexes {
			panels[i] = set[n]
		}
	}
}

// suitOneScale reports whether every panel that compares bars would use a fifth of a common scale. Percentages always
// share one, because a full bar reads as 100 %.
func suitOneScale(panels []chart.Panel) bool {
	const minUsed = 0.2
	longest := 0.0
	shortest := math.Inf(1)
	for _, p := range panels {
		own := 0.0
		bars := moreslices.Filter(chart.Figure{Panels: []chart.Panel{p}}.Estimates(), isFinite)
		for _, e := range bars {
			own = max(own, e.Value)
		}
		longest = max(longest, own)
		if len(bars) > 1 && own > 0 {
			shortest = min(shortest, own)
		}
	}
	return longest > 0 && (panels[0].Y.Unit == chart.Share || shortest >= minUsed*longest)
}

// throughputAxis starts at 0, or is logarithmic if the values span a wide range.
func throughputAxis(series [][]chart.Point) *chart.Axis {
	low, high := math.Inf(1), 0.0
	for _, p := range slices.Concat(series...) {
		low, high = min(low, p.X), max(high, p.X, p.Across.Max)
	}
	if low > 0 && high > wideRange*low {
		return &chart.Axis{Log: true, Low: low / 1.5, High: high * 1.5}
	}
	return &chart.Axis{Low: 0, High: max(high*1.08, 1)}
}
