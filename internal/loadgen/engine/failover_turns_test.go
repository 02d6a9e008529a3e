package engine

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

func TestTakingTurnsAllocatesNothing(t *testing.T) {
	phase := load.Phase{Rate: 1000, UntilRecovered: time.Hour, Failover: true}
	l := &phaseLoop{token: newTurnToken(), arrivals: load.NewSchedule(phase, 1, 0, 0, 1, 1).Arrivals()}
	l.stop = new(atomic.Bool)
	w := &worker{zero: time.Now().Add(-time.Minute), backlog: newBacklog(phase, "", l)}
	ctx := t.Context()
	allocations := testing.AllocsPerRun(100, func() {
		if _, ok := w.takeArrival(ctx, l, 0); !ok {
			t.Fatal("no arrival is due")
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations for each arrival", allocations)
	}
}
