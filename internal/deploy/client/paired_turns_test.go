package client

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

func TestTheWatchdogCountsOnlyTheTimeOfTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var turns protocol.Stopwatch
		expired := make(chan time.Duration, 1)
		w := &watchdog{clock: turns.Elapsed, expire: func() { expired <- turns.Elapsed() }}
		w.reset(time.Second)
		defer w.stop()
		turns.StopAt(300 * time.Millisecond)
		time.Sleep(time.Minute)
		turns.Start()
		if at := <-expired; at != time.Second {
			t.Errorf("expired after turns of %v, want 1s", at)
		}
	})
}
