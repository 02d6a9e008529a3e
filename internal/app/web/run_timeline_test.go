package web

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// In a finished run's timeline, rates are computed over the time that phases covered.
// Per-second resource usage is repeated in sub-second columns, and unknown values are
// null.
func TestRunTimeline(t *testing.T) {
	columns := func(ops ...int) []comparison.Tally {
		tallies := make([]comparison.Tally, len(ops))
		for i, n := range ops {
			for range n {
				tallies[i].Latency.Add(int64(2 * time.Millisecond))
			}
			tallies[i].Errors = int64(n / 10)
		}
		return tallies
	}
	phases := []record.Phase{{Name: "warm-up", Begun: true, Ended: 500 * time.Millisecond}, {Name: "load", Begun: true, Started: 750 * time.Millisecond, Ended: 1500 * time.Millisecond}, {Name: "never"}}
	c := &comparison.Course{
		Width: 500 * time.Millisecond, Columns: 4, Phases: phases,
		Parts:  []comparison.CoursePart{{Part: comparison.Part{Phase: "warm-up", Op: "get"}, Columns: columns(50, 0, 0, 0)}, {Part: comparison.Part{Phase: "load", Op: "get"}, Columns: columns(0, 10, 200, 0)}},
		Nodes:  []record.NodeSecond{{Node: "client", Seconds: 1, CPUSeconds: 0.25}, {Node: "node-1", Second: 1, Seconds: 0.5, CPUSeconds: 0.5, RSSBytes: 5 << 20, WrittenBytes: new(int64(1 << 20))}},
		Events: []record.Event{{At: -time.Second, Kind: "node-ready", Node: "node-1"}, {At: time.Second, Kind: "node-killed", Node: "node-1"}},
	}
	faults := []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Injected: time.Second, Lifted: 1125 * time.Millisecond, Undone: 1250 * time.Millisecond}, {Phase: "load", Action: "pause", Injected: time.Second}}
	got, err := json.Marshal(timelineOf(c, faults))
	if err != nil {
		t.Fatal(err)
	}
	var h stats.Histogram
	h.Add(int64(2 * time.Millisecond))
	ms, _ := json.Marshal(curve{float64(h.Percentile(50)) / 1e6}) // rounded to a histogram bucket
	at := string(ms[1 : len(ms)-1])
	want := `{"width":0.5,"load":[{"op":"get","ops":[100,40,400,null],"p50":[` + at + `,` + at + `,` + at + `,null],"p99":[null,null,` + at + `,null]}],"errors":[10,4,40,null],` +
		`"nodes":[{"name":"node-1","cpu":[null,null,1,1],"memory":[null,null,5,5],"written":[null,null,2,2]},{"name":"client","cpu":[0.25,0.25,null,null],"memory":[0,0,null,null],"written":[null,null,null,null]}],` +
		`"phases":[{"name":"warm-up","at":0,"to":0.5},{"name":"load","at":0.75,"to":1.5}],` +
		`"faults":[{"name":"kill:leader, 125 ms","at":1,"to":1.25,"undone":1.125},{"name":"pause","at":1,"to":1.5}],"events":[{"name":"node-killed node-1","at":1}]}`
	if string(got) != want {
		t.Errorf("\n%s\nwant\n%s", got, want)
	}
}
