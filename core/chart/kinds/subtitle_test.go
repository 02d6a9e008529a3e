package kinds

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/analysis/condition"
)

// plannedSource has one machine, and one plan whose run sets the option sync.
type plannedSource struct{ comparison.Detailed }

func (plannedSource) Experiments(context.Context, ...int64) ([]measured.Experiment, error) {
	return []measured.Experiment{{Plan: []byte(`{"version":1,"runs":[{"store":"etcd","options":{"sync":"false"}}]}`)}}, nil
}

func (plannedSource) Environments(context.Context, ...int64) ([]measured.Environment, error) {
	return []measured.Environment{{ID: 7, CPU: "Acme", Cores: 8}}, nil
}

func TestConditionsNameVersionOptionsAndHardware(t *testing.T) {
	l := comparisontest.Workload(t, []record{{
		Run: 1, Store: "etcd", StoreVersion: "etcd 3.7.4", Nodes: 1, Threads: 1, Phase: "set", Op: "set", Ops: 10, Throughput: 10,
		Options: map[string]string{"sync": "false", "quota": "8"}, Durability: "memory",
	}})
	l.Runs[0].Environment, l.Runs[0].Position = 7, 0
	if err := condition.Read(t.Context(), plannedSource{}, l); err != nil {
		t.Fatal(err)
	}
	var f chart.Figure
	describe(&f, l, nil)
	for _, want := range []string{"etcd 3.7.4 with sync=false, no fsync per write", "8 cores"} {
		if !strings.Contains(strings.Join(f.Conditions, " "), want) {
			t.Errorf("got %q, want %q", f.Conditions, want)
		}
	}
}
