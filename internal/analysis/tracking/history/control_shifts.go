package history

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// A step shows only that the ratio of two sides moved. This file decides which side moved, and adds a shift to its line.
// control_contrasts.go explains the test against controls as a whole.

// minMove is the smallest logarithm of a side's own change that can explain a step.
var minMove = math.Log(1.05)

// controlled is what the test against controls knows about a shift.
type controlled struct {
	size     float64 // the logarithm of the ratio of the two levels
	relative bool    // the store did not follow the others, and size is its distance from them
	upgraded bool    // the store's version or setup changed at the shift
}

// testAgainstControls compares each line with those of the other stores. It adds the shifts that the
// search for change points has missed, and returns them.
func (h *History) testAgainstControls() (added []*Shift) {
	for _, series := range selection.Partition(h.Series, func(s *Series) string { return s.Workload }) {
		for _, c := range contrastsOf(series) {
			t := newStepTest(c)
			t.noteTested()
			for _, s := range t.steps() {
				t.addShifts(s)
			}
		}
	}
	outliers := map[string][]*Shift{} // by workload
	for _, l := range h.lines() {
		outliers[l.Series.Workload] = append(outliers[l.Series.Workload], l.outliers...)
	}
	for _, l := range h.lines() {
		l.dropUnconfirmed(outliers[l.Series.Workload])
		mayBeDrift := slices.ContainsFunc(l.Shifts, (*Shift).isControlled) && !slices.ContainsFunc(l.Shifts, (*Shift).leftOthers)
		if mayBeDrift && l.drifts == nil {
			l.findDrifts(shortDrift)
		}
		for _, s := range l.Shifts {
			if s.found == byControls {
				added = append(added, s)
			}
		}
	}
	return added
}

func (t *stepTest) noteTested() {
	for at := 1; at < len(t.occasions); at++ {
		if !t.canCompare(at) {
			continue
		}
		for _, p := range t.pairs {
			for _, l := range p.lines() {
				l.lastTested = max(l.lastTested, l.usable[t.occasions[at]])
			}
		}
	}
}

// levels holds the occasions around a step.
type levels struct {
	earlier, later int   // the last occasion before the step, and the first one after it
	before, after  []int // the occasions that the two levels average
	from, until    int   // [from, until) has all occasions between the previous step and the next
}

// move is the change of a line between two levels.
type move struct {
	line     *Line
	size     float64 // as a logarithm
	upgraded bool
}

// candidate is a move that may explain the step of its pair.
type candidate struct {
	move
	control  float64 // the size of the control's move
	relative bool    // the control moved further than the line, so the line did not follow it
}

// addShifts gives each pair's step to the side that moved.
func (t *stepTest) addShifts(s step) {
	around := t.levelsOf(s)
	// The limit depends on whether the side that moved was upgraded, and that side is not known yet.
	movedIfUnchanged := t.moved(s, false)
	movedIfUpgraded := t.moved(s, true)
	var candidates []candidate
	for k, p := range t.pairs {
		if !movedIfUnchanged[k] && !movedIfUpgraded[k] {
			continue
		}
		c, found := p.explain(around)
		moved := movedIfUnchanged[k]
		if c.upgraded {
			moved = movedIfUpgraded[k]
		}
		if found && moved {
			candidates = append(candidates, c)
		}
	}
	for _, c := range withoutMirrors(candidates) {
		c.line.addControlled(c, around)
	}
}

// levelsOf returns the occasions on both sides of a step. It omits those on which the machine was unusually slow
// or fast, because they would change the size of the step, or make the control seem to have moved.
func (t *stepTest) levelsOf(s step) levels {
	const minTolerance = 0.1
	const toleranceInMedians = 4.5 // about three standard deviations
	speeds := map[int]float64{}
	var differences []float64
	for i := s.from; i < s.until; i++ {
		speeds[i] = t.speedAt(i)
		if i > s.from && i != s.at {
			differences = append(differences, math.Abs(speeds[i]-speeds[i-1]))
		}
	}
	tolerance := minTolerance
	if len(differences) >= fewestForScatter {
		tolerance = max(tolerance, toleranceInMedians*median(differences))
	}
	// The usual speed of a level is the median of the three results next to the step, or else the nearest result.
	usualBefore, usualAfter := speeds[s.at-1], speeds[s.at]
	if s.at-s.from >= 3 {
		usualBefore = median([]float64{speeds[s.at-3], speeds[s.at-2], speeds[s.at-1]})
	}
	if s.until-s.at >= 3 {
		usualAfter = median([]float64{speeds[s.at], speeds[s.at+1], speeds[s.at+2]})
	}
	around := levels{earlier: t.occasions[s.at-1], later: t.occasions[s.at], until: math.MaxInt}
	if s.from > 0 {
		around.from = t.occasions[s.from-1] + 1
	}
	if s.until < len(t.occasions) {
		around.until = t.occasions[s.until]
	}
	for i := s.from; i < s.until; i++ {
		level, usual := &around.after, usualAfter
		if i < s.at {
			level, usual = &around.before, usualBefore
		}
		if !t.hasControl() || math.Abs(speeds[i]-usual) <= tolerance {
			*level = append(*level, t.occasions[i])
		}
	}
	return around
}

