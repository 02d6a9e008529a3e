package condition_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestOnlyTheSidesOfOneExperimentArePaired(t *testing.T) {
	paired := comparisontest.MatrixPlan
	for name, c := range map[string]struct {
		plans []comparisontest.Plan
		want  bool
	}{
		"two stores":               {[]comparisontest.Plan{paired("ab")}, true},
		"unpaired runs":            {[]comparisontest.Plan{comparisontest.SimplePlan("ab", 5)}, false},
		"one store":                {[]comparisontest.Plan{paired("a")}, false},
		"a command for each store": {[]comparisontest.Plan{paired("a"), paired("b")}, false},
		"before and after":         {[]comparisontest.Plan{paired("ab"), paired("ab")}, false},
	} {
		runs := comparisontest.Workload(t, comparisontest.InOrder(c.plans...)).Runs
		if got := condition.ArePaired(runs); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
