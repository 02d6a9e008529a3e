package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Claim is the wording of one effect of a change. Every view prints these words.
type Claim struct {
	Effect
	What     string // "etcd's writes fell"
	Clause   string // "etcd's writes fell by 28 %"
	Title    string // the clause with its setups
	When     string // "on 12 Oct 2026"
	InGap    bool   // When has two dates, because no result lies between them
	Detail   string // the date, the suspects, the other stores and the doubts
	Sentence string
	Setups   string // their number, or the only one of several
	Largest  string // the signed size of the largest shift, or "" if the clause has no size
	Others   string // the range of the other stores' movements in that shift's setup, or ""
	Total    *Claim // see Claim.Headline
}

// claimsOf words the effects of a change. It omits those that only repeat an earlier one in another metric.
// It considers only the lines that meet a condition, or all lines if that is nil.
func (h *History) claimsOf(c *Change, keep func(*Line) bool) (claims []Claim) {
	var stated []*Shift
	for _, whole := range throughputFirst(effectsOf(c.shiftsOf(keep))) {
		for _, e := range whole.bySide() {
			if !slices.ContainsFunc(stated, e.Typical.follows) {
				claim := h.claimOf(e, h.dateOf(e.Typical), c.Events)
				claim.Total = h.totalOf(e, keep)
				claims = append(claims, claim)
				stated = append(stated, e.Shifts...)
			}
		}
	}
	return claims
}

func (c *Change) shiftsOf(keep func(*Line) bool) []*Shift {
	return moreslices.Filter(c.Shifts, func(s *Shift) bool { return keep == nil || keep(s.Line) })
}

// follows reports whether a shift is a latency that adds little to another shift of the same store and operation.
func (s *Shift) follows(other *Shift) bool {
	a, b := s.Line, other.Line
	same := a.Series.Workload == b.Series.Workload && a.Series.Side == b.Series.Side && a.Part.overlaps(b.Part) && s.Worse == other.Worse
	return same && (a.group() == metric.Latency || a.group() == b.group()) && s.size() <= 2*other.size()
}

func (l *Line) group() metric.Group { return metric.Of(l.Metric.Name).Group }

// throughputFirst moves each throughput before the latencies that follow from it. In a closed loop both have the same size.
func throughputFirst(effects []Effect) []Effect {
	for i, e := range effects {
		first := slices.IndexFunc(effects[:i], func(other Effect) bool {
			return other.Typical.Line.group() == metric.Latency && slices.ContainsFunc(e.Shifts, other.Typical.follows)
		})
		if first >= 0 && e.Typical.Line.group() == metric.Throughput {
			copy(effects[first+1:], effects[first:i])
			effects[first] = e
		}
	}
	return effects
}

// bySide splits an effect, unless its stores moved alike in about the same number of setups.
func (e Effect) bySide() (parts []Effect) {
	for _, side := range SidesOf(e.Shifts) {
		parts = append(parts, effectsOf(moreslices.Filter(e.Shifts, func(s *Shift) bool { return s.Line.Series.Side == side }))...)
	}
	standsApart := func(part Effect) bool {
		return !e.Typical.resembles(part.Typical) || 3*len(part.Shifts) < 2*len(setupsOf(e.Shifts))
	}
	if !slices.ContainsFunc(parts, standsApart) {
		return []Effect{e}
	}
	slices.SortStableFunc(parts, func(a, b Effect) int { return cmp.Compare(b.weight(), a.weight()) })
	return parts
}

// resembles reports whether two shifts have the same direction, and their sizes differ by at most a third of the larger.
func (s *Shift) resembles(other *Shift) bool {
	return s.rose() == other.rose() && 3*math.Abs(s.size()-other.size()) <= max(s.size(), other.size())
}

func (h *History) dateOf(s *Shift) string {
	if s.End > 0 {
		return "gradually from " + h.period(s.Line.Series.Points[s.At].Time, s.Line.Series.Points[s.End].Time)
	}
	return h.when(s.Line, s.At)
}

