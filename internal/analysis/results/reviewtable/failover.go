package reviewtable

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// addFailures adds the rows and notes of both failures of the leader. It returns their names.
// `columns` has the column of each store.
func (b *reviewBuilder) addFailures(s *sizing.Sizing, columns map[string]int) []string {
	examples := finding.FailuresOf(s.FailoverExamples())
	if len(examples.Stores) == 0 {
		return nil
	}
	for _, silence := range []bool{false, true} {
		ranked := s.LikeForLike() && examples.Comparable(silence) && s.Experiments == nil
		first := len(b.Rows)
		b.addFailure(examples, silence, ranked, columns)
		explainMissingClients(b.Rows[first:], examples, columns)
		b.addWorkload(examples, silence, columns)
	}
	b.note(describeFailureSizes(s), describeFailureLoad(s, examples), examples.OtherTimeouts())
	b.note(examples.Remedies(), format.If(examples.SessionsDiffer(), examples.Sessions()))
	b.note(examples.Caveats()...)
	if examples.HasAdapters() {
		b.note(format.If(examples.Libraries() != "", "the failures were measured with "+examples.Libraries()))
	}
	b.note(examples.Unmeasured()...)
	return []string{examples.StateFailure(false), examples.StateFailure(true)}
}

// explainMissingClients fills the empty cells of the stores that have no library, because a dash could mean that nothing failed.
func explainMissingClients(rows []scorecard.Row, f finding.LeaderFailures, columns map[string]int) {
	for _, s := range f.Stores {
		column, selected := columns[s.Name]
		for _, row := range rows {
			if selected && !s.HasLibrary() && row.Cells[column] == absent {
				row.Cells[column].Text = finding.NotMeasured
			}
		}
	}
}

// describeFailureSizes names the clusters behind the rows on failures, unless they have the size that the rows on the load name.
func describeFailureSizes(s *sizing.Sizing) string {
	examples := s.FailoverExamples()
	var names []string
	differ := false
	for _, c := range examples {
		own := moreslices.Filter(s.Candidates, func(other *sizing.Candidate) bool { return failuresOf(other).Name == failuresOf(c).Name })
		differ = differ || c.Nodes != examples[0].Nodes || c != slices.MinFunc(own, compareCandidates)
		names = append(names, c.Label())
	}
	if !differ {
		return ""
	}
	return "the failures are those of " + finding.List(names)
}

// describeFailureLoad says how often the failures were measured, and at what rate.
func describeFailureLoad(s *sizing.Sizing, f finding.LeaderFailures) string {
	load := " under " + finding.StateLoad(max(s.Writes, s.RaisedWrites), max(s.Reads, s.RaisedReads))
	if f.LibraryRate() != "" {
		load = " with " + f.LibraryLoad() + " in addition to your load"
	}
	if f.Repeats() == "" {
		return ""
	}
	return f.WithLoopback(f.Repeats() + "," + load)
}

// addFailure adds the rows of one failure of the leader. The clients' rows need the stores' own libraries.
func (b *reviewBuilder) addFailure(f finding.LeaderFailures, silence, ranked bool, columns map[string]int) {
	b.group = questionOfFailure(f.StateFailure(silence))
	store := map[int]finding.Wait{}
	clients := map[int]finding.Wait{}
	failed := map[int]scorecard.Cell{}
	lost := map[int]scorecard.Cell{}
	unmeasured := map[int]scorecard.Cell{}
	timeouts := map[int]string{}
	for _, line := range f.Lines(silence) {
		column, selected := columns[f.Stores[line.Store].Name]
		r := f.Stores[line.Store].After(silence)
		if r == nil || !selected || !line.First() {
			continue
		}
		timeouts[column] = f.Stores[line.Store].StateTimeout(silence)
		store[column] = r.Store
		if r.Store.NoFailover {
			unmeasured[column] = measured(finding.NoFailoverCell)
		}
		if line.Attempted {
			unmeasured[column] = groupCell(line, silence)
		}
		if line.Library != nil {
			clients[column] = line.Back()
			failed[column] = measured(line.Failed())
			lost[column] = measured(line.Lost())
		}
	}
	complete := len(clients) > 0 // the clients' row has a cell for every store that fails over
	for column, wait := range store {
		_, has := clients[column]
		complete = complete && (has || wait.NoFailover)
	}
	detail := decisive
	switch {
	case !complete || f.HasAdapters():
		detail = essential
	case !silence: // clients follow a crash closely
		detail = minor
	}
	b.addRow(detail, "store accepts writes after", waitCells(store, timeouts, ranked && len(store) == len(columns)))
	if f.HasAdapters() { // no single library then stands for a store, so none is ranked
		b.addGroups(f, silence, columns)
		b.addRow(minor, "requests of Go clients failed", failed)
		return
	}
	recoveries := waitCells(clients, nil, ranked && len(clients) == len(columns))
	for column, cell := range unmeasured {
		if len(clients) > 0 || cell.State == scorecard.NotMeasured {
			recoveries[column] = cmp.Or(recoveries[column], cell)
		}
	}
	detail = essential
	if len(clients) == 0 {
		detail = secondary
	}
	b.addRow(detail, f.NameClients()+" recover after", recoveries)
	b.addRow(minor, "requests failed", failed)
	if silence || slices.ContainsFunc(f.Stores, finding.FailingStore.LosesMembersInACrash) {
		b.addRow(decisive, "their sessions lost", lost)
	}
	b.addGroups(f, silence, columns)
}

