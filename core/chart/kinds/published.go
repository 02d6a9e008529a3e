package kinds

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/published"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/errkind"
)

// ErrPublished marks errors for runs that are not comparable with any published result.
var ErrPublished = errors.New("published results")

// withPublished adds published results to the throughput-per-thread panel, whose
// categories are operations. A published result is comparable only if its load matches a
// shipped workload.
func withPublished(f chart.Figure, l *comparison.Workload) (chart.Figure, error) {
	var known []string
	drawn := false
	for _, set := range published.Sets {
		name, _, shipped := strings.Cut(set.Load, "@")
		if !shipped {
			continue
		}
		threads := set.Results[0].Threads
		known = append(known, fmt.Sprintf("throughput of %s with %d threads", name, threads))
		if name != l.Name || !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Threads == threads }) {
			continue
		}
		for i := range f.Panels {
			panel := &f.Panels[i]
			if panel.YLabel != label(l, workload.FigurePerThread) {
				continue
			}
			references := referencesOf(set, panel.Groups)
			panel.Marks = append(panel.Marks, references)
			panel.Y.Log = panel.Y.Log || farFromPublished(panel.Marks[0], references)
			drawn = drawn || len(references) > 0
		}
		f.Notes = append(f.Notes, fmt.Sprintf("dashed: published in %s: %d threads; %s", set.Source, threads, set.Lacks))
	}
	if !drawn {
		return f, errkind.Errorf(ErrPublished, "no published result is comparable with these runs: results exist for %s", strings.Join(known, "; "))
	}
	return f, nil
}

// referencesOf returns a set's published results, each at the x position of its operation.
func referencesOf(set published.Set, ops []string) chart.References {
	var references chart.References
	for _, result := range set.Results {
		for _, figure := range result.Figures {
			if place := slices.Index(ops, figure.Op); place >= 0 {
				references = append(references, chart.Reference{Place: place, At: figure.Throughput / float64(result.Threads), Label: result.Label})
			}
		}
	}
	return references
}

// farFromPublished reports whether published and measured results are so far apart that they need a
// logarithmic axis.
func farFromPublished(bars chart.Mark, references chart.References) bool {
	measured, ok := bars.(chart.Bars)
	if !ok {
		return false
	}
	all := slices.Clone(measured.Estimates)
	for _, r := range references {
		all = append(all, []stats.Estimate{{Value: r.At, N: 1}})
	}
	return spansMagnitudes(all)
}
