package experiment_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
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

func TestFullSpeedMayDeleteWithAnOperationThatItsMixLacks(t *testing.T) {
	versioned := ownWorkload(t, "- {name: load, mix: {create: 1, update: 1}, for: 1s}\n")
	executeFullSpeed(t, memory.Driver(), []*workload.Definition{versioned})
}

func TestZooKeeperExecutesTheFullSpeedOfEveryWorkload(t *testing.T) {
	testenv.Slow(t)
	drivertest.Needs(t, zookeeper.Driver())
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	executeFullSpeed(t, zookeeper.Driver(), all)
}

// executeFullSpeed briefly executes the distinct loads at full speed of those workloads that a store can run, all
// on one node. Each is followed by a few verified writes on its two sessions.
func executeFullSpeed(t *testing.T, store driver.Driver, definitions []*workload.Definition) {
	t.Helper()
	setup := drivertest.Deploy(t, store, driver.Setup{Timeout: time.Minute}).Setup
	plugin := drivertest.Serve(t, store)
	description, err := plugin.Describe(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]bool{}
	for _, d := range definitions {
		run := experiment.PlannedRun{Definition: d}
		run.Load, _, err = d.Bind(nil)
		if err != nil {
			t.Fatal(err)
		}
		run.Nodes = 1
		run.Threads = max(run.Load.GroupThreads(), 1)
		run.ClusterWarmUp = jvmWarmUp
		fullSpeed := run.FitWarmUps(description, true).FullSpeed
		kinds := fmt.Sprintf("%d", fullSpeed.Load.Ops())
		if seen[kinds] || len(experiment.Lacking(run.Load, description, driver.Guarantees{})) > 0 {
			continue
		}
		seen[kinds] = true
		last := &fullSpeed.Load.Phases[len(fullSpeed.Load.Phases)-1]
		last.For = 300 * time.Millisecond
		last.Auto = &load.Auto{Min: last.For}
		creates := []load.Share{{Op: sample.OpCreate, Weight: 1}}
		after := *fullSpeed.Load
		after.FullSpeed = fullSpeed
		after.Phases = []load.Phase{{Name: "after", Ops: 3, Mix: creates, Watchers: last.Watchers}}
		request := protocol.RunRequest{
			Setup:        setup,
			Load:         &after,
			Threads:      2,
			KeyPrefix:    fmt.Sprint(setup.Root(), "/", len(seen)),
			StartTimeout: time.Minute,
			Verify:       load.VerifyReadBack,
		}
		s := &fullSpeedSink{t: t, workload: d.Ref()}
		err = plugin.Run(t.Context(), request, s)
		if err != nil || s.warmUps != 1 || s.verdicts == 0 {
			t.Errorf("%s: %d warm-ups, %d verdicts, error %v", d.Ref(), s.warmUps, s.verdicts, err)
		}
	}
	if len(seen) == 0 {
		t.Error("the store can run no workload")
	}
}

// fullSpeedSink fails the test if the first stage has samples, or the second a failure or a violation.
type fullSpeedSink struct {
	t        *testing.T
	workload string
	warmUps  int
	verdicts int
}

func (s *fullSpeedSink) Incident(_ time.Duration, i driver.Incident) error {
	if i.Kind == record.ClusterWarmUp {
		s.warmUps++
		s.t.Log(s.workload, i.Detail)
	}
	return nil
}

func (s *fullSpeedSink) Chunk(h sample.Header, _ []byte) error {
	if h.Phase == 0 {
		s.t.Errorf("%s has samples at full speed", s.workload)
	}
	return nil
}

func (s *fullSpeedSink) Failure(_ int, f record.Failure) error {
	s.t.Errorf("%s: %+v", s.workload, f)
	return nil
}

func (s *fullSpeedSink) Verdict(_ int, v record.Verdict) error {
	s.verdicts++
	if v.Result != record.Held {
		s.t.Errorf("%s: %+v", s.workload, v)
	}
	return nil
}

func (*fullSpeedSink) Started(time.Time, string) error                   { return nil }
func (*fullSpeedSink) PhaseStarted(int, time.Duration) error             { return nil }
func (*fullSpeedSink) Offered(int, record.Offered) error                 { return nil }
func (*fullSpeedSink) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (*fullSpeedSink) Progress(int, time.Duration, int64, int64)         {}
func (*fullSpeedSink) Finished(protocol.Finished) error                  { return nil }
