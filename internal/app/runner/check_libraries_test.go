package runner

import (
	"errors"
	"testing"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestLibrariesNeedLocalLoadAndADeployedCluster(t *testing.T) {
	for name, c := range map[string]struct {
		hosts    []string
		run      experiment.PlannedRun
		rejected bool
	}{
		"local generators": {hosts: []string{experiment.Local, experiment.Local}},
		"emulated network": {run: experiment.PlannedRun{RunTerms: design.RunTerms{NodeHosts: []string{selection.OnNetwork}}}},
		"remote nodes":     {run: experiment.PlannedRun{RunTerms: design.RunTerms{NodeHosts: []string{"ssh:node"}}}},
		"remote load":      {hosts: []string{"ssh:load"}, rejected: true},
		"load from pods":   {hosts: []string{"kube:1"}, rejected: true},
		"existing cluster": {run: experiment.PlannedRun{RunTerms: design.RunTerms{Endpoints: []string{"node"}}}, rejected: true},
	} {
		t.Run(name, func(t *testing.T) {
			plan := &experiment.Plan{Hosts: c.hosts, Runs: []experiment.PlannedRun{c.run}}
			err := checkLibraryPlaces(plan)
			if err != nil {
				t.Errorf("without libraries: %v", err)
			}
			plan.Runs[0].Libraries = []string{"kazoo"}
			err = checkLibraryPlaces(plan)
			if errors.Is(err, ErrRejected) != c.rejected {
				t.Errorf("with libraries: %v", err)
			}
		})
	}
}
