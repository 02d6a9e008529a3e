package tables

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Waits say how many syncs and round trips an operation waits for, with the fewest and the
// most threads.
func Waits(s *summary.Summary) (tables []Named) {
	for _, key := range []string{selection.Disk, selection.Fsync, selection.Distance} {
		waits := moreslices.Filter(s.Waits, func(w summary.Wait) bool { return w.Key == key })
		if len(waits) == 0 {
			continue
		}
		byThreads := func(a, b summary.Wait) int { return a.Threads - b.Threads }
		threads := slices.Compact([]int{slices.MinFunc(waits, byThreads).Threads, slices.MaxFunc(waits, byThreads).Threads})
		named := Named{
			Name: fmt.Sprintf("%s that an operation waits for, from its latency at %s and %s (median and range of the repeats)",
				map[string]string{selection.Disk: "Device writes", selection.Fsync: "Fsyncs", selection.Distance: "Round trips"}[key],
				format.ExactDuration(waits[0].From), format.ExactDuration(waits[0].To)),
			Columns: []Column{{"store", false}, {"nodes", true}},
		}
		for _, n := range threads {
			named.Columns = append(named.Columns, Column{format.Count(n, "thread"), false})
		}
		for i, w := range waits {
			if i == 0 || w.Store != waits[i-1].Store || w.Nodes != waits[i-1].Nodes {
				store := s.Findings.StoreNames.Name(w.Store)
				named.Rows = append(named.Rows, append([]string{store, format.Integer(w.Nodes)}, slices.Repeat([]string{"–"}, len(threads))...))
			}
			if at := slices.Index(threads, w.Threads); at >= 0 && w.From == waits[0].From && w.To == waits[0].To {
				named.Rows[len(named.Rows)-1][2+at] = formatWait(w) // after the store and the nodes
			}
		}
		tables = append(tables, named)
	}
	return tables
}

func formatWait(w summary.Wait) string {
	if w.Min == w.Max {
		return fmt.Sprintf("%.1f", w.Count)
	}
	return fmt.Sprintf("%.1f (%.1f to %.1f)", w.Count, w.Min, w.Max)
}

// UsedFormerHardware reports whether repeating an experiment's command would emulate another disk.
func UsedFormerHardware(c *concluded.Comparison, experiments []record.Experiment) bool {
	named := map[int64]bool{}
	for _, e := range experiments {
		named[e.ID] = nextcommand.NamesHardware(e.Command)
	}
	former := func(r *comparison.ComparedRun) bool { return named[r.Experiment] && r.Setup.Fsync != "" }
	return slices.ContainsFunc(c.Workloads, func(w *concluded.Workload) bool { return slices.ContainsFunc(w.Runs, former) })
}

// SuggestionsDocument returns the text and the command of each suggestion.
func SuggestionsDocument(all []summary.Suggestion) (doc document.Compact) {
	for _, s := range all {
		doc = append(doc, document.Paragraph(s.Text), document.Command(escape.ShellLine(s.Command)))
	}
	return doc
}
