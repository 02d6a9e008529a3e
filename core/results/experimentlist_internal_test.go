package results

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
	"github.com/benchctl/benchctl/internal/values/dimension"
)

func TestLawExperimentsThatDifferInADimensionLookDifferent(t *testing.T) {
	for _, d := range dimension.All {
		subjects := map[string]bool{}
		for _, spellings := range d.Examples {
			var run experiment.Run
			runDimensions.SetList(&run, d, strings.Split(spellings[0], ","))
			var e Listed
			// The runs of a capacity search are described without their workload.
			e.describePlan(&experiment.Plan{Runs: []experiment.Run{run}, Terms: experimentplan.Terms{Capacity: &experimentplan.Capacity{}}})
			subjects[e.Subject()] = true
		}
		if len(subjects) != len(d.Examples) {
			t.Errorf("%d values of %s give the subjects %v", len(d.Examples), d.Key, subjects)
		}
	}
}
