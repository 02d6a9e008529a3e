package tables

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestFormerNamedHardwareIsRecognized(t *testing.T) {
	for _, c := range []struct {
		command, disk, fsync string
		want                 bool
	}{
		{"benchctl run --hardware cloud", "", "1.4ms", true},
		{"benchctl run --hardware cloud", "1.4ms", "", false},
		{"benchctl run --fsync 1.4ms", "", "1.4ms", false},
	} {
		compared, err := reader.Of(comparisontest.Measured(t, []comparisontest.Record{
			{Run: 1, Experiment: 1, Store: "etcd", Nodes: 1, Threads: 1, Disk: c.disk, Fsync: c.fsync, Phase: "set", Op: "set", Ops: 100, Throughput: 100},
		}))
		if err != nil {
			t.Fatal(err)
		}
		if got := UsedFormerHardware(concluded.Of(compared), []record.Experiment{{ID: 1, Command: c.command}}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}
