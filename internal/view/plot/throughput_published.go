package plot

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// ErrPublished marks errors for runs that are not comparable with any published result.
var ErrPublished = errors.New("published results")

// addPublished adds published results to the panels of throughput per thread, in the rows that have their thread
// count. A published result is comparable only if its load matches a shipped workload.
func (b *builder) addPublished() error {
	f := &b.f
	w := b.shown
	var known []string
	drawn := false
	for _, set := range published.Sets {
		name, _, shipped := strings.Cut(set.Load, "@")
		if !shipped {
			continue
		}
		threads := set.Results[0].Threads
		known = append(known, fmt.Sprintf("throughput of %s with %d threads", name, threads))
		if name != w.Name || !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Threads == threads }) {
			continue
		}
		alike := inRows(b.table, func(s *comparison.Series) bool { return s.Rows[0].Threads == threads })
		for i, v := range b.results {
			references := referencesOf(set, v.part.Op, alike)
			if v.figure == workload.FigurePerThread && len(references) > 0 {
				f.Panels[i].Marks = append(f.Panels[i].Marks, references)
				drawn = true
			}
		}
		addNotes(f, fmt.Sprintf("dashed: published in %s: %d threads; %s", set.Source, threads, set.Lacks))
	}
	appendMark(f, "the dashed lines are published results")
	if !drawn {
		return usererr.Errorf(ErrPublished, "no published result is comparable with these runs: results exist for %s", strings.Join(known, "; "))
	}
	return nil
}

// referencesOf returns a set's published results for an operation, in the last row that has a comparable bar.
func referencesOf(set published.Set, op string, alike [][]bool) (references chart.References) {
	row := len(alike[0]) - 1
	for row > 0 && !slices.ContainsFunc(alike, func(own []bool) bool { return own[row] }) {
		row--
	}
	for _, result := range set.Results {
		for _, figure := range result.Figures {
			if figure.Op == op {
				references = append(references, chart.Reference{Place: row, At: figure.Throughput / float64(result.Threads), Label: result.Label})
			}
		}
	}
	return references
}
