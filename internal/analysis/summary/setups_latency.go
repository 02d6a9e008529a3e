package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/workload"
)

// rankLatency ranks the stores of a setup by their p99 latency, or else by their p50. It returns nil
// if there is nothing to rank.
func rankLatency(d *difference.Differences, of finding.Setup) *finding.MainLatency {
	if len(of.Series) < 2 {
		return nil
	}
	for _, f := range []workload.Figure{workload.FigureP99, workload.FigureP50} {
		t := d.Table(string(f))
		if t == nil {
			continue
		}
		setup := of
		if t.Name != d.Primary {
			setup.Results = resultsIn(d, t, setup)
		}
		if len(setup.Cases()) > 0 {
			return &finding.MainLatency{Metric: t.Definition(), Setup: setup}
		}
	}
	return nil
}

// resultsIn ranks the stores of a setup in each of its operations, by the metric of a judged table.
func resultsIn(d *difference.Differences, t *difference.Table, setup finding.Setup) (results []finding.SetupResult) {
	inSetup := func(series string) bool { return slices.Contains(setup.Series, series) }
	rankings := rankRows(d, t, func(row *difference.Cells) bool {
		for side := range row.Cells {
			if slices.ContainsFunc(d.SeriesOf(row, side), inSetup) {
				return true
			}
		}
		return false
	})
	for _, primary := range setup.Results {
		for _, op := range primary.Operations {
			result := finding.SetupResult{Name: op.Name, Operations: []finding.Operation{op}}
			if setup.SplitsWritesAndReads() && len(primary.Operations) == 1 {
				result.Name = primary.Name
			}
			i := slices.IndexFunc(rankings, func(r Ranking) bool { return r.Phase == op.Phase && r.Op == op.Op })
			if i >= 0 {
				result.Estimates = rankings[i].Row.Estimates()
				result.Case = new(rankings[i].asCase())
				result.Case.Name = result.Name
			}
			results = append(results, result)
		}
	}
	return results
}
