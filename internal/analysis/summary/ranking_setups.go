package summary

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func (row *setupRow) hasNonVoters() bool {
	return slices.ContainsFunc(row.series, func(s *comparison.Series) bool { return s != nil && s.Rows[0].HasNonVoters() })
}

// This file arranges the series of a workload by setup and store, and chooses the main setup.

// followsNodes lists the keys that may differ between setups only because their sizes do.
var followsNodes = []string{selection.NodeHosts, "endpoints", selection.Distance, "held-by", difference.SetupKey}

// Beyond these counts, a table is too large to read.
const (
	mostUnits  = 12
	mostStores = 20
	mostSetups = 64
)

// setupGrid holds one series for each store in each setup.
type setupGrid struct {
	*difference.Differences
	table    *difference.Table // of the primary metric
	units    []resultUnit
	stores   []string // by side, unless there is only one store
	settings []string // the keys that distinguish the setups, except for nodes and threads
	setups   []*setupRow
	main     *setupRow
	ownSizes string // see describeOwnSizes

	uncombined bool // every unit has a result of its own, even if they agree
}

// setupRow is one setup of a grid.
type setupRow struct {
	run     *comparison.Run      // any run of the setup
	series  []*comparison.Series // by store; nil if the store has no complete run
	results []*unitResult

	otherRounds []int64 // the runs that alignRounds has omitted
}

// comparesSetups reports whether the sides are stores, or one store's sizes, whose results allow a
// new test for each setup. A gate and a sequential test of pairs allow only for their own tests.
func (s *Summary) comparesSetups(l *comparison.Workload) bool {
	d, m := s.Differences, s.Metric
	if m.Fault || m.Phase || m.Definition().Anomaly || len(l.Faults) > 0 || l.Grouped() || d.Gated || d.Index == nil {
		return false
	}
	if !slices.Equal(d.By, []string{"store"}) && s.Matrix == nil || difference.CountRuns(d.Sides) != len(l.Runs) {
		return false
	}
	sequential := func(r *comparison.Run) bool { return r.Planned != nil || r.Adaptive > 0 && r.Budget == 0 }
	fixed := func(r *comparison.Row) bool { return r.FixedRate(r.Phase, r.Group) > 0 && l.RanksPart(r.Part()) }
	return !slices.ContainsFunc(l.Runs, sequential) && (!m.Definition().Additive || !slices.ContainsFunc(l.Rows, fixed))
}

// variesOwnSettings reports whether a store has several versions, or varies a setting of its own
// without a value that all stores share. Other stores that happen to agree in it have no setup
// that this store lacks.
func variesOwnSettings(d *difference.Differences) bool {
	if slices.Contains(d.Keys, "store-version") { // equal versions of two stores are a coincidence
		return true
	}
	own := slices.DeleteFunc(targetcheck.WithoutKeys(d.Keys, followsNodes...), func(name string) bool {
		key, _ := selection.Lookup(name)
		given := strings.HasPrefix(name, selection.EnvPrefix) || strings.HasPrefix(name, selection.LabelPrefix)
		return key.Role != selection.Property && !given && name != difference.ReadModeKey
	})
	runs := comparison.OnePerConfiguration(d.Workload.Runs)
	stores := len(selection.ValuesOf(runs, "store"))
	shared := func(g selection.Group[*comparison.Run]) bool {
		return len(selection.ValuesOf(g.Rows, "store")) == stores
	}
	return !slices.ContainsFunc(selection.GroupBy(runs, own...), shared)
}

// newSetupGrid returns nil if a store has several series in one setup, or if the table of setups
// would be too large to read.
func newSetupGrid(d *difference.Differences) *setupGrid {
	l := d.Workload
	g := &setupGrid{Differences: d, table: d.Table(d.Primary)}
	if len(l.RankedParts()) > mostUnits || len(d.Sides) > mostStores {
		return nil
	}
	g.units = resultUnits(l, g.table.Metric)
	for _, side := range d.Sides {
		g.stores = append(g.stores, side.RunList[0].Store)
	}
	g.stores = slices.Compact(g.stores)
	g.ownSizes = g.describeOwnSizes()
	runs := make([]*comparison.Run, len(l.Series))
	for i, s := range l.Series {
		runs[i] = s.Rows[0].Run
	}
	g.settings = distinguishing(runs, d.Keys, followsNodes)
	groups := selection.GroupBy(runs, slices.Concat(g.settings, g.sizeKeys())...)
	if !identifies(runs, g.settings) || len(groups) > mostSetups {
		return nil
	}
	for _, group := range groups {
		row := &setupRow{run: group.Rows[0], series: make([]*comparison.Series, len(g.stores))}
		for _, r := range group.Rows {
			store := slices.Index(g.stores, r.Store)
			if store < 0 {
				return nil
			}
			row.series[store] = l.Series[slices.Index(runs, r)]
		}
		row.results = g.compare(row.series)
		g.setups = append(g.setups, row)
	}
	return g
}

