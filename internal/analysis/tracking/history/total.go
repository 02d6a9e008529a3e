package history

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// Headline returns the claim with which an answer opens. It covers all successive changes in the claim's direction.
func (c Claim) Headline() Claim {
	if c.Total != nil {
		return *c.Total
	}
	return c
}

// totalOf words an effect together with its adjacent changes in the same direction. It returns nil if there are none.
func (h *History) totalOf(e Effect, keep func(*Line) bool) *Claim {
	var totals []*Shift
	var starts, ends []time.Time
	var steps []*Shift
	for _, s := range e.withLinesOfOtherSteps(keep) {
		total := s.across(s.succession(), h.Margin)
		totals = append(totals, total)
		steps = append(steps, total.parts()...)
		start, known, isGap := s.Line.intervalBefore(total.At)
		if !isGap {
			start = known
		}
		starts = append(starts, start)
		ends = append(ends, s.Line.TimeFrom(max(total.At, total.End)))
	}
	if slices.Equal(totals, e.Shifts) {
		return nil
	}
	when := "in several steps from " + h.period(slices.MinFunc(starts, time.Time.Compare), slices.MaxFunc(ends, time.Time.Compare))
	whole := effectsOf(totals)[0]
	c := h.claimOf(whole, when, sharedCauses(whole.Typical.Line.Series, steps))
	return &c
}

// withLinesOfOtherSteps returns the shifts of an effect, and one of each further setup that took part in a step of their total.
func (e Effect) withLinesOfOtherSteps(keep func(*Line) bool) []*Shift {
	all := slices.Clone(e.Shifts)
	seen := map[*Change]bool{e.Typical.Change: true}
	for i := 0; i < len(all); i++ {
		for _, step := range all[i].succession() {
			if seen[step.Change] {
				continue
			}
			seen[step.Change] = true
			for _, s := range step.Change.shiftsOf(keep) {
				isNew := !slices.ContainsFunc(all, func(known *Shift) bool { return known.Line == s.Line })
				if isNew && s.Line.subject() == step.Line.subject() && s.movesLike(step) && slices.Contains(SidesOf(e.Shifts), s.Line.Series.Side) {
					all = append(all, s)
				}
			}
		}
	}
	return all
}

// parts returns the steps of a total, or else the shift itself.
func (s *Shift) parts() []*Shift {
	if s.steps == nil {
		return []*Shift{s}
	}
	return s.steps
}

// sharedCauses returns the events of a series from the first of some steps to the last, if their keys changed at every step.
// A drift has no cause.
func sharedCauses(series *Series, steps []*Shift) []Event {
	var points []int
	for _, s := range steps {
		points = append(points, s.pointIn(series))
	}
	return slices.DeleteFunc(series.CausesIn(slices.Min(points), slices.Max(points)), func(cause Event) bool {
		hasKey := func(e Event) bool { return e.Key == cause.Key }
		return slices.ContainsFunc(steps, func(s *Shift) bool {
			return s.End > 0 || !slices.ContainsFunc(s.Line.Series.eventsIn(s.At, s.At), hasKey)
		})
	})
}

// pointIn returns the first point of a series after a step.
func (s *Shift) pointIn(series *Series) int {
	own := s.Line.Series
	if series == own {
		return s.At
	}
	before := own.Points[s.At-1].Time
	at, _ := series.PointAt(before.Add(own.Points[s.At].Time.Sub(before) / 2))
	return at
}

// sharedThroughout reports whether the other stores moved like a total, both overall and at each step.
func (h *History) sharedThroughout(total *Shift) bool {
	return !slices.ContainsFunc(append(slices.Clip(total.steps), total), func(s *Shift) bool {
		controls := h.Controls(s)
		return len(controls) == 0 || slices.ContainsFunc(controls, func(other *Shift) bool { return !s.resembles(other) })
	})
}

// succession returns the listed shifts of a line that follow each other in the direction of one of them, which is included.
func (s *Shift) succession() []*Shift {
	listed := moreslices.Filter(s.Line.Shifts, func(other *Shift) bool { return other.Change != nil })
	first := slices.Index(listed, s)
	last := first
	for first > 0 && listed[first].continues(listed[first-1]) {
		first--
	}
	for last+1 < len(listed) && listed[last+1].continues(listed[last]) {
		last++
	}
	return listed[first : last+1]
}

// continues reports whether a shift adds to an earlier one. A loss that lasts does not add to one that is over.
func (s *Shift) continues(earlier *Shift) bool {
	broken := slices.ContainsFunc(s.Line.Series.Breaks, func(at int) bool { return earlier.At <= at && at <= s.At })
	return !broken && s.movesLike(earlier)
}

func (s *Shift) movesLike(other *Shift) bool {
	return s.isPlain() && other.isPlain() && s.rose() == other.rose() && (s.Undone > 0) == (other.Undone > 0)
}

// isTotal reports whether the shift sums up several listed ones.
func (s *Shift) isTotal() bool { return s.Change != nil && s.End > 0 && s.Rate == 0 }

// isPlain reports whether a listed shift is stated as the store's own rise or fall.
func (s *Shift) isPlain() bool { return s.Recovers == nil && !s.leftOthers() && !s.Change.Conditions }

// across returns the shift from the level before some steps to that after them, or s if it is the only step.
func (s *Shift) across(steps []*Shift, margin float64) *Shift {
	first, last := steps[0], steps[len(steps)-1]
	total := &Shift{
		Line: s.Line, From: first.From, At: first.At, End: max(last.At, last.End), Until: last.Until,
		Undone: first.Undone, undoer: first.undoer, Change: s.Change, steps: steps,
	}
	values := s.Line.Values[total.From:total.Until]
	switch {
	case s.isPlain() && s.End == 0 && movesThroughout(values, s.rose(), margin): // its levels would hide a part of the change
		total.At = total.From + 1
		total.End = total.Until - 1
		total.setLevels(values[0], values[len(values)-1])
		total.steps = nil
		for at := total.At; at < total.Until; at++ {
			total.steps = append(total.steps, s.Line.Between(at-1, at, at+1))
		}
	case len(steps) > 1:
		total.setLevels(first.Before, last.After)
	default:
		return s
	}
	return total
}

// movesThroughout reports whether each of several values exceeds the one before it by a margin, in one direction.
func movesThroughout(values []float64, rising bool, margin float64) bool {
	for i, v := range values[1:] {
		low, high := v, values[i]
		if rising {
			low, high = high, low
		}
		moves := low > 0 && high >= low*(1+margin)
		if !moves {
			return false
		}
	}
	return len(values) >= FewestInLevel
}
