package summary

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// emulatedKeys returns the latencies that all runs emulate, and that vary within a cell of a matrix.
func emulatedKeys(w *comparison.Workload) (keys []string) {
	for _, key := range targetcheck.LatencyKeys {
		if !slices.Contains(w.Keys, key) {
			continue
		}
		runs := comparison.OnePerConfiguration(w.Runs)
		varies := func(cell selection.Group[*comparison.ComparedRun]) bool { return selection.Varies(cell.Rows, key) }
		if !slices.Contains(selection.ValuesOf(runs, key), "") && slices.ContainsFunc(selection.GroupBy(runs, finding.MatrixKeys[:]...), varies) {
			keys = append(keys, key)
		}
	}
	return keys
}

// OverHardware returns the main setup under each emulated latency at which it has the same stores, the lowest first.
// It returns no setup unless there are several.
func (s *Summary) OverHardware() (axes finding.Axes, setups []*difference.Setup) {
	if s.Findings.BySetup.All == nil {
		return axes, nil
	}
	g := s.Differences.BySetup
	emulated := emulatedKeys(s.Differences.Workload)
	for _, setup := range g.Alongside(g.Main, emulated...) {
		sameStores := slices.EqualFunc(setup.Series, g.Main.Series, func(a, b *comparison.Series) bool { return (a == nil) == (b == nil) })
		if sameStores && len(difference.PairsOf(setup.Results)) > 0 {
			setups = append(setups, setup)
		}
	}
	if len(setups) < 2 {
		return axes, nil
	}
	slices.SortStableFunc(setups, func(a, b *difference.Setup) int { return hardware.Compare(a.Run.Latencies(), b.Run.Latencies()) })
	return targetcheck.AxesOf(emulated, g.Main.Run), setups
}

// byCondition splits the series, runs and rows of a workload by their emulated latencies, the lowest
// first. The parts share everything else with the workload.
func byCondition(w *comparison.Workload) (parts []*comparison.Workload) {
	keys := emulatedKeys(w)
	if len(keys) == 0 {
		return []*comparison.Workload{w}
	}
	for _, g := range selection.GroupBy(w.Runs, keys...) {
		inGroup := func(r *comparison.ComparedRun) bool {
			return slices.EqualFunc(keys, g.Values, func(key, value string) bool { return r.Value(key) == value })
		}
		part := *w
		part.Runs = g.Rows
		part.Rows = moreslices.Filter(w.Rows, func(r *comparison.Row) bool { return inGroup(r.ComparedRun) })
		part.Series = moreslices.Filter(w.Series, func(s *comparison.Series) bool { return inGroup(s.Rows[0].ComparedRun) })
		parts = append(parts, &part)
	}
	slices.SortStableFunc(parts, func(a, b *comparison.Workload) int {
		return hardware.Compare(a.Runs[0].Latencies(), b.Runs[0].Latencies())
	})
	return parts
}

// conditionsHaveSameCells reports whether the same combinations of store, nodes and threads were
// measured under all emulated latencies. Otherwise the conditions cannot be compared.
func conditionsHaveSameCells(w *comparison.Workload) bool {
	parts := byCondition(w)
	first := positionsOf(parts[0].Runs)
	return !slices.ContainsFunc(parts[1:], func(part *comparison.Workload) bool { return !maps.Equal(positionsOf(part.Runs), first) })
}

func positionsOf(runs []*comparison.ComparedRun) map[finding.Position]bool {
	cells := map[finding.Position]bool{}
	for _, r := range runs {
		cells[positionOf(r)] = true
	}
	return cells
}

// Wait says how many syncs or round trips an operation waits for in one setup. It is the slope of
// the operation's latency between the two highest emulated latencies.
type Wait struct {
	Store   string
	Nodes   int
	Threads int
	Key     string // disk (which counts device writes), fsync or distance

	From time.Duration
	To   time.Duration

	// Count is the median of the repeats' slopes, and Min and Max are their range.
	Count float64
	Min   float64
	Max   float64
}

// waits returns the waits of a workload in which only store, nodes, threads and emulated latencies
// vary. Its primary metric must be a closed loop's throughput, or a latency.
func waits(w *comparison.Workload) (all []Wait) {
	keys, m := emulatedKeys(w), w.Primary()
	closed := m.Definition().Group == metric.Throughput
	if len(keys) == 0 || w.Grouped() || len(w.Faults) > 0 || w.LostNodes() {
		return nil
	}
	if !closed && !workload.MetricName(m.Name).OfLatency() {
		return nil
	}
	combinations := selection.GroupBy(comparison.OnePerConfiguration(w.Runs), append(keys, finding.MatrixKeys[:]...)...)
	if len(combinations) != len(w.Series) { // another setting varies too
		return nil
	}
	samples, rounds := map[finding.Position][]hardware.Sample{}, map[difference.Block]int{}
	var cells []*comparison.ComparedRun
	for _, s := range w.Series {
		if closed && slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return r.FixedRate(r.Phase, r.Group) > 0 }) {
			return nil
		}
		runs, values := overOperations(w, s, workload.MetricName(m.Name))
		for i, r := range runs {
			if _, known := rounds[difference.BlockOf(r)]; !known {
				rounds[difference.BlockOf(r)] = len(rounds)
			}
			sample := hardware.Sample{Latencies: r.Latencies(), Round: rounds[difference.BlockOf(r)], Latency: values[i]}
			if closed { // by Little's law
				sample.Latency = float64(r.Threads) / values[i] * float64(time.Second)
			}
			if took := r.MeanEvidence(metric.FsyncTime); !math.IsNaN(took) {
				sample.Sync = took
			}
			at := positionOf(r)
			samples[at] = append(samples[at], sample)
			if len(samples[at]) == 1 {
				cells = append(cells, r)
			}
		}
	}
	for _, key := range keys {
		slopes := hardware.SyncWaits
		switch key {
		case selection.Disk:
			slopes = hardware.DeviceWriteWaits
		case selection.Distance:
			slopes = hardware.RoundTripWaits
		}
		for _, r := range cells {
			if counts, from, to := slopes(samples[positionOf(r)]); len(counts) > 0 {
				all = append(all, Wait{r.Store, r.Nodes, r.Threads, key, from, to, stats.Summarize(counts).Value, slices.Min(counts), slices.Max(counts)})
			}
		}
	}
	return all
}

func positionOf(r *comparison.ComparedRun) (p finding.Position) {
	for i, key := range finding.MatrixKeys {
		p[i] = r.Value(key)
	}
	return p
}
