package summary

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/text/format"
)

// rising returns the results for [finding.Setups.Rising]. It needs no test, because a few repeats may
// give no confidence interval.
func (g *setupGrid) rising() (all []finding.Pair) {
	line := g.alongside("threads")
	at := slices.Index(line, g.main)
	if at < 1 {
		return nil
	}
	fewer := line[at-1]
	separate := *g
	separate.uncombined = true
	for store, name := range g.stores {
		var own []finding.Pair
		results := separate.compare([]*comparison.Series{fewer.series[store], g.main.series[store]})
		for _, r := range results {
			values := r.estimates()
			gain := finding.Ratio{Value: values[1].Value / values[0].Value}
			limits, _ := comparison.LimitsOf(r.Samples[1].Rows)
			if gain.Known() && hardware.StillRises(gain.Value, limits) {
				p := finding.Pair{Ahead: g.main.run.Value("threads"), Behind: fewer.run.Value("threads"), Ratio: gain, Operation: r.label}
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
