package executor

import (
	"context"
	"errors"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestFailureNamesTheCauseOfAnExit(t *testing.T) {
	failure := errors.New("failed")
	heap := &driver.Heap{Advice: "raise it"}
	for cause, want := range map[string]string{
		"":                        "failed",
		"no space left on device": "failed; n exited: no space left on device",
		"Java heap space":         "failed; n exited: Java heap space; raise it",
	} {
		lost := monitor.Losses{Nodes: []node.Event{{Node: "n", Cause: cause}}}
		if got := lost.Explain(failure, heap); got.Error() != want || !errors.Is(got, failure) {
			t.Errorf("got %q, want %q", got, want)
		}
		if got := lost.Explain(nil, heap); got != nil {
			t.Errorf("a complete run failed: %v", got)
		}
	}
}

// oneFailure adds a failed operation to each phase.
type oneFailure struct {
	protocol.Sink
	text string
}

func (s oneFailure) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	return errors.Join(s.Failure(phase, record.Failure{Op: "set", Status: "unavailable", Count: 1, Error: s.text}), s.Sink.PhaseEnded(phase, at, samples, unstarted))
}

func TestRunFailsIfTheGeneratorLacksDescriptors(t *testing.T) {
	for text, fails := range map[string]bool{
		"dial tcp: socket: too many open files": true,
		"open wal/1.tmp: too many open files":   false, // the server's own error
	} {
		w := newWorld(t)
		w.load = func(ctx context.Context, r protocol.RunRequest, sink protocol.Sink) error {
			return steady(ctx, r, oneFailure{sink, text})
		}
		if _, err := w.Execute(t.Context(), planOf(t, repeated(1))); err != nil {
			t.Fatal(err)
		}
		run := w.runs[0]
		if (run.state == record.Failed) != fails || strings.Contains(run.failure, "ulimit") != fails {
			t.Errorf("%s: %s, %q", text, run.state, run.failure)
		}
	}
}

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
		plan := planOf(t, func(s *experiment.Spec) {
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
		run := planOf(t, func(s *experiment.Spec) { s.Threads = []int{c.threads} }).Runs[0]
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
