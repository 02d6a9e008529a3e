package historygate

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// SearchSource is a Source that knows which experiments are capacity searches.
type SearchSource interface {
	CapacitySearches(ctx context.Context) ([]int64, error)
}

// OmitSearches drops the runs of bisections and capacity searches, unless the selection names them
// or has no others. It returns their number.
func OmitSearches(ctx context.Context, m *comparison.Measured, from comparison.Source, e *selection.Expression) (n int, err error) {
	if slices.Contains(e.Keys(), selection.LabelPrefix+selection.BisectionLabel) {
		return 0, nil
	}
	var searches []int64
	if source, ok := from.(SearchSource); ok {
		if searches, err = source.CapacitySearches(ctx); err != nil {
			return 0, err
		}
	}
	searched := func(r record.Run) bool {
		return r.Labels[selection.BisectionLabel] != "" || slices.Contains(searches, r.Experiment)
	}
	if !slices.ContainsFunc(m.Runs, func(r record.Run) bool { return !searched(r) }) {
		return 0, nil
	}
	n = len(m.Runs)
	m.Runs = slices.DeleteFunc(m.Runs, searched)
	return n - len(m.Runs), nil
}

// OfMeasured is like [reader.History], for runs that a selection has already chosen.
func OfMeasured(criteria difference.Criteria, m comparison.Measured, selected string) (*History, error) {
	m.Metrics = slices.Concat(m.Metrics, criteria.Metrics)
	for _, t := range criteria.Thresholds {
		m.Metrics = append(m.Metrics, t.Metric)
	}
	m.FindChanges = ChangesIn
	bare := m
	bare.Unaggregated = true
	c, err := comparison.Aggregate(bare)
	if err != nil {
		return nil, err
	}
	c.Selection = selected
	for _, w := range c.Workloads {
		w.Thresholds = criteria.Thresholds
		w.InHistoryGate = criteria.Nightly || len(criteria.Thresholds) > 0
	}
	h := withTables(c, criteria.Margin, m.OverTime)
	if len(c.SelectedRuns) > 0 {
		h.Notes = append(h.Notes, comparison.CaveatMessages(c.SelectedRuns[0].Servers.Caveats())...)
	}
	h.Notes = append(h.Notes, comparison.CaveatMessages(m.CorruptCaveats())...)
	if len(criteria.Thresholds) == 0 && !criteria.Nightly {
		h.Notes = append(h.upgradeNotes(h.Series), h.Notes...)
		return h, nil
	}
	// The warnings that void a result are computed for the newest runs alone. One bad night must
	// not void all later ones, nor be diluted by the earlier ones.
	g := newHistoryGate(h, criteria, &m)
	ids := g.newestRuns()
	m.Runs = moreslices.Filter(m.Runs, func(r record.Run) bool { return ids[r.ID] })
	newest, err := comparison.Aggregate(m)
	if err != nil {
		return nil, err
	}
	h.Verdict = g.verdict(newest, m.Corrupt)
	return h, nil
}

// OfComparison returns the history that [reader.History] would, without a verdict, for a comparison
// that was read with the criteria's Needs. A chart needs the comparison's caveats too.
func OfComparison(margin float64, c *comparison.Comparison, overTime history.Tables, omittedSearches []int64) *History {
	h := withTables(c, margin, overTime)
	h.Notes = append(h.Notes, finding.OmittedSearches(omittedSearches)...)
	for _, caveat := range c.Caveats {
		if caveat.Code == warning.RunCorrupt.Code {
			h.Notes = append(h.Notes, caveat.Message)
		}
	}
	return h
}

// withTables finds the changes of all selected runs, and gives them to the tables. It ignores the results that these know to be invalid.
func withTables(c *comparison.Comparison, margin float64, overTime history.Tables) *History {
	loads := moreslices.Map(c.Workloads, (*comparison.Workload).Selected)
	h := &History{Selection: c.Selection, From: c.From, Until: c.Until, OverTime: overTime, selected: c.SelectedRuns}
	h.analyze(loads, margin)
	return h
}

// OverTimeSource is a Source that has the tables of the selected experiments.
type OverTimeSource interface {
	OverTime() history.Tables
}
