package metric

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestLeaderChangesComeFromUnaffectedNodes(t *testing.T) {
	readings := []record.ServerPhase{{Phase: "p", Node: "a", Value: 1}, {Phase: "p", Node: "b"}}
	for name, c := range map[string]struct {
		action  string
		nodes   []string
		losses  []record.ServerLoss
		changes int
		known   bool
	}{
		"a follower returns":   {"kill", []string{"a"}, []record.ServerLoss{{Phase: "p", Restarted: true}}, 0, true},
		"the leader is paused": {"pause", []string{"b"}, nil, 1, true},
		"maintenance":          {"defragment", []string{"a", "b"}, nil, 1, true},
		"no witness":           {"kill", []string{"a", "b"}, nil, 0, false},
		"a failed scrape":      {"pause", []string{"a"}, []record.ServerLoss{{Phase: "p"}}, 0, false},
	} {
		faults := []record.Fault{{Phase: "p", Action: c.action, Nodes: c.nodes}}
		changes, known := CountLeaderChanges(record.ServerReadings{Phases: readings, Losses: c.losses}, faults, "p")
		if changes != c.changes || known != c.known {
			t.Errorf("%s: %d changes, known: %v", name, changes, known)
		}
	}
	if _, known := CountLeaderChanges(record.ServerReadings{}, nil, "p"); known {
		t.Error("a store without the metric has a count")
	}
}
