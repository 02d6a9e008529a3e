package kinds

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file chooses the table of experiments that a history chart shows, and writes the chart's texts.

// The forms of a history chart, as values of [Options.By].
const (
	byStore   = "store"   // the leads in the main setup, above the stores' own values
	byThreads = "threads" // a panel for each node count, and a line for each thread count
	bySeries  = "series"  // the series that changed, in any metric
)

// historyForm returns the form that the options ask for, or "".
func historyForm(o Options) (string, error) {
	switch o.By {
	case "", byStore, byThreads, bySeries:
		return o.By, nil
	case "nodes", "nodes,threads", "threads,nodes":
		return byThreads, nil
	}
	return "", errkind.Errorf(ErrHistory, "cannot draw a history by %s: want %s, %s or %s", o.By, byStore, byThreads, bySeries)
}

// namesStores reports whether a selection picks runs by their store.
func namesStores(text string) bool {
	e, err := selection.Parse(text)
	return err == nil && slices.Contains(e.Keys(), "store")
}

// tableToDraw returns the newest table that suits the options, or nil if they need the series instead.
// A table chooses its metric itself, and is in time order.
func tableToDraw(c *comparison.Comparison, h *comparison.History, o Options) *overtime.Table {
	hasTargets := func(l *comparison.Workload) bool { return l.GivenTargets() != nil }
	hasAcceptances := func(s *comparison.HistorySeries) bool { return len(s.Acceptances) > 0 }
	judged := slices.ContainsFunc(c.Workloads, hasTargets) || slices.ContainsFunc(h.Series, hasAcceptances)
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

// storesOfSides returns the store of each side of a table.
func storesOfSides(t *overtime.Table) map[string]string {
	stores := map[string]string{}
	for _, row := range t.Rows {
		for _, s := range row.Joined {
			stores[s.Side] = s.Store
		}
	}
	return stores
}

// storesOutside returns the selected stores that a table lacks.
func storesOutside(c *comparison.Comparison, t *overtime.Table) []string {
	outside := slices.Clone(c.Stores())
	for _, store := range storesOfSides(t) {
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

// drawTable draws a table of experiments. It finds no change itself.
func drawTable(c *comparison.Comparison, t *overtime.Table, o Options) chart.Figure {
	l := withHistoryCaveats(workloadOfTable(c, t), len(t.Sides) > 1)
	v := newTableView(t)
	f := figure("", "", l)
	f.XLabel = v.axis.label()
	if o.By == byThreads && !o.Brief {
		v.drawByThreads(&f)
	} else {
		o.By = byStore // so that the chart is redrawn in this form
		v.drawByStore(&f, !o.Brief)
		keepSetup(l, v.Setup)
	}
	claim, conditions := v.SlideTexts()
	f.Title = slideTitle(l, claim, historyQuestion)
	f.Subtitle = conditions
	if f.Title == historyQuestion {
		f.Subtitle = v.Sentences[0]
	}
	failing := slices.IndexFunc(t.Comparisons, func(o *overtime.OldAndNew) bool { return t.Rows[o.Before].Failures+t.Rows[o.After].Failures != "" })
	if failing == 0 {
		o := t.Comparisons[0]
		f.Subtitle += " " + capital(cmp.Or(t.Rows[o.After].Failures, t.Rows[o.Before].Failures)) + "."
	}
	// Each imported file has a caveat, and one fact can stand for them all.
	l.Caveats = slices.DeleteFunc(l.Caveats, func(c comparison.Caveat) bool { return c.Code == warning.Imported.Code })
	Kind{}.footerOf(&f, l, describesValues)
	f.Missing = omittedFromTable(c, v.Table, l)
	f.Provenance = provenance("history", l, o, l)
	f.Caption = slices.Concat(f.Caption, t.Sentences, t.Limits)
	setup := v.Setup.String()
	f.Notes = []string{
		phrase.If(v.hollow, "A hollow point is invalid or incomplete."),
		phrase.If(o.By == byStore && !strings.Contains(f.Subtitle, setup), "The stores ran "+setup+"."),
		phrase.If(f.Intervals(), "Whiskers or bands are confidence intervals."),
		phrase.If(len(v.notches) > 0, "Ticks at the top mark other changes."),
	}
	if o.By == byStore && len(v.Sides) > 1 {
		f.SlideFooter = []string{"If all lines move together, the cause is probably the machine."}
	}
	useBriefFooter(&f, l)
	return f
}

// keepSetup removes the series of other setups, and those of their caveats that invalidate nothing.
func keepSetup(l *comparison.Workload, setup overtime.Setup) {
	var kept claim
	for _, s := range l.Series {
		run := s.Rows[0].Run
		if (setup.Nodes == 0 || run.Nodes == setup.Nodes) && (setup.Threads == 0 || run.Threads == setup.Threads) {
			kept.series = append(kept.series, s.Name)
		}
	}
	l.Caveats = slices.DeleteFunc(l.Caveats, func(c comparison.Caveat) bool {
		return kept.severityOf(c) == "" && c.Severity != measured.SeverityInvalid
	})
	l.Series = slices.DeleteFunc(l.Series, func(s *comparison.Series) bool { return !slices.Contains(kept.series, s.Name) })
}

// omittedFromTable names the selected stores, operations and runs that the chart lacks. `l` has the table's runs.
func omittedFromTable(c *comparison.Comparison, t *overtime.Table, l *comparison.Workload) []string {
	omitted := storesOutside(c, t)
	for _, row := range t.Rows {
		for _, one := range row.Cases {
			if one.Setup == t.Setup && !slices.ContainsFunc(t.Operations, one.Is) && !slices.Contains(omitted, one.Name) {
				omitted = append(omitted, one.Name)
			}
		}
	}
	others := -l.Compared
	for _, whole := range c.Workloads {
		others += len(whole.Selected().Runs)
	}
	if others > 0 {
		omitted = append(omitted, format.Count(others, "run")+" outside this series of experiments")
	}
	if len(omitted) == 0 {
		return nil
	}
	return []string{"not shown: " + strings.Join(omitted, ", ")}
}
