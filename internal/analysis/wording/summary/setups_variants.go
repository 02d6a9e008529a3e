package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file arranges the series of a workload by the settings that vary within a store.

// variants holds one series for each store and combination of settings.
type variants struct {
	workload *comparison.Workload
	runs     []*comparison.ComparedRun // one of each series
	series   map[*comparison.ComparedRun]*comparison.Series
	stores   []string
	keys     []string
}

// addVariation adds the results under each value of the varied settings, if there are any.
func (s *Summary) addVariation(w *comparison.Workload) {
	if len(w.Faults) > 0 || w.Grouped() || len(w.Series) < 2 || len(w.RankedParts()) > difference.MaxUnits {
		return
	}
	found := s.Findings
	claim := found.BySetup
	v := chooseVariants(w, claim)
	if len(v.keys) == 0 || v.onlyAddsSharing() || len(v.runs) > difference.MaxSetups*len(v.stores) {
		return
	}
	described := &finding.Variation{Keys: v.keys, Stores: v.stores}
	described.Emulated = len(difference.WithoutKeys(v.keys, emulatedKeys(w)...)) == 0
	rows, otherRounds := alignRounds(w, v.rows())
	for i, row := range rows {
		variant := v.describe(row, s.Metric)
		variant.OtherRounds = otherRounds[i]
		described.Variants = append(described.Variants, variant)
	}
	found.Variation = described
}

// chooseVariants takes each combination of settings at the main size, or else at the best size that it has.
func chooseVariants(w *comparison.Workload, claim finding.Setups) *variants {
	v := &variants{workload: w, series: map[*comparison.ComparedRun]*comparison.Series{}, stores: claim.Stores}
	var all []*comparison.ComparedRun
	// The first value is paired with other stores, so the typed order must not choose it.
	untyped := func(a, b *comparison.Series) int { return w.OrderAs(storename.Sides{}, w.Keys, a.Values, b.Values) }
	for _, s := range slices.SortedStableFunc(slices.Values(w.Series), untyped) {
		r := s.Rows[0].ComparedRun
		if claim.Sharing == nil || !r.SharesConnections() { // otherwise the claim has the shared connections
			v.series[r] = s
			all = append(all, r)
		}
	}
	if v.stores == nil {
		v.stores = selection.ValuesOf(all, "store")
	}
	implied := slices.Concat(difference.FollowsNodes, []string{selection.OptionPrefix + "binary"})
	settings := varyingInAStore(all, difference.Distinguishing(all, w.Keys, implied))
	rank := func(r *comparison.ComparedRun) design.Size {
		size := design.Size{Nodes: r.Nodes, Threads: r.Threads, Once: r.Once}
		if len(claim.All) > 0 && claim.MainSetup().Size.Contains(targetcheck.SizeOf(r.Nodes, r.Threads)) {
			size.Stores = len(v.stores)
		}
		return size
	}
	chosen := map[*comparison.ComparedRun]bool{}
	for _, g := range selection.GroupBy(all, append([]string{"store"}, settings...)...) {
		chosen[slices.MinFunc(g.Rows, func(a, b *comparison.ComparedRun) int { return design.MainFirst(rank(a), rank(b)) })] = true
	}
	v.runs = slices.DeleteFunc(all, func(r *comparison.ComparedRun) bool { return !chosen[r] })
	v.keys = slices.Concat(settings, varyingInAStore(v.runs, []string{"nodes", "threads"}))
	return v
}

// onlyAddsSharing reports whether the only other variant has the shared connections that a suite adds by itself.
func (v *variants) onlyAddsSharing() bool {
	counts := selection.ValuesOf(v.runs, dimension.SharingKey)
	return slices.Equal(v.keys, []string{dimension.SharingKey}) && len(counts) == 2 && slices.Contains(counts, dimension.NoSharing)
}

func varyingInAStore(runs []*comparison.ComparedRun, keys []string) []string {
	stores := selection.GroupBy(runs, "store")
	return slices.DeleteFunc(keys, func(key string) bool {
		return !slices.ContainsFunc(stores, func(g selection.Group[*comparison.ComparedRun]) bool { return selection.Varies(g.Rows, key) })
	})
}

