package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file words what moved between sizings.

// maxStated is the number of repeats for which the sentences state a change. The newest are stated.
const maxStated = 3

// SideBySide returns the table of some sizings in the given order, even if they have nothing in common.
func SideBySide(sizings []*Measurement) *ResultTable { return newTable(sizings) }

// describeSizings writes the sentences about sizings.
func (t *ResultTable) describeSizings() {
	var complete []int
	for i, row := range t.Rows {
		if !row.Incomplete {
			complete = append(complete, i)
		}
	}
	repeats := t.Repeats()
	t.addSizingNotes(len(complete), len(repeats) > 0)
	var since []string
	for _, r := range repeats {
		if r.Row == len(t.Rows)-1 {
			since = append(since, fmt.Sprintf("Since experiment %s (%s), %s.", t.Rows[r.Earlier].Name(), t.Date(r.Earlier), t.stateWithCause(r)))
		}
		if len(r.Moves) > 0 && len(t.Sentences) < maxStated {
			t.Sentences = append(t.Sentences, fmt.Sprintf("On %s, %s.", t.Date(r.Row), t.stateWithCause(r)))
		}
	}
	switch {
	case len(complete) < 2 && len(t.Rows) > 1:
		t.Sentences = []string{"Fewer than two of the sizings are complete, so they cannot be compared."}
	case len(repeats) == 0:
		t.Sentences = []string{"No candidate was measured twice, so there is no history."}
	case len(t.Sentences) == 0:
		first, last := t.Date(complete[0]), t.Date(slices.Max(complete))
		t.Sentences = []string{fmt.Sprintf("No verdict changed in %s, from %s to %s.", format.Count(len(complete), "sizing"), first, last)}
	}
	t.Headline = strings.TrimSuffix(t.Sentences[0], ".")
	switch {
	case len(repeats) == 0:
		t.SincePrevious = t.Sentences[0]
	case t.Newest().Incomplete:
		t.SincePrevious = "This sizing is incomplete, so it is not compared with earlier ones."
	case len(since) == 0:
		t.SincePrevious = "No complete sizing has measured these candidates before."
	default:
		t.SincePrevious = strings.Join(since, " ")
	}
}

// BeforeAndAfter returns the sentences on sizings whose order the user chose.
func (t *ResultTable) BeforeAndAfter() (sentences []string) {
	for _, r := range slices.Backward(t.Repeats()) {
		sentences = append(sentences, fmt.Sprintf("From experiment %s to %s, %s.", t.Rows[r.Earlier].Name(), t.Rows[r.Row].Name(), t.stateWithCause(r)))
	}
	switch {
	case sentences != nil:
		return sentences
	case slices.ContainsFunc(t.Rows, func(row Row) bool { return row.Incomplete }):
		return t.Sentences
	}
	return []string{"The sizings have no candidate in common."}
}

func (t *ResultTable) stateWithCause(r Repeat) string {
	recorded := t.changedIn(r.Earlier, r.Row)
	switch {
	case len(r.Moves) == 0:
		return t.StateMoves(r) + format.If(len(recorded) > 0, ", although "+listChanges(recorded))
	case len(recorded) == 0:
		return t.StateMoves(r) + ". Nothing recorded changed in between"
	}
	return t.StateMoves(r) + ". In between, " + listChanges(recorded)
}

// StateMoves returns a clause that has every move of a repeat, the verdicts first.
func (t *ResultTable) StateMoves(r Repeat) string {
	var clauses []string
	for _, moves := range selection.Partition(r.Moves, func(m Move) string { return m.Subject }) {
		var each []string
		remark := ""
		for _, m := range moves {
			each = append(each, fmt.Sprintf("from %s to %s for %s", m.From, m.To, t.Label(m.Side)))
			remark = cmp.Or(remark, m.remark)
		}
		clause := "the " + moves[0].Subject + " went " + finding.List(each) + remark
		if moves[0].Subject == MovedVerdict {
			clauses = slices.Insert(clauses, 0, clause)
		} else {
			clauses = append(clauses, clause)
		}
	}
	if r.ChangesVerdict() {
		return strings.Join(clauses, "; ")
	}
	return "no verdict changed" + format.If(clauses != nil, ", but "+strings.Join(clauses, "; "))
}

func (t *ResultTable) addSizingNotes(complete int, repeated bool) {
	if repeated {
		t.Notes = []string{"A sizing has no ratio that cancels the machine, which may be behind any change."}
	}
	if n := len(t.Rows) - complete; n > 0 {
		t.Notes = append(t.Notes, "The findings ignore "+format.Count(n, "sizing")+" that "+format.If(n == 1, "is")+format.If(n > 1, "are")+" incomplete.")
	}
	t.Limits = t.Notes
}

// SizingAlerts returns the sentences that every view of some sizings must have.
func (t *ResultTable) SizingAlerts() (alerts []string) {
	var violated []string
	for _, row := range t.Rows {
		if row.Violated {
			violated = append(violated, row.Name())
		}
	}
	if violated != nil {
		alerts = append(alerts, "Verification failed in "+nameExperiments(violated)+": a store violated a guarantee.")
	}
	if slices.ContainsFunc(t.Rows, func(row Row) bool { return row.Question != t.Rows[0].Question }) {
		alerts = append(alerts, "The sizings differ in their load or hardware, so they answer different questions.")
	}
	if t.Unlike != "" {
		alerts = append(alerts, t.Unlike)
	}
	return alerts
}
