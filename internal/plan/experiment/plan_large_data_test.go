package experiment_test

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

func planOnThreeNodes(t *testing.T, find func(string) (*workload.Definition, error)) *experiment.Plan {
	t.Helper()
	spec, err := experiment.ParseFile("x.yaml", []byte("{name: x, stores: [a], workloads: [dbtester]}"), find)
	if err != nil {
		t.Fatal(err)
	}
	spec.Setups[0].Nodes = []int{3}
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func TestWorkloadSetsTimeoutAndDefaultsForLargeData(t *testing.T) {
	plan := planOnThreeNodes(t, workloads.Find)
	options := plan.Runs[0].OptionsFor([]driver.Option{{Name: "heap", Default: "512m", BulkDefault: "auto"}})
	if plan.Timeout != time.Minute || options[0].Default != "auto" {
		t.Errorf("timeout %v, heap %s", plan.Timeout, options[0].Default)
	}
}

func TestDurationOfACountIsUnknown(t *testing.T) {
	for fields, known := range map[string]bool{
		"for: 10s":                      true,
		"ops: 100":                      true,
		"ops: 100k":                     false,
		"total-ops: 1M":                 false,
		"fill: true":                    false,
		"total-ops: 1M, rate: 100":      true,
		"total-ops: 1M, time-limit: 9s": true,
		"total-ops: 1M, time-limit: 1h": false,
		"ops: 10k, think: 1s":           true,
	} {
		source := "{name: w, version: 1, summary: s, source: t, keys: {space: shared, count: 1M}, values: {size: 8}, phases: [{name: p, mix: {create: 1}, " + fields + "}]}"
		plan := planOnThreeNodes(t, func(string) (*workload.Definition, error) { return workload.Parse("w.yaml", []byte(source)) })
		if e := plan.Estimates(plan.Runs)[0]; e.Known() != known {
			t.Errorf("%s: %+v, want known %t", fields, e, known)
		}
	}
}

func TestOnlyARunOnTheSameClusterGivesTheDurationOfACount(t *testing.T) {
	for nodes, known := range map[int]bool{1: false, 3: true} {
		plan := planOnThreeNodes(t, workloads.Find)
		run := plan.Runs[0]
		setup, _ := json.Marshal(driver.Setup{Nodes: nodes})
		old := record.Run{State: record.Complete, Store: "a", WorkloadSHA256: run.Definition.SHA256(), Threads: run.Threads, Setup: setup, Params: run.Params}
		old.EndedAt = old.StartedAt.Add(5 * time.Minute)
		plan.NoteArchived([]record.Run{old}, []record.Phase{{Name: "start", Ended: time.Second}, {Name: "load", Started: time.Second, Ended: 3 * time.Minute}})
		if e := plan.Estimates(plan.Runs)[0]; e.Known() != known || known && e.Typical != 5*time.Minute {
			t.Errorf("after a run on %d nodes: %+v", nodes, e)
		}
	}
}
