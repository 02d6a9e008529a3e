package runner

import (
	"errors"
	"testing"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/execution/experimentplan"
)

func TestLibrariesNeedLocalLoadAndADeployedCluster(t *testing.T) {
	for name, c := range map[string]struct {
		hosts    []string
		run      experiment.Run
		rejected bool
	}{
		"local generators": {hosts: []string{experiment.Local, experiment.Local}},
		"emulated network": {run: experiment.Run{Run: experimentplan.Run{NodeHosts: []string{selection.OnNetwork}}}},
		"remote nodes":     {run: experiment.Run{Run: experimentplan.Run{NodeHosts: []string{"ssh:node"}}}},
		"remote load":      {hosts: []string{"ssh:load"}, rejected: true},
		"load from pods":   {hosts: []string{"kube:1"}, rejected: true},
		"existing cluster": {run: experiment.Run{Run: experimentplan.Run{Endpoints: []string{"node"}}}, rejected: true},
	} {
		t.Run(name, func(t *testing.T) {
			plan := &experiment.Plan{Terms: experimentplan.Terms{Hosts: c.hosts}, Runs: []experiment.Run{c.run}}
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
