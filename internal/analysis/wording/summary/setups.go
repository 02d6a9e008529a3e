package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file turns the rows that decide between the stores of each setup into a claim.

// setupGrid is a grid of setups together with its table.
type setupGrid struct {
	*difference.Differences
	*difference.SetupGrid
	metric comparison.RunMetric // the primary one
}

// variesOwnSettings reports whether a store has several versions, or varies a setting of its own
// without a value that all stores share. Other stores that happen to agree in it have no setup
// that this store lacks.
func variesOwnSettings(d *difference.Differences) bool {
	if slices.Contains(d.Keys, "store-version") { // equal versions of two stores are a coincidence
		return true
	}
	own := slices.DeleteFunc(difference.WithoutKeys(d.Keys, difference.FollowsNodes...), func(name string) bool {
		key, _ := selection.Lookup(name)
		given := strings.HasPrefix(name, selection.EnvPrefix) || strings.HasPrefix(name, selection.LabelPrefix)
		return key.Role != selection.Property && !given && name != difference.ReadModeKey
	})
	runs := comparison.OnePerConfiguration(d.Workload.Runs)
	stores := len(selection.ValuesOf(runs, "store"))
	shared := func(g selection.Group[*comparison.ComparedRun]) bool {
		return len(selection.ValuesOf(g.Rows, "store")) == stores
	}
	return !slices.ContainsFunc(selection.GroupBy(runs, own...), shared)
}

// claimSetups ranks the stores in each setup, and reports whether the workload allows that.
func (s *Summary) claimSetups(w *comparison.Workload, found *finding.Findings, places placer) bool {
	d := s.Differences
	if d.BySetup == nil || d.By[0] != "store" && s.Matrix == nil {
		return false
	}
	g := setupGrid{d, d.BySetup, s.Metric}
	claim := finding.Setups{Stores: g.Stores, StoreNames: found.StoreNames, Main: slices.Index(g.Setups, g.Main)}
	for _, setup := range g.Setups {
		described := g.describe(setup)
		for i, r := range setup.Results {
			if len(r.Pairs) == 0 {
				continue
			}
			ranking := rank(d, g.metric, r.Cells)
			ranking.Main = setup == g.Main
			s.Setups = append(s.Setups, ranking)
			if ranking.Main {
				found.Essential = nameSwept(w, []Ranking{ranking})
			}
			ranking.Name = r.Label
			c := places.caseOf(ranking)
			if r.Combined {
				c.Combined = true
				c.Place[slices.Index(found.Axes, finding.OperationAxis)] = ""
			}
			described.Results[i].Case = &c
			described.Results[i].Pairs = namePairs(r, g.Stores)
		}
		claim.All = append(claim.All, described)
	}
	planned := targetcheck.SizeOf(g.Planned.Nodes, g.Planned.Threads)
	if planned != claim.MainSetup().Size {
		claim.Planned = planned
	}
	claim.Sharing = g.sharing(g.Main, claim.All)
	claim.OtherSharing = g.otherSharing(claim.All)
	s.mainTests = difference.PairsOf(g.Main.Results)
	for _, dim := range []finding.Dimension{finding.Nodes, finding.Threads} {
		if w.NoScaling && len(g.Stores) > 1 {
			break
		}
		scaling, tests := g.scaling(dim, claim.MainSetup())
		if len(scaling.Pairs) > 0 {
			claim.Scalings = append(claim.Scalings, scaling)
		}
		if s.mainTests == nil { // there is only one store
			s.mainTests = tests
		}
	}
	claim.Replication = g.replication(claim.MainSetup())
	if comparison.RepeatsUntilHeadline(w.Rows) && g.metric.Definition().Additive {
		claim.Rising = g.rising()
		claim.GeneratorLeads = g.generatorLeads(claim.MainSetup())
	}
	if len(claim.MainPairs()) == 0 {
		return false
	}
	found.BySetup = claim
	found.Cases = claim.MainSetup().Cases()
	for i, setup := range claim.All {
		if i != claim.Main && (claim.Sharing == nil || !slices.Equal(setup.Series, claim.Sharing.Series)) {
			found.Elsewhere = append(found.Elsewhere, setup.Cases()...)
		}
	}
	where, essential := claim.Conditions()
	found.Where = where
	found.Essential = cmp.Or(essential, found.Essential)
	s.NotAtLimit = claim.RisingStores()
	return true
}

