package runcmd

import (
	"testing"

	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestTheSuiteAddsNoThreadsOnAnExistingCluster(t *testing.T) {
	spec := experiment.Spec{Origins: experiment.Origins{Threads: experiment.Default}}
	plan := &experiment.Plan{Terms: spec.Terms, Runs: []experiment.PlannedRun{{NodeHosts: []string{"ssh:n1"}}, {Endpoints: []string{"model"}}}}
	if continuableSpec(plan, spec) != nil {
		t.Error("the suite may add threads on an existing cluster")
	}
}
