package engine

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestOnlyAFailedWriteMayArriveOutOfOrder(t *testing.T) {
	values := load.NewGenerator(&load.Load{Values: load.Values{Size: 8}}, 1, 0, 1, "/b")
	written := newAcks(1, minAcks)
	written.put(0, noTimes)
	written.put(1, writeTimes{Acknowledged: 10})
	written.put(2, writeTimes{Acknowledged: 20})
	for events, violated := range map[[2]int64]bool{{1, 2}: false, {2, 0}: false, {2, 1}: true, {0, 0}: true} {
		w := &watcher{engine: &engine{acks: []*acks{written}}, audience: &audience{}, last: map[string]stamp{}}
		for _, write := range events {
			w.take(driver.WatchEvent{Key: "k", Value: values.ValueOf(0, write)}, 0)
		}
		if (w.disorder != "") != violated {
			t.Errorf("writes %v: %q", events, w.disorder)
		}
	}
}
