package history

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Carried is an alarm that was open when the machine, the workload or the baseline changed, and for
// which no fix has been measured since.
type Carried struct {
	Standing     // just before the change
	At       int // the first point after the change
	// Unchanged means that the results are still at the level that raised the alarm. Otherwise the
	// change may hide a fix.
	Unchanged bool
}

// Known returns the points with a value that are comparable with the point `last`, up to that point.
func (l *Line) Known(last int) []int {
	return slices.DeleteFunc(l.Series.comparablePoints(last), func(at int) bool { return math.IsNaN(l.Values[at]) })
}

// Carry returns the oldest alarm that is carried across a change after the point `after`, or nil.
func (l *Line) Carry(after int, accept SinceAcceptance, limit judge.Limit) *Carried {
	// Before a baseline was added to the job, the gate followed the line's own values.
	whole := &Line{Series: l.Series, Values: slices.Concat(l.Unpaired, l.Values[len(l.Unpaired):])}
	breaks := append(slices.Clone(l.Series.Breaks), len(l.Unpaired), len(l.Values))
	slices.Sort(breaks)
	breaks = slices.Compact(breaks)
	known := func(last int) []int {
		if last < len(l.Unpaired) {
			return whole.Known(last)
		}
		return l.Known(last)
	}
	for i, at := range breaks[:len(breaks)-1] {
		if at <= after {
			continue
		}
		points, accepted := accept(known(at - 1))
		if accepted == 0 && len(points) < lasting {
			continue
		}
		r := whole.replay(points, accepted, limit)
		if r.alarm == NoAlarm {
			continue
		}
		carried := &Carried{Standing: r.standing(), At: at}
		c := chain{replay: r, line: whole, threshold: limit, offsets: map[int]float64{}}
		for _, point := range points {
			c.offsets[point] = 0
		}
		for j := i + 1; j < len(breaks); j++ {
			c.extend(known(breaks[j]-1), breaks[j-1])
		}
		if r.alarm != NoAlarm {
			newest := median(r.scores[max(0, len(r.scores)-FewestInLevel):]) - c.offset
			carried.Unchanged = r.alarm != Streak && math.Abs(c.offset) <= r.limit && newest-r.reference > r.limit
			return carried
		}
	}
	return nil
}

// chain continues a replay across changes of the conditions. It attributes the whole jump at such a
// change to the conditions, so only an improvement under equal conditions can end an alarm.
type chain struct {
	*replay
	line      *Line
	threshold judge.Limit
	offsets   map[int]float64 // added to the score, by point
	offset    float64         // that of the newest point
	healthy   int             // number of newest results without an alarm
}

// extend replays those of some comparable points that are not before `from`. It stops once a fix has
// lasted, because the new conditions then have a sound reference of their own.
func (c *chain) extend(points []int, from int) {
	first, _ := slices.BinarySearch(points, from)
	if first == len(points) {
		return
	}
	var scores []float64
	for _, at := range points[first:] {
		scores = append(scores, score(c.line.Values[at], c.threshold))
	}
	c.offset = c.offsetOf(points[:first], scores)
	for i, at := range points[first:] {
		if c.healthy >= lasting {
			return
		}
		c.offsets[at] = c.offset
		c.points = append(c.points, at)
		c.values = append(c.values, c.line.Values[at])
		c.scores = append(c.scores, scores[i]+c.offset)
		// The results that determine the offset cannot also show a fix.
		if c.alarm == Streak && first == 0 && i < FewestInLevel && !c.beyond(len(c.scores)-1) {
			continue
		}
		c.judge(len(c.scores))
		c.healthy++
		if c.alarm != NoAlarm {
			c.healthy = 0
		}
	}
}

// offsetOf returns the offset that joins new scores to the replay. `earlier` holds the previous points
// with the same conditions.
func (c *chain) offsetOf(earlier []int, scores []float64) float64 {
	for _, at := range earlier {
		if offset, known := c.offsets[at]; known {
			return offset
		}
	}
	n := len(c.scores)
	from := max(0, n-FewestInLevel)
	switch c.alarm {
	case Recurring: // the medians depend on how many bad results they happen to include
		return slices.Min(c.scores[max(0, n-lasting):]) - slices.Min(scores[:min(len(scores), lasting)])
	case Streak:
		from = max(from, c.since)
	}
	return median(c.scores[from:]) - median(scores[:min(len(scores), FewestInLevel)])
}

// Unreversed returns the first listed shift after the point `after` that is beyond a threshold, and
// still is together with all later shifts. It skips jumps at changes of the conditions, and shifts
// that only undo an earlier one.
func (l *Line) Unreversed(after int, limit judge.Limit) *Shift {
	shifts := moreslices.Filter(l.Shifts, func(s *Shift) bool { return s.End != 0 || !slices.Contains(l.Series.Breaks, s.At) })
	beyond := func(shifts []*Shift) bool {
		sum := 0.0
		for _, s := range shifts {
			sum += score(s.After, limit) - score(s.Before, limit)
		}
		return sum > scoreLimit(limit)
	}
	for i, s := range shifts {
		if s.At <= after || s.Change == nil || s.Undone > 0 || !beyond(shifts[i:i+1]) || !beyond(shifts[i:]) {
			continue
		}
		undone := slices.IndexFunc(shifts[:i], func(earlier *Shift) bool { return earlier.Undone == max(s.At, s.End) })
		if undone < 0 || beyond(shifts[undone:]) {
			return s
		}
	}
	return nil
}