// speedAt returns the mean logarithm of both sides' results in the first metric.
func (t *stepTest) speedAt(at int) float64 {
	var logs []float64
	for _, p := range t.pairs {
		for _, l := range p.lines() {
			if l.Metric.Name == t.pairs[0].own.Metric.Name {
				logs = append(logs, l.logOn(t.occasions[at]))
			}
		}
	}
	return stat.Mean(logs, nil)
}

// moveBetween returns the line's change from one level to the other. It reports false if the line lacks a result
// next to the step, or has none in one of the levels.
func (l *Line) moveBetween(around levels) (move, bool) {
	mean := func(occasions []int) float64 {
		var logs []float64
		for _, occasion := range occasions {
			if l.isUsableOn(occasion) {
				logs = append(logs, l.logOn(occasion))
			}
		}
		return stat.Mean(logs, nil)
	}
	size := mean(around.after) - mean(around.before)
	if math.IsNaN(size) || !l.isUsableOn(around.earlier) || !l.isUsableOn(around.later) {
		return move{}, false
	}
	upgraded := slices.ContainsFunc(l.eventsBetween(around.earlier, around.later), Event.changesStore)
	return move{line: l, size: size, upgraded: upgraded}, true
}

// explain returns the move that caused a pair's step. It reports false if neither of the pair's lines is the cause.
func (p pair) explain(around levels) (candidate, bool) {
	var moves []move
	for _, l := range p.own.peers {
		m, known := l.moveBetween(around)
		if known {
			moves = append(moves, m)
		}
	}
	own, _ := p.own.moveBetween(around)
	if p.control == nil {
		// A line with peers counts by itself only after an upgrade, because two upgrades can do the same harm, which no
		// ratio shows. If an unchanged peer moved in the same direction, the machine may be the cause.
		hasNoPeer := len(moves) == 1
		movedAlong := func(m move) bool { return !m.upgraded && m.size*own.size > 0 }
		return candidate{move: own}, hasNoPeer || own.upgraded && !slices.ContainsFunc(moves, movedAlong)
	}
	control, _ := p.control.moveBetween(around)
	steady := steadiest(moves)
	if steady.line == own.line { // either line of a pair can be the control
		own, control = control, own
	}
	c := candidate{move: own, control: control.size, relative: math.Abs(own.size) < math.Abs(control.size)}
	return c, steady.line == control.line && (c.relative || math.Abs(own.size) >= minMove)
}

// steadiest returns the move that is closest to the change in the machine's speed. That change is estimated from
// the unchanged sides if there are several. A single one may have moved by itself, so otherwise all sides count.
func steadiest(moves []move) move {
	var sizes, unchanged []float64
	for _, m := range moves {
		sizes = append(sizes, m.size)
		if !m.upgraded {
			unchanged = append(unchanged, m.size)
		}
	}
	if len(unchanged) > 1 {
		sizes = unchanged
	}
	// The machine explains only what the sides share: the size nearest to zero, or zero if their directions differ.
	machine := min(max(0, slices.Min(sizes)), slices.Max(sizes))
	return slices.MinFunc(moves, func(a, b move) int { return cmp.Compare(math.Abs(a.size-machine), math.Abs(b.size-machine)) })
}

// withoutMirrors omits the candidates that may only mirror a move of the other side. When one side and the machine
// move, noise makes the other side seem to have moved further in a few pairs. So the side with fewer candidates
// keeps only those that moved much further than their control.
func withoutMirrors(all []candidate) (kept []candidate) {
	sides := selection.Partition(all, func(c candidate) string { return c.line.Series.Side })
	if len(sides) < 2 {
		return all
	}
	isTie := len(sides[1]) == len(sides[0])
	if len(sides[1]) > len(sides[0]) || isTie && sides[1][0].upgraded {
		slices.Reverse(sides) // the side that keeps all its candidates comes first
	}
	isUnclear := func(c candidate) bool { return math.Abs(c.size) < 3*math.Abs(c.control) }
	return append(sides[0], slices.DeleteFunc(sides[1], isUnclear)...)
}