func (h *History) claimOf(e Effect, when string, events []Event) Claim {
	s := e.Typical
	c := Claim{Effect: e, When: when}
	_, _, c.InGap = s.Line.intervalBefore(s.At)
	setups := setupsOf(e.Shifts)
	c.Setups = format.Integer(len(setups))
	if len(setups) == 1 && h.scopeOf(e) != "" {
		c.Setups = setups[0]
	}
	if !e.recovers() && !s.CrossesLoads() {
		c.Largest = e.Shifts[0].Signed()
	}
	verb, size := e.predicate()
	c.What = h.subjectOf(e) + " " + verb
	c.Clause = c.What + size
	scoped := c.Clause + h.scopeOf(e)
	cause := nameEvents(events)
	if s.Rate != 0 {
		c.What += " gradually"
	}
	var against string
	c.Others, against = h.stateOthers(e)
	ending, ended := h.stateEnd(e)
	c.Title = scoped + ending
	c.Detail = format.JoinNames(c.When, format.If(cause != "", "when "+cause), against) + ending + ended + format.If(s.Doubt() != "", " ("+s.Doubt()+")")
	c.Sentence = scoped + format.If(s.End > 0, ",") + " " + c.Detail
	return c
}

// WithoutScope returns the claim without its count of setups.
func (c Claim) WithoutScope() Claim {
	c.Title = c.Clause
	c.Sentence = c.Clause + " " + c.Detail
	if c.Total != nil {
		c.Total = new(c.Total.WithoutScope())
	}
	return c
}

func (h *History) subjectOf(e Effect) string {
	var owners []string
	for _, side := range SidesOf(e.Shifts) {
		owners = append(owners, side+"'s")
	}
	return finding.List(owners) + " " + e.Typical.Line.Noun() + h.workloadOf(e.Typical.Line)
}

const changedWithLoad = "changed with the conditions"

// CrossesLoads reports whether the levels of a shift have different workloads, offered rates or methods. Its size then means nothing.
func (s *Shift) CrossesLoads() bool {
	return s.End == 0 && slices.ContainsFunc(s.Line.Series.eventsIn(s.At, s.At), Event.changesLoad)
}

// recovers reports whether all lines of an effect are back near their level before a regression.
func (e Effect) recovers() bool {
	return !slices.ContainsFunc(e.Shifts, func(s *Shift) bool { return s.Recovers == nil })
}

func (e Effect) predicate() (verb, size string) {
	s := e.Typical
	switch {
	case s.CrossesLoads():
		return changedWithLoad, ""
	case e.recovers():
		return "recovered", ""
	case s.leftOthers():
		return "did not follow the others", ""
	}
	verb, size = movementOf(e.Shifts)
	if s.Line.Relative {
		size += " relative to " + s.Line.Series.Baseline.Side
	}
	return verb, size + format.If(s.Change.Conditions, " under new conditions")
}

// movementOf words the range of some shifts, as "fell" and " by 8 % to 70 %".
func movementOf(shifts []*Shift) (verb, size string) {
	byMagnitude := func(a, b *Shift) int { return cmp.Compare(math.Abs(a.Effect), math.Abs(b.Effect)) }
	least := slices.MinFunc(shifts, byMagnitude)
	verb, low, _ := strings.Cut(least.Movement(), " ")
	_, high, _ := strings.Cut(slices.MaxFunc(shifts, byMagnitude).Movement(), " ")
	switch {
	case slices.ContainsFunc(shifts, func(s *Shift) bool { return s.rose() != least.rose() }):
		return "changed", " by " + formatRange(shifts)
	case math.IsInf(least.Effect, 0):
		return verb, " " + low
	case slices.ContainsFunc(shifts, func(s *Shift) bool { return math.IsInf(s.Effect, 0) }):
		return verb, " by " + low + " or more"
	}
	return verb, " by " + low + format.If(high != low, " to "+high)
}

