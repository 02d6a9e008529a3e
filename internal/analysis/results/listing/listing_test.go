package listing

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestLawExperimentsThatDifferInADimensionLookDifferent(t *testing.T) {
	for _, d := range dimension.All {
		subjects := map[string]bool{}
		for _, spellings := range d.Examples {
			var run experiment.PlannedRun
			results.RunDimensions.SetList(&run, d, strings.Split(spellings[0], ","))
			var e Listed
			// The runs of a capacity search are described without their workload.
			e.describePlan(&experiment.Plan{Runs: []experiment.PlannedRun{run}, Capacity: &design.Capacity{}})
			subjects[e.Subject()] = true
		}
		if len(subjects) != len(d.Examples) {
			t.Errorf("%d values of %s give the subjects %v", len(d.Examples), d.Key, subjects)
		}
	}
}
