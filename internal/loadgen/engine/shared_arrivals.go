package engine

import (
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

// shareSchedules gives the threads of each pooled group one schedule of arrivals. `loops` has an
// entry for each worker.
func (e *engine) shareSchedules(index int, phase load.Phase, loops []*phaseLoop) {
	for number, m := range e.Load.Members(e.Threads) {
		own, _ := phase.Of(m.Name)
		first := max(m.First, e.own.First)
		local := min(m.First+m.Threads, e.own.First+e.own.Threads) - first
		if !m.Pooled || own.Rate == 0 || local <= 0 {
			continue
		}
		schedule := load.NewSchedule(own, e.Seed^uint64(number)<<32, index, first-m.First, local, m.Threads)
		var token turnToken
		if phase.Failover && phase.UntilRecovered > 0 {
			token = newTurnToken()
		}
		for i, l := range loops[first-e.own.First:][:local] {
			l.arrivals = schedule.Arrivals()
			l.token = token
			l.pooled = token == nil
			l.stays = i == 0
		}
	}
}

// wakeWhenStopped wakes the pooled threads if a phase is stopped early, until `over` is closed. Most
// of them are asleep at any time, and their own checks would cost more CPU time than the load.
func (e *engine) wakeWhenStopped(loops []*phaseLoop, stop *atomic.Bool, over <-chan struct{}) {
	tick := time.NewTicker(naps)
	defer tick.Stop()
	for {
		select {
		case <-over:
			return
		case <-tick.C:
		}
		if !stop.Load() {
			continue
		}
		for i, l := range loops {
			if l.pooled {
				e.workers[i].alarm.wake()
			}
		}
	}
}
