package executor

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// FuzzParsePlan parses arbitrary archived plans.
func FuzzParsePlan(f *testing.F) {
	f.Add([]byte(`{"version": 1, "seed": 1, "timeout_ns": 1000, "runs": [{"position": 0, "store": "etcd", "nodes": 1, "reads": "linearizable", "threads": 1, "workload": "w@1", "params": {}, "seed": 1}]}`))
	f.Add([]byte(`[]`))
	f.Add([]byte(`{"version": 1, "runs": null}`))
	f.Add([]byte(`{"version": 1, "timeout_ns": 1, "runs": [{"store": "../x"}]}`))
	unknown := errors.New("unknown")
	f.Fuzz(func(t *testing.T, document []byte) {
		plan, err := experiment.ParsePlan(document, func(string) (*workload.Definition, error) { return nil, unknown })
		if err == nil {
			t.Errorf("a plan of an unknown workload: %v", plan)
		}
	})
}

func TestOutside(t *testing.T) {
	plan := &experiment.Plan{Terms: design.Terms{DataDir: "/data"}, Runs: []experiment.Run{
		{Run: design.Run{Store: "etcd", Options: map[string]string{"binary": "./x", "quota": "5"}, Env: map[string]string{"LD_PRELOAD": "x.so"}}},
		{Run: design.Run{Store: "etcd", Endpoints: []string{"10.0.0.1:2379"}, Options: map[string]string{"binary": "./x"}}},
	}}
	want := []string{"LD_PRELOAD=x.so in the environment of etcd", "etcd at 10.0.0.1:2379", "etcd.binary=./x", "the data directory /data"}
	if diff := cmp.Diff(want, plan.Outside()); diff != "" {
		t.Error(diff)
	}
	if got := (&experiment.Plan{Runs: []experiment.Run{{Run: design.Run{Store: "etcd", Options: map[string]string{"quota": "5"}}}}}).Outside(); len(got) > 0 {
		t.Error(got)
	}
}

func TestParsePlanRestoresFaults(t *testing.T) {
	const given, said = "kill:leader@50%+100ms", "create: kill leader at 1s for 100ms"
	plan := planOf(t, func(s *experiment.Spec) {
		s.Workloads[0].Params = map[string][]string{workload.ParamFaults: {workload.NoFaults, given}}
	})
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	read, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	for i, run := range read.Runs {
		want := ""
		if run.Params[workload.ParamFaults] == given {
			want = said
		}
		if got, _, _ := strings.Cut(strings.Join(Faults(run), "\n"), "\n"); got != want || !slices.Equal(Faults(run), Faults(plan.Runs[i])) {
			t.Errorf("run %d with %q: %q", i, run.Params[workload.ParamFaults], Faults(run))
		}
	}
	if len(read.Runs) != 2 {
		t.Errorf("%d runs", len(read.Runs))
	}
}
