package comparison

import (
	"fmt"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// searchCeiling returns the highest rate that a search can try, in the phase's unit. The search
// doubles the rate, so it may run out of tries before it reaches RateTo.
func searchCeiling(p load.Phase) float64 { return min(p.RateTo, math.Ldexp(p.Rate, p.Steps-1)) }

// markCeilings notes the rate searches that never missed their latency target. This follows from
// the rate and the workload, so it also works for archives of every earlier release.
func (m Measured) markCeilings(runs []*Run) {
	const rounding = 1e-5            // the first release archived six digits of the rate
	loads := map[string]*load.Load{} // many runs share the same parameters
	for _, r := range runs {
		for phase, o := range r.offered {
			d := m.Definitions[r.WorkloadSHA256]
			if o.Bound != record.BoundKept || d == nil {
				continue
			}
			id := fmt.Sprint(r.WorkloadSHA256, r.Params)
			if loads[id] == nil {
				bound, _, err := d.Bind(r.Params)
				if err != nil {
					continue // the definition is for another version of the workload language
				}
				loads[id] = bound
			}
			for _, p := range loads[id].Phases {
				if p.Name == phase && p.Searches() && o.Rate >= (1-rounding)*loads[id].Offered(p.At(searchCeiling(p)), r.Threads) {
					r.ceilings = append(r.ceilings, phase)
				}
			}
		}
	}
}

// atCeiling reports whether the row was measured at the ceiling of a rate search.
func (r *Row) atCeiling() bool { return slices.Contains(r.ceilings, r.Phase) }

// ceiling says how far the ceiling of a rate search limits a side's results.
type ceiling struct {
	reached bool // in some run
	median  bool // a higher ceiling could raise the median
}

// ceilingOf returns how far the rows of one phase were limited in a metric. After a search,
// throughput just repeats the rate that was found.
func ceilingOf(m Metric, rows []*Row) (c ceiling) {
	limited := m.Name == string(workload.FigureRate) || m.Name == string(workload.FigureThroughput)
	if !limited || !slices.ContainsFunc(rows, (*Row).atCeiling) {
		return c
	}
	rates := slices.Sorted(slices.Values(metricOf(workload.FigureRate).Values(rows)))
	return ceiling{true, len(rates) > 0 && slices.ContainsFunc(rows, func(r *Row) bool {
		return r.atCeiling() && r.offered[r.Phase].Rate <= rates[len(rates)/2]
	})}
}

// bound marks the median of the rates as a lower bound, if it is one.
func (c ceiling) bound(m Metric, e stats.Estimate) stats.Estimate {
	e.AtLeast = c.median && m.Name == string(workload.FigureRate)
	return e
}

// respectCeilings withdraws a conclusion that a higher ceiling could overturn. Only a lead over a
// side that found its limit stands. More repeats would not help.
func (c *Cell) respectCeilings() {
	slower := c.ceilings[0]
	if c.Difference.Effect < 0 {
		slower = c.ceilings[1]
	}
	if !c.AtCeiling || c.Outcome == finding.Differs && !slower.median {
		return
	}
	c.Difference.Low, c.Difference.High, c.Adjusted = math.Inf(-1), math.Inf(1), math.NaN()
	c.Outcome, c.Verdict, c.RepeatsNeeded = finding.Inconclusive, Same, 0
}

// respectCeilings withdraws the sequential decision that a pair is equal, if a higher ceiling
// could overturn it.
func (d Deciding) respectCeilings(look *Look, l *Workload, m Metric, p Pair) {
	if look.Decision != DecidedEqual {
		return
	}
	rows := slices.DeleteFunc(slices.Clone(l.Rows), func(r *Row) bool {
		return r.Phase != look.Phase || r.Position < 0 || r.Position >= len(d.Sides) || d.Sides[r.Position] != p.A && d.Sides[r.Position] != p.B
	})
	if ceilingOf(m, rows).reached {
		look.Decision, look.Difference, look.NoData = Undecided, nil, "a rate search ended at its ceiling"
	}
}

// ceilingWarnings warns of rate searches that ended at their ceiling.
func ceilingWarnings(l *Workload) []Caveat {
	var affects []Affected
	limited, searches, highest := 0, 0, 0.0
	for _, s := range l.Series {
		for _, p := range s.Phases {
			if searches += p.Searches; p.AtCeiling == 0 {
				continue
			}
			limited, affects = limited+p.AtCeiling, append(affects, Affected{Series: s.Name, Phase: p.Name})
			for _, r := range s.inPhase(p.Name) {
				if r.atCeiling() {
					highest = max(highest, r.offered[p.Name].Rate)
				}
			}
		}
	}
	if limited == 0 {
		return nil
	}
	w := warning.SearchAtCeiling.New(warning.Float("rate", highest), warning.Int("limited", limited), warning.Count("runs", searches, "run"))
	return caveat(w, affects...)
}
