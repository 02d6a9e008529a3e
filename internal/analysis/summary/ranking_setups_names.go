package summary

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file names the operations and the connections behind the findings about setups.

// splitsWritesAndReads reports whether the workload measures one phase of writes, and then one of reads.
func splitsWritesAndReads(l *comparison.Workload, units []resultUnit) bool {
	only := func(unit resultUnit, access string) bool {
		return len(unit) == 1 && finding.AccessOf(unit[0].Op) == access
	}
	if len(units) != 2 || l.Mixed() {
		return false
	}
	return only(units[0], finding.Writes) && only(units[1], finding.Reads)
}

// RowName names a part in a table. The two parts of a workload that only writes and reads are named for that.
func RowName(l *comparison.Workload, part comparison.Part) string {
	kinds := map[string]string{sample.OpPut.String(): finding.Writes, sample.OpGet.String(): finding.Reads}
	switch {
	case len(l.Parts) != 2 || !slices.Contains(l.Parts, part):
	case slices.Equal(l.Phases, []string{finding.Writes, finding.Reads}):
		return part.Phase
	case kinds[l.Parts[0].Name] != "" && kinds[l.Parts[1].Name] != "":
		return kinds[part.Op]
	}
	return part.Name
}

// labelWritesAndReads gives the two results of such a workload their names for people.
func labelWritesAndReads(results []*unitResult) {
	for i, label := range []string{finding.Writes, finding.Reads} {
		r := results[i]
		r.label = label
		r.operations = slices.Clone(r.operations)
		r.operations[0].Name = label
	}
}

// subject names the operations of an experiment that runs until its headline is decided. A suite
// usually chose them, so the reader cannot be assumed to know them.
func (g *setupGrid) subject() string {
	if !comparison.RepeatsUntilHeadline(g.Workload.Rows) || splitsWritesAndReads(g.Workload, g.units) {
		return ""
	}
	var names []string
	for _, op := range slices.Concat(g.units...) {
		if !slices.Contains(names, op.Op) {
			names = append(names, op.Op)
		}
	}
	return format.If(len(g.units) == 1 && len(names) > 1, "a mix of ") + finding.List(names)
}

// measuresBothWays reports whether the stores were measured with shared connections, and without them.
func (g *setupGrid) measuresBothWays() bool {
	return slices.Contains(g.settings, dimension.SharingKey) && slices.ContainsFunc(g.Workload.Runs, (*comparison.Run).SharesConnections)
}

// commonSharing names the connections if all runs of several stores shared the same number.
func (g *setupGrid) commonSharing() string {
	runs := g.Workload.Runs
	common := len(g.stores) > 1 && runs[0].SharesConnections() && !selection.Varies(runs, dimension.SharingKey)
	return format.If(common, "with "+dimension.DescribeSharing(runs[0].Value(dimension.SharingKey)))
}

// namedSettings returns the settings that are named by their keys and values.
func (g *setupGrid) namedSettings() []string {
	if g.measuresBothWays() {
		return targetcheck.WithoutKeys(g.settings, dimension.SharingKey)
	}
	return g.settings
}

// unplanned reports for each store whether it has no run with shared connections, not even a failed one.
func (g *setupGrid) unplanned(row *setupRow) []bool {
	lacks := make([]bool, len(g.stores))
	for i, store := range g.stores {
		shares := func(r *comparison.Run) bool {
			return r.Store == store && r.Value(dimension.SharingKey) != dimension.NoSharing
		}
		lacks[i] = row.series[i] == nil && !slices.ContainsFunc(g.Workload.SelectedRuns, shares)
	}
	return lacks
}

// sharing returns the main setup with shared connections, or nil unless there is exactly one.
func (g *setupGrid) sharing(described []finding.Setup) *finding.Sharing {
	both := g.alongside(dimension.SharingKey)
	if !g.measuresBothWays() || len(both) != 2 || both[0] != g.main || g.main.run.SharesConnections() {
		return nil
	}
	s := &finding.Sharing{Setup: described[slices.Index(g.setups, both[1])], OnePerThread: true}
	for _, series := range g.main.series {
		if series == nil {
			continue
		}
		declared := series.Rows[0].Guarantees
		s.OnePerThread = s.OnePerThread && declared.Connections == 1
		if declared.ClientLibrary != "" && !slices.Contains(s.Libraries, declared.ClientLibrary) {
			s.Libraries = append(s.Libraries, declared.ClientLibrary)
		}
	}
	slices.Sort(s.Libraries)
	return s
}

// otherSharing returns the results on shared connections of the other setups of the main size.
func (g *setupGrid) otherSharing(described []finding.Setup) map[int]*finding.Sharing {
	all := map[int]*finding.Sharing{}
	for _, row := range g.alongside(g.namedSettings()...) {
		if row != g.main {
			around := *g
			around.main = row
			all[slices.Index(g.setups, row)] = around.sharing(described)
		}
	}
	return all
}

// withoutSharing returns the workload without its series on shared connections, if it also has others.
// A single store keeps them if it has several, because the connections are then what is compared.
func withoutSharing(l *comparison.Workload) *comparison.Workload {
	own := *l
	own.Runs = slices.DeleteFunc(slices.Clone(l.Runs), (*comparison.Run).SharesConnections)
	if len(own.Runs) == 0 || len(own.Runs) == len(l.Runs) {
		return l
	}
	own.Series = slices.DeleteFunc(slices.Clone(l.Series), func(s *comparison.Series) bool { return s.Rows[0].SharesConnections() })
	if len(l.Series)-len(own.Series) > 1 && !selection.Varies(l.Runs, "store") {
		return l
	}
	own.Rows = slices.DeleteFunc(slices.Clone(l.Rows), (*comparison.Row).SharesConnections)
	return &own
}
