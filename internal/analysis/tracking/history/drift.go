package history

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// driftRule says when a gradual change replaces steps.
type driftRule struct {
	shortest int     // the number of results below which it counts as steps
	better   float64 // the factor by which it must reduce the squared error, beyond the information criterion
}

var (
	usualDrift = driftRule{shortest: 12, better: 1}
	// The test against controls takes a drift for steps. A clear one needs fewer results to refute their dates.
	shortDrift = driftRule{shortest: stats.FewestForChanges - 1, better: 3}
)

// trend holds the cumulative sums of the logarithms of a line's known values, so that a model can
// be fitted to any range in constant time.
type trend struct {
	points     []int
	y, iy, ySq []float64 // the sums of each logarithm, of its product with its index, and of its square
	step       float64   // the median difference between consecutive values
}

// trendOf returns nil if a value is not positive.
func trendOf(l *Line) *trend {
	t := &trend{y: []float64{0}, iy: []float64{0}, ySq: []float64{0}}
	var logs, steps []float64
	for at, v := range l.Values {
		if v <= 0 {
			return nil
		}
		if !math.IsNaN(v) {
			t.points = append(t.points, at)
			logs = append(logs, math.Log(v))
		}
	}
	for i := 1; i < len(logs); i++ {
		steps = append(steps, math.Abs(logs[i]-logs[i-1]))
	}
	t.step = median(steps)
	outlier := 4 * t.step
	for i, y := range logs {
		if i > 0 && i+1 < len(logs) {
			low, high := min(logs[i-1], logs[i+1]), max(logs[i-1], logs[i+1])
			if y < low-outlier || y > high+outlier {
				y = min(max(y, low), high)
			}
		}
		t.y = append(t.y, t.y[i]+y)
		t.iy = append(t.iy, t.iy[i]+float64(i)*y)
		t.ySq = append(t.ySq, t.ySq[i]+y*y)
	}
	return t
}

// rank returns the number of known values before a point.
func (t *trend) rank(point int) int {
	i, _ := slices.BinarySearch(t.points, point)
	return i
}

// flat returns the squared error of one level for the results [from, until).
func (t *trend) flat(from, until int) float64 {
	sum := t.y[until] - t.y[from]
	return t.ySq[until] - t.ySq[from] - sum*sum/float64(max(until-from, 1))
}

// ramp is a level up to the result `first`, a constant slope up to `last`, and a level after it.
type ramp struct {
	first, last         int
	start, slope, error float64
}

// fit fits a ramp to the results [from, until) by least squares.
func (t *trend) fit(from, first, last, until int) ramp {
	n := float64(until - from)
	length := float64(last - first)
	tail := float64(until - last)
	sumX := length*(length-1)/2 + tail*length
	sumXX := (length-1)*length*(2*length-1)/6 + tail*length*length
	sumY := t.y[until] - t.y[from]
	sumXY := t.iy[last] - t.iy[first] - float64(first)*(t.y[last]-t.y[first]) + length*(t.y[until]-t.y[last])
	covariance := sumXY - sumX*sumY/n
	slope := covariance / (sumXX - sumX*sumX/n)
	return ramp{first, last, (sumY - slope*sumX) / n, slope, t.flat(from, until) - slope*covariance}
}

// bestRamp searches a coarse grid, and then ever finer ones around the best ramp.
func (t *trend) bestRamp(from, until int) ramp {
	const cells = 8
	best := t.fit(from, from, until-1, until)
	for stride := (until - from + cells - 1) / cells; stride > 0; stride /= 2 {
		centre := best
		for first := centre.first - cells*stride; first <= centre.first+cells*stride; first += stride {
			for last := centre.last - cells*stride; last <= centre.last+cells*stride; last += stride {
				if first < from || last <= first || last >= until {
					continue
				}
				if r := t.fit(from, first, last, until); r.error < best.error {
					best = r
				}
			}
		}
	}
	return best
}

// jumps reports whether the values around a result differ by far more than a ramp explains. A step
// during a drift has a cause of its own. The wider windows find steps that noise hides in the narrow one.
func (t *trend) jumps(r ramp, from, at, until int) bool {
	residual := func(from, until int) float64 {
		sum := t.y[until] - t.y[from]
		for i := from; i < until; i++ {
			sum -= r.slope * float64(min(max(i, r.first), r.last))
		}
		return sum / float64(until-from)
	}
	return slices.ContainsFunc(windows, func(size int) bool {
		before, after := min(size, at-from), min(size, until-at)
		jump := residual(at, at+after) - residual(at-before, at)
		chance := 3 * t.step * math.Sqrt(2/float64(before)+2/float64(after)) // about four standard errors
		return jump*math.Copysign(1, r.slope) > max(chance, stats.DefaultMargin)
	})
}

