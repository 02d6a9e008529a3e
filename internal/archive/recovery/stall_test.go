package recovery

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestStalls(t *testing.T) {
	const ms = time.Millisecond
	// op returns a sample; its times are in milliseconds.
	op := func(op sample.Op, intended, start, end time.Duration, status sample.Status) sample.Sample {
		return sample.Sample{Op: op, Intended: int64(intended * ms), Start: int64(start * ms), Latency: int64((end - start) * ms), Status: status}
	}
	set := func(start, end time.Duration, status sample.Status) sample.Sample {
		return op(sample.OpSet, start, start, end, status)
	}
	type threads [][]sample.Sample
	for name, c := range map[string]struct {
		undone  time.Duration // the operation begins at 1000
		threads threads
		want    Stall
	}{
		"one thread is blocked":    {3000, threads{{set(1100, 1102, sample.OK), set(2000, 2002, sample.OK)}, {set(1010, 3001, sample.OK)}}, Stall{1991 * ms, false}},
		"timeouts add up":          {13000, threads{{set(1000, 6000, sample.Timeout), set(6000, 11000, sample.Timeout), set(11000, 13005, sample.OK)}}, Stall{12005 * ms, false}},
		"an open loop":             {8000, threads{{set(1000, 6000, sample.Timeout), op(sample.OpSet, 1100, 6000, 8001, sample.OK)}}, Stall{7001 * ms, false}},
		"idle time is no wait":     {20000, threads{{set(1000, 1010, sample.Unavailable), set(9000, 9005, sample.OK)}}, Stall{15 * ms, false}},
		"a rejection is a reply":   {9000, threads{{set(1000, 1010, sample.Conflict), set(1010, 1015, sample.OK)}}, Stall{10 * ms, false}},
		"reads do not count":       {3000, threads{{op(sample.OpGet, 1000, 1000, 2900, sample.OK), set(2900, 2903, sample.OK)}}, Stall{3 * ms, false}},
		"only from the injection":  {2000, threads{{set(0, 900, sample.OK), set(900, 1050, sample.OK)}}, Stall{50 * ms, false}},
		"later waits are ignored":  {2000, threads{{set(1500, 1504, sample.OK), set(2500, 7500, sample.Timeout)}}, Stall{4 * ms, false}},
		"the next write stands in": {1001, threads{{set(1300, 1309, sample.OK)}, {set(1200, 1202, sample.OK)}}, Stall{2 * ms, false}},
		"the wait never ends":      {0, threads{{set(1000, 6000, sample.Timeout)}}, Stall{5000 * ms, true}},
		"no write":                 {2000, threads{{set(0, 5, sample.OK)}}, Stall{}},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := Stalls([]record.Fault{{Injected: 1000 * ms, Undone: c.undone * ms}}, func(take func(int, []sample.Sample)) error {
				for thread, samples := range c.threads {
					for i := range samples { // a wait may span chunks
						take(thread, samples[i:i+1])
					}
				}
				return nil
			})
			if err != nil || got[0] != c.want {
				t.Errorf("got %v, %v; want %v", got, err, c.want)
			}
		})
	}
}
