package summary

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// generatorLeads returns the results for [finding.Setups.GeneratorLeads].
func (g *setupGrid) generatorLeads(main finding.Setup) (all []finding.Pair) {
	for _, r := range main.Results {
		for _, p := range r.Pairs {
			if p.Ahead != g.stores[r.Case.Leader] || !p.Ratio.Behind() {
				continue
			}
			factor, explains := g.generatorExplains(p, r.Operations)
			if explains {
				all = append(all, finding.Pair{Ahead: p.Ahead, Behind: p.Behind, Ratio: finding.Ratio{Value: factor}, Operation: r.Name})
			}
		}
	}
	return all
}

// generatorExplains applies [hardware.GeneratorExplains] to each operation of a lead, and returns the lowest factor.
func (g *setupGrid) generatorExplains(lead finding.Pair, operations []finding.Operation) (lowest float64, explains bool) {
	usage := func(store, phase string) hardware.Usage {
		return comparison.CpuUsageOf(comparison.Totals(g.main.series[slices.Index(g.stores, store)].InPhase(phase)))
	}
	lowest = math.Inf(1)
	for _, op := range operations {
		factor, explains := hardware.GeneratorExplains(usage(lead.Ahead, op.Phase), usage(lead.Behind, op.Phase))
		if !explains {
			return 0, false
		}
		lowest = min(lowest, factor)
	}
	return lowest, true
}
