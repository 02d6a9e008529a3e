package history

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/opname"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// Claim is the wording of one effect of a change. Every view prints these words.
type Claim struct {
	Effect
	What     string // "etcd's writes fell"
	Clause   string // "etcd's writes fell by 28 %"
	Title    string // the clause with its setups
	When     string // "on 12 Oct 2026"
	Detail   string // the date, the suspects, the other stores and the doubts
	Sentence string
	Setups   int
	Others   string // the range of the other stores' movements, or ""
}

// claimsOf words the effects of some shifts of one change. It omits those that only repeat an earlier one in another metric.
func (h *History) claimsOf(shifts []*Shift) (claims []Claim) {
	var stated []*Shift
	for _, whole := range throughputFirst(effectsOf(shifts)) {
		for _, e := range whole.bySide() {
			if !slices.ContainsFunc(stated, e.Typical.follows) {
				claims = append(claims, h.claimOf(e))
				stated = append(stated, e.Shifts...)
			}
		}
	}
	return claims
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
		parts = append(parts, effectsOf(slices.DeleteFunc(slices.Clone(e.Shifts), func(s *Shift) bool { return s.Line.Series.Side != side }))...)
	}
	if !slices.ContainsFunc(parts, func(p Effect) bool {
		return !e.Typical.resembles(p.Typical) || 3*len(p.Shifts) < 2*len(setupsOf(e.Shifts))
	}) {
		return []Effect{e}
	}
	slices.SortStableFunc(parts, func(a, b Effect) int { return cmp.Compare(b.weight(), a.weight()) })
	return parts
}

func (s *Shift) resembles(other *Shift) bool {
	return s.rose() == other.rose() && 3*math.Abs(s.size()-other.size()) <= max(s.size(), other.size())
}

func (h *History) claimOf(e Effect) Claim {
	s := e.Typical
	points := s.Line.Series.Points
	c := Claim{Effect: e, Setups: len(setupsOf(e.Shifts)), When: "on " + h.Date(points[s.At].Time)}
	verb, size := s.predicate()
	c.What = h.subjectOf(e) + " " + verb
	c.Clause = c.What + size
	scoped := c.Clause + h.scopeOf(e)
	cause := nameEvents(s.Change.Events)
	if s.End > 0 {
		c.When = "gradually from " + h.period(points[s.At].Time, points[s.End].Time)
		c.What += " gradually"
	}
	var against string
	c.Others, against = h.stateOthers(e)
	ending, ended := h.stateEnd(e)
	c.Title = scoped + ending
	c.Detail = phrase.JoinNames(c.When, phrase.If(cause != "", "when "+cause), against) + ending + ended + phrase.If(s.Doubt() != "", " ("+s.Doubt()+")")
	c.Sentence = scoped + phrase.If(s.End > 0, ",") + " " + c.Detail
	return c
}

func (h *History) subjectOf(e Effect) string {
	var owners []string
	for _, side := range SidesOf(e.Shifts) {
		owners = append(owners, side+"'s")
	}
	return finding.List(owners) + " " + e.Typical.Line.Noun() + h.workloadOf(e.Typical.Line)
}

func (s *Shift) predicate() (verb, size string) {
	verb, size, _ = strings.Cut(s.Movement(), " ")
	switch {
	case s.Recovers != nil:
		passed := math.Abs(s.After-s.Recovers.Before) > math.Abs(s.After-s.Before)/4 && s.Recovers.Before > 0
		return "recovered", phrase.If(passed, " to "+FormatChange(s.After/s.Recovers.Before-1)+" from the earlier level")
	case s.leftOthers():
		return "did not follow the others", ""
	case s.Line.Relative:
		size += " relative to " + s.Line.Series.Baseline.Side
	}
	return verb, phrase.If(!math.IsInf(s.Effect, 0), " by") + " " + size + phrase.If(s.Change.Conditions, " under new conditions")
}

// scopeOf counts the setups of an effect among those in which its stores have a history. The count is a lower
// bound if a further setup moved alike without passing the test.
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
				further = moved != nil && e.Typical.resembles(moved)
			}
		}
	}
	return phrase.If(len(all) > 1, fmt.Sprintf(" in %s%d of %d setups", phrase.If(further, "at least "), len(listed), len(all)))
}

// stateOthers returns the movement of the other stores in the typical setup, by itself and as a clause.
func (h *History) stateOthers(e Effect) (moved, clause string) {
	s := e.Typical
	sides := SidesOf(e.Shifts)
	others := slices.DeleteFunc(h.Controls(s), func(other *Shift) bool { return slices.Contains(sides, other.Line.Series.Side) })
	if s.Line.Relative || s.Recovers != nil {
		return "", ""
	}
	if len(others) > 0 {
		moved = formatRange(others)
		clause = phrase.If(s.leftOthers(), "with "+s.Signed()+" ") + "against " + moved + " for " + finding.List(SidesOf(others))
	}
	alike := len(sides)+len(others) > 1 && !s.leftOthers() && !slices.ContainsFunc(others, func(other *Shift) bool { return !s.resembles(other) })
	return moved, phrase.JoinNames(clause, phrase.If(alike, mayBeTheMachine))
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
	return slices.DeleteFunc(moved, func(m *Shift) bool { return m == nil || math.IsNaN(m.Effect) })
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

// stateEnd says that an effect was undone, and when.
func (h *History) stateEnd(e Effect) (clause, date string) {
	undone := slices.DeleteFunc(slices.Clone(e.Shifts), func(s *Shift) bool { return s.Undone == 0 })
	if len(undone) == 0 || e.Typical.Recovers != nil {
		return "", ""
	}
	s := undone[len(undone)/2]
	clause = ", and went back"
	if s.Worse {
		clause = ", and recovered"
	}
	return clause + phrase.If(len(undone) < len(e.Shifts), " in "+countSeries(len(undone))), " on " + h.Date(s.Line.Series.Points[s.Undone].Time)
}

// Doubt counts the results of the newest or the first level if they are too few to rule out outliers, or returns "".
func (s *Shift) Doubt() string {
	if after := s.Line.Segments.Known(s.At, len(s.Line.Values)); after < FewestInLevel {
		return "only " + format.Count(after, "result") + " so far"
	}
	return phrase.If(s.End == 0 && s.Line.Segments.Known(0, s.At) == 1, "only 1 result before")
}

// Label gives the size of a listed shift for a chart or a table.
func (s *Shift) Label() string {
	switch {
	case s.Recovers != nil:
		return "recovered"
	case s.leftOthers():
		return s.Signed() + " (others " + FormatChange((1+s.Effect)/math.Exp(s.mark.Size)-1) + ")"
	}
	return s.Signed()
}

// Signed returns the effect with its sign, or a dash if the shift is nil or unknown. It is rounded as in sentences.
func (s *Shift) Signed() string {
	switch {
	case s == nil || math.IsNaN(s.Effect):
		return "–"
	case s.Change == nil && s.Line.Metric.Unit != metric.Fraction && !math.IsInf(s.Effect, 0):
		return FormatChange(s.Effect)
	}
	return strings.Replace(Label(s.Line.Metric.Unit, s.Effect, s.After < s.Before), "-", "−", 1)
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
	return low + phrase.If(high != low, " to "+high)
}

// Operation names the line's part. It is "writes" or "reads" if the series has only one operation of that kind.
// A throughput is named by what it counts, such as "locks".
func (l *Line) Operation() string {
	if plural := opname.Plural(l.Part.Name); plural != "" && l.Metric.Name == "throughput" {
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
