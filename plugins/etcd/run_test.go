package etcd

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

// outcome is a protocol.Sink that keeps a run's verdicts, failures and warnings.
type outcome struct {
	version  string
	verdicts map[string]record.Verdict // the last verdict for each property
	failures []record.Failure
	warnings []string
}

func (o *outcome) Started(_ time.Time, version string) error { o.version = version; return nil }
func (o *outcome) Finished(f protocol.Finished) error        { o.warnings = f.Warnings; return nil }

func (o *outcome) Verdict(_ int, v record.Verdict) error {
	if last, ok := o.verdicts[v.Property]; !ok || last.Result == record.Held {
		o.verdicts[v.Property] = v
	}
	return nil
}

func (o *outcome) Failure(_ int, f record.Failure) error {
	o.failures = append(o.failures, f)
	return nil
}

func (*outcome) PhaseStarted(int, time.Duration) error             { return nil }
func (*outcome) Chunk(sample.Header, []byte) error                 { return nil }
func (*outcome) Offered(int, record.Offered) error                 { return nil }
func (*outcome) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (*outcome) Progress(int, time.Duration, int64, int64)         {}
func (*outcome) Incident(time.Duration, driver.Incident) error     { return nil }

// run executes phases on a few shared keys through the engine, below prefix. It fails the
// test if an operation fails or a property does not hold.
func run(t *testing.T, setup driver.Setup, prefix string, threads, keys int, phases ...load.Phase) *outcome {
	t.Helper()
	o := &outcome{verdicts: map[string]record.Verdict{}}
	err := drivertest.Serve(t, Driver()).Run(t.Context(), protocol.RunRequest{
		Setup: setup, Threads: threads, Seed: 1, KeyPrefix: prefix, SpillDir: t.TempDir(), StartTimeout: time.Minute, Verify: load.VerifyReadBack,
		Load: &load.Load{
			Name: "test", Version: 1, Values: load.Values{Size: 16}, Phases: phases,
			Keys: load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: keys},
		},
	}, o)
	if err != nil || len(o.failures) > 0 {
		t.Fatalf("run: %v, failed operations: %+v", err, o.failures)
	}
	for _, v := range o.verdicts {
		if v.Result != record.Held {
			t.Errorf("%+v", v)
		}
	}
	return o
}

func only(op sample.Op) []load.Share { return []load.Share{{Op: op, Weight: 1}} }
