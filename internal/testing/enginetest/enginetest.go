// Package enginetest executes a short run on an external cluster, as benchctl does, for the
// tests of drivers.
package enginetest

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

// RunAndClean creates keys below the setup's root, executes one phase per operation on
// those keys, verifies the keys and cleans up. The test fails on any failed operation,
// warning or incident, and on any verdict other than a pass. A stalled load generator causes a
// warning, so the test must have called testenv.Quiet.
func RunAndClean(t *testing.T, d driver.Driver, setup driver.Setup, ops ...sample.Op) {
	t.Helper()
	l := &load.Load{
		Name: "footprint", Version: 1,
		Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 8},
		Values: load.Values{Size: 20},
		Phases: []load.Phase{{Name: "fill", Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}},
	}
	for _, op := range ops {
		l.Phases = append(l.Phases, load.Phase{Name: op.String(), Ops: 4, Mix: []load.Share{{Op: op, Weight: 1}}})
	}
	plugin, prefix := drivertest.Serve(t, d), setup.Root()+"/1-test"
	request := protocol.RunRequest{Setup: setup, Load: l, Threads: 2, Seed: 1, KeyPrefix: prefix, StartTimeout: time.Minute, Verify: load.VerifyReadBack}
	if err := plugin.Run(t.Context(), request, strict{t}); err != nil {
		t.Errorf("run: %v", err)
	}
	if err := plugin.Clean(t.Context(), setup, prefix+"/"); err != nil {
		t.Errorf("clean: %v", err)
	}
}

// strict is a sink that fails the test on anything that a user would be warned of.
type strict struct{ t *testing.T }

func (s strict) Failure(phase int, f record.Failure) error {
	s.t.Errorf("phase %d: %+v", phase, f)
	return nil
}

func (s strict) Incident(_ time.Duration, i driver.Incident) error {
	s.t.Errorf("incident: %+v", i)
	return nil
}

func (s strict) Verdict(phase int, v record.Verdict) error {
	if v.Result != record.Held {
		s.t.Errorf("phase %d: %+v", phase, v)
	}
	return nil
}

func (s strict) Finished(f protocol.Finished) error {
	if f.Samples == 0 || len(f.Warnings) > 0 {
		s.t.Errorf("%d samples, warnings: %q", f.Samples, f.Warnings)
	}
	return nil
}

func (strict) Started(time.Time, string) error                   { return nil }
func (strict) PhaseStarted(int, time.Duration) error             { return nil }
func (strict) Offered(int, record.Offered) error                 { return nil }
func (strict) Chunk(sample.Header, []byte) error                 { return nil }
func (strict) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (strict) Progress(int, time.Duration, int64, int64)         {}