// identifies reports whether some settings tell apart all runs of the same store and size.
func identifies(runs []*comparison.Run, settings []string) bool {
	return len(selection.GroupBy(runs, slices.Concat(finding.MatrixKeys[:], settings)...)) == len(runs)
}

// distinguishing returns the settings among some keys, without the optional ones that the others imply.
func distinguishing(runs []*comparison.Run, keys, optional []string) []string {
	settings := targetcheck.WithoutKeys(keys, finding.MatrixKeys[:]...)
	for _, key := range optional {
		fewer := targetcheck.WithoutKeys(settings, key)
		if len(fewer) < len(settings) && identifies(runs, fewer) {
			settings = fewer
		}
	}
	return settings
}

// chooseMain sets the main setup, unless no setup has the results for a finding. It returns the size
// that would be the main one if all runs had completed.
func (g *setupGrid) chooseMain() (planned finding.Position) {
	size := func(r *comparison.Run) design.Size {
		return design.Size{Nodes: g.nodesOf(r), Threads: r.Threads, Once: r.Once}
	}
	stores := map[design.Size][]string{}
	for _, runs := range [][]*comparison.Run{g.Workload.SelectedRuns, g.Workload.Runs} {
		for _, r := range runs {
			at := size(r)
			if !slices.Contains(stores[at], r.Store) {
				stores[at] = append(stores[at], r.Store)
			}
		}
	}
	describe := func(at design.Size) design.Size {
		at.Stores = len(stores[at])
		return at
	}
	candidates := slices.DeleteFunc(slices.Clone(g.setups), func(s *setupRow) bool { return len(g.stores) > 1 && len(testsOf(s.results)) == 0 })
	if len(candidates) == 0 {
		return planned
	}
	g.main = slices.MinFunc(candidates, func(a, b *setupRow) int {
		order := design.MainFirst(describe(size(a.run)), describe(size(b.run)))
		return cmp.Or(order, hardware.Compare(a.run.Latencies(), b.run.Latencies()))
	})
	var sizes []design.Size
	for at := range stores {
		sizes = append(sizes, describe(at))
	}
	first := slices.MinFunc(sizes, design.MainFirst)
	return targetcheck.SizeOf(first.Nodes, first.Threads)
}

// alongside returns the setups that differ from the main one in no other keys than the given ones.
func (g *setupGrid) alongside(keys ...string) []*setupRow {
	fixed := targetcheck.WithoutKeys(slices.Concat(g.settings, g.sizeKeys()), keys...)
	return slices.DeleteFunc(slices.Clone(g.setups), func(s *setupRow) bool {
		return slices.ContainsFunc(fixed, func(key string) bool { return s.run.Value(key) != g.main.run.Value(key) })
	})
}

