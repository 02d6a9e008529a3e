package engine_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/plugins/memory"
)

// pairedRun starts a paired run of creates and then deletes. It returns two functions: the
// first gives the run a turn, and the second waits for the run to end.
func pairedRun(ctx context.Context, t *testing.T, threads int, ops int64, into *sink) (turn func(protocol.Turn) protocol.TurnResult, wait func() error) {
	t.Helper()
	plugin := drivertest.Serve(t, memory.Driver())
	request := verifiedRun(t, inOrder(ops, sample.OpCreate, sample.OpDelete), threads)
	request.Setup.Paired = true
	done := make(chan error, 1)
	go func() { done <- plugin.Run(ctx, request, into) }()
	return func(turn protocol.Turn) protocol.TurnResult {
		t.Helper()
		result, err := plugin.Turn(t.Context(), turn)
		if err != nil {
			t.Fatal(err)
		}
		return result
	}, func() error { return <-done }
}

func TestSlicesExecuteEveryOperationOnceAndCountOnlyTheirOwnTime(t *testing.T) {
	const threads, ops = 3, 5
	var s sink
	turn, wait := pairedRun(t.Context(), t, threads, ops, &s)
	var inTurns time.Duration
	timed := func(slice time.Duration) protocol.TurnResult {
		time.Sleep(5 * time.Millisecond) // another run's turn
		began := time.Now()
		result := turn(protocol.Turn{Slice: slice})
		if inTurns += time.Since(began); result.At > inTurns {
			t.Errorf("the run's clock shows %v after turns of %v", result.At, inTurns)
		}
		return result
	}
	timed(0) // opens the sessions
	for phase := range 2 {
		// Even in the shortest possible slice, every thread executes one operation.
		for slice := 1; slice <= ops; slice++ {
			if got := timed(1); got.Ops != threads || got.More != (slice < ops) {
				t.Fatalf("phase %d, slice %d: %+v", phase, slice, got)
			}
		}
		if got := timed(0); got.Ops != 0 || got.More || got.Finished {
			t.Fatalf("verification of phase %d: %+v", phase, got)
		}
	}
	if got := timed(0); !got.Finished {
		t.Fatalf("last turn: %+v", got)
	}
	if err := wait(); err != nil {
		t.Fatal(err)
	}
	if v := s.verdicts[0]["read-back"]; v.Result != record.Held || v.Checked < threads*ops {
		t.Errorf("read-back: %+v", v)
	}
}

func TestAPairedRunEndsAPhaseOnRequestAndStopsBetweenSlices(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var s sink
	turn, wait := pairedRun(ctx, t, 1, 100, &s)
	turn(protocol.Turn{})
	turn(protocol.Turn{Slice: 1})
	turn(protocol.Turn{Slice: 1})
	if got := turn(protocol.Turn{Last: true}); got.Ops != 0 || got.More {
		t.Fatalf("empty last slice: %+v", got)
	}
	turn(protocol.Turn{})
	if got := turn(protocol.Turn{Slice: 1}); !got.More {
		t.Fatalf("first slice of the second phase: %+v", got)
	}
	stop()
	if err := wait(); !errors.Is(err, context.Canceled) || s.samples != 3 {
		t.Errorf("got %d samples and %v, want 3 and a cancelled run", s.samples, err)
	}
}
