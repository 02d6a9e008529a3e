package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file finds the setups whose threads share connections.

// measuresBothWays reports whether the stores were measured with shared connections, and without them.
func (g setupGrid) measuresBothWays() bool {
	return slices.Contains(g.Settings, dimension.SharingKey) && slices.ContainsFunc(g.Workload.Runs, (*comparison.ComparedRun).SharesConnections)
}

// commonSharing names the connections if all runs of several stores shared the same number.
func (g setupGrid) commonSharing() string {
	runs := g.Workload.Runs
	common := len(g.Stores) > 1 && runs[0].SharesConnections() && !selection.Varies(runs, dimension.SharingKey)
	if !common {
		return ""
	}
	return "with " + dimension.DescribeSharing(runs[0].Value(dimension.SharingKey))
}

// namedSettings returns the settings that are named by their keys and values.
func (g setupGrid) namedSettings() []string {
	if g.measuresBothWays() {
		return difference.WithoutKeys(g.Settings, dimension.SharingKey)
	}
	return g.Settings
}

// unplanned reports for each store whether it has no run with shared connections, not even a failed one.
func (g setupGrid) unplanned(row *difference.Setup) []bool {
	lacks := make([]bool, len(g.Stores))
	for i, store := range g.Stores {
		shares := func(r *comparison.ComparedRun) bool {
			return r.Store == store && r.Value(dimension.SharingKey) != dimension.NoSharing
		}
		lacks[i] = row.Series[i] == nil && !slices.ContainsFunc(g.Workload.SelectedRuns, shares)
	}
	return lacks
}

// sharing returns a setup's counterpart with shared connections, or nil unless there is exactly one.
func (g setupGrid) sharing(of *difference.Setup, described []finding.NamedSetup) *finding.Sharing {
	both := g.Alongside(of, dimension.SharingKey)
	if !g.measuresBothWays() || len(both) != 2 || both[0] != of || of.Run.SharesConnections() {
		return nil
	}
	s := &finding.Sharing{NamedSetup: described[slices.Index(g.Setups, both[1])], OnePerThread: true}
	for _, series := range of.Series {
		if series == nil {
			continue
		}
		declared := series.Rows[0].Guarantees
		s.OnePerThread = s.OnePerThread && declared.Connections == 1
		s.Libraries = moreslices.InsertSorted(s.Libraries, declared.ClientLibrary)
	}
	return s
}

// otherSharing returns the results on shared connections of the other setups of the main size.
func (g setupGrid) otherSharing(described []finding.NamedSetup) map[int]*finding.Sharing {
	all := map[int]*finding.Sharing{}
	for _, row := range g.Alongside(g.Main, g.namedSettings()...) {
		if row != g.Main {
			all[slices.Index(g.Setups, row)] = g.sharing(row, described)
		}
	}
	return all
}

// withoutSharing returns the workload without its series on shared connections, if it also has others.
// A single store keeps them if it has several, because the connections are then what is compared.
func withoutSharing(w *comparison.Workload) *comparison.Workload {
	own := *w
	own.Runs = moreslices.Filter(w.Runs, func(r *comparison.ComparedRun) bool { return !r.SharesConnections() })
	if len(own.Runs) == 0 || len(own.Runs) == len(w.Runs) {
		return w
	}
	own.Series = moreslices.Filter(w.Series, func(s *comparison.Series) bool { return !s.Rows[0].SharesConnections() })
	if len(w.Series)-len(own.Series) > 1 && !selection.Varies(w.Runs, "store") {
		return w
	}
	own.Rows = moreslices.Filter(w.Rows, func(r *comparison.Row) bool { return !r.SharesConnections() })
	return &own
}
