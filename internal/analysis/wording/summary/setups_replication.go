package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
)

// replication returns the results of the main setup on each cluster size, or nil if no store has them on several.
func (g setupGrid) replication(main finding.NamedSetup) *finding.Replication {
	const maxPhases = 3
	sizes := slices.DeleteFunc(g.Alongside(g.Main, "nodes"), func(s *difference.Setup) bool { return g.NodesOf(s.Run) == 0 })
	var phases []string
	for _, part := range g.Workload.RankedParts() {
		phases = append(phases, part.Phase)
	}
	phases = slices.Compact(phases)
	if len(sizes) < 2 || len(phases) > maxPhases || g.Main.Run.Threads == 0 {
		return nil
	}
	r := &finding.Replication{Threads: g.Main.Run.Value("threads"), Settings: main.Settings}
	for _, row := range sizes {
		r.Nodes = append(r.Nodes, row.Run.Value("nodes"))
	}
	r.ByCost = comparison.SharedCores(g.Workload.Runs) > 0
	leading := workload.MetricName(g.metric.Name)
	if r.ByCost {
		leading = metric.NodeCPU
	}
	for _, phase := range phases {
		results := g.resultsBySize(sizes, leading, g.Workload.SoleOperationIn(phase))
		if results.Stores() > 0 {
			r.Results = append(r.Results, results)
		}
	}
	if len(r.Results) == 0 {
		return nil
	}
	latency := g.loneWrites(sizes)
	if latency != nil && latency.Stores() > 0 {
		r.Results = append(r.Results, *latency)
	}
	return r
}

// resultsBySize returns a metric of a part in some setups, of which any may be nil.
func (g setupGrid) resultsBySize(sizes []*difference.Setup, name workload.MetricName, part comparison.Part) finding.SizeResults {
	operations := map[string]string{finding.Writes: finding.AWrite, finding.Reads: finding.ARead}
	results := finding.SizeResults{Metric: metric.Of(name), Operation: cmp.Or(operations[part.Phase], part.Name, "operation")}
	for store := range g.Stores {
		own := make([]*comparison.Series, len(sizes))
		for i, row := range sizes {
			if row != nil {
				own[i] = row.Series[store]
			}
		}
		values := make([]stats.Estimate, len(sizes))
		for i, series := range difference.InSameRounds(g.Workload, own) {
			results.Narrowed = results.Narrowed || series != own[i]
			if series != nil {
				values[i] = series.Answer(name, part)
			}
		}
		results.Values = append(results.Values, values)
	}
	return results
}

// loneWrites returns the median latency of the first write operation with one thread, or nil if nothing writes.
func (g setupGrid) loneWrites(sizes []*difference.Setup) *finding.SizeResults {
	parts := g.Workload.RankedParts()
	write := slices.IndexFunc(parts, func(p comparison.Part) bool {
		op, err := sample.ParseOp(p.Op)
		return err == nil && op.Writes()
	})
	if write < 0 {
		return nil
	}
	lone := make([]*difference.Setup, len(sizes))
	for _, row := range g.Alongside(g.Main, "nodes", "threads") {
		i := slices.IndexFunc(sizes, func(size *difference.Setup) bool { return size.Run.Nodes == row.Run.Nodes })
		if i >= 0 && row.Run.Threads == 1 {
			lone[i] = row
		}
	}
	results := g.resultsBySize(lone, workload.FigureP50, parts[write])
	results.OneThread = true
	return &results
}
