package executor

import (
	"context"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestUsageOfEachHost(t *testing.T) {
	whole := record.Environment{Cores: 4}
	processes := []record.Host{
		{Process: "client", Host: "pod", Environment: record.Environment{Cores: 64, CPULimit: 2}},
		{Process: "node-1", Host: "a", Environment: whole},
		{Process: "node-2", Host: "b", Environment: whole},
		{Process: "node-3", Host: "a", Environment: whole},
	}
	var u monitor.HostUsage
	for _, p := range processes {
		u.AddProcess(p)
	}
	report := u.Observe(func(record.NodeSecond) {})
	for second, cpu := range []float64{0, 1, 2, 1} {
		for _, p := range processes {
			if p.Host != "b" || second < 3 {
				report(record.NodeSecond{Node: p.Process, Second: second, Seconds: 1, CPUSeconds: cpu})
			}
		}
	}
	for from, want := range map[time.Duration]map[string]float64{
		1500 * time.Millisecond: {"cpu-busy@a": 0.75, "cpu-busy@b": 0.375, "cpu-busy@pod": 0.75, "cpu-busy": 0.75, "generator-busy": 0.75},
		3 * time.Second:         {"cpu-busy@a": 0.5, "cpu-busy@pod": 0.5, "generator-busy": 0.5},
		9 * time.Second:         {},
	} {
		if got := u.Values(from, from+time.Second); !maps.Equal(got, want) {
			t.Errorf("from %v: got %v, want %v", from, got, want)
		}
	}
}

func TestOnlyAControllerThatTakesPartIsWatched(t *testing.T) {
	busy := &Executor{Watch: func(...string) func() *record.Surroundings {
		return func() *record.Surroundings { return &record.Surroundings{ForeignCPUSeconds: 2} }
	}}
	for _, c := range []struct {
		load    []string
		watched bool
	}{{nil, true}, {[]string{"ssh:load", experiment.Local}, true}, {[]string{"ssh:load"}, false}} {
		r := running{execution: &execution{executor: busy, plan: &experiment.Plan{Terms: design.Terms{Hosts: c.load}}}, deployment: &deployment{}}
		if got := r.watch()(); (got != nil) != c.watched {
			t.Errorf("with load from %v, the controller's interference is %v", c.load, got)
		}
	}
}

// busyPod uses one core of a machine whose two cores are both busy.
type busyPod struct {
	host.Host
	node    string // empty if the pod does not answer
	seconds float64
}

func (p *busyPod) About() host.About { return host.About{Node: p.node} }

func (p *busyPod) Activity(context.Context, []string) (machine.Activity, error) {
	if p.node == "" {
		return machine.Activity{}, context.DeadlineExceeded
	}
	p.seconds++
	return machine.Activity{At: time.Duration(p.seconds) * time.Second, Processors: 2, All: 2 * p.seconds, Own: p.seconds}, nil
}

func TestBackgroundLoadOfPods(t *testing.T) {
	for node, want := range map[string][]string{
		"a": nil,
		"b": {warning.BackgroundLoad.Code, warning.BackgroundLoad.Code},
		"":  {warning.BackgroundLoad.Code, warning.HostUnobserved.Code},
	} {
		e := record.Environment{Cores: 2}
		u := monitor.NewRemoteInterference(func() []string { return nil }, false)
		u.AddMachine("first", e, &busyPod{node: "a"})
		u.AddMachine("second", e, &busyPod{node: node})
		u.Start(0)
		_, warnings := u.End(time.Second)
		var got []string
		for _, w := range warnings {
			got = append(got, w.Code)
		}
		if !slices.Equal(got, want) {
			t.Errorf("pods on a and %q: got %v, want %v", node, got, want)
		}
	}
}

func TestDistanceToAnExistingCluster(t *testing.T) {
	const far = 80 * time.Millisecond
	probe := func(_ host.Host, ctx context.Context, address string) (time.Duration, error) {
		if address != "up:1" {
			<-ctx.Done()
		}
		return far, ctx.Err()
	}
	for endpoint, want := range map[string]time.Duration{"up:1": far, "https://up:1/": far, "127.0.0.1:1": 0, "[::1]:1": 0, "localhost:1": 0, "unix:///a": 0, "up": 0} {
		r := running{execution: &execution{executor: &Executor{RoundTrip: probe}}}
		r.run.Endpoints = []string{"down:1", endpoint}
		if got := r.nearestEndpoint(t.Context(), nil); got != want {
			t.Errorf("%s: got %v, want %v", endpoint, got, want)
		}
	}
}
