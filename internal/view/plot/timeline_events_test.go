package plot

import (
	"fmt"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
)

// TestSimultaneousEventsAreMerged simulates a leader's death. Session events are
// consequences of the death and are listed after it, even though they were recorded first.
func TestSimultaneousEventsAreMerged(t *testing.T) {
	event := func(ms int, kind, node string) record.Event {
		return record.Event{At: time.Duration(ms) * time.Millisecond, Kind: kind, Node: node}
	}
	runTimeline := &comparison.Course{Width: time.Second, Columns: 10, Events: []record.Event{
		event(-5, "node-ready", "node-3"),
		event(2905, "session-lost", "127.0.0.1:30996"), event(2906, "session-lost", "127.0.0.1:30996"),
		event(2909, "node-exited", "node-3"), event(2910, "session-resumed", "127.0.0.1:23427"),
		event(7000, "session-lost", "127.0.0.1:23427"), event(9000, "no-node-cpu", ""), event(9000, "reads-checked", ""),
	}}
	rules, said, more := timed{runTimeline: runTimeline}.events()
	if got, want := fmt.Sprint(rules.X), "[{2.909e+09 node-3 exited} {7e+09 1 session lost}]"; got != want {
		t.Errorf("marked are %s, want %s", got, want)
	}
	if got, want := fmt.Sprint(said), "[node-3 exited at 2.909 s 2 sessions lost, 1 resumed at 2.905 s 1 session lost at 7.000 s]"; got != want || more != 0 {
		t.Errorf("said is %s, and %d more; want %s", got, more, want)
	}
}

func TestAFaultAndItsNodesEventHaveOneMarker(t *testing.T) {
	killed := func(at time.Duration, node string) record.Event {
		return record.Event{At: at, Kind: "node-killed", Node: node}
	}
	events := []record.Event{killed(2500*time.Millisecond, "node-2"), killed(3*time.Second, "node-1"), killed(8*time.Second, "node-2")}
	fault := record.Fault{Action: "kill", Nodes: []string{"node-2"}, Injected: 2 * time.Second, Undone: 5 * time.Second}
	rules, said, _ := timed{runTimeline: &comparison.Course{Width: time.Second, Columns: 10, Events: events}, faults: []record.Fault{fault}}.events()
	want := "[{2e+09 node-2 killed} {3e+09 node-1 killed} {5e+09 node-2 back} {8e+09 node-2 killed}]"
	if got := fmt.Sprint(rules.X); got != want || len(said) != len(rules.X) {
		t.Errorf("marked are %s, and said is %q; want %s", got, said, want)
	}
}
