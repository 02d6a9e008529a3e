package overtime

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
)

// This file finds the moves, which only the JSON field of that name still has.

// MarshalJSON adds the comparisons and the moves, which no view prints.
func (t *Table) MarshalJSON() ([]byte, error) {
	type fields Table
	document := struct {
		fields
		Moves       []Move       `json:"moves,omitempty"`
		Comparisons []*OldAndNew `json:"comparisons,omitempty"`
	}{fields(*t), t.findMoves(), t.comparisons}
	if slices.ContainsFunc(document.Moves, func(m Move) bool { return len(m.Changed) > 0 }) {
		document.Notes = append(slices.Clip(document.Notes), "What changed on the same date is a suspect, and not a proven cause.")
	}
	if t.List != nil && t.List.Unusual != "" {
		document.Notes = append(slices.Clip(document.Notes), t.List.Unusual+".")
	}
	if t.List != nil && t.List.Ignored != "" {
		document.Notes = append(slices.Clip(document.Notes), t.List.Ignored+".")
	}
	return json.Marshal(document)
}

// These shares of the false positive rate add up to 5 %.
const (
	rateOfLeads     = 0.03 // in the table's setup
	rateOfValues    = 0.01 // the sides' own values in that setup
	rateOfElsewhere = 0.01 // all other setups and operations
)

// Move is a change of a lead, or of a side's own value.
type Move struct {
	Setup
	Operation
	Side       string   `json:"side"`
	Rival      string   `json:"rival,omitempty"` // set if the side's lead over it moved
	Row        int      `json:"index"`           // of the first experiment at the new level
	Experiment int64    `json:"experiment"`
	Gradual    bool     `json:"gradual,omitempty"` // it changed over all experiments, and Row is the last
	Before     float64  `json:"before"`            // the lead, which is below 1 if the side is behind, or the value
	After      float64  `json:"after"`
	Changed    []Change `json:"changed,omitempty"` // what else changed then
}

// line follows a side's lead over a rival or, without a rival, its own value.
type line struct {
	setup       Setup
	op          Operation
	side, rival string
	own         bool // it is a value in a table that follows leads
	*levels
}

// shows reports whether the table has the figures of a line.
func (t *Table) shows(l *line) bool {
	return l.setup == t.Setup && slices.ContainsFunc(t.Operations, l.op.Is)
}

// findMoves follows the leads in all setups, and each side's own value in the table's setup. Without
// leads, it follows the values in all setups instead.
func (t *Table) findMoves() []Move {
	var main, values, elsewhere []*line
	for _, c := range t.allCases() {
		for _, l := range t.linesOf(c) {
			if t.shows(l) {
				main = append(main, l)
			} else {
				elsewhere = append(elsewhere, l)
			}
		}
	}
	if t.Reference != "" {
		for _, side := range t.Sides {
			for _, op := range t.Operations {
				values = append(values, &line{setup: t.Setup, op: op, side: side, own: true})
			}
		}
	}
	moves := slices.Concat(t.search(main, rateOfLeads), t.search(values, rateOfValues), t.search(elsewhere, rateOfElsewhere))
	return slices.SortedStableFunc(slices.Values(moves), func(a, b Move) int { return cmp.Compare(a.Row, b.Row) })
}

// allCases returns one case for each setup and operation.
func (t *Table) allCases() (all []Case) {
	for _, op := range t.Operations {
		all = append(all, Case{Setup: t.Setup, Operation: op})
	}
	for _, row := range slices.Backward(t.Rows) {
		for _, c := range row.Cases {
			if !slices.ContainsFunc(all, func(other Case) bool { return other.Setup == c.Setup && other.Is(c.Operation) }) {
				all = append(all, c)
			}
		}
	}
	return all
}

