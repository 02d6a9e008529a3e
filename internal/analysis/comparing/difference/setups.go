package difference

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file arranges the primary metric by setup and store, and chooses the main setup.

// FollowsNodes lists the keys that may differ between setups only because their sizes do.
var FollowsNodes = []string{selection.NodeHosts, "endpoints", selection.Distance, "held-by", SetupKey}

// Beyond these counts, a table of setups is too large to read.
const (
	MaxUnits  = 12
	MaxSetups = 64
	maxStores = 20
)

// SetupGrid holds one series for each store in each setup.
type SetupGrid struct {
	Stores   []string // by side, unless there is only one store
	Settings []string // the keys that distinguish the setups, except for nodes and threads
	Units    []Unit
	Setups   []*Setup
	Main     *Setup      // the headline describes this setup
	Planned  design.Size // the size that would be the main one if all runs had completed
	// OwnSizes means that the stores are compared whatever their sizes, because an existing cluster cannot be resized.
	OwnSizes bool

	of    *Differences
	table *Table // of the primary metric
}

// Setup is one combination of all settings but the store.
type Setup struct {
	Run     *comparison.ComparedRun // any run of the setup
	Series  []*comparison.Series    // by store; nil if the store has no complete run
	Results []*UnitResult
}

// comparesSetups reports whether the sides are stores, or one store's sizes, whose results allow a
// test for each setup. A sequential test of pairs allows only for its own tests.
func (d *Differences) comparesSetups() bool {
	w := d.Workload
	t := d.Table(d.Primary)
	switch {
	case t == nil, d.Index == nil, CountRuns(d.Sides) != len(w.Runs):
		return false
	case len(d.By) != 1, !slices.Contains(finding.MatrixKeys[:], d.By[0]), d.By[0] != "store" && selection.Varies(w.Runs, "store"):
		return false
	case t.Fault, t.Phase, t.Definition().Anomaly, len(w.Faults) > 0, w.Grouped(), w.LostNodes():
		return false
	case len(w.RankedParts()) > MaxUnits, len(d.Sides) > maxStores:
		return false
	}
	sequential := func(r *comparison.ComparedRun) bool { return r.Planned != nil || r.Adaptive > 0 && r.Budget == 0 }
	fixed := func(r *comparison.Row) bool { return r.FixedRate(r.Phase, r.Group) > 0 && w.RanksPart(r.Part()) }
	return !slices.ContainsFunc(w.Runs, sequential) && (!t.Definition().Additive || !slices.ContainsFunc(w.Rows, fixed))
}

// newSetupGrid returns nil if a store has several series in one setup, if there are too many setups,
// or if no setup has the results for a finding.
func newSetupGrid(d *Differences) *SetupGrid {
	w := d.Workload
	g := &SetupGrid{of: d, table: d.Table(d.Primary)}
	g.Units = UnitsOf(w, g.table.RunMetric)
	for _, side := range d.Sides {
		g.Stores = append(g.Stores, side.RunList[0].Store)
	}
	g.Stores = slices.Compact(g.Stores)
	existing := func(r *comparison.ComparedRun) bool { return r.Budget > 0 && r.Setup.External }
	g.OwnSizes = len(g.Stores) > 1 && !slices.Contains(d.Keys, "nodes") && slices.ContainsFunc(w.Runs, existing) && selection.Varies(w.Runs, "nodes")

	var runs []*comparison.ComparedRun
	for _, s := range w.Series {
		runs = append(runs, s.Rows[0].ComparedRun)
	}
	g.Settings = Distinguishing(runs, d.Keys, FollowsNodes)
	groups := selection.GroupBy(runs, g.keys()...)
	if !identifies(runs, g.Settings) || len(groups) > MaxSetups {
		return nil
	}
	for _, group := range groups {
		setup := &Setup{Run: group.Rows[0], Series: make([]*comparison.Series, len(g.Stores))}
		for _, r := range group.Rows {
			setup.Series[slices.Index(g.Stores, r.Store)] = w.Series[slices.Index(runs, r)]
		}
		setup.Results = g.results(setup.Series, g.rowOfTable)
		g.Setups = append(g.Setups, setup)
	}
	g.chooseMain()
	if g.Main == nil {
		return nil
	}
	return g
}

// keys returns the keys that distinguish the setups.
func (g *SetupGrid) keys() []string {
	if g.OwnSizes {
		return slices.Concat(g.Settings, []string{"threads"})
	}
	return slices.Concat(g.Settings, []string{"nodes", "threads"})
}

// NodesOf returns the cluster size of a run's setup, or 0 if each store has its own.
func (g *SetupGrid) NodesOf(r *comparison.ComparedRun) int {
	if g.OwnSizes {
		return 0
	}
	return r.Nodes
}

// identifies reports whether some settings tell apart all runs of the same store and size.
func identifies(runs []*comparison.ComparedRun, settings []string) bool {
	return len(selection.GroupBy(runs, slices.Concat(finding.MatrixKeys[:], settings)...)) == len(runs)
}

// Distinguishing returns the settings among some keys, without the optional ones that the others imply.
func Distinguishing(runs []*comparison.ComparedRun, keys, optional []string) []string {
	settings := WithoutKeys(keys, finding.MatrixKeys[:]...)
	for _, key := range optional {
		fewer := WithoutKeys(settings, key)
		if len(fewer) < len(settings) && identifies(runs, fewer) {
			settings = fewer
		}
	}
	return settings
}

// WithoutKeys returns the keys that are not omitted.
func WithoutKeys(keys []string, omitted ...string) (kept []string) {
	for _, key := range keys {
		if !slices.Contains(omitted, key) {
			kept = append(kept, key)
		}
	}
	return kept
}

// chooseMain sets Main and Planned.
func (g *SetupGrid) chooseMain() {
	sizeOf := func(r *comparison.ComparedRun) design.Size {
		return design.Size{Nodes: g.NodesOf(r), Threads: r.Threads, Once: r.Once}
	}
	stores := map[design.Size][]string{}
	for _, r := range slices.Concat(g.of.Workload.SelectedRuns, g.of.Workload.Runs) {
		if size := sizeOf(r); !slices.Contains(stores[size], r.Store) {
			stores[size] = append(stores[size], r.Store)
		}
	}
	withStores := func(size design.Size) design.Size {
		size.Stores = len(stores[size])
		return size
	}
	var sizes []design.Size
	for size := range stores {
		sizes = append(sizes, withStores(size))
	}
	g.Planned = slices.MinFunc(sizes, design.MainFirst)

	precedes := func(a, b *comparison.ComparedRun) bool {
		return cmp.Or(design.MainFirst(withStores(sizeOf(a)), withStores(sizeOf(b))), hardware.Compare(a.Latencies(), b.Latencies())) < 0
	}
	for _, setup := range g.Setups {
		hasFinding := len(g.Stores) == 1 || len(PairsOf(setup.Results)) > 0
		if hasFinding && (g.Main == nil || precedes(setup.Run, g.Main.Run)) {
			g.Main = setup
		}
	}
}

// Alongside returns the setups that differ from one setup in no other keys than the given ones.
func (g *SetupGrid) Alongside(of *Setup, keys ...string) (setups []*Setup) {
	fixed := WithoutKeys(g.keys(), keys...)
	for _, setup := range g.Setups {
		if !slices.ContainsFunc(fixed, func(key string) bool { return setup.Run.Value(key) != of.Run.Value(key) }) {
			setups = append(setups, setup)
		}
	}
	return setups
}
