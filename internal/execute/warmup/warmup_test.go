package warmup_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/execute/warmup"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/plugins/memory"
	"github.com/benchctl/benchctl/plugins/zookeeper"
	"github.com/benchctl/benchctl/workloads"
)

func TestAWarmUpMayDeleteWithAnOperationThatItsMixLacks(t *testing.T) {
	const source = "name: n\nversion: 1\nkeys: {space: thread}\nvalues: {size: 5}\nphases: [{name: load, mix: {create: 1, update: 1}, for: 1s}]"
	versioned, err := workload.Parse("n.yaml", []byte(source))
	if err != nil {
		t.Fatal(err)
	}
	warmUpForEach(t, memory.Driver(), []*workload.Definition{versioned})
}

func TestZooKeeperExecutesTheWarmUpOfEveryWorkload(t *testing.T) {
	testenv.Slow(t)
	drivertest.Needs(t, zookeeper.Driver())
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	warmUpForEach(t, zookeeper.Driver(), all)
}

// warmUpForEach briefly executes the distinct warm-ups of those workloads that a store can run, all on one node. A
// fill would fail if an earlier warm-up had left its keys.
func warmUpForEach(t *testing.T, store driver.Driver, definitions []*workload.Definition) {
	t.Helper()
	setup := drivertest.Deploy(t, store, driver.Setup{Timeout: time.Minute}).Setup
	plugin := drivertest.Serve(t, store)
	description, err := plugin.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, d := range definitions {
		run := experiment.Run{Definition: d}
		run.Load, _, err = d.Bind(nil)
		if err != nil {
			t.Fatal(err)
		}
		run.Threads = max(run.Load.GroupThreads(), 1)
		l, threads := run.ClusterWarmUpLoad(description)
		if seen[fmt.Sprintf("%d", l.Ops())] || len(experiment.Lacking(run.Load, description, driver.Guarantees{})) > 0 {
			continue
		}
		seen[fmt.Sprintf("%d", l.Ops())] = true
		last := &l.Phases[len(l.Phases)-1]
		last.For = 300 * time.Millisecond
		last.Auto = &load.Auto{Least: last.For}
		request := protocol.RunRequest{Setup: setup, StartTimeout: time.Minute}
		events, err := warmup.Run(t.Context(), failOnFill{plugin, t}, request, l, threads, func(string) {})
		if err != nil {
			t.Fatalf("%s: %v", d.Ref(), err)
		}
		t.Log(d.Ref(), l.Ops(), events[0].Detail)
		if events[0].Kind != record.ClusterWarmUp || !strings.Contains(events[0].Detail, "; ended after ") {
			t.Errorf("%s has the events %+v", d.Ref(), events)
		}
	}
	if len(seen) == 0 {
		t.Error("the store can run no workload")
	}
}

// failOnFill is a plugin that fails the test if a request of the first phase fails.
type failOnFill struct {
	warmup.Loader
	t *testing.T
}

func (f failOnFill) Run(ctx context.Context, request protocol.RunRequest, sink protocol.Sink) error {
	return f.Loader.Run(ctx, request, fillSink{sink, f.t})
}

type fillSink struct {
	protocol.Sink
	t *testing.T
}

func (s fillSink) Failure(phase int, f record.Failure) error {
	if phase == 0 {
		s.t.Errorf("the fill failed: %+v", f)
	}
	return s.Sink.Failure(phase, f)
}
