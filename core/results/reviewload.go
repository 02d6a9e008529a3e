package results

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// This file adds the rows of a sizing to a review.

func (b *reviewBuilder) addSizing(l *comparison.Workload, machines []string) {
	v := l.Sizings()[0]
	s := v.Sizing
	columns := map[string]int{} // by the name of a store with its settings
	candidates := map[int][]*comparison.Candidate{}
	for _, c := range s.Candidates {
		i := slices.IndexFunc(l.Selected().Runs, func(r *comparison.Run) bool {
			return r.Experiment == v.Experiment && slices.Contains(c.Positions, r.Position)
		})
		if i < 0 {
			continue
		}
		name := failuresOf(c).Name
		column := b.column(name, l.Selected().Runs[i])
		columns[name] = column
		candidates[column] = append(candidates[column], c)
	}
	b.Experiments = append(b.Experiments, v.Experiment)
	b.Finding = v.Headline
	b.Unfinished = cmp.Or(l.Unfinished, b.Unfinished)
	for _, doubt := range slices.Concat(v.Doubts(), s.OutageDoubts()) {
		b.Doubts = append(b.Doubts, "In the sizing, "+doubt+".")
	}
	b.addLoad(s, candidates)
	examples := finding.FailuresOf(s.FailoverExamples())
	b.addFailure(examples, false, columns)
	b.addFailure(examples, true, columns)
	b.note(s.Machines)
	if len(b.Notes) == 0 {
		b.note(describeMachines(machines))
	}
	b.Notes = slices.Insert(b.Notes, min(len(b.Notes), 1), slices.DeleteFunc(slices.Concat(
		[]string{strings.TrimSuffix(examples.Remedies(), ".")},
		[]string{phrase.If(examples.SessionsDiffer(), strings.TrimSuffix(examples.Sessions(), "."))},
		examples.Caveats(),
		[]string{phrase.If(s.ReservedMemory() != "", "memory includes what "+s.ReservedMemory()+" reserves")},
	), func(text string) bool { return text == "" })...)
}

func failuresOf(c *comparison.Candidate) finding.FailingStore {
	return finding.FailuresOf([]*comparison.Candidate{c}).Stores[0]
}

// compareCandidates puts the recommended cluster of a store first, or else the smallest that came closest to it.
func compareCandidates(a, b *comparison.Candidate) int {
	rank := func(c *comparison.Candidate) int {
		switch {
		case c.Result == comparison.StepPass && failuresOf(c).Survives:
			return 0
		case c.Result == comparison.StepPass:
			return 1
		case c.Result == comparison.StepFail || c.Result == comparison.StepMixed:
			return 3
		}
		return 2
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Nodes, b.Nodes))
}

// addLoad names each store's best cluster. The other rows compare clusters of one size, which is the largest of
// those, unless a store lacks that size.
func (b *reviewBuilder) addLoad(s *comparison.Sizing, candidates map[int][]*comparison.Candidate) {
	b.group = "Your load: " + phrase.JoinNames(finding.StateLoad(s.Writes, s.Reads), s.Emulated)
	shown := map[int]*comparison.Candidate{}
	nodes := 0
	for column, own := range candidates {
		shown[column] = slices.MinFunc(own, compareCandidates)
		nodes = max(nodes, shown[column].Nodes)
	}
	var targets []string
	for _, m := range s.Measures {
		targets = append(targets, s.Target(m))
	}
	add := func(name string, text func(*comparison.Candidate) string) {
		cells := map[int]comparison.ScorecardCell{}
		for column, c := range shown {
			cells[column] = measured(phrase.If(text(c) != "–", text(c)))
		}
		b.addRow(name, cells)
	}
	add("meets "+finding.List(targets), func(c *comparison.Candidate) string {
		return candidateOf(s, c).Cells.Meets + ", on " + format.Count(c.Nodes, "node")
	})
	size := ""
	alike := map[int]*comparison.Candidate{}
	for column, own := range candidates {
		i := slices.IndexFunc(own, func(c *comparison.Candidate) bool { return c.Nodes == nodes })
		if i >= 0 {
			alike[column] = own[i]
		}
	}
	if len(alike) == len(shown) && !maps.Equal(alike, shown) {
		shown = alike
		size = " on " + format.Count(nodes, "node")
	}
	add(candidateOf(s, s.Candidates[0]).Measure+size, func(c *comparison.Candidate) string { return candidateOf(s, c).Cells.Value })
	add("headroom"+size, (*comparison.Candidate).FormatHeadroom)
	add("memory"+cmp.Or(size, " of all nodes"), func(c *comparison.Candidate) string {
		if c.Memory == nil {
			return ""
		}
		return format.Size(int64(*c.Memory))
	})
}

// addFailure adds the rows of one failure of the leader. The clients' rows need the stores' own libraries.
func (b *reviewBuilder) addFailure(f finding.LeaderFailures, silence bool, columns map[string]int) {
	b.group = finding.Capitalize(f.StateFailure(silence))
	store := map[int]finding.Wait{}
	clients := map[int]finding.Wait{}
	failed := map[int]comparison.ScorecardCell{}
	lost := map[int]comparison.ScorecardCell{}
	remedied := map[int]comparison.ScorecardCell{}
	for _, line := range f.Lines(silence) {
		column, selected := columns[f.Stores[line.Store].Name]
		switch {
		case line.Recovery == nil || !selected:
		case line.Remedied:
			remedied[column] = measured(phrase.JoinNames(line.Back().String(), phrase.If(line.Lost() != "", line.Lost()+" lost")))
		case line.Library == nil:
			store[column] = line.Recovery.Store
		default:
			store[column] = line.Recovery.Store
			clients[column] = line.Back()
			failed[column] = measured(line.Failed())
			lost[column] = measured(line.Lost())
		}
	}
	ranked := !slices.ContainsFunc(f.Stores, func(s finding.FailingStore) bool { return s.Disturbed })
	b.addRow("store back", waitCells(store, ranked && len(store) == len(columns)))
	b.addRow(f.NameClients()+" back", waitCells(clients, ranked && len(clients) == len(columns)))
	b.addRow("requests failed", failed)
	if silence || slices.ContainsFunc(f.Stores, finding.FailingStore.LosesMembersInACrash) {
		b.addRow("members (ephemeral keys) lost", lost)
	}
	if silence {
		b.addRow("clients back, with the remedy", remedied)
	}
}

// waitCells marks a time that is clearly shorter than all others, if the row is ranked.
func waitCells(waits map[int]finding.Wait, ranked bool) map[int]comparison.ScorecardCell {
	cells := map[int]comparison.ScorecardCell{}
	for column, w := range waits {
		cell := measured(w.String())
		cell.Best = ranked && len(waits) > 1
		for other, rival := range waits {
			cell.Best = cell.Best && (other == column || w.ClearlyBefore(rival))
		}
		cells[column] = cell
	}
	return cells
}
