package listing

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds what a list says about an import. An import can hold months of results, and a summary would
// pool those before and after a change, so its changes come first.

func isImport(ctx context.Context, from *archive.Archive, id int64, runs []record.Run) (bool, error) {
	if len(runs) > 0 {
		return slices.ContainsFunc(runs, func(r record.Run) bool { return r.Origin != nil }), nil
	}
	empty, err := from.EmptyImports(ctx)
	return slices.Contains(empty, id), err
}

func (e *Listed) readImport(ctx context.Context, from *archive.Archive, runs []record.Run) error {
	e.Kind, e.State = "import", stateImported
	if e.Runs > maxJudgedRuns || e.Complete == 0 {
		return nil
	}
	own, err := selection.Parse(fmt.Sprintf("experiment:%d", e.ID))
	if err != nil {
		return err
	}
	q := results.Query{Selection: own, OneImport: true}
	for _, run := range runs {
		q.IDs = append(q.IDs, run.ID)
	}
	r, err := results.Of(ctx, from, q)
	if err != nil {
		return err
	}
	if !hasSeveralSessions(runs) {
		for _, w := range r.Workloads {
			e.addImportedFindings(historygate.OfWorkload(w.Workload, 0), []*concluded.Workload{w})
		}
		return nil
	}
	// The summary rests only on the newest runs, so the changes need all runs again, as `history` reads them.
	h, err := results.HistoryOf(ctx, from, own, difference.Criteria{})
	if err != nil {
		return err
	}
	e.addImportedFindings(h.History, r.Workloads)
	return nil
}

func hasSeveralSessions(runs []record.Run) bool {
	var starts []time.Time
	for _, r := range runs {
		starts = append(starts, r.StartedAt)
	}
	slices.SortFunc(starts, time.Time.Compare)
	for i := 1; i < len(starts); i++ {
		if history.StartsSession(starts[i-1], starts[i]) {
			return true
		}
	}
	return false
}

// addImportedFindings adds the changes of a history, and the summary of each workload that has none.
func (e *Listed) addImportedFindings(h *historygate.History, workloads []*concluded.Workload) {
	changed := map[string]bool{}
	for _, c := range h.Changes {
		lead := c.Effects[0].Typical
		changed[lead.Line.Series.Workload] = true
		e.Findings = append(e.Findings, ListedFinding{Workload: refAt(lead), Headline: c.Sentence})
	}
	only := ""
	if len(workloads) == 1 { // otherwise the text names its workload
		only = workloads[0].Ref()
	}
	for _, text := range h.Recurring {
		e.Findings = append(e.Findings, ListedFinding{Workload: only, Headline: "Bad results recur: " + text})
	}
	for i, effect := range h.Recent {
		text := "Too recent to tell from an outlier: " + h.Unconfirmed[i]
		e.Findings = append(e.Findings, ListedFinding{Workload: refAt(effect.Typical), Headline: text})
	}
	for _, w := range workloads {
		summary := findingOf(w)
		if !changed[w.Name] || summary.Invalid != "" {
			e.Findings = append(e.Findings, summary)
		}
	}
}

// refAt returns the workload of the first result after a shift, as name@version.
func refAt(s *history.Shift) string {
	run := s.Line.Series.Points[s.At].Runs[0]
	return fmt.Sprintf("%s@%d", run.Workload, run.WorkloadVersion)
}
