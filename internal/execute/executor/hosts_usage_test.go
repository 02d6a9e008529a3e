package executor

import (
	"context"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func TestOnlyAControllerThatTakesPartIsWatched(t *testing.T) {
	busy := &Executor{Watch: func(...string) func() *record.Surroundings {
		return func() *record.Surroundings { return &record.Surroundings{ForeignCPUSeconds: 2} }
	}}
	for _, c := range []struct {
		load    []string
		watched bool
	}{{nil, true}, {[]string{"ssh:load", experiment.Local}, true}, {[]string{"ssh:load"}, false}} {
		r := running{execution: &execution{executor: busy, plan: &experiment.Plan{Hosts: c.load}}, deployment: &deployment{}}
		if got := r.watch()(); (got != nil) != c.watched {
			t.Errorf("with load from %v, the controller's interference is %v", c.load, got)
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
