package engine

import (
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestStageBeginsAtTheCommonStartAndReportsLateness(t *testing.T) {
	const start = 50 * time.Millisecond
	for _, late := range []time.Duration{0, 7 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			e := &engine{zero: time.Now(), began: start}
			e.Lead = NewLead(1)
			sleepUntil := func(at time.Duration) { time.Sleep(at + late - time.Since(e.zero)) }
			over := e.onTheMoment(t.Context(), 0, new(atomic.Bool), sleepUntil)
			began := time.Since(e.zero)
			over(time.Second, false)
			reported := <-e.Lead.stages[0].ended
			if began != start+late || reported.Began != began {
				t.Errorf("began at %v and reported %v, want %v", began, reported.Began, start+late)
			}
		})
	}
}
