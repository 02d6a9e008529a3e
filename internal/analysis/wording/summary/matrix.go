package summary

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Matrix summarizes a workload in which at least two of store, nodes and threads vary, or the store
// and the emulated latencies. Nothing else varies within a store. Workloads with faults, rate searches, client groups or lost
// nodes have no Matrix. Summary.Setups compares the stores in each setup.
type Matrix struct {
	Cells []MatrixCell // one per series, in the order of comparison.Workload.Series
}

// MatrixCell is one combination of store, nodes and threads.
type MatrixCell struct {
	Store    string
	Nodes    int
	Threads  int
	Estimate stats.Estimate // the primary metric: see OverOperations

	// Disk, Fsync and Distance are the emulated latencies, if any.
	Disk     string
	Fsync    string
	Distance string
}

// OverOperations summarizes a series in one value, with its confidence interval. Each run gives the
// geometric mean over the operations of the primary metric, and the value is the geometric mean of
// the runs. The throughputs of a mixed phase are added first. There is no estimate if any run lacks
// a value, and no interval if it would be too wide to mean anything.
func OverOperations(w *comparison.Workload, s *comparison.Series, f workload.MetricName) stats.Estimate {
	runs, values := overOperations(w, s, f)
	if m := comparison.MetricOf(f); m.Definition().Maximum {
		return m.Combine(values, runs, nil)
	}
	return stats.Average(comparison.IndependentValues(values, runs), true)
}

// overOperations returns one value for each run of a series, or nothing unless all runs have a
// positive value for every operation.
func overOperations(w *comparison.Workload, s *comparison.Series, f workload.MetricName) (runs []*comparison.ComparedRun, values []float64) {
	m := comparison.MetricOf(f)
	if m.Of == nil || m.Fault {
		return nil, nil
	}
	summed := m.Definition().Additive
	unit := func(p comparison.Part) comparison.Part {
		if summed || m.Phase {
			return comparison.Part{Phase: p.Phase}
		}
		return p.Key()
	}
	counts := func(p comparison.Part) bool { return w.RanksPart(p) && (!summed || !comparison.IsWatchDelivery(p.Op)) }
	var units []comparison.Part
	for _, p := range w.Parts {
		if counts(p) && !slices.Contains(units, unit(p)) {
			units = append(units, unit(p))
		}
	}
	runs = comparison.RunsOf(s.Rows)
	of := make(map[*comparison.ComparedRun][]float64, len(runs)) // each run's value in each unit
	cells := make([]float64, len(runs)*len(units))               // one allocation for all runs
	for i, r := range runs {
		of[r] = cells[i*len(units):][:len(units)]
	}
	for _, r := range s.Rows {
		i := slices.Index(units, unit(r.Part()))
		if i < 0 || !counts(r.Part()) {
			continue
		}
		switch value, known := m.Of(r); {
		case !known:
			return nil, nil
		case f == workload.FigurePerThread:
			of[r.ComparedRun][i] += r.PerThread()
		case summed:
			of[r.ComparedRun][i] += value
		default:
			of[r.ComparedRun][i] = value
		}
	}
	for _, r := range runs {
		sum := 0.0
		for _, v := range of[r] {
			sum += math.Log(v)
		}
		value := math.Exp(sum / float64(len(units)))
		if value <= 0 || math.IsNaN(value) || math.IsInf(value, 0) {
			return nil, nil
		}
		values = append(values, value)
	}
	return runs, values
}

// matrix returns the cells of a workload that is a matrix, or nil. The differences must be by
// the default key, because any other comparison asks a different question.
func matrix(w *comparison.Workload, d *difference.Differences) *Matrix {
	m := w.Primary()
	if m.Fault || m.Phase || len(w.Faults) > 0 || w.Grouped() ||
		!slices.Equal(d.By, []string{difference.Contrast(w)}) || !slices.Contains(finding.MatrixKeys[:], d.By[0]) {
		return nil
	}
	runs := comparison.OnePerConfiguration(w.Runs)
	emulated := emulatedKeys(w)
	if len(emulated) > 0 && d.By[0] != "store" {
		return nil
	}
	keys := append(slices.Clone(finding.MatrixKeys[:]), emulated...)
	lacksSize := func(r *comparison.ComparedRun) bool { return r.Nodes == 0 || r.Threads == 0 }
	if len(selection.GroupBy(runs, keys...)) != len(w.Series) || slices.ContainsFunc(runs, lacksSize) {
		return nil
	}
	for _, key := range finding.MatrixKeys {
		if len(selection.ValuesOf(runs, key)) == len(w.Series) { // the other keys only follow this one
			return nil
		}
	}
	for _, store := range selection.GroupBy(runs, "store") {
		for _, key := range w.Keys {
			if !slices.Contains(keys, key) && !slices.Contains(difference.FollowsNodes, key) && selection.Varies(store.Rows, key) {
				return nil
			}
		}
	}
	if !conditionsHaveSameCells(w) {
		return nil
	}
	result := &Matrix{}
	for _, s := range w.Series {
		first := s.Rows[0]
		result.Cells = append(result.Cells, MatrixCell{
			Store:    s.Store,
			Nodes:    first.Nodes,
			Threads:  first.Threads,
			Estimate: OverOperations(w, s, workload.MetricName(m.Name)),
			Disk:     first.Setup.Disk,
			Fsync:    first.Setup.Fsync,
			Distance: first.Setup.Distance,
		})
	}
	return result
}
