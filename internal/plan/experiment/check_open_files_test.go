package experiment_test

import (
	"runtime"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestOpenFiles(t *testing.T) {
	own := driver.Guarantees{Connections: 1}
	for name, c := range map[string]struct {
		nodes, threads int
		hosts          []string
		guarantees     driver.Guarantees
		fits           bool
	}{
		"below the limit":            {1, 850, nil, own, true},
		"too many for a node":        {1, 900, nil, own, false},
		"spread over nodes":          {3, 900, nil, own, true},
		"too many for the generator": {3, 1000, nil, own, false},
		"two generators":             {3, 1000, []string{"local", "local"}, own, true},
		"remote generator":           {3, 1000, []string{"ssh:load"}, own, true},
		"two connections each":       {3, 500, nil, driver.Guarantees{Connections: 2}, false},
		"shared connections":         {1, 5000, nil, driver.Guarantees{SharedConnections: 8}, true},
		"embedded":                   {1, 5000, nil, driver.Guarantees{}, true},
	} {
		plan := plantest.Plan(t, func(s *experiment.Spec) {
			s.Threads = []int{c.threads}
			s.Setups[0].Nodes = []int{c.nodes}
		})
		err := experiment.CheckOpenFiles(1024, c.hosts, plan.Runs[0], true, c.guarantees)
		if (err == nil) != c.fits {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestOpenFilesOfLiveClients(t *testing.T) {
	own := driver.Guarantees{Connections: 1}
	for name, c := range map[string]struct {
		threads, clients int
		guarantees       driver.Guarantees
		fits             bool
	}{
		"few threads":            {16, 500, own, true},
		"many threads":           {400, 500, own, false},
		"no spare files":         {16, 800, own, false},
		"a connection per lease": {16, 500, driver.Guarantees{Connections: 1, LeaseConnections: 1}, false},
		"shared connections":     {16, 5000, driver.Guarantees{SharedConnections: 8}, true},
	} {
		run := plantest.Plan(t, func(s *experiment.Spec) { s.Threads = []int{c.threads} }).Runs[0]
		run.Load = &load.Load{Phases: []load.Phase{{LiveClients: c.clients}}}
		err := experiment.CheckOpenFiles(1024, nil, run, true, c.guarantees)
		if (err == nil) != c.fits {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestPacedThreadsNeedTimers(t *testing.T) {
	if runtime.GOOS != "linux" {
		return // other systems use the runtime's timers
	}
	for rate, want := range map[float64]int{0: 0, 100: 600} {
		if got := experiment.TimersOf(&load.Load{Phases: []load.Phase{{Rate: rate}}}, 600); got != want {
			t.Errorf("rate %v: %d timers, want %d", rate, got, want)
		}
	}
}
