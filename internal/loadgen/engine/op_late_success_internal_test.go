package engine

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestOverdue(t *testing.T) {
	for name, c := range map[string]struct {
		op                   sample.Op
		timeout, took, holds time.Duration
		bulk, want           bool
	}{
		"at the timeout":           {op: sample.OpSet, timeout: time.Second, took: time.Second},
		"after the timeout":        {op: sample.OpSet, timeout: time.Second, took: time.Second + 1, want: true},
		"a step of a recipe":       {op: sample.OpCompareAndSet, timeout: time.Second, took: 2 * time.Second, want: true},
		"a wait for a lock":        {op: sample.OpLock, timeout: time.Second, took: 12 * time.Second},
		"too long a wait":          {op: sample.OpLock, timeout: time.Second, took: 13 * time.Second, want: true},
		"a wait for the holds":     {op: sample.OpLock, timeout: time.Second, took: 102 * time.Second, holds: 90 * time.Second},
		"beyond the holds":         {op: sample.OpLock, timeout: time.Second, took: 103 * time.Second, holds: 90 * time.Second, want: true},
		"a barrier has no holds":   {op: sample.OpBarrierEnter, timeout: time.Second, took: 13 * time.Second, holds: time.Minute, want: true},
		"a bulk fill with retries": {op: sample.OpCreate, timeout: time.Second, took: 2 * time.Second, bulk: true},
		"no timeout":               {op: sample.OpSet, took: time.Hour},
	} {
		w := &worker{phase: load.Phase{Bulk: c.bulk}, meeting: &meeting{holds: c.holds}}
		w.setup.Timeout = c.timeout
		if got := w.overdue(c.op, c.took); got != c.want {
			t.Errorf("%s: overdue is %v", name, got)
		}
	}
}

func TestOverdueOperationAllocatesNothing(t *testing.T) {
	w := &worker{samples: newRing(1)}
	w.setup.Timeout = time.Second
	ctx := t.Context()
	if n := testing.AllocsPerRun(10, func() { w.record(ctx, sample.OpSet, 0, 0, 2*time.Second, nil) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
	if f := w.failed.of(sample.OpSet, sample.Timeout); f == nil || w.worked != 0 {
		t.Errorf("failures %+v, successes %b", w.failed, w.worked)
	}
}
