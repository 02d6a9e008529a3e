package runner

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// Durations beyond these bounds are valid, but more often have the wrong unit, such as 500m for 500ms.
const (
	longLatency  = time.Second
	longDelay    = time.Minute // added by a fault
	longTimeout  = time.Hour
	shortTimeout = time.Millisecond
)

var runDimensions = dimension.FieldsOf[experiment.PlannedRun]()

// implausibleDurations returns a warning for each of a plan's durations that may have the wrong unit.
// It omits the lengths of phases, which the plan's estimated duration shows.
func implausibleDurations(plan *experiment.Plan) (warnings []string) {
	add := func(noun string, d time.Duration, length string) {
		text := fmt.Sprintf("the %s of %v is unusually %s: check its unit, and write ms for milliseconds", noun, d, length)
		if !slices.Contains(warnings, text) {
			warnings = append(warnings, text)
		}
	}
	switch {
	case plan.Timeout >= longTimeout:
		add("operation timeout", plan.Timeout, "long")
	case plan.Timeout < shortTimeout:
		add("operation timeout", plan.Timeout, "short")
	}
	for _, run := range plan.Runs {
		if run.Repeat > 0 {
			continue
		}
		for _, d := range dimension.All {
			latency, err := time.ParseDuration(runDimensions.Value(&run, d))
			if d.Preset && err == nil && latency >= longLatency {
				add(d.Noun, latency, "long")
			}
		}
		for _, phase := range run.Load.Phases {
			for _, fault := range phase.Faults {
				if fault.By.Time >= longDelay {
					add("injected delay", fault.By.Time, "long")
				}
			}
		}
	}
	return warnings
}
