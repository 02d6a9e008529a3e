package reportcmd

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestANarrowRunListKeepsWhatTellsRunsApart(t *testing.T) {
	before := record.Line{
		ID: 1, Experiment: 4, Store: "etcd", Nodes: 1, Threads: 10, Workload: "cache", WorkloadVersion: 1, State: record.Complete,
		StartedAt: time.Date(2027, 1, 2, 20, 7, 0, 0, time.UTC), Throughput: 4969, Params: map[string]string{"keys": "10"},
		Labels: map[string]string{"config": "before"}, Options: map[string]string{"election": "1s"},
	}
	after := before
	after.Experiment = 5
	after.WorkloadVersion = 2
	after.Params = map[string]string{"keys": "20"}
	after.Labels = map[string]string{"config": "after"}
	after.Options = map[string]string{"election": "1s", "batch": "1"}
	imported := record.Line{ID: 3, Store: "etcd", Nodes: 1, Threads: 10, Workload: "cache", State: record.Complete, Origin: "imported"}
	var got []string
	for _, column := range NarrowRunTable([]record.Line{before, after, imported}, cmdenv.UsualWidth).Columns {
		got = append(got, column.Name)
	}
	want := []string{"run", "started", "store", "workload", "ops/s", "origin", "batch", "label.config"}
	if !slices.Equal(got, want) {
		t.Errorf("the columns are %q, want %q", got, want)
	}
}