// addWorkload adds the recovery of the workload's own requests, if the clients' rows would mislead without it.
func (b *reviewBuilder) addWorkload(f finding.LeaderFailures, silence bool, columns map[string]int) {
	waits := map[int]finding.Wait{}
	shown := false
	for _, s := range f.Stores {
		column, selected := columns[s.Name]
		if selected && s.After(silence) != nil {
			waits[column] = s.After(silence).Clients
			shown = shown || f.ShowsWorkload(s)
		}
	}
	if shown {
		b.addRow(essential, "the workload recovers after", waitCells(waits, nil, false))
		b.note("the workload uses " + f.OwnClients())
	}
}

// addGroups adds one row for each group of clients that has a remedy or a label.
func (b *reviewBuilder) addGroups(f finding.LeaderFailures, silence bool, columns map[string]int) {
	var own, remedied, adapted []string
	cells := map[string]map[int]scorecard.Cell{}
	details := map[string]int{}
	for _, line := range f.Lines(silence) {
		store := f.Stores[line.Store]
		column, selected := columns[store.Name]
		wanted := line.Label != ""
		name := line.Label + " clients recover after"
		names := &own
		switch {
		case line.Remedied:
			wanted = silence && (line.Recovery != nil || line.Attempted)
			name = strings.TrimSpace("busy "+line.Label) + " clients with " + line.Remedy + " recover after"
			names = &remedied
		case line.Adapter != "":
			name = line.Label + " clients"
			names = &adapted
		}
		if !wanted || !selected || store.After(silence) == nil {
			continue
		}
		if cells[name] == nil {
			*names = append(*names, name)
			cells[name] = map[int]scorecard.Cell{}
			details[name] = minor
		}
		cells[name][column] = groupCell(line, silence)
		recoveredBadly := line.Recovery != nil && (line.Back().AtLeast || line.LostSome())
		if silence || line.First() || recoveredBadly {
			details[name] = decisive
		}
		if line.Remedied { // the default clients' row would mislead without it
			details[name] = essential
		}
	}
	slices.Sort(remedied)
	for _, name := range slices.Concat(own, remedied, adapted) {
		b.addRow(details[name], name, cells[name])
	}
}

// groupCell states the recovery of some clients and their lost sessions, which are rare in a crash.
func groupCell(line finding.FailoverLine, silence bool) scorecard.Cell {
	if line.Recovery == nil {
		return scorecard.Cell{State: scorecard.NotMeasured, Text: finding.NotMeasured}
	}
	text := line.Back().InWords()
	switch {
	case line.Lost() == "":
	case line.Label == "":
		text += ", " + format.Integer(*line.Library.MembersLost) + " lost"
	case silence || line.LostSome():
		text += ", " + line.Lost() + " sessions lost"
	}
	return measured(text)
}

// waitCells marks a time that is clearly shorter than all others, if the row is ranked.
func waitCells(waits map[int]finding.Wait, suffixes map[int]string, ranked bool) map[int]scorecard.Cell {
	cells := map[int]scorecard.Cell{}
	for column, w := range waits {
		cell := measured(w.InWords() + suffixes[column])
		cell.Best = ranked && len(waits) > 1
		for other, rival := range waits {
			cell.Best = cell.Best && (other == column || w.ClearlyBefore(rival))
		}
		cells[column] = cell
	}
	return cells
}