// namePairs converts the pairs of a result. `names` has a name for each series.
func namePairs(r *difference.UnitResult, names []string) (all []finding.Pair) {
	for _, c := range r.Pairs {
		p := finding.Pair{Ahead: names[c.Versus], Behind: names[c.Side], Ratio: c.Ratio(), Incomparable: c.Incomparable()}
		if p.Ratio.Value < 1 {
			p.Ahead, p.Behind = p.Behind, p.Ahead
			p.Ratio = p.Ratio.Inverse()
		}
		all = append(all, p)
	}
	return all
}

// describe names a setup and gives its values, without comparing its stores.
func (g setupGrid) describe(row *difference.Setup) (setup finding.NamedSetup) {
	emulated := emulatedKeys(g.Workload)
	setup.Size = targetcheck.SizeOf(g.NodesOf(row.Run), row.Run.Threads)
	setup.Voters = hasNonVoters(row)
	if others := difference.WithoutKeys(g.namedSettings(), emulated...); len(others) > 0 {
		values := moreslices.Map(others, row.Run.Value)
		setup.Settings = "with " + cmp.Or(selection.Name(others, values), "the default settings")
	}
	if len(emulated) > 0 {
		setup.Settings = format.JoinNames(setup.Settings, targetcheck.AxesOf(emulated, row.Run).Name(row.Run.Latencies()))
	}
	if g.measuresBothWays() && row.Run.SharesConnections() {
		setup.Connections = row.Run.Guarantees.SharedConnections
		setup.Settings = format.JoinNames(setup.Settings, "with "+dimension.DescribeSharing(row.Run.Value(dimension.SharingKey)))
		setup.Unplanned = g.unplanned(row)
	}
	setup.Shared = format.JoinNames(g.describeOwnSizes(), targetcheck.SharedEmulation(row.Run, g.Workload.Keys), g.commonSharing())
	setup.Subject = g.subject()
	setup.Series = seriesNames(row)
	for _, r := range row.Results {
		result := finding.SetupResult{Operations: r.Operations, Combined: r.Combined, Estimates: r.Estimates()}
		if len(row.Results) > 1 {
			result.Name = r.Label
		}
		setup.Results = append(setup.Results, result)
	}
	return setup
}

// describeOwnSizes names the size of each store, or returns "" if the stores are compared size by size.
func (g setupGrid) describeOwnSizes() string {
	if !g.OwnSizes {
		return ""
	}
	names := storename.Of(g.Workload.Runs)
	var sizes []string
	for _, side := range g.Sides {
		sizes = append(sizes, names.Name(side.RunList[0].Store)+" on "+format.Count(side.RunList[0].Nodes, "node"))
	}
	return finding.List(sizes)
}

// subject names the operations of an experiment that runs until its headline is decided. A suite
// usually chose them, so the reader cannot be assumed to know them.
func (g setupGrid) subject() string {
	if !comparison.RepeatsUntilHeadline(g.Workload.Rows) || difference.SplitsWritesAndReads(g.Workload, g.Units) {
		return ""
	}
	var names []string
	for _, op := range slices.Concat(g.Units...) {
		if !slices.Contains(names, op.Op) {
			names = append(names, op.Op)
		}
	}
	if len(g.Units) == 1 && len(names) > 1 {
		return "a mix of " + finding.List(names)
	}
	return finding.List(names)
}

func hasNonVoters(setup *difference.Setup) bool {
	return slices.ContainsFunc(setup.Series, func(s *comparison.Series) bool { return s != nil && s.Rows[0].HasNonVoters() })
}

func seriesNames(setup *difference.Setup) []string {
	names := make([]string, len(setup.Series))
	for store, series := range setup.Series {
		if series != nil {
			names[store] = series.Name
		}
	}
	return names
}

// RowName names a part in a table. The two parts of a workload that only writes and reads are named for that.
func RowName(w *comparison.Workload, part comparison.Part) string {
	kinds := map[string]string{sample.OpPut.String(): finding.Writes, sample.OpGet.String(): finding.Reads}
	switch {
	case len(w.Parts) != 2 || !slices.Contains(w.Parts, part):
	case slices.Equal(w.Phases, []string{finding.Writes, finding.Reads}):
		return part.Phase
	case kinds[w.Parts[0].Name] != "" && kinds[w.Parts[1].Name] != "":
		return kinds[part.Op]
	}
	return part.Name
}
