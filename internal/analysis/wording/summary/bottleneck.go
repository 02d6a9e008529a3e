package summary

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
)

// generatorLeads returns the results for [finding.Setups.GeneratorLeads].
func (g setupGrid) generatorLeads(main finding.NamedSetup) (all []finding.Pair) {
	for _, r := range main.Results {
		for _, p := range r.Pairs {
			if p.Ahead != g.Stores[r.Case.Leader] || !p.Ratio.Behind() {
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
func (g setupGrid) generatorExplains(lead finding.Pair, operations []finding.Operation) (lowest float64, explains bool) {
	usage := func(store, phase string) hardware.Usage {
		return comparison.CPUUsageOf(comparison.Totals(g.Main.Series[slices.Index(g.Stores, store)].InPhase(phase)))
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

// rising returns the results for [finding.Setups.Rising]. It needs no test, because a few repeats may
// give no confidence interval.
func (g setupGrid) rising() (all []finding.Pair) {
	line := g.Alongside(g.Main, "threads")
	at := slices.Index(line, g.Main)
	if at < 1 {
		return nil
	}
	fewer := line[at-1]
	for store, name := range g.Stores {
		var own []finding.Pair
		results := g.Tabulate([]*comparison.Series{fewer.Series[store], g.Main.Series[store]}, true)
		for _, r := range results {
			values := r.Estimates()
			gain := finding.Ratio{Value: values[1].Value / values[0].Value}
			limits, _ := comparison.LimitsOf(r.Samples[1].Rows)
			if gain.Known() && hardware.StillRises(gain.Value, limits) {
				p := finding.Pair{Ahead: g.Main.Run.Value("threads"), Behind: fewer.Run.Value("threads"), Ratio: gain, Operation: r.Label}
				p.At[finding.Stores] = name
				own = append(own, p)
			}
		}
		for i := range own {
			own[i].Operation = format.If(len(own) < len(results), own[i].Operation)
		}
		all = append(all, own...)
	}
	return all
}
