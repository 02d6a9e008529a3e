package condition

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file answers the questions that the views of a review have about it.

// ReviewSource returns the first sizing or comparison of a workload in a review, or nil. The review may be nil.
func ReviewSource(r *concluded.Review, w *concluded.Workload, sizing bool) *concluded.ReviewSource {
	if r == nil {
		return nil
	}
	for _, source := range r.Sources {
		if source.Sizing == sizing && source.Workload != nil && source.Workload.SHA256 == w.SHA256 {
			return source
		}
	}
	return nil
}

// ReviewListsExperiments reports whether a selection names its experiments or runs by number.
func ReviewListsExperiments(e *selection.Expression) bool {
	return slices.ContainsFunc(e.Terms(), func(term *selection.Expression) bool {
		keys := term.Keys()
		return (slices.Contains(keys, "experiment") || slices.Contains(keys, "run")) && !strings.HasPrefix(term.String(), "NOT ")
	})
}

// ReviewRows returns the rows that are printed.
func ReviewRows(r *concluded.Review) []scorecard.Row {
	return moreslices.Filter(r.Rows, func(row scorecard.Row) bool { return !row.Omitted })
}

// ReviewDoubts returns the doubts, apart from one that a sentence above them states.
func ReviewDoubts(r *concluded.Review, stated string) []string {
	return moreslices.Filter(r.Doubts, func(doubt string) bool { return doubt != stated })
}

// ReviewNotes splits the notes into the conditions of the rows and the rest.
func ReviewNotes(r *concluded.Review) (conditions, others []string) {
	n := len(r.Sources) // the notes begin with one for each source, and one for the shared conditions
	if len(SharedInReview(r)) > 0 {
		n++
	}
	n = min(n, len(r.Notes))
	return r.Notes[:n], r.Notes[n:]
}

// SharedInReview returns the conditions that several sources all have.
func SharedInReview(r *concluded.Review) []concluded.ReviewCondition {
	if len(r.Sources) < 2 {
		return nil
	}
	return moreslices.Filter(r.Sources[0].Conditions, func(c concluded.ReviewCondition) bool {
		return !slices.ContainsFunc(r.Sources, func(s *concluded.ReviewSource) bool { return !slices.Contains(s.Conditions, c) })
	})
}

// ReviewNames returns the names of a review's stores.
func ReviewNames(r *concluded.Review) storename.Names {
	var runs []*comparison.ComparedRun
	for _, source := range r.Sources {
		if source.Workload != nil {
			runs = append(runs, source.Workload.Runs...)
		}
	}
	names := storename.Of(runs)
	for _, c := range r.Columns {
		if names.Versions(c.Store) == nil { // all its runs may have failed
			names.Add(c.Store, c.Version, false)
		}
	}
	return names
}

// ReviewSubject names the rows of a source.
func ReviewSubject(source *concluded.ReviewSource) string {
	if source.Sizing {
		return "Load and failures"
	}
	return source.Name
}

// LoadOfSource states the load and the limits of a source's rows.
func LoadOfSource(source *concluded.ReviewSource) []string {
	if source.Shown == nil {
		return nil
	}
	if source.Sizing {
		s := source.Workload.ShownSizing().Verdict.Sizing
		return slices.Concat([]string{finding.StateLoad(s.Writes, s.Reads)}, valuesAndReads(source.Shown), hardwareOf(source.Shown))
	}
	main := source.Shown.Copy()
	main.Runs = nil
	for _, s := range main.Series {
		main.Runs = append(main.Runs, s.Rows[0].ComparedRun)
	}
	stated := Of(main)
	load := stated.Texts(Nodes, Threads, Connections, Coordination)
	if !main.Grouped() { // the rates of several groups fill a line by themselves
		load = append(load, stated.Texts(Mix)...)
	}
	return slices.Concat([]string{source.Name}, load, valuesAndReads(main), stated.Texts(Faults), hardwareOf(main))
}

// valuesAndReads states the size of the values, and the read mode if all runs have the same.
func valuesAndReads(w *concluded.Workload) (texts []string) {
	if size := describeValues(w); size != "" {
		texts = append(texts, size)
	}
	if mode := ReadMode(w.Runs); mode != "" && hasReads(w) {
		texts = append(texts, mode+"reads")
	}
	return texts
}

// ReviewLoad returns the sentence on the load and the limits that all rows share, or "".
func ReviewLoad(r *concluded.Review) string {
	if r.Conditions == "" {
		return ""
	}
	return "Conditions: " + r.Conditions + "."
}

// InTypedOrder sorts experiments as a selection lists them. Those that it does not number come last.
func InTypedOrder(experiments []int64, e *selection.Expression) []int64 {
	terms := e.Listed("experiment")
	place := func(id int64) int {
		i := slices.IndexFunc(terms, func(term *selection.Expression) bool { return term.Match([]string{strconv.FormatInt(id, 10)}) })
		if i < 0 {
			return len(terms)
		}
		return i
	}
	return slices.SortedStableFunc(slices.Values(experiments), func(a, b int64) int { return place(a) - place(b) })
}

// ReviewFailures returns the failures of the leader in a review's sizings.
func ReviewFailures(r *concluded.Review) (all []finding.LeaderFailures) {
	for _, source := range r.Sources {
		if source.Sizing && source.Shown != nil {
			all = append(all, finding.FailuresOf(source.Workload.ShownSizing().Verdict.Sizing.FailoverExamples()))
		}
	}
	return all
}

// ReviewAdapters counts the further client libraries that met those failures.
func ReviewAdapters(r *concluded.Review) (count int) {
	for _, failures := range ReviewFailures(r) {
		for _, line := range failures.Lines(true) {
			if line.Adapter != "" {
				count++
			}
		}
	}
	return count
}

// OfAllRows returns the versions of the stores, and the conditions that all rows have.
func OfAllRows(r *concluded.Review) (shared Statement) {
	sources := moreslices.Filter(r.Sources, func(s *concluded.ReviewSource) bool { return s.Shown != nil })
	var versions Statement
	for i, source := range sources {
		own := OfSource(r, source)
		if i == 0 {
			shared = own
		}
		shared = shared.Without(shared.Without(own)) // the intersection
		versions = append(versions, own.Only(Version).Without(versions)...)
	}
	shared = slices.Concat(versions, shared.Without(versions))
	if ReviewAdapters(r) > 0 {
		return shared.WithAdapters()
	}
	return shared
}
