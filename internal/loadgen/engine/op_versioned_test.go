package engine

import (
	"context"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/verify/journal"
	"github.com/benchctl/benchctl/internal/model/load"
)

// accepting acknowledges every request without allocating.
type accepting struct{ driver.Session }

func (accepting) CreateVersioned(context.Context, []byte, []byte) (int64, error) { return 1, nil }
func (accepting) Update(context.Context, []byte, []byte, int64) (int64, error)   { return 1, nil }
func (accepting) DeleteVersion(context.Context, []byte, int64) (int64, error)    { return 0, nil }
func (accepting) Multi(context.Context, []driver.Step) error                     { return nil }

func (accepting) CreateLeased(context.Context, []byte, []byte, time.Duration) (int64, error) {
	return 1, nil
}

func (accepting) Range(context.Context, []byte, int, int, func(key, value []byte)) (int, error) {
	return 0, nil
}

func TestProductionOperationsAllocateNothing(t *testing.T) {
	phase := load.Phase{Ops: 1, KeysPerTransaction: 4}
	for _, op := range []sample.Op{sample.OpRange, sample.OpUpdate, sample.OpConditionalDelete, sample.OpCreateLeased, sample.OpMulti} {
		phase.Mix = append(phase.Mix, load.Share{Op: op, Weight: 0.2})
	}
	l := &load.Load{Keys: load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 100}, Values: load.Values{Size: 100}, Phases: []load.Phase{phase}}
	w := &worker{
		able: abilitiesOf(accepting{}), operations: load.NewGenerator(l, 1, 0, 2, "/t"), acks: newAcks(1, minAcks),
		versions: &versions{make([]atomic.Int64, 10), make([]atomic.Int64, 10)},
		journal:  journal.New(journal.Run{Load: l, Threads: 2, Limits: journal.DefaultLimits}),
	}
	w.operations.StartPhase(0)
	w.journal.Begin(0)
	ctx := t.Context()
	if n := testing.AllocsPerRun(10, func() {
		for range 200 {
			op, _ := w.operations.Next()
			if err := w.call(ctx, op); err != nil {
				t.Fatal(err)
			}
			w.account(op, sample.OK, 1, 2)
			w.note(op, sample.OK, 1, 1, 2)
		}
	}); n > 0 {
		t.Errorf("%v allocations in 200 operations", n)
	}
}
