package history

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// shiftGroup collects the shifts of one change.
type shiftGroup struct {
	shifts       []*Shift
	cause        string // see Series.causeAt
	rare         bool
	after, until time.Time       // the change happened between these results of the first shift's series
	points       map[*Series]int // where it happened in each series
	support      int             // number of shifts that were found at that time
}

// group sets the changes. Noise misplaces the shift of one line now and then, so the times at which
// many lines shifted come first, and attract the shifts nearby.
func (h *History) group(shifts []*Shift) {
	support := map[int64]int{}
	timeOf := func(s *Shift) int64 { return s.Line.Series.Points[s.At].Time.UnixMilli() }
	for _, s := range shifts {
		support[timeOf(s)]++
	}
	own := make(map[*Shift]int, len(shifts))
	for _, s := range shifts {
		own[s] = support[timeOf(s)]
	}
	slices.SortStableFunc(shifts, func(a, b *Shift) int {
		return cmp.Or(cmp.Compare(own[b], own[a]), cmp.Compare(a.Step.P, b.Step.P))
	})
	var groups []*shiftGroup
	for _, s := range shifts {
		joined := s.join(groups, own[s])
		if !joined {
			series := s.Line.Series
			g := &shiftGroup{after: series.Points[s.At-1].Time, until: series.Points[s.At].Time, points: map[*Series]int{}, support: own[s]}
			g.cause, g.rare = series.causeAt(s.At)
			g.add(s)
			groups = append(groups, g)
		}
	}
	for _, g := range groups {
		h.complete(g)
		h.addDepartures(g)
	}
	for _, l := range h.lines() {
		l.finish(h.level, h.Margin)
	}
	for _, g := range append(groups, h.driftGroups()...) {
		listed := slices.DeleteFunc(g.shifts, func(s *Shift) bool { return !s.Exceeds(h.Margin) })
		if len(listed) == 0 {
			h.Small++
			continue
		}
		h.Changes = append(h.Changes, changeOf(listed))
	}
	slices.SortStableFunc(h.Changes, func(a, b *Change) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(b.Effects[0].weight(), a.Effects[0].weight()), b.Time.Compare(a.Time))
	})
	for _, c := range slices.Clone(h.Changes) { // a recovery follows its regression
		c.Effects = throughputFirst(c.Effects)
		undone := c.Effects[0].Typical.Recovers
		if undone != nil && undone.Change != c {
			h.Changes = slices.DeleteFunc(h.Changes, func(other *Change) bool { return other == c })
			h.Changes = slices.Insert(h.Changes, slices.Index(h.Changes, undone.Change)+1, c)
		}
	}
}

func (g *shiftGroup) add(s *Shift) {
	g.shifts = append(g.shifts, s)
	g.points[s.Line.Series] = s.At
}

// join adds the shift to the first group that fits it, and reports whether there is one.
func (s *Shift) join(groups []*shiftGroup, support int) bool {
	series := s.Line.Series
	cause, rare := series.causeAt(s.At)
	atBreak := slices.Contains(series.Breaks, s.At)
	after, until := series.Points[max(s.earliest-2, 0)].Time, series.Points[min(s.latest+1, len(series.Points)-1)].Time
	for _, g := range groups {
		if g.until.Before(after) || g.after.After(until) {
			continue
		}
		// An outlier next to a step looks exactly like an earlier or later step. Only the same result in
		// the store's other setups can tell them apart.
		slack := 0
		if g.support >= 3*support && slices.ContainsFunc(g.shifts, s.isSibling) {
			slack = 1
		}
		at, found := g.pointIn(series)
		isPlausible := s.earliest-slack <= at && at <= s.latest+slack
		mustStay := atBreak || rare && !g.rare // a shift leaves a rare event only for another
		if found && (at == s.At || isPlausible && !mustStay && s.canMoveTo(at)) {
			s.moveTo(at)
			g.add(s)
			return true
		}
	}
	for _, g := range groups { // series may get the same upgrade at different times
		if _, has := g.points[series]; rare && g.cause == cause && !has {
			g.add(s)
			return true
		}
	}
	return false
}

func (s *Shift) isSibling(other *Shift) bool {
	return s.Line.Series.Store == other.Line.Series.Store && s.Line.subject() == other.Line.subject()
}

// pointIn returns the first point of a series after the change, if the same cause applies there.
func (g *shiftGroup) pointIn(s *Series) (at int, found bool) {
	if known, has := g.points[s]; has {
		return known, true
	}
	middle := g.after.Add(g.until.Sub(g.after) / 2)
	at, _ = s.PointAt(middle)
	if at == 0 || at == len(s.Points) {
		return 0, false
	}
	cause, _ := s.causeAt(at)
	return at, cause == g.cause
}

// subject is what the lines of different setups have in common.
type subject struct {
	workload, metric string
	part             Part
}

func (l *Line) subject() subject { return subject{l.Series.Workload, l.Metric.Name, l.Part} }

