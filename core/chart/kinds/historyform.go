package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/trend"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// This file chooses the form of a history chart, and its table of experiments.

// The forms of a history chart, as values of [Options.By].
const (
	bySetup   = "setup"   // a panel for each setup, and a line for each store
	byStore   = "store"   // the leads in the main setup, above the stores' own values
	byThreads = "threads" // a panel for each node count, and a line for each thread count
	bySeries  = "series"  // the series that changed, in any metric
)

// historyForm returns the form that the options ask for, or "".
func historyForm(o Options) (string, error) {
	switch o.By {
	case "", bySetup, byStore, byThreads, bySeries:
		return o.By, nil
	case "nodes", "nodes,threads", "threads,nodes":
		return byThreads, nil
	}
	return "", errkind.Errorf(ErrHistory, "cannot draw a history by %s: want %s, %s, %s or %s", o.By, bySetup, byStore, byThreads, bySeries)
}

// namesStores reports whether a selection picks runs by their store.
func namesStores(text string) bool {
	e, err := selection.Parse(text)
	return err == nil && slices.Contains(e.Keys(), "store")
}

// hasAcceptances reports whether a user has accepted a change. Only the chart of the series marks that.
func hasAcceptances(h *comparison.History) bool {
	return slices.ContainsFunc(h.Series, func(s *comparison.HistorySeries) bool { return len(s.Acceptances) > 0 })
}

// tableToDraw returns the newest table that suits the options, or nil if they need the series instead.
// A table chooses its metric itself, and is in time order.
func tableToDraw(c *comparison.Comparison, h *comparison.History, o Options) *overtime.Table {
	hasTargets := func(l *comparison.Workload) bool { return l.GivenTargets() != nil }
	judged := slices.ContainsFunc(c.Workloads, hasTargets) || hasAcceptances(h)
	if o.By == bySeries || o.Metric+o.Over+o.Margin != "" || o.Change != 0 || o.By == "" && judged {
		return nil
	}
	tables := slices.DeleteFunc(slices.Clone(overtime.TablesOf(h.OverTime)), func(t *overtime.Table) bool {
		return t.OfSizings() || workloadOfTable(c, t) == nil
	})
	i := slices.IndexFunc(tables, func(t *overtime.Table) bool { return t.Reference != "" })
	if o.By != "" && len(tables) > 0 {
		return tables[max(i, 0)]
	}
	if i < 0 && len(tables) == 1 && tables[0].Tested() && len(storesOutside(c, tables[0])) == 0 {
		return tables[0]
	}
	if i < 0 || len(h.Changes) > 0 && !tables[i].Tested() || namesStores(o.Selection) && len(storesOutside(c, tables[i])) > 0 {
		return nil
	}
	return tables[i]
}

// storesOutside returns the selected stores that a table lacks.
func storesOutside(c *comparison.Comparison, t *overtime.Table) []string {
	outside := slices.Clone(c.Stores())
	for _, store := range t.StoresOfSides() {
		outside = slices.DeleteFunc(outside, func(s string) bool { return s == store })
	}
	return outside
}

// workloadOfTable returns a workload with only the runs of a table, or nil if the comparison has none.
func workloadOfTable(c *comparison.Comparison, t *overtime.Table) *comparison.Workload {
	inTable := map[int64]bool{}
	for _, row := range t.Rows {
		for _, id := range row.Runs {
			inTable[id] = true
		}
	}
	var parts []*comparison.Workload
	for _, whole := range c.Workloads {
		l := *whole.Selected()
		l.Details = whole.Details
		l.Runs = slices.DeleteFunc(slices.Clone(l.Runs), func(r *comparison.Run) bool { return !inTable[r.ID] })
		l.Series = slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool {
			return !slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return inTable[r.ID] })
		})
		l.Compared = len(l.Runs)
		l.From, l.Until = t.Rows[0].Started, t.Newest().Started
		if len(l.Runs) > 0 {
			parts = append(parts, &l)
		}
	}
	if len(parts) == 0 {
		return nil
	}
	return joinVersions(parts)
}

// historyKey returns the key for a history's x axis, or "" for the points of its series. If no
// series has two points, the key is the run.
func historyKey(runs []*comparison.Run, series []*comparison.HistorySeries, over string) (string, error) {
	if over == "" {
		if trend.HasHistory(series) {
			return "", nil
		}
		return "run", nil
	}
	for _, name := range []string{over, selection.LabelPrefix + over} {
		key, known := selection.Lookup(name)
		if !known || key.Of == selection.Operations || !slices.Contains(append(selection.KeysOf(runs), "run", "experiment"), name) {
			continue
		}
		if !selection.Varies(runs, name) {
			return "", hint.With(hint.ChangeOver, errkind.Errorf(ErrHistory,
				"cannot plot over %s: it is %s in all selected runs, and a history needs at least two values", over, runs[0].Value(name)))
		}
		return name, nil
	}
	return "", hint.With(hint.LabelRuns, errkind.Errorf(ErrHistory, "cannot plot over %s: no selected run has such a label or key", over))
}