// scopeOf counts the setups of an effect among those in which its stores have a history, and names a single one. The count is a lower
// bound if a further setup moved alike without passing the test, or has no values to test.
func (h *History) scopeOf(e Effect) string {
	all := map[string]bool{}
	listed := setupsOf(e.Shifts)
	further := false
	sides := SidesOf(e.Shifts)
	for _, s := range h.Series {
		if s.Workload == e.Typical.Line.Series.Workload && len(s.Points) > 1 && slices.Contains(sides, s.Side) {
			all[s.Setup] = true
			if e.Typical.Change != nil && !further && !slices.Contains(listed, s.Setup) {
				moved := e.Typical.Along(s, e.Typical.Line.Metric.Name)
				further = moved != nil && (math.IsNaN(moved.Effect) || e.Typical.resembles(moved))
			}
		}
	}
	if len(all) <= 1 {
		return ""
	}
	which := format.If(len(listed) == 1, " ("+e.Typical.Line.Series.setupInWords+")")
	return fmt.Sprintf(" in %s%d of %d setups%s", format.If(further, "at least "), len(listed), len(all), which)
}

// stateOthers returns the movement of the other stores in the setup of the largest shift, and a clause on all setups.
func (h *History) stateOthers(e Effect) (moved, clause string) {
	s := e.Typical
	if s.Line.Relative || e.recovers() || s.CrossesLoads() {
		return "", ""
	}
	sides := SidesOf(e.Shifts)
	var others []*Shift
	alike := !s.leftOthers()
	for _, own := range e.Shifts {
		controls := slices.DeleteFunc(h.Controls(own), func(other *Shift) bool { return slices.Contains(sides, other.Line.Series.Side) })
		others = append(others, controls...)
		if own == e.Shifts[0] && len(controls) > 0 {
			moved = formatRange(controls)
		}
		if own == s || own == e.Shifts[0] { // the machine must explain the largest shift too
			alike = alike && !slices.ContainsFunc(controls, func(other *Shift) bool { return !own.resembles(other) })
		}
		alike = alike && (!own.isTotal() || h.sharedThroughout(own))
	}
	if len(others) > 0 {
		clause = format.If(s.leftOthers(), "with "+formatRange(e.Shifts)+" ") + "against " + formatRange(others) + " for " + finding.List(SidesOf(others))
	}
	return moved, format.JoinNames(clause, format.If(alike && len(sides)+len(others) > 1, mayBeTheMachine))
}

const mayBeTheMachine = "which may be the machine"

// Controls returns the known movements of the other stores in the setup of a shift.
func (h *History) Controls(s *Shift) (moved []*Shift) {
	own := s.Line.Series
	for _, other := range h.Series {
		if other.Workload == own.Workload && other.Setup == own.Setup && other.Side != own.Side {
			moved = append(moved, s.Along(other, s.Line.Metric.Name))
		}
	}
	return slices.DeleteFunc(moved, func(shift *Shift) bool { return shift == nil || math.IsNaN(shift.Effect) })
}

// Along is like [Shift.In], for a metric of the same operation in a series. It returns nil if the series lacks that line.
func (s *Shift) Along(series *Series, metric string) *Shift {
	for _, l := range series.Lines {
		if l.Metric.Name == metric && l.Part == s.Line.Part {
			return s.In(l)
		}
	}
	return nil
}

// stateEnd says that an effect was undone, and when. A line that went far beyond its earlier level gets the size of that move.
func (h *History) stateEnd(e Effect) (clause, date string) {
	undone := moreslices.Filter(e.Shifts, func(s *Shift) bool { return s.Undone != 0 })
	if len(undone) == 0 || e.recovers() {
		return "", ""
	}
	s := undone[len(undone)/2]
	switch {
	case slices.ContainsFunc(undone, func(s *Shift) bool { return !s.wentBack(h.Margin) }):
		var later []*Shift
		for _, one := range undone {
			later = append(later, one.undoer)
		}
		verb, size := movementOf(later)
		clause = ", and then " + verb + size
	case s.Worse:
		clause = ", and recovered"
	default:
		clause = ", and went back"
	}
	return clause + format.If(len(undone) < len(e.Shifts), " in "+countSeries(len(undone))), " " + h.when(s.Line, s.Undone)
}