// complete adds the lines that shifted too little to be found on their own. Once the change is
// established, they need no correction for its position.
func (h *History) complete(g *shiftGroup) {
	if !slices.ContainsFunc(g.shifts, func(s *Shift) bool { return s.Exceeds(h.Margin) }) {
		return
	}
	shifted := map[subject]bool{}
	has := map[*Line]bool{}
	for _, s := range g.shifts {
		shifted[s.Line.subject()] = true
		has[s.Line] = true
	}
	type candidate struct {
		line *Line
		at   int
	}
	var candidates []candidate
	for _, series := range h.Series {
		if at, found := g.pointIn(series); found {
			for _, l := range series.Lines {
				if shifted[l.subject()] && !has[l] {
					candidates = append(candidates, candidate{l, at})
				}
			}
		}
	}
	const level = 0.01 // the chance that any unchanged line is added
	for _, c := range candidates {
		s := c.line.addShift(c.at, level/float64(len(candidates)))
		if s != nil {
			g.add(s)
		}
	}
}

// changeOf summarizes shifts that have one cause.
func changeOf(shifts []*Shift) *Change {
	c := &Change{Shifts: shifts, Effects: effectsOf(shifts)}
	for _, s := range shifts {
		s.Change = c
	}
	lead := c.Effects[0].Typical
	c.Time = lead.Line.Series.Points[lead.At].Time
	c.findCauses()
	return c
}

// window returns the points of the typical shift's series at which the change may have happened,
// according to all shifts at that time. A rare event within that range settles the question.
func (c *Change) window() (first, last int) {
	lead := c.Effects[0].Typical
	series := lead.Line.Series
	before, after := lead.At-lead.earliest, lead.latest-lead.At
	for _, s := range c.Shifts {
		if s.Line.Series.Points[s.At].Time.Equal(series.Points[lead.At].Time) {
			before, after = min(before, s.At-s.earliest), min(after, s.latest-s.At)
		}
	}
	first, last = lead.At, lead.At
	if _, rare := series.causeAt(lead.At); !rare {
		return first - before, last + after
	}
	for _, e := range series.eventsIn(lead.At-before, lead.At+after) {
		if !e.Routine {
			first, last = min(first, e.At), max(last, e.At)
		}
	}
	return first, last
}

// effectsOf groups shifts by metric, part and direction, the most important first. A lasting loss precedes what is over.
func effectsOf(shifts []*Shift) (effects []Effect) {
	type direction struct {
		subject
		worse bool
	}
	for _, alike := range selection.Partition(shifts, func(s *Shift) direction { return direction{s.Line.subject(), s.Worse} }) {
		e := Effect{Shifts: alike}
		slices.SortStableFunc(e.Shifts, func(a, b *Shift) int { return cmp.Compare(b.size(), a.size()) })
		s := e.Shifts[(len(e.Shifts)-1)/2]
		e.Typical = s
		e.Series = []string{s.Line.Series.Name}
		for _, other := range e.Shifts {
			if other != s {
				e.Series = append(e.Series, other.Line.Series.Name)
			}
		}
		effects = append(effects, e)
	}
	slices.SortStableFunc(effects, func(a, b Effect) int { return cmp.Compare(b.weight(), a.weight()) })
	loss := slices.IndexFunc(effects, Effect.isLastingLoss)
	if loss > 0 && effects[0].isOver() && !effects[loss].Typical.follows(effects[0].Typical) {
		effects = slices.Concat(effects[loss:loss+1], effects[:loss], effects[loss+1:])
	}
	return effects
}

// isLastingLoss reports whether a primary metric got worse and stayed so in all series.
func (e Effect) isLastingLoss() bool {
	return e.Typical.Worse && e.Typical.Line.Primary && !slices.ContainsFunc(e.Shifts, func(s *Shift) bool { return s.Undone > 0 })
}

// isOver reports whether an effect is a recovery, or was undone.
func (e Effect) isOver() bool { return e.recovers() || e.undone() }

func (e Effect) undone() bool {
	return !slices.ContainsFunc(e.Shifts, func(s *Shift) bool { return s.Undone == 0 })
}

// size is the magnitude of a shift, on a scale on which doubling and halving are equal. One
// percentage point of a fraction counts as a doubling.
func (s *Shift) size() float64 {
	const largest = 5
	if s.leftOthers() {
		return math.Abs(s.controlled.size)
	}
	if s.Line.Metric.Unit == metric.Fraction {
		return math.Log1p(100 * math.Abs(s.Effect))
	}
	return min(largest, math.Abs(math.Log1p(max(s.Effect, -1))))
}

// weight is the importance of an effect. It grows with the size and the number of series.
// Regressions and primary metrics count double, and resource usage half.
func (e Effect) weight() float64 {
	w := e.Typical.size() * math.Sqrt(float64(len(e.Shifts)))
	if e.Typical.Worse {
		w *= 2
	}
	if e.Typical.Line.Primary {
		w *= 2
	} else if metric.Of(e.Typical.Line.Metric.Name).Group == metric.Resources {
		w /= 2
	}
	return w
}

// rank puts lasting regressions first, and changes of the conditions last.
func (c *Change) rank() int {
	switch {
	case c.Conditions:
		return 2
	case c.Regression && !c.undone():
		return 0
	}
	return 1
}

// undone reports whether the most important effect was undone in all its series.
func (c *Change) undone() bool { return c.Effects[0].undone() }
