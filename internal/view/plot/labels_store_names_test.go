package plot

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestDrawnWordingsNameStoresLikeTheirFullTexts(t *testing.T) {
	c := comparisontest.Compare(t, []comparisontest.Record{
		{Run: 1, Store: "zookeeper", Nodes: 1, Threads: 1, Phase: "p", Op: "set", Ops: 1000, Throughput: 1000},
	})
	f := chart.Figure{Wordings: map[string]string{"no value for zookeeper": "No value for zookeeper."}}
	got := withNames(f, c.Workloads[0].Runs).Wordings
	if got["no value for ZooKeeper"] != "No value for ZooKeeper." {
		t.Errorf("the wordings are %q", got)
	}
}
