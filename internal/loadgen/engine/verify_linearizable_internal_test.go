package engine

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/freshness"
	"github.com/benchctl/benchctl/internal/loadgen/verify/ophistory"
	"github.com/benchctl/benchctl/internal/model/load"
)

// A generous time limit keeps the verdicts the same on a busy machine.
func init() { historyWithin = 5 * time.Minute }

// TestHistoriesAllocateNothing records far more operations than the recorder can hold.
func TestHistoriesAllocateNothing(t *testing.T) {
	mixed := &load.Load{
		Name: "test", Version: 1,
		Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1000},
		Values: load.Values{Size: 100},
		Phases: []load.Phase{{Name: "mix", Ops: 1, KeysPerTransaction: 3, Mix: []load.Share{
			{Op: sample.OpGet, Weight: 0.3}, {Op: sample.OpSet, Weight: 0.3},
			{Op: sample.OpReadModifyWrite, Weight: 0.2}, {Op: sample.OpTransaction, Weight: 0.2},
		}}},
	}
	w := &worker{
		operations: load.NewGenerator(mixed, 1, 0, 1, "/t"),
		history:    ophistory.New(1, 1000, keyRoom), freshness: freshness.New(1, 1000, 1000),
	}
	w.operations.StartPhase(0)
	w.freshness.Begin(0, true)
	value := make([]byte, 100)
	var now time.Duration
	if n := testing.AllocsPerRun(10_000, func() {
		op, ok := w.operations.Next()
		if !ok {
			t.Fatal("there is no next operation")
		}
		w.noteRead(value, nil)
		w.noteAnswer(op, sample.OK, now, now+1)
		w.noteFreshness(op, sample.OK, now, now+1)
		now += 2
	}); n > 0 {
		t.Errorf("%v allocations an operation", n)
	}
}
