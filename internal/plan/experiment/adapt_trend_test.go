package experiment_test

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

// plainRun returns the adapted spec and the plan of a command line that has the settings of a file.
func plainRun(t *testing.T, fields string, change func(*experiment.Spec)) (experiment.Spec, *experiment.Plan) {
	t.Helper()
	spec, err := plantest.Parse("{name: x, stores: [a, b], " + fields + "}")
	if err != nil {
		t.Fatal(err)
	}
	spec.MaySweep = true
	if change != nil {
		change(&spec)
	}
	spec = spec.Adapt()
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return spec, plan
}

func countOnce(runs []experiment.PlannedRun) (n int) {
	for _, run := range runs {
		if run.Once {
			n++
		}
	}
	return n
}

func TestLawOnlyTheDefaultOfASweepRepeats(t *testing.T) {
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		for _, repeat := range []string{"", "repeat: 1", "repeat: 4"} {
			fields := fmt.Sprintf("workloads: [%s], setups: [{nodes: 3}], %s", d.Ref(), repeat)
			spec, plan := plainRun(t, fields, nil)
			_, ofFile := adapted(t, "stores: [a, b], "+fields)
			added := 2 * max(len(d.Answers().Values)-1, 0)
			if countOnce(plan.Runs) != added || len(plan.Runs) != len(ofFile.Runs)+added || countOnce(ofFile.Runs) > 0 {
				t.Errorf("%s: %d of %d runs are added to %d, want %d", fields, countOnce(plan.Runs), len(plan.Runs), len(ofFile.Runs), added)
			}
			for _, run := range plan.Runs {
				same := func(other experiment.PlannedRun) bool { return other.Combination() == run.Combination() }
				if slices.ContainsFunc(ofFile.Runs, same) == run.Once {
					t.Errorf("%s: once is %t for %s", fields, run.Once, run)
				}
			}
			if !reflect.DeepEqual(spec.Adapt(), spec) {
				t.Errorf("%s: adapting twice changes the spec", fields)
			}
		}
	}
}

func TestWhichRunsSweep(t *testing.T) {
	const lock, fanOut = "workloads: [lock], ", "workloads: [{workload: watch-fanout, params: "
	for name, c := range map[string]struct {
		fields string
		change func(*experiment.Spec)
		sweeps bool
	}{
		"plain":               {lock, nil, true},
		"a budget":            {lock + "budget: 1m", nil, true},
		"another parameter":   {fanOut + "{keys: 3}}]", nil, true},
		"the parameter":       {fanOut + "{watchers: 10}}]", nil, false},
		"another list":        {fanOut + "{keys: [3, 4]}}]", nil, false},
		"a list of sizes":     {lock + "setups: [{nodes: [3, 5]}]", nil, false},
		"the default threads": {lock, func(s *experiment.Spec) { s.Origins.Threads = experiment.Fixed }, false},
		"a rate":              {"workloads: [{workload: lock, params: {rate: 100}}]", nil, false},
		"an earlier version":  {"workloads: [lock@2]", nil, false},
		"a target":            {lock + "require: [p99<1s]", nil, false},
		"a fault":             {fanOut + "{faults: 'kill:leader@1s'}}], setups: [{nodes: 3}]", nil, false},
		"a margin":            {lock + "until_decided: 5%", nil, false},
		"an existing cluster": {lock + "setups: [{endpoints: {a: ['127.0.0.1:1']}}]", nil, false},
		"an impossible value": {lock, func(s *experiment.Spec) { s.Hosts = []string{experiment.Local, experiment.Local} }, false},
	} {
		t.Run(name, func(t *testing.T) {
			_, plan := plainRun(t, c.fields, c.change)
			if sweeps := countOnce(plan.Runs) > 0; sweeps != c.sweeps {
				t.Errorf("it sweeps: %t, want %t", sweeps, c.sweeps)
			}
		})
	}
}

func TestAQuickLookAtThreadsDeploysEachStoreOnce(t *testing.T) {
	spec, plan := plainRun(t, "workloads: [lock], repeat: 1", nil)
	spec, _ = spec.KeepMainSizes(plan)
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	deployed := moreslices.Filter(plan.Runs, func(r experiment.PlannedRun) bool { return !r.Guest })
	if len(plan.Runs) != 6 || len(deployed) != 2 {
		t.Errorf("%d runs on %d clusters, want 6 on 2", len(plan.Runs), len(deployed))
	}
}

func TestAnExtensionRepeatsOnlyTheDefault(t *testing.T) {
	_, plan := plainRun(t, "workloads: [watch-fanout], setups: [{nodes: 3}], repeat: 1", nil)
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	document, err = plan.Extend(document, 3, experiment.Earlier{})
	if err != nil {
		t.Fatal(err)
	}
	longer, err := design.Decode(document)
	if err != nil {
		t.Fatal(err)
	}
	added := longer.Runs[len(plan.Runs):]
	if len(added) != 4 || slices.ContainsFunc(added, func(r design.RunTerms) bool { return r.Params["watchers"] != "10" }) {
		t.Errorf("added %+v", added)
	}
}
