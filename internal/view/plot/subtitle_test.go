package plot

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// plannedSource has one machine, and one plan whose run sets the option sync.
type plannedSource struct{ sizing.Detailed }

func (plannedSource) Experiments(context.Context, ...int64) ([]record.Experiment, error) {
	return []record.Experiment{{Plan: []byte(`{"version":1,"runs":[{"store":"etcd","options":{"sync":"false"}}]}`)}}, nil
}

func (plannedSource) Environments(context.Context, ...int64) ([]record.Environment, error) {
	return []record.Environment{{ID: 7, CPU: "Acme", Cores: 8}}, nil
}

func TestConditionsNameVersionOptionsAndHardware(t *testing.T) {
	w := comparisontest.Workload(t, []testRecord{{
		Run: 1, Store: "etcd", StoreVersion: "etcd 3.7.4", Nodes: 1, Threads: 1, Phase: "set", Op: "set", Ops: 10, Throughput: 10,
		Options: map[string]string{"sync": "false", "quota": "8"}, Durability: "memory",
	}})
	w.Runs[0].Environment, w.Runs[0].Position = 7, 0
	if err := condition.Read(t.Context(), plannedSource{}, w); err != nil {
		t.Fatal(err)
	}
	var f chart.Figure
	describe(&f, w)
	got := strings.Join(append(f.Essentials, f.Conditions...), " ")
	for _, want := range []string{"etcd 3.7.4", "etcd with sync=false, no fsync per write", "8 cores"} {
		if strings.Count(got, want) != 1 {
			t.Errorf("got %q, want %q once", got, want)
		}
	}
}
