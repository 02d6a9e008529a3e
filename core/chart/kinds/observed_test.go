package kinds

import (
	"context"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/condition"
)

func TestTrendHoldsForEveryLine(t *testing.T) {
	for name, c := range map[string]struct {
		lines [][]float64
		want  string
	}{
		"rising":      {[][]float64{{10, 15, 20}, {10, 20, 45}}, "x rises 2–4.5×"},
		"falling":     {[][]float64{{30, 20, 10}}, "x falls 3×"},
		"opposite":    {[][]float64{{10, 15, 20}, {20, 15, 10}}, ""},
		"peak":        {[][]float64{{10, 50, 20}}, ""},
		"flat":        {[][]float64{{100, 101, 102}}, ""},
		"missing end": {[][]float64{{0, 15, 20}}, ""},
	} {
		lines := make(chart.Estimates, len(c.lines))
		for i, line := range c.lines {
			for _, x := range line {
				lines[i] = append(lines[i], stats.Estimate{Value: x, Low: x, High: x, N: min(int(x), 1)})
			}
		}
		if trend, found := trendIn("x", lines, 3); found != (c.want != "") || found && trend.String() != c.want {
			t.Errorf("%s: %v, %t", name, trend, found)
		}
	}
}

func TestEachPictureHasItsOwnFinding(t *testing.T) {
	titles := map[string]bool{}
	f := figureOf(t, "sweep", records())
	for _, p := range f.Pictures() {
		titles[p.Title] = true
	}
	if n := len(f.Pictures()); n < 2 || len(titles) != n {
		t.Errorf("%d pictures have the titles %v", n, titles)
	}
	f.Title = "Mine"
	if got := f.Pictures()[1].Title; !strings.HasPrefix(got, "Mine") {
		t.Errorf("a replaced title became %q", got)
	}
}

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
	if got, want := figure("", "", l).Conditions[0], "etcd 3.7.4 with sync=false, no fsync per write · Acme, 8 cores"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
