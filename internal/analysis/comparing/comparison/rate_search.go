package comparison

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload"
)

// bound returns the latency target of the workload's rate search, if it is the same in all runs.
func (m Measured) bound(w *Workload) string {
	d := m.Definitions[w.SHA256]
	if d == nil || !w.Answers.Has(workload.FigureRate) {
		return ""
	}
	phases, err := PhasesOfRuns(d, w.Runs)
	if err != nil {
		return ""
	}
	bounds := map[string]bool{}
	for _, phase := range phases {
		if phase.Until != nil {
			bounds[phase.Until.String()] = true
		}
	}
	if len(bounds) != 1 {
		return ""
	}
	return slices.Collect(maps.Keys(bounds))[0]
}

// warnNoRateFound warns of rate searches that found no rate. Such a search counts as a rate of 0
// in the median.
func warnNoRateFound(wl *Workload) (caveats []Caveat) {
	for _, s := range wl.Series {
		for _, p := range s.Phases {
			if missed := p.Searches - p.Found; missed > 0 {
				w := warning.SearchWithoutRate.New(warning.Phase(p.Name), warning.Int("missed", missed), warning.Count("runs", p.Searches, "run"))
				caveats = append(caveats, NewCaveat(warning.Named(s.Label, w), Affected{Series: s.Name, Phase: p.Name})...)
			}
		}
	}
	return caveats
}