// storesWith returns the stores that have a setting.
func (v *variants) storesWith(key string) (stores []string) {
	for _, r := range v.runs {
		if r.Value(key) != "" && !slices.Contains(stores, r.Store) {
			stores = append(stores, r.Store)
		}
	}
	return stores
}

func (v *variants) keysOf(store string) []string {
	return moreslices.Filter(v.keys, func(key string) bool { return slices.Contains(v.storesWith(key), store) })
}

// rows returns a setup for each combination. A store that lacks a setting stands beside that setting's first value.
func (v *variants) rows() (rows []*difference.Setup) {
	keys := map[string][]string{}
	for _, store := range v.stores {
		keys[store] = v.keysOf(store)
	}
	maxKeysFirst := func(a, b *comparison.ComparedRun) int { return cmp.Compare(len(keys[b.Store]), len(keys[a.Store])) }
	for _, r := range slices.SortedStableFunc(slices.Values(v.runs), maxKeysFirst) {
		i := slices.IndexFunc(rows, func(row *difference.Setup) bool {
			return !slices.ContainsFunc(keys[r.Store], func(key string) bool { return row.Run.Value(key) != r.Value(key) })
		})
		if i < 0 {
			i = len(rows)
			rows = append(rows, &difference.Setup{Run: r, Series: make([]*comparison.Series, len(v.stores))})
		}
		rows[i].Series[slices.Index(v.stores, r.Store)] = v.series[r]
	}
	return rows
}

// name lists the values that a run has for the varied settings.
func (v *variants) name(r *comparison.ComparedRun) string {
	var words, emulated []string
	for _, key := range v.keysOf(r.Store) {
		value := r.Value(key)
		switch {
		case slices.Contains(emulatedKeys(v.workload), key):
			emulated = append(emulated, key)
		case key == dimension.SharingKey && value == dimension.NoSharing:
			words = append(words, "no shared connections")
		case key == dimension.SharingKey && r.SharesConnections():
			words = append(words, dimension.DescribeSharing(value))
		case value == "":
			words = append(words, v.qualify(key)+" unset")
		default:
			words = append(words, v.qualify(key)+"="+secret.Value(selection.Short(key), value))
		}
	}
	if emulated != nil {
		words = append(words, targetcheck.AxesOf(emulated, r).Name(r.Latencies()))
	}
	return format.JoinNames(words...)
}

// qualify names a key, after its store if the other stores lack it.
func (v *variants) qualify(key string) string {
	stores := v.storesWith(key)
	return format.If(len(stores) == 1 && len(v.stores) > 1, stores[0]+".") + selection.Short(key)
}

func (v *variants) describe(row *difference.Setup, m comparison.RunMetric) finding.NamedSetup {
	setup := finding.NamedSetup{Settings: v.name(row.Run), Series: seriesNames(row)}
	setup.Shared = targetcheck.SharedEmulation(row.Run, v.workload.Keys)
	setup.Size = targetcheck.SizeOf(row.Run.Nodes, row.Run.Threads)
	setup.Voters = hasNonVoters(row)
	for dim, key := range finding.MatrixKeys {
		if selection.Varies(v.runs, key) {
			setup.Size[dim] = ""
		}
	}
	units := difference.UnitsOf(v.workload, m)
	for i, unit := range units {
		if difference.SplitsWritesAndReads(v.workload, units) {
			unit[0].Name = []string{finding.Writes, finding.Reads}[i]
		}
		result := finding.SetupResult{Operations: unit}
		switch {
		case len(units) == 1: // the only result needs no name
		case len(unit) == 1:
			result.Name = cmp.Or(unit[0].Name, unit[0].Phase)
		default:
			result.Name = unit[0].Phase
		}
		for _, s := range row.Series {
			result.Estimates = append(result.Estimates, estimateIn(s, unit, workload.MetricName(m.Name)))
		}
		setup.Results = append(setup.Results, result)
	}
	return setup
}

func estimateIn(s *comparison.Series, u difference.Unit, f workload.MetricName) stats.Estimate {
	switch {
	case s == nil:
		return stats.Estimate{}
	case f == workload.FigureThroughput: // without the phase's background load
		return comparison.MetricOf(f).Estimate(u.RowsIn(s))
	}
	return s.Answer(f, comparison.Part{Phase: u[0].Phase, Op: u[0].Op})
}
