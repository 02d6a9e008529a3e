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

func (t *Table) ownShiftsAt(m Move) (all []ownShift) {
	for _, other := range t.Moves { // a small step of one side may show only in a lead
		switch {
		case m.Gradual || other.Gradual || !t.isMain(other.line):
		case other.Row < m.Row:
			m.from = max(m.from, other.Row)
		case other.Row > m.Row:
			m.until = min(m.until, other.Row)
		}
	}
	for _, l := range t.lines {
		if l.op.Name != "" {
			continue
		}
		if m.Rival != "" {
			l = t.ownLineIn(l, m.Operation)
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

// ownLineIn narrows a side's own line to one operation.
func (t *Table) ownLineIn(own *line, op Operation) *line {
	l := &line{setup: own.setup, op: op, side: own.side}
	l.levels = findLevels(t.pointsOf(l), assumedVariation, own.rate)
	return l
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
	if len(shifts) < 2 || !slices.ContainsFunc(shifts, func(s ownShift) bool { return s.moved }) {
		return ""
	}
	var clauses []string
	for _, s := range shifts {
		if s.moved {
			clauses = append(clauses, s.side+" became "+t.stateSize(s.shift))
		} else {
			clauses = append(clauses, s.side+" stayed within 10 %")
		}
	}
	return phrase.JoinNames(strings.TrimSpace(t.inOperation(m.Operation)), finding.List(clauses)) + phrase.If(suspectsMachine(shifts), ", so the machine probably changed too, which can move a lead on its own")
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

// stateMachine states the newest changes that all sides shared while no lead moved.
func (t *Table) stateMachine(leads []Move) (sentences []string) {
	var shared []Move
	for _, moves := range byRow(t.movesWhere(func(m Move) bool { return m.Name == "" })) {
		m := moves[0]
		withLead := slices.ContainsFunc(leads, func(lead Move) bool { return lead.Row == m.Row && lead.Gradual == m.Gradual })
		if !withLead && together(t.ownShiftsAt(m)) {
			shared = append(shared, m)
		}
	}
	for ; len(shared) > 0 && len(sentences) < mostStated; shared = shared[1:] {
		m := shared[0]
		verb, when := "became", " on "+t.Date(m.Row)
		if m.Gradual {
			when = t.stateWhen(shared[:1])
		} else if len(shared) > 1 && t.undoes(m, shared[1]) {
			shared = shared[1:]
			verb, when = "were", t.stateRows(shared[0].Row, m.Row-1)
		}
		shifts := t.ownShiftsAt(shared[0])
		sentences = append(sentences, t.stateShared(shifts, verb)+when+blameMachine(shifts))
	}
	return sentences
}

// undoes reports whether a shared move returns to the level before an earlier one.
func (t *Table) undoes(m, earlier Move) bool {
	return !earlier.Gradual && math.Abs(meanShift(t.ownShiftsAt(m))+meanShift(t.ownShiftsAt(earlier))) < leastShift
}

func (t *Table) stateRows(first, last int) string {
	if first == last {
		return " on " + t.Date(first)
	}
	return " from " + t.Date(first) + " to " + t.Date(last)
}

func meanShift(shifts []ownShift) (mean float64) {
	for _, s := range shifts {
		mean += s.shift / float64(len(shifts))
	}
	return mean
}

// stateMachineAt returns a clause on a change of the machine at one row, or "".
func (t *Table) stateMachineAt(row int) string {
	i := slices.IndexFunc(t.Moves, func(m Move) bool { return m.Row == row && m.Name == "" && !m.Gradual })
	if i < 0 {
		return ""
	}
	shifts := t.ownShiftsAt(t.Moves[i])
	if together(shifts) {
		return t.stateShared(shifts, "became") + blameMachine(shifts)
	}
	return phrase.If(suspectsMachine(shifts), t.stateOwnValues(t.Moves[i]))
}

// blameMachine ends a sentence about sides that moved together.
func blameMachine(shifts []ownShift) string {
	return phrase.If(slices.ContainsFunc(shifts, func(s ownShift) bool { return !s.changed }), ", so that was probably the machine")
}

// stateShared returns a clause such as "alpha and beta both became about 30 % slower".
func (t *Table) stateShared(shifts []ownShift, verb string) string {
	var sides []string
	for _, s := range shifts {
		sides = append(sides, s.side)
	}
	all := "all"
	if len(sides) == 2 {
		all = "both"
	}
	return strings.Join([]string{finding.List(sides), all, verb, "about", t.stateSize(meanShift(shifts))}, " ")
}

// ValueHeading names the values of an operation in a table or on an axis, as in "writes/s".
func (t *Table) ValueHeading(op Operation) string {
	if t.Metric.Group == metric.Throughput {
		return op.Name + "/s"
	}
	return op.Name + " " + t.Metric.Heading
}
