package overtime

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file says what limits the findings of a table.

// stateFailures states the failed requests of the newest experiment, or else of one next to the newest move.
func (t *Table) stateFailures() string {
	rows := []Row{t.Newest()}
	moves := t.MainMoves()
	if len(moves) > 0 {
		at := moves[len(moves)-1].Row
		rows = append(rows, t.Rows[at], t.Rows[at-1])
	}
	i := slices.IndexFunc(rows, func(r Row) bool { return r.Failures != "" })
	if i < 0 {
		return ""
	}
	return "but in experiment " + format.Integer(rows[i].Experiment) + ", " + rows[i].Failures
}

// stateUncompared says so if the findings end before the newest experiment.
func (t *Table) stateUncompared() string {
	last := len(t.Rows) - 1
	lines := t.mainLines()
	stated := slices.ContainsFunc(t.MainMoves(), func(m Move) bool { return m.until > last })
	if len(lines) == 0 || stated || slices.ContainsFunc(lines, func(l *line) bool { return l.lastRow() == last }) {
		return ""
	}
	return "the newest experiment is not compared, because it has no valid " + t.followed() + " with enough runs"
}

// addNotes says what limits the findings.
func (t *Table) addNotes() {
	var invalid, incomplete, failing []string
	var unpaired, unlike bool
	for _, row := range t.Rows {
		id := format.Integer(row.Experiment)
		if row.Invalid != "" {
			invalid = append(invalid, id+" ["+row.Invalid+"]")
		} else if row.Incomplete {
			incomplete = append(incomplete, id)
		}
		if row.Failures != "" {
			failing = append(failing, id)
		}
		for _, c := range row.Cases {
			unpaired = unpaired || len(c.Leads) > 0 && !row.Paired
			unlike = unlike || c.Setup == t.Setup && slices.ContainsFunc(c.Leads, func(l Lead) bool { return l.Incomparable })
		}
	}
	unnoticed := 0.0
	for _, l := range t.mainLines() {
		unnoticed = math.Max(unnoticed, l.unnoticed())
	}
	coincides := slices.ContainsFunc(t.Moves, func(m Move) bool { return len(m.Changed) > 0 })
	t.Notes = slices.DeleteFunc([]string{
		phrase.If(len(invalid) > 0, "The findings ignore the invalid "+nameExperiments(invalid)+"."),
		phrase.If(len(incomplete) > 0, "Some runs failed or did not finish in "+nameExperiments(incomplete)+"."),
		phrase.If(len(failing) > 0, "Requests failed in "+nameExperiments(failing)+", and the figures cover only those that succeeded."),
		phrase.If(unlike, "The sides are not like for like, because their guarantees or transports differ."),
		phrase.If(t.Reference == "", "No experiment compares two sides, so no ratio cancels the machine, which may be behind any change."),
		phrase.If(unpaired, "The sides did not take turns in every experiment, so a lead may include some drift of the machine."),
		phrase.If(coincides, "What changed on the same date is a suspect, and not a proven cause."),
		phrase.If(unnoticed > 0, "Results vary between executions, so a change of less than "+format.Share(unnoticed)+" in the newest one can go unnoticed."),
	}, func(note string) bool { return note == "" })
}

func nameExperiments(ids []string) string {
	return "experiment" + phrase.If(len(ids) > 1, "s") + " " + phrase.JoinFew(ids, ", ")
}