// driftOf returns one gradual shift if that explains the values around some adjacent shifts better
// than they do, by the Bayesian information criterion.
func (t *trend) driftOf(shifts []*Shift, rule driftRule) *Shift {
	const prior = 4 // in favour of steps, because they have causes to name
	l := shifts[0].Line
	from := t.rank(shifts[0].From)
	until := t.rank(shifts[len(shifts)-1].Until)
	if until-from <= rule.shortest {
		return nil
	}
	steps := t.flat(from, t.rank(shifts[0].At))
	for _, s := range shifts {
		steps += t.flat(t.rank(s.At), t.rank(s.Until))
	}
	const rounding = 1e-9
	r, n := t.bestRamp(from, until), float64(until-from)
	misfit := n * math.Log(rule.better*max(r.error, rounding)/max(steps, rounding))
	if r.last-r.first < rule.shortest || misfit+prior > float64(2*len(shifts)-3)*math.Log(n) {
		return nil
	}
	if slices.ContainsFunc(shifts, func(s *Shift) bool { return t.jumps(r, from, t.rank(s.At), until) }) {
		return nil
	}
	length := float64(r.last - r.first)
	total := r.slope * length
	halfInterval := 2 * math.Sqrt(max(r.error, 0)/(n-4)*total*total/(t.flat(from, until)-r.error))
	shift := &Shift{
		Line: l, From: shifts[0].From, At: t.points[r.first+1], End: t.points[r.last], Until: shifts[len(shifts)-1].Until,
		Before: math.Exp(r.start), After: math.Exp(r.start + total), Effect: math.Expm1(total),
		Low: math.Expm1(total - halfInterval), High: math.Expm1(total + halfInterval), Rate: math.Expm1(r.slope), Worse: shifts[0].Worse,
	}
	shift.earliest, shift.latest = shift.At, shift.At
	return shift
}

// findDrifts sets the line's drifts. The shifts that they explain stay in place until
// [Line.insertDrifts], because they bound the levels of the other shifts.
func (l *Line) findDrifts(rule driftRule) {
	if len(l.Shifts) == 0 || l.Metric.Unit == metric.Fraction {
		return
	}
	t := trendOf(l)
	if t == nil {
		return
	}
	for _, s := range l.Shifts {
		s.measure()
	}
	for i := 0; i < len(l.Shifts); i++ {
		end := i
		for ; end < len(l.Shifts); end++ {
			next := l.Shifts[end]
			adjacent := end == i || l.Shifts[end-1].Until == next.At
			if !adjacent || next.rose() != l.Shifts[i].rose() || slices.Contains(l.Series.Breaks, next.At) {
				break
			}
		}
		for ; end > i; end-- {
			if s := t.driftOf(l.Shifts[i:end], rule); s != nil {
				l.drifts = append(l.drifts, s)
				i = end - 1
				break
			}
		}
	}
}

func (s *Shift) rose() bool { return s.After > s.Before }

// driftsAt reports whether a drift explains the values around a point.
func (l *Line) driftsAt(at int) bool {
	return slices.ContainsFunc(l.drifts, func(s *Shift) bool { return s.From < at && at < s.Until })
}

// insertDrifts replaces the shifts that drifts explain.
func (l *Line) insertDrifts() {
	l.Shifts = append(slices.DeleteFunc(l.Shifts, func(s *Shift) bool { return l.driftsAt(s.At) }), l.drifts...)
	slices.SortStableFunc(l.Shifts, func(a, b *Shift) int { return a.At - b.At })
}

// driftGroups groups the drifts that overlap in time, and that are all for the worse or all not.
func (h *History) driftGroups() (groups []*shiftGroup) {
	for _, l := range h.lines() {
		for _, s := range l.drifts {
			from, until := l.Series.Points[s.At].Time, l.Series.Points[s.End].Time
			i := slices.IndexFunc(groups, func(g *shiftGroup) bool {
				return g.shifts[0].Worse == s.Worse && g.after.Before(until) && from.Before(g.until)
			})
			if i < 0 {
				i = len(groups)
				groups = append(groups, &shiftGroup{after: from, until: until})
			}
			groups[i].shifts = append(groups[i].shifts, s)
		}
	}
	return groups
}

func (s *Shift) rate() string { return fmt.Sprintf("%+.2g %% per result", 100*s.Rate) }
