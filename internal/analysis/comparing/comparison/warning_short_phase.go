package comparison

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
)

// shortPhaseLimit is the duration below which a phase is short. The texts of [warning.ShortPhase] state it too,
// as does its sentence in internal/view/plot/warnings_text.go.
const shortPhaseLimit = time.Second

// warnShortPhases warns of measured phases that, in most runs, were too short to check for warm-up or
// background load.
func (m Measured) warnShortPhases(w *Workload) []Caveat {
	planned := m.plannedDurations()
	var affects []Affected
	var phases []string
	type count struct{ short, all int }
	counts := map[string]*count{}
	for _, phase := range w.Phases {
		counts[phase] = &count{}
	}
	for _, r := range w.Rows {
		c := counts[r.Phase]
		c.all++
		if r.Seconds < shortPhaseLimit.Seconds() && r.Origin == nil && planned(r) < shortPhaseLimit {
			c.short++
		}
	}
	for _, phase := range w.Phases {
		if c := counts[phase]; 2*c.short > c.all {
			phases = append(phases, `"`+phase+`"`)
			affects = append(affects, Affected{Phase: phase})
		}
	}
	if len(phases) == 0 {
		return nil
	}
	noun := "phase "
	if len(phases) > 1 {
		noun = "phases "
	}
	return NewCaveat(warning.ShortPhase.New(warning.String("phases", noun+format.JoinFew(phases, ", "))), affects...)
}

// plannedDurations returns a function that gives the configured duration (`for`) of a
// row's phase in a complete run, or 0. A row's own duration ends with the last operation,
// which in an open loop can be well before the end of the phase.
func (m Measured) plannedDurations() func(*Row) time.Duration {
	byConfiguration := map[*ComparedRun]map[string]time.Duration{}
	return func(r *Row) time.Duration {
		if r.State != record.Complete {
			return 0
		}
		durations, known := byConfiguration[r.Configured()]
		if !known {
			durations = map[string]time.Duration{}
			if d := m.Definitions[r.WorkloadSHA256]; d != nil {
				if bound := boundLoad(d, r.Params); bound != nil { // binding fails if the definition is for another version of the workload language
					for _, p := range bound.Phases {
						durations[p.Name] = p.For
					}
				}
			}
			byConfiguration[r.Configured()] = durations
		}
		return durations[r.Phase]
	}
}
