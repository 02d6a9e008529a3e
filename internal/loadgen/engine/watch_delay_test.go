package engine

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

func TestWatchDelayCountsFromTheIntendedStart(t *testing.T) {
	write := writeTimes{Intended: 100, Acknowledged: 400}
	for name, c := range map[string]struct{ event, delay, service time.Duration }{
		"after the acknowledgement":  {450, 350, 50},
		"before the acknowledgement": {380, 280, 0},
		"on a clock that is behind":  {90, 0, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w := &watcher{engine: &engine{}, samples: newRing(1)}
			w.record(write, c.event, sample.OK)
			var taken [1]sample.Sample
			w.samples.take(taken[:])
			if s := taken[0]; s.End() != int64(c.event) || s.End()-s.Intended != int64(c.delay) || s.Latency != int64(c.service) {
				t.Errorf("got %+v, want a delay of %v and a service time of %v", s, c.delay, c.service)
			}
		})
	}
}
