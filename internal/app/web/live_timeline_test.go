package web

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Unknown values are null, load generators come last, and faults and events share the clock of the load.
func TestLiveTimeline(t *testing.T) {
	nodes := map[string][]record.NodeSecond{
		"client": {{Seconds: 1, CPUSeconds: 0.25}},
		"node-1": {{Second: 1, Seconds: 0.5, CPUSeconds: 0.5, RSSBytes: 5 << 20, WrittenBytes: new(int64(1 << 20))}, {Second: 2, Seconds: 1}},
	}
	phases := []record.Phase{{Name: "warm-up", Begun: true, Ended: time.Second / 2}, {Name: "load", Begun: true, Started: time.Second}, {Name: "never"}}
	events := []record.Event{{At: -time.Second, Kind: "node-ready", Node: "node-1"}, {At: 2 * time.Second, Kind: "node-killed", Node: "node-1"}}
	faults := []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Injected: 1500 * time.Millisecond, Undone: 3 * time.Second}}
	got, err := json.Marshal(timelineData{Width: 1, Nodes: usedByAll(nodes, 1, 2), Phases: phaseMarks(phases), Events: eventMarks(events, faults)})
	if err != nil {
		t.Fatal(err)
	}
	want := `{"width":1,"ops":[],"errors":[],"p50":[],"p99":[],` +
		`"nodes":[{"name":"node-1","cpu":[null,1],"memory":[null,5],"written":[null,2]},{"name":"client","cpu":[0.25,null],"memory":[0,null],"written":[null,null]}],` +
		`"phases":[{"name":"warm-up","at":0,"to":0.5},{"name":"load","at":1}],` +
		`"events":[{"name":"kill:leader","at":1.5,"fault":true},{"name":"node-killed node-1","at":2}]}`
	if string(got) != want {
		t.Errorf("\n%s\nwant\n%s", got, want)
	}
}