func (t *Table) linesOf(c Case) (lines []*line) {
	for _, side := range t.Sides {
		switch t.Reference {
		case "":
			lines = append(lines, &line{setup: c.Setup, op: c.Operation, side: side})
		case side:
		default:
			lines = append(lines, &line{setup: c.Setup, op: c.Operation, side: t.Reference, rival: side})
		}
	}
	return lines
}

// search finds the moves of those lines that have two results. The lines share a false positive rate.
func (t *Table) search(lines []*line, rate float64) (moves []Move) {
	points := map[*line][]point{}
	for _, l := range lines {
		points[l] = t.pointsOf(l)
	}
	lines = slices.DeleteFunc(lines, func(l *line) bool { return len(points[l]) < 2 })
	for _, l := range lines {
		l.levels = findLevels(points[l], assumedVariation, rate/float64(len(lines)))
		moves = append(moves, t.movesOf(l)...)
	}
	return moves
}

// pointsOf omits invalid results. Results with too few runs to know their noise count only if they are so
// many that their scatter shows it.
func (t *Table) pointsOf(l *line) (points []point) {
	rough := 0
	conditions := t.conditionsOf(l.side, l.rival)
	for i, row := range t.Rows {
		p, known := t.pointAt(l, i)
		if !known || row.Invalid != "" {
			continue
		}
		p.conditions = conditions[i]
		points = append(points, p)
		if p.rough {
			rough++
		}
	}
	return slices.DeleteFunc(points, func(p point) bool { return p.rough && (rough < fewestForScatter || 2*rough < len(points)) })
}

func (t *Table) pointAt(l *line, row int) (point, bool) {
	if l.rival != "" {
		r := t.Rows[row].Case(l.setup, l.op).Lead(l.side, l.rival)
		if !r.Bounded() {
			return point{row: row, value: math.Log(r.Value), rough: true}, r.Known()
		}
		return pointOf(row, r.Value, r.Low, r.High, r.Confidence), r.Known()
	}
	const fewestRuns = 3
	e := t.Rows[row].Case(l.setup, l.op).Value(l.side)
	if e.N == 0 || e.Value <= 0 || e.AtLeast {
		return point{}, false
	}
	p := point{row: row, value: math.Log(e.Value), variance: assumedVariation * assumedVariation}
	if e.Known() && e.Low > 0 {
		p = pointOf(row, e.Value, e.Low, e.High, stats.Confidence)
	}
	if l.own { // what disturbs all sides alike is the machine, however unevenly it does so
		p.variance = min(p.variance, assumedVariation*assumedVariation)
	}
	p.rough = e.N < fewestRuns
	return p, true
}

func (t *Table) movesOf(l *line) (moves []Move) {
	add := func(m Move) {
		m.Setup = l.setup
		m.Operation = l.op
		m.Side, m.Rival = l.side, l.rival
		m.Experiment = t.Rows[m.Row].Experiment
		moves = append(moves, m)
	}
	if l.gradual {
		first, last := l.trend()
		add(Move{Row: l.points[len(l.points)-1].row, Gradual: true, Before: math.Exp(first), After: math.Exp(last)})
	}
	bounds := slices.Concat([]int{0}, l.steps, []int{len(l.points)})
	for i, step := range l.steps {
		m := Move{Row: l.points[step].row, Before: t.levelOf(l, bounds[i], step), After: t.levelOf(l, step, bounds[i+2])}
		m.Changed = slices.DeleteFunc(t.changedIn(l.points[step-1].row, m.Row), func(c Change) bool {
			return c.side != "" && c.side != l.side && c.side != l.rival
		})
		add(m)
	}
	return moves
}

// levelOf returns the level of some points. That of a single lead is the experiment's own ratio.
func (t *Table) levelOf(l *line, from, until int) float64 {
	if l.rival != "" && until-from == 1 {
		return t.Rows[l.points[from].row].Case(l.setup, l.op).Lead(l.side, l.rival).Value
	}
	return math.Exp(l.between(from, until).mean())
}
