package executor

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

// The wall clock is stepped after the plugin reads the run start and before benchctl
// receives it.
func TestWallClockStepDoesNotShiftRunTimes(t *testing.T) {
	for name, c := range map[string]struct {
		set, early time.Duration
	}{
		"not set":             {0, 0},
		"not set, heard late": {0, 300 * time.Millisecond},
		"an hour on":          {time.Hour, 0},
		"an hour back":        {-time.Hour, 0},
		"a second back":       {-time.Second, 0},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t)
				var sampled, began time.Duration
				w.Sample = func(ctx context.Context, zero time.Time, _ Cluster, _ host.Host, _ []int, _ func(record.NodeSecond)) {
					sampled = time.Since(zero)
					<-ctx.Done()
				}
				w.load = func(_ context.Context, r protocol.RunRequest, sink protocol.Sink) error {
					time.Sleep(time.Second) // simulate opening sessions
					began = c.early
					zero := time.Now().Round(0).Add(-c.set) // the protocol drops the monotonic reading
					time.Sleep(c.early)
					err := sink.Started(zero, "")
					time.Sleep(2 * time.Second)
					w.clusters[0].lose("node-2")
					for phase := range r.Load.Stages() {
						err = errors.Join(err, sink.PhaseStarted(phase, 0), sink.PhaseEnded(phase, time.Second, 10, 0))
					}
					return err
				}
				if _, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil {
					t.Fatal(err)
				}
				if sampled != began {
					t.Errorf("processes are sampled from %v on, want %v", sampled, began)
				}
				for _, e := range w.runs[0].events {
					if e.Kind == "node-exited" && e.At != began+2*time.Second {
						t.Errorf("a node was lost at %v, want %v", e.At, began+2*time.Second)
					}
				}
			})
		})
	}
}

func TestWrittenBytesAreReportedOnlyWhenAccurate(t *testing.T) {
	for _, folds := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			w.foldsWrites = folds
			w.Sample = func(_ context.Context, _ time.Time, _ Cluster, _ host.Host, _ []int, report func(record.NodeSecond)) {
				report(record.NodeSecond{Node: "node-1", WrittenBytes: new(int64(1 << 30)), HandedBytes: new(int64(200))})
			}
			if _, err := w.Execute(t.Context(), plantest.Plan(t, plantest.Repeated(1))); err != nil {
				t.Fatal(err)
			}
			s := w.runs[0].seconds[0]
			if (s.WrittenBytes == nil) != folds || s.HandedBytes == nil || *s.HandedBytes != 200 {
				t.Errorf("writes are folded: %v; archived %+v", folds, s)
			}
		})
	}
}
