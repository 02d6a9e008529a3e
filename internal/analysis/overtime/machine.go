package overtime

import (
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file tells a change of the machine from that of a store, by the sides' own values.

// leastShift is the smallest change of a value that a sentence names, as a logarithm. It is about 10 %.
const leastShift = 2 * assumedVariation

// ownShift is the change of one side's own value at a move.
type ownShift struct {
	side    string
	shift   float64 // a logarithm
	moved   bool    // it is too large to be the usual variation
	changed bool    // something recorded changed in the side
}

// ownShiftsAt returns the changes of the sides' values in the operation of a move.
func (t *Table) ownShiftsAt(m Move) (all []ownShift) {
	for _, other := range t.Moves { // a small step of one side may show only in a lead
		switch {
		case m.Gradual || other.Gradual || !t.shows(other.line):
		case other.Row < m.Row:
			m.from = max(m.from, other.Row)
		case other.Row > m.Row:
			m.until = min(m.until, other.Row)
		}
	}
	for _, l := range t.lines {
		if !l.own || !l.op.Is(m.Operation) {
			continue
		}
		shift, _, known := l.shiftAt(m)
		if m.Gradual {
			first, last := l.trend()
			shift = last - first
		}
		if known || m.Gradual {
			changed := slices.ContainsFunc(t.changedIn(max(m.Row-1, 0), m.Row), func(c Change) bool { return c.side == l.side })
			all = append(all, ownShift{l.side, shift, math.Abs(shift) >= leastShift, changed})
		}
	}
	return all
}

// stateSize returns words such as "30 % slower".
func (t *Table) stateSize(shift float64) string {
	direction := map[bool]string{true: "higher", false: "lower"}[shift > 0]
	if t.ofSpeed() {
		direction = map[bool]string{true: "faster", false: "slower"}[shift > 0]
	}
	return format.Share(math.Abs(math.Expm1(shift))) + " " + direction + phrase.If(!t.ofSpeed(), " in "+t.Metric.Phrasing().Noun)
}

// together reports whether several sides all moved in the same direction.
func together(shifts []ownShift) bool {
	return len(shifts) > 1 && !slices.ContainsFunc(shifts, func(s ownShift) bool { return !s.moved || s.shift > 0 != (shifts[0].shift > 0) })
}

// stateOwnValues says which side is behind the move of a lead.
func (t *Table) stateOwnValues(m Move) string {
	shifts := t.ownShiftsAt(m)
	if m.line.own && len(shifts) < 2 {
		return "no other side was measured both before and after that, so it may have been the machine"
	}
	if len(shifts) < 2 || !slices.ContainsFunc(shifts, func(s ownShift) bool { return s.moved }) {
		return ""
	}
	var clauses, steady []string
	for _, s := range shifts {
		if s.moved {
			clauses = append(clauses, s.side+" became "+t.stateSize(s.shift))
		} else {
			steady = append(steady, s.side)
		}
	}
	clauses = firstFew(clauses, "others changed too")
	if len(steady) > 1 {
		steady = []string{"the other " + format.Integer(len(steady))}
	}
	if len(steady) > 0 {
		clauses = append(clauses, steady[0]+" stayed within 10 %")
	}
	return phrase.JoinNames(strings.TrimSpace(t.inOperation(m.Operation)), finding.List(clauses)) + phrase.If(suspectsMachine(shifts), ", so the machine probably changed too, which can move a lead on its own")
}

// firstFew replaces the end of a long list with its number, followed by some words.
func firstFew(items []string, others string) []string {
	const most = 3
	if len(items) <= most+1 {
		return items
	}
	return append(slices.Clone(items[:most]), format.Integer(len(items)-most)+" "+others)
}

// suspectsMachine reports whether all sides moved, or all those in which nothing changed while another
// side was changed.
func suspectsMachine(shifts []ownShift) bool {
	unchanged := slices.DeleteFunc(slices.Clone(shifts), func(s ownShift) bool { return s.changed })
	if len(unchanged) == 0 {
		return false
	}
	return together(unchanged) || len(unchanged) == 1 && len(shifts) > 1 && unchanged[0].moved
}

// sharedShift is a change of all sides' values in one operation.
type sharedShift struct {
	Operation
	shifts []ownShift
}

func (s sharedShift) mean() (mean float64) {
	for _, own := range s.shifts {
		mean += own.shift / float64(len(s.shifts))
	}
	return mean
}

// sharedAt returns the operations in which all sides moved together at a move, except those in which one of
// some leads moved then.
func (t *Table) sharedAt(m Move, leads []Move) (all []sharedShift) {
	for _, op := range t.Operations {
		m.Operation = op
		shifts := t.ownShiftsAt(m)
		withLead := slices.ContainsFunc(leads, func(lead Move) bool { return lead.Row == m.Row && lead.Gradual == m.Gradual && lead.Is(op) })
		if !withLead && together(shifts) {
			all = append(all, sharedShift{op, shifts})
		}
	}
	return all
}

// stateMachine states the newest changes that all sides shared while no lead moved.
func (t *Table) stateMachine(leads []Move) (sentences []string) {
	var moves []Move
	for _, same := range byRow(t.movesWhere(func(m Move) bool { return m.line.own })) {
		if len(t.sharedAt(same[0], leads)) > 0 {
			moves = append(moves, same[0])
		}
	}
	for ; len(moves) > 0 && len(sentences) < mostStated; moves = moves[1:] {
		m := moves[0]
		verb := "became"
		when := " on " + t.Date(m.Row)
		if m.Gradual {
			when = t.stateWhen(moves[:1])
		} else if len(moves) > 1 && !moves[1].Gradual && undoes(t.sharedAt(m, leads), t.sharedAt(moves[1], leads)) {
			moves = moves[1:]
			verb = "were"
			when = t.stateRows(moves[0].Row, m.Row-1)
		}
		sentences = append(sentences, t.stateShared(t.sharedAt(moves[0], leads), verb, when))
	}
	return sentences
}

// undoes reports whether some shifts return to the levels before earlier ones.
func undoes(later, earlier []sharedShift) bool {
	cancels := func(a, b sharedShift) bool {
		remainder := math.Abs(a.mean() + b.mean())
		return a.Is(b.Operation) && remainder < leastShift
	}
	return slices.EqualFunc(later, earlier, cancels)
}

func (t *Table) stateRows(first, last int) string {
	if first == last {
		return " on " + t.Date(first)
	}
	return " from " + t.Date(first) + " to " + t.Date(last)
}

// stateMachineAt returns a clause on a change of the machine at one row, or "".
func (t *Table) stateMachineAt(row int) string {
	moves := t.movesWhere(func(m Move) bool { return m.Row == row && m.line.own && !m.Gradual })
	if len(moves) == 0 {
		return ""
	}
	m := moves[0]
	shared := t.sharedAt(m, nil)
	if len(shared) > 0 {
		return t.stateShared(shared, "became", "")
	}
	shifts := t.ownShiftsAt(m)
	return phrase.If(suspectsMachine(shifts) || len(shifts) < 2, t.stateOwnValues(m))
}

// stateShared returns a sentence such as "alpha and beta both became about 30 % slower on 6 Apr 2026, so that
// was probably the machine". It names the operations unless all of them changed alike.
func (t *Table) stateShared(shared []sharedShift, verb, when string) string {
	var sides, sizes []string
	var mean float64
	for _, s := range shared[0].shifts {
		sides = append(sides, s.side)
	}
	for _, s := range shared {
		sizes = append(sizes, t.stateSize(s.mean())+t.inOperation(s.Operation))
		mean += s.mean() / float64(len(shared))
	}
	deviates := func(s sharedShift) bool { return math.Abs(s.mean()-mean) >= leastShift/2 }
	if len(shared) == len(t.Operations) && !slices.ContainsFunc(shared, deviates) {
		sizes = []string{t.stateSize(mean)}
	}
	all := "all"
	if len(sides) == 2 {
		all = "both"
	}
	unchanged := slices.ContainsFunc(shared[0].shifts, func(s ownShift) bool { return !s.changed })
	text := strings.Join([]string{finding.List(firstFew(sides, "others")), all, verb, "about", finding.List(sizes)}, " ")
	return text + when + phrase.If(unchanged, ", so that was probably the machine")
}

// ValueHeading names the values of an operation in a table or on an axis, as in "writes/s".
func (t *Table) ValueHeading(op Operation) string {
	if t.Metric.Group == metric.Throughput {
		return op.Name + "/s"
	}
	return op.Name + " " + t.Metric.Heading
}
