package experiment_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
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
	plan := &experiment.Plan{DataDir: "/data", Runs: []experiment.PlannedRun{
		{Store: "etcd", Options: map[string]string{"binary": "./x", "quota": "5"}, Env: map[string]string{"LD_PRELOAD": "x.so"}},
		{Store: "etcd", Endpoints: []string{"10.0.0.1:2379"}, Options: map[string]string{"binary": "./x"}},
	}}
	want := []string{"LD_PRELOAD=x.so in the environment of etcd", "etcd at 10.0.0.1:2379", "etcd.binary=./x", "the data directory /data"}
	if diff := cmp.Diff(want, plan.Outside()); diff != "" {
		t.Error(diff)
	}
	if got := (&experiment.Plan{Runs: []experiment.PlannedRun{{Store: "etcd", Options: map[string]string{"quota": "5"}}}}).Outside(); len(got) > 0 {
		t.Error(got)
	}
}

func TestArchivedPlanRoundTrip(t *testing.T) {
	spec, err := plantest.Parse(valid)
	if err != nil {
		t.Fatal(err)
	}
	spec.Repeat, spec.UntilDecided = 6, 0.05
	spec.DataDir, spec.KeepData, spec.ReuseClusters, spec.Seed = "/data", true, true, 1<<63
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	restored, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(plan.Terms, restored.Terms); diff != "" {
		t.Error(diff)
	}
	if len(plan.Runs) != len(restored.Runs) {
		t.Fatalf("%d runs, want %d", len(restored.Runs), len(plan.Runs))
	}
	for i, run := range plan.Runs {
		got := restored.Runs[i]
		if got.Combination() != run.Combination() || got.Position != run.Position || got.Repeat != run.Repeat || got.Seed != run.Seed {
			t.Errorf("position %d is\n%+v, want\n%+v", i, got, run)
		}
		if diff := cmp.Diff(run.Load, got.Load); diff != "" || got.Definition.SHA256() != run.Definition.SHA256() {
			t.Errorf("position %d has another load: %s", i, diff)
		}
	}
	again, err := restored.Document()
	if err != nil || !bytes.Equal(document, again) {
		t.Errorf("written again it differs, %v:\n%s\n%s", err, document, again)
	}
}

func TestPlansThatCannotBeResumed(t *testing.T) {
	plan, err := experiment.NewPlan(plantest.Spec(t))
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct{ old, new, want string }{
		"no JSON":      {`{"version"`, `{version`, "read the plan: invalid character 'v'"},
		"newer":        {`"version":9`, `"version":10`, "unsupported version 10 (this benchctl supports version 9): upgrade benchctl"},
		"no runs":      {`"runs":[`, `"runs":[],"more":[`, "the runs or the timeout are missing"},
		"no timeout":   {`"timeout_ns":5000000000`, `"timeout_ns":0`, "the runs or the timeout are missing"},
		"no margin":    {`"timeout_ns"`, `"until_decided":1.5,"timeout_ns"`, "until_decided has the invalid margin 1.5"},
		"other order":  {`"position":1,`, `"position":7,`, "run at position 1: unexpected position number 7"},
		"no threads":   {`"threads":1,`, `"threads":0,`, "invalid number of nodes, threads or repeats"},
		"other reads":  {`"reads":"linearizable"`, `"reads":"late"`, `run at position 0: invalid read consistency "late"`},
		"no workload":  {`"workload":"create-set-delete@1"`, `"workload":"x@1"`, `no workload "x@1" is shipped`},
		"no parameter": {`"size":"`, `"sise":"`, `has no parameter "sise"`},
	}
	for name, c := range cases {
		spoiled := strings.Replace(string(document), c.old, c.new, 1)
		if spoiled == string(document) {
			t.Errorf("%s: the case spoils nothing", name)
		}
		if _, err := experiment.ParsePlan([]byte(spoiled), workloads.Find); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %s", name, err, c.want)
		}
	}
	alone, err := plantest.Plan(t, plantest.Repeated(6)).Document()
	if err != nil {
		t.Fatal(err)
	}
	deciding := strings.Replace(string(alone), `"timeout_ns"`, `"until_decided":0.05,"timeout_ns"`, 1)
	if _, err := experiment.ParsePlan([]byte(deciding), workloads.Find); !errors.Is(err, experiment.ErrNoPair) {
		t.Errorf("nothing to decide: %v", err)
	}
	if _, err := experiment.ParsePlan([]byte(`[{"repeat":0}]`), nil); !errors.Is(err, experiment.ErrOldPlan) {
		t.Errorf("a list of runs: %v", err)
	}
	gone := errors.New("gone")
	if _, err := experiment.ParsePlan(document, func(string) (*workload.Definition, error) { return nil, gone }); !errors.Is(err, gone) {
		t.Errorf("no definition: %v", err)
	}
}
