package comparison

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// searchCeiling returns the highest rate that a search can try, in the phase's unit. The search
// doubles the rate, so it may run out of tries before it reaches RateTo.
func searchCeiling(p load.Phase) float64 { return min(p.RateTo, math.Ldexp(p.Rate, p.Steps-1)) }

// markCeilings notes the rate searches that never missed their latency target. This follows from
// the rate and the workload, so it also works for archives of every earlier release.
func (m Measured) markCeilings(runs []*ComparedRun) {
	const rounding = 1e-5 // the first release archived six digits of the rate
	for _, r := range runs {
		for phase, o := range r.Offered {
			d := m.Definitions[r.WorkloadSHA256]
			if o.Bound != record.BoundKept || d == nil {
				continue
			}
			bound := boundLoad(d, r.Params)
			if bound == nil {
				continue // the definition is for another version of the workload language
			}
			for _, p := range bound.Phases {
				if p.Name == phase && p.Searches() && o.Rate >= (1-rounding)*bound.Offered(p.At(searchCeiling(p)), r.Threads) {
					r.Ceilings = append(r.Ceilings, phase)
				}
			}
		}
	}
}

// atCeiling reports whether the row was measured at the ceiling of a rate search.
func (r *Row) atCeiling() bool { return slices.Contains(r.Ceilings, r.Phase) }

// Ceiling says how far the ceiling of a rate search limits a side's results.
type Ceiling struct {
	Reached bool // in some run
	Median  bool // a higher ceiling could raise the median
}

// CeilingOf returns how far the rows of one phase were limited in a metric. After a search,
// throughput just repeats the rate that was found.
func CeilingOf(m RunMetric, rows []*Row) (c Ceiling) {
	limited := m.Name == string(workload.FigureRate) || m.Name == string(workload.FigureThroughput)
	if !limited || !slices.ContainsFunc(rows, (*Row).atCeiling) {
		return c
	}
	rates := slices.Sorted(slices.Values(MetricOf(workload.FigureRate).Values(rows)))
	limitsMedian := func(r *Row) bool { return r.atCeiling() && r.Offered[r.Phase].Rate <= rates[len(rates)/2] }
	return Ceiling{Reached: true, Median: len(rates) > 0 && slices.ContainsFunc(rows, limitsMedian)}
}

// Bound marks the median of the rates as a lower bound, if it is one.
func (c Ceiling) Bound(m RunMetric, e stats.Estimate) stats.Estimate {
	e.AtLeast = c.Median && m.Name == string(workload.FigureRate)
	return e
}

// ceilingWarnings warns of rate searches that ended at their ceiling.
func ceilingWarnings(wl *Workload) []Caveat {
	var affects []Affected
	limited := 0
	searches := 0
	highest := 0.0
	for _, s := range wl.Series {
		for _, p := range s.Phases {
			searches += p.Searches
			if p.AtCeiling == 0 {
				continue
			}
			limited += p.AtCeiling
			affects = append(affects, Affected{Series: s.Name, Phase: p.Name})
			for _, r := range s.InPhase(p.Name) {
				if r.atCeiling() {
					highest = max(highest, r.Offered[p.Name].Rate)
				}
			}
		}
	}
	if limited == 0 {
		return nil
	}
	w := warning.SearchAtCeiling.New(warning.Float("rate", highest), warning.Int("limited", limited), warning.Count("runs", searches, "run"))
	return NewCaveat(w, affects...)
}
