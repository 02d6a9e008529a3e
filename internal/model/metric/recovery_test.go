package metric

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestRecoveryWaitsForWritesAndThroughput(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		stored record.Recovery
		want   time.Duration // 0 means no recovery
	}{
		"throughput returns last":      {record.Recovery{Outage: 1270 * ms, FirstAck: new(1280 * ms), Recovered: new(5000 * ms)}, 5000 * ms},
		"reads keep the throughput up": {record.Recovery{Outage: 1270 * ms, FirstAck: new(1280 * ms), Recovered: new(30 * ms)}, 1280 * ms},
		"the outage begins late":       {record.Recovery{Outage: 1270 * ms, FirstAck: new(ms), Recovered: new(30 * ms)}, 1270 * ms},
		"writes are merely rare":       {record.Recovery{Outage: 3 * ms, FirstAck: new(900 * ms), Recovered: new(10 * ms)}, 10 * ms},
		"writes never resume":          {record.Recovery{Outage: 9000 * ms, Recovered: new(30 * ms)}, 0},
		"throughput never returns":     {record.Recovery{Outage: 1270 * ms, FirstAck: new(1280 * ms)}, 0},
	} {
		got, over := Recovery(record.Fault{Recovery: &c.stored})
		if got != float64(c.want) || over != (c.want > 0) {
			t.Errorf("%s: %v, %t; want %v", name, time.Duration(got), over, c.want)
		}
	}
}