// Doubt says that the levels are invalid, or counts the results of the newest or the first level if they are too few to
// rule out outliers. Otherwise it returns "".
func (s *Shift) Doubt() string {
	if s.invalidNote() != "" {
		return "from invalid results"
	}
	if after := s.Line.Segments.Known(s.At, len(s.Line.Values)); after < FewestInLevel {
		return "only " + format.Count(after, "result") + " so far"
	}
	if s.End == 0 && s.Line.Segments.Known(0, s.At) == 1 {
		return "only 1 result before"
	}
	return ""
}

// Label gives the size of a listed shift for a chart or a table.
func (s *Shift) Label() string {
	switch {
	case s.CrossesLoads():
		return "other conditions"
	case s.Recovers != nil:
		return "recovered"
	case s.leftOthers():
		return s.Signed() + " (others " + FormatChange((1+s.Effect)/math.Exp(s.controlled.size)-1) + ")"
	}
	return s.Signed()
}

// Signed returns the effect with its sign, or a dash if the shift is nil, unknown or across loads. It is rounded as in sentences.
func (s *Shift) Signed() string {
	switch {
	case s == nil || math.IsNaN(s.Effect) || s.CrossesLoads():
		return "–"
	case s.Change == nil && s.Line.Metric.Unit != metric.Fraction && !math.IsInf(s.Effect, 0):
		return FormatChange(s.Effect)
	}
	return strings.Replace(signedSize(s.Line.Metric.Unit, s.Effect, s.After < s.Before), "-", "−", 1)
}

// FormatChange formats a fraction, as in "+8 %".
func FormatChange(change float64) string {
	switch {
	case math.Abs(change) < 0.005:
		return "0 %"
	case change < 0:
		return "−" + format.Share(-change)
	}
	return "+" + format.Share(change)
}

func formatRange(shifts []*Shift) string {
	byEffect := func(a, b *Shift) int { return cmp.Compare(a.Effect, b.Effect) }
	low, high := slices.MinFunc(shifts, byEffect).Signed(), slices.MaxFunc(shifts, byEffect).Signed()
	return low + format.If(high != low, " to "+high)
}

// Operation names the line's part. It is "writes" or "reads" if the series has only one operation of that kind.
// A throughput is named by what it counts, such as "locks".
func (l *Line) Operation() string {
	if plural := metric.OpPlural(l.Part.Name); plural != "" && l.Metric.Name == "throughput" {
		return plural
	}
	access := finding.AccessOf(l.Part.Op)
	isRival := func(other *Line) bool { return other.Part != l.Part && finding.SharesAccess(l.Part.Op, other.Part.Op) }
	if access == "" || slices.ContainsFunc(l.Series.Lines, isRival) {
		return l.Part.Name
	}
	return access
}

// Noun names the metric and the operation, as in "writes" or "p99 latency of writes".
func (l *Line) Noun() string {
	switch {
	case l.Metric.Name == "throughput" && l.Operation() == finding.AccessOf(l.Part.Op):
		return l.Operation()
	case l.group() == metric.Resources, l.group() == metric.Server:
		return l.Subject
	}
	return metric.Of(l.Metric.Name).Phrasing().Noun + " of " + l.Operation()
}

// SidesOf returns the sides of some shifts in alphabetical order.
func SidesOf(shifts []*Shift) []string {
	return distinct(shifts, func(s *Shift) string { return s.Line.Series.Side })
}

func setupsOf(shifts []*Shift) []string {
	return distinct(shifts, func(s *Shift) string { return s.Line.Series.Setup })
}

func distinct[T any](all []T, name func(T) string) (names []string) {
	for _, one := range all {
		names = append(names, name(one))
	}
	slices.SortFunc(names, func(a, b string) int { return strings.Compare(strings.ToLower(a)+" "+a, strings.ToLower(b)+" "+b) })
	return slices.Compact(names)
}
