package history

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/text/format"
)

// mostStated is the number of dates for which the sentences state a change. The newest are stated.
const mostStated = 3

// candidateChange is a candidate whose verdict, headroom or recovery of clients differs from that of an earlier row.
type candidateChange struct {
	row, previous int
	before, after Candidate
}

func (c candidateChange) ofVerdict() bool { return c.before.Cells.Meets != c.after.Cells.Meets }

// ofClients reports whether the library's clients recovered in only one of the two sizings.
func (c candidateChange) ofClients() bool {
	return c.before.Clients != nil && c.after.Clients != nil && c.before.Clients.AtLeast != c.after.Clients.AtLeast
}

func (o *Outage) stateBack() string {
	return finding.Wait{Time: o.Duration, AtLeast: o.AtLeast}.StateBack()
}

func (c candidateChange) String() string {
	if c.ofVerdict() {
		return fmt.Sprintf("the verdict on %s went from %q to %q", c.after.Label(), c.before.Cells.Meets, c.after.Cells.Meets)
	}
	if c.ofClients() {
		kind := "library"
		both := finding.LeaderFailures{Stores: []finding.FailingStore{c.before.Failures, c.after.Failures}}
		if both.HasAdapters() {
			kind = "Go"
		}
		return both.WithLoopback(fmt.Sprintf("the %s clients of %s went from %q to %q in a failover",
			kind, c.after.Label(), c.before.Clients.stateBack(), c.after.Clients.stateBack()))
	}
	return fmt.Sprintf("the headroom of %s went from %s to %s", c.after.Label(), c.before.Cells.Headroom, c.after.Cells.Headroom)
}

// outgrows reports whether one candidate passed a load at which another failed.
func outgrows(a, b Candidate) bool {
	return a.Headroom != nil && b.MissedAt != nil && *a.Headroom >= *b.MissedAt
}

// candidateChanges compares each candidate with the last complete sizing that has it, the newest first.
func (t *Table) candidateChanges() (all []candidateChange) {
	last := map[string]candidateChange{}
	for i, row := range t.Rows {
		if row.Incomplete {
			continue
		}
		var own []candidateChange
		for _, c := range row.Candidates {
			earlier, seen := last[c.Side]
			change := candidateChange{row: i, previous: earlier.row, before: earlier.after, after: c}
			last[c.Side] = change
			if seen && (change.ofVerdict() || change.ofClients() || outgrows(c, change.before) || outgrows(change.before, c)) {
				own = append(own, change)
			}
		}
		all = append(own, all...)
	}
	return all
}

// describeSizings writes the sentences about sizings. Their verdicts are compared as they are.
func (t *Table) describeSizings() {
	changes := t.candidateChanges()
	var complete []int
	for i, row := range t.Rows {
		if !row.Incomplete {
			complete = append(complete, i)
		}
	}
	t.addSizingNotes(len(complete))
	last := len(t.Rows) - 1
	if len(complete) < 2 {
		t.Headline = "Fewer than two of the sizings are complete, so they cannot be compared"
		t.Sentences = []string{t.Headline + "."}
		t.SincePrevious = t.Sentences[0]
		return
	}
	previous := complete[len(complete)-2]
	recorded := t.changedIn(previous, last)
	since := fmt.Sprintf("Since experiment %d (%s), ", t.Rows[previous].Experiment, t.Date(previous))
	t.SincePrevious = since + "no verdict changed" + format.If(len(recorded) > 0, ", although "+listChanges(recorded)) + "."
	if t.Rows[last].Incomplete {
		t.SincePrevious = "This sizing is incomplete, so it is not compared with earlier ones."
	}
	for len(changes) > 0 && len(t.Sentences) < mostStated {
		first := changes[0]
		var clauses []string
		for len(changes) > 0 && changes[0].row == first.row {
			clauses = append(clauses, changes[0].String())
			changes = changes[1:]
		}
		cause := stateCause(t.changedIn(first.previous, first.row))
		t.Sentences = append(t.Sentences, fmt.Sprintf("On %s%s, %s.", t.Date(first.row), cause, finding.List(clauses)))
		if first.row == last {
			t.SincePrevious = since + finding.List(clauses) + cause + "."
		}
	}
	if len(t.Sentences) == 0 {
		first, last := t.Date(complete[0]), t.Date(slices.Max(complete))
		t.Sentences = []string{fmt.Sprintf("No verdict changed in %s, from %s to %s.", format.Count(len(complete), "sizing"), first, last)}
	}
	t.Headline = t.Sentences[0][:len(t.Sentences[0])-1]
}

func (t *Table) addSizingNotes(complete int) {
	t.Notes = []string{"A sizing has no ratio that cancels the machine, which may be behind any change."}
	if n := len(t.Rows) - complete; n > 0 {
		t.Notes = append(t.Notes, "The findings ignore "+format.Count(n, "sizing")+" that "+format.If(n == 1, "is")+format.If(n > 1, "are")+" incomplete.")
	}
	t.Limits = t.Notes
}
