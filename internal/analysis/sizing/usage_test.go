package sizing

import (
	"context"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/target"
)

type sampledNodes struct {
	targetcheck.Source
	seconds []record.NodeSecond
}

func (s sampledNodes) NodeSeconds(context.Context, int64) ([]record.NodeSecond, error) {
	return s.seconds, nil
}

func (sampledNodes) Phases(context.Context, ...int64) ([]record.Phase, error) {
	return []record.Phase{
		{Name: "stated", Started: 500 * time.Millisecond, Ended: 3500 * time.Millisecond},
		{Name: "doubled", Started: 3500 * time.Millisecond, Ended: 6 * time.Second},
	}, nil
}

func TestTheBusiestNodeOfASizing(t *testing.T) {
	var from sampledNodes
	for node, cpu := range map[string][]float64{"a": {9, 0.25, 0.75, 9, 9}, "b": {9, 0.25, 0.25, 9, 9}, record.ClientNode: {9, 9, 9, 9, 9}} {
		for second, used := range cpu {
			from.seconds = append(from.seconds, record.NodeSecond{Node: node, Second: second, Seconds: 1, CPUSeconds: used, RSSBytes: int64(100 * used)})
		}
	}
	for nodes, want := range map[int]string{2: "0.50, 75 B", 3: ", "} { // the third node was not sampled
		var c Candidate
		run := &targetcheck.Run{Run: &comparison.Run{Run: &record.Run{Nodes: nodes}}, Clients: []target.Clients{{Phase: "stated"}}}
		err := c.noteBusiestNode(t.Context(), from, run)
		got := finding.FormatCores(c.NodeCores) + ", " + finding.FormatMemory(c.NodeMemory)
		if err != nil || got != want {
			t.Errorf("%d nodes: got %q, error %v; want %q", nodes, got, err, want)
		}
	}
}