// addControlled adds a shift, unless the line has it already or an outlier explains the step.
func (l *Line) addControlled(c candidate, around levels) {
	if l.Fixed {
		return
	}
	at := l.usable[around.later]
	s := &Shift{Line: l, At: at, earliest: l.usable[around.earlier] + 1, latest: at, found: byControls}
	s.controlled = controlled{size: c.size, relative: c.relative, upgraded: c.upgraded}
	if c.relative {
		s.controlled.size -= c.control
	}
	known := l.shiftLike(s)
	if known != nil {
		if known.found == byControls && known.earliest <= at && at < known.At { // its control lacked the first result of the new level
			known.moveTo(at)
		}
		if known.found == bySearch {
			known.found = byBoth
		}
		return
	}
	// A level of a single result may be an outlier. That explains the step if it has more than half the step's size.
	var outlier *Shift
	if len(around.after) == 1 {
		outlier = l.outlierAt(at)
	}
	if outlier == nil && len(around.before) == 1 {
		outlier = l.outlierAt(s.earliest - 1)
	}
	if outlier != nil && 2*outlier.size() > math.Abs(s.controlled.size) {
		l.outliers = append(l.outliers, outlier)
		return
	}
	if !s.canMoveTo(at) {
		return
	}
	if !l.Relative {
		s.skipped = l.omittedBy(around)
	}
	i, _ := l.Find(at)
	l.Shifts = slices.Insert(l.Shifts, i, s)
	s.preferEvent()
	s.measure()
}

// shiftLike returns the line's shift that stands for the same step as a new one, or nil.
func (l *Line) shiftLike(s *Shift) *Shift {
	for _, known := range l.Shifts {
		earliest, latest := known.earliest, known.latest
		if known.found != byControls { // the search may have dated it differently
			earliest, latest = known.At-FewestInLevel+1, known.At+FewestInLevel-1
		}
		datesOverlap := earliest <= s.latest && s.earliest <= latest
		sameDirection := known.rose() == (s.controlled.size > 0)
		if known.At == s.At || datesOverlap && sameDirection {
			return known
		}
	}
	return nil
}

// omittedBy returns the times of the results that [stepTest.levelsOf] has omitted, for the line and its peers.
func (l *Line) omittedBy(around levels) (times []time.Time) {
	for occasion := range l.usable {
		inRange := around.from <= occasion && occasion < around.until
		if !inRange || slices.Contains(around.before, occasion) || slices.Contains(around.after, occasion) {
			continue
		}
		for _, peer := range l.peers {
			if peer.isUsableOn(occasion) {
				times = append(times, peer.Series.Points[peer.usable[occasion]].Time)
			}
		}
	}
	return times
}

// dropUnconfirmed checks the shifts that only the test against controls has found. It drops one if the line's own
// levels do not confirm it, or if it may be one more of the workload's outliers.
func (l *Line) dropUnconfirmed(outliers []*Shift) {
	for i, s := range l.Shifts {
		if s.found != byControls {
			continue
		}
		s.measure()
		sameDirection := s.rose() == (s.controlled.size > 0)
		atLeastHalf := 2*s.size() >= math.Abs(s.controlled.size)
		confirmed := s.leftOthers() || sameDirection && atLeastHalf
		if !confirmed || s.mayBeAmong(outliers) {
			l.Shifts = slices.Delete(l.Shifts, i, i+1)
			l.dropUnconfirmed(outliers) // the adjacent levels have grown
			return
		}
	}
}

// mayBeAmong reports whether outliers of the shift's size are so frequent that they can explain its shorter level.
func (s *Shift) mayBeAmong(outliers []*Shift) bool {
	const unlikely = 0.05
	results := min(s.Line.Segments.Known(s.From, s.At), s.Line.Segments.Known(s.At, s.Until))
	if s.controlled.upgraded || results >= FewestInLevel {
		return false
	}
	times := map[int64]bool{}
	for _, other := range outliers {
		if 2*other.size() > s.size() {
			times[other.Line.Series.Points[other.At].Time.Unix()] = true
		}
	}
	outlierRate := float64(len(times)) / float64(len(s.Line.Values))
	chanceOfOnlyOutliers := math.Pow(outlierRate, float64(results))
	return chanceOfOnlyOutliers > unlikely
}

// addDepartures adds the lines whose newest results left their level on a date that the test against controls has found.
func (h *History) addDepartures(g *shiftGroup) {
	if !slices.ContainsFunc(g.shifts, (*Shift).isControlled) {
		return
	}
	for _, l := range h.lines() {
		at, found := g.pointIn(l.Series)
		if !found || l.Fixed || l.driftsAt(at) || len(l.Values)-at >= FewestInLevel {
			continue
		}
		if s := l.Departure(h.level, h.Margin); s != nil && s.At == at {
			l.Shifts = append(l.Shifts, s)
			g.add(s)
		}
	}
}

// isControlled reports whether the test against controls found the shift, whether or not the search did too.
func (s *Shift) isControlled() bool { return s.found != bySearch }

// leftOthers reports whether the shift is listed because the other stores moved without it, whatever its own size.
func (s *Shift) leftOthers() bool { return s.controlled.relative && !s.Line.Relative }

// fellBehind reports whether a shift that left the others is for the worse.
func (s *Shift) fellBehind() bool {
	return (s.controlled.size > 0) == (s.Line.Metric.Better == metric.Lower)
}