// claimSetups compares the stores in each setup, and reports whether the workload allows that.
func (s *Summary) claimSetups(l *comparison.Workload) (claim finding.Setups, made bool) {
	if !s.comparesSetups(l) {
		return claim, false
	}
	g := newSetupGrid(s.Differences)
	if g == nil {
		return claim, false
	}
	planned := g.chooseMain()
	if g.main == nil {
		return claim, false
	}
	g.judgeStores()
	claim = finding.Setups{Stores: g.stores, Main: slices.Index(g.setups, g.main)}
	emulated := emulatedKeys(l)
	for _, row := range g.setups {
		setup, rankings := g.describe(row, emulated)
		claim.All = append(claim.All, setup)
		s.Setups = append(s.Setups, rankings...)
	}
	if planned != claim.MainSetup().Size {
		claim.Planned = planned
	}
	claim.Sharing = g.sharing(claim.All)
	claim.OtherSharing = g.otherSharing(claim.All)
	s.mainTests = testsOf(g.main.results)
	for _, dim := range []finding.Dimension{finding.Nodes, finding.Threads} {
		if l.NoScaling && len(g.stores) > 1 {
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
	if comparison.RepeatsUntilHeadline(l.Rows) && g.table.Definition().Additive {
		claim.Rising = g.rising()
		claim.GeneratorLeads = g.generatorLeads(claim.MainSetup())
	}
	claim.Hardware = g.overHardware(claim.All, emulated)
	return claim, len(claim.MainPairs()) > 0
}

// describe converts a judged setup for package finding, and for JSON.
func (g *setupGrid) describe(row *setupRow, emulated []string) (setup finding.Setup, rankings []Ranking) {
	setup.Size = targetcheck.SizeOf(g.nodesOf(row.run), row.run.Threads)
	setup.Voters = row.hasNonVoters()
	if others := targetcheck.WithoutKeys(g.namedSettings(), emulated...); len(others) > 0 {
		setup.Settings = "with " + cmp.Or(selection.Name(others, row.values(others)), "the default settings")
	}
	if len(emulated) > 0 {
		setup.Settings = format.JoinNames(setup.Settings, targetcheck.AxesOf(emulated, row.run).Name(row.run.Latencies()))
	}
	if g.measuresBothWays() && row.run.SharesConnections() {
		setup.Connections = row.run.Guarantees.SharedConnections
		setup.Settings = format.JoinNames(setup.Settings, "with "+dimension.DescribeSharing(row.run.Value(dimension.SharingKey)))
		setup.Unplanned = g.unplanned(row)
	}
	setup.Shared = format.JoinNames(g.ownSizes, targetcheck.SharedEmulation(row.run, g.Workload.Keys), g.commonSharing())
	setup.Subject = g.subject()
	setup.Series = row.seriesNames()
	setup.OtherRounds = row.otherRounds
	for _, r := range row.results {
		result := finding.SetupResult{Name: format.If(len(row.results) > 1, r.label), Operations: r.operations, Combined: r.combined, Pairs: r.pairs(g.stores)}
		result.Estimates = r.estimates()
		if len(result.Pairs) > 0 {
			ranking := r.rank(g.Differences, row.values(g.Keys))
			ranking.Main = row == g.main
			rankings = append(rankings, ranking)
			result.Case = new(ranking.asCase())
			result.Case.Name = r.label
			result.Case.Incomplete = slices.ContainsFunc(result.Estimates, func(e stats.Estimate) bool { return e.N == 0 })
		}
		setup.Results = append(setup.Results, result)
	}
	return setup, rankings
}

func (row *setupRow) seriesNames() []string {
	names := make([]string, len(row.series))
	for store, series := range row.series {
		if series != nil {
			names[store] = series.Name
		}
	}
	return names
}

func (row *setupRow) values(keys []string) []string {
	values := make([]string, len(keys))
	for i, key := range keys {
		values[i] = row.run.Value(key)
	}
	return values
}

// overHardware returns the main setup under each emulated latency at which it has the same stores,
// or nil if there is only one.
func (g *setupGrid) overHardware(described []finding.Setup, emulated []string) *finding.Hardware {
	h := &finding.Hardware{Axes: targetcheck.AxesOf(emulated, g.main.run)}
	others := targetcheck.WithoutKeys(g.namedSettings(), emulated...)
	h.Where = format.JoinNames(targetcheck.SizeOf(g.nodesOf(g.main.run), g.main.run.Threads).String(), selection.Name(others, g.main.values(others)))
	for _, row := range g.alongside(emulated...) {
		sameStores := slices.EqualFunc(row.series, g.main.series, func(a, b *comparison.Series) bool { return (a == nil) == (b == nil) })
		if sameStores && len(testsOf(row.results)) > 0 {
			h.Conditions = append(h.Conditions, finding.Condition{Latencies: row.run.Latencies(), Setup: described[slices.Index(g.setups, row)]})
		}
	}
	if len(h.Conditions) < 2 {
		return nil
	}
	slices.SortStableFunc(h.Conditions, func(a, b finding.Condition) int { return hardware.Compare(a.Latencies, b.Latencies) })
	return h
}
