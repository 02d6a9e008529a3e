package overtime

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file writes the sentence that ends the answer of a suite that has run before.

// stateSincePrevious compares the last two rows that have a result.
func (t *Table) stateSincePrevious(dates [][]Move) string {
	last := len(t.Rows) - 1
	lines := slices.DeleteFunc(t.mainLines(), func(l *line) bool { return l.lastRow() != last })
	var moved []Move
	for _, together := range dates {
		if together[0].Row == last {
			moved = together
			lines = append(lines, together[0].line)
			break
		}
	}
	if len(lines) == 0 {
		return fmt.Sprintf("This result cannot be compared with that of experiment %d, because one of them has no valid %s with enough runs.", t.Rows[last-1].Experiment, t.followed())
	}
	previous := 0
	for _, l := range lines {
		previous = max(previous, l.points[len(l.points)-2].row)
	}
	since := fmt.Sprintf("Since experiment %d (%s), ", t.Rows[previous].Experiment, t.Date(previous))
	end := t.qualifySince(previous, last) + "."
	switch {
	case len(moved) > 0 && moved[0].Gradual:
		return t.capitalize(t.stateMoves(moved)+t.stateWhen(moved)) + end
	case len(moved) > 0:
		return since + t.stateMoves(moved) + stateCause(changesOf(moved)) + end
	}
	subject := "the lead"
	if t.Reference == "" {
		subject = t.nameLines(lines)
	}
	changes := t.changedIn(previous, last)
	return since + subject + " did not clearly change" + t.stateBoth(lines[0], previous, last) + phrase.If(len(changes) > 0, ", although "+listChanges(changes)) + end
}

// qualifySince returns clauses on the machine, and on the failed requests of two rows.
func (t *Table) qualifySince(previous, last int) string {
	machine := t.stateMachineAt(last)
	text := phrase.If(machine != "", "; "+machine)
	now := t.Rows[last].Failures
	then := t.Rows[previous].Failures
	if now != "" {
		return text + "; but " + now + " now"
	}
	return text + phrase.If(then != "", "; but "+then+" then")
}

// stateBoth gives a line's figures in two rows, in parentheses.
func (t *Table) stateBoth(l *line, rows ...int) string {
	var figures, leaders []string
	for _, row := range rows {
		c := t.Rows[row].Case(l.setup, l.op)
		if l.rival == "" {
			figures = append(figures, t.formatValue(c.Value(l.side).Value))
		} else {
			leader, r := leaderOf(c.Lead(l.side, l.rival), l.side, l.rival)
			figures = append(figures, stateLeader(leader, r))
			leaders = append(leaders, leader)
		}
	}
	if len(slices.Compact(leaders)) == 1 {
		figures[1] = strings.TrimSuffix(figures[1], " for "+leaders[0])
	}
	return " (" + strings.TrimSpace(t.inOperation(l.op)+" "+figures[0]) + " then, and " + figures[1] + " now)"
}
