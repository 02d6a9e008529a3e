package results_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestBisectionOmitsDefaults(t *testing.T) {
	definition, err := workloads.Find("compact-under-load@1")
	if err != nil {
		t.Fatal(err)
	}
	spec := experiment.Defaults()
	spec.Stores, spec.Setups[0].Nodes = []string{"etcd"}, []int{3}
	spec.Setups[0].Options = map[string]map[string][]string{"etcd": {"binary": {"/opt/etcd"}}}
	spec.Workloads = []experiment.Workload{{Definition: definition, Params: map[string][]string{"duration": {"7s"}}}}
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	const want = "benchctl bisect compact-under-load@1 --store etcd --nodes 3 --threads 10 --param duration=7s " +
		"--good GOOD_REVISION --bad BAD_REVISION --repo REPOSITORY --build 'BUILD_COMMAND' --binary BUILT_FILE"
	if got := results.BisectionOf(plan, plan.Runs[0]).Command(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
}
