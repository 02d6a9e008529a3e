package gate_test

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestWorstBuildRegression(t *testing.T) {
	type change func(r *comparisontest.Record, candidate bool)
	ofCandidate := func(apply func(r *comparisontest.Record)) change {
		return func(r *comparisontest.Record, candidate bool) {
			if candidate {
				apply(r)
			}
		}
	}
	onePath := func(differ func(r *comparisontest.Record)) change {
		return func(r *comparisontest.Record, candidate bool) {
			r.Options["binary"] = "/opt/etcd"
			ofCandidate(differ)(r, candidate)
		}
	}
	for name, c := range map[string]struct {
		change change
		want   string
	}{
		"two binaries":     {func(*comparisontest.Record, bool) {}, "set p50"},
		"no regression":    {func(r *comparisontest.Record, _ bool) { r.P50 = time.Millisecond }, ""},
		"one binary":       {onePath(func(*comparisontest.Record) {}), ""},
		"upgraded":         {onePath(func(r *comparisontest.Record) { r.StoreVersion = "etcd 3.5.16" }), "set p50"},
		"rebuilt":          {onePath(func(r *comparisontest.Record) { r.Labels["commit"] = "abc1234" }), "set p50"},
		"newer plugin":     {ofCandidate(func(r *comparisontest.Record) { r.Options["new"] = "default" }), "set p50"},
		"another option":   {ofCandidate(func(r *comparisontest.Record) { r.Options["tls"] = "true" }), ""},
		"another flag":     {ofCandidate(func(r *comparisontest.Record) { r.Options["flag.x"] = "1" }), ""},
		"no binary option": {func(r *comparisontest.Record, _ bool) { r.Options, r.StoreVersion = nil, r.Labels["side"] }, ""},
		"existing cluster": {func(r *comparisontest.Record, _ bool) { r.Endpoints = []string{r.Labels["side"] + ":2379"} }, ""},
		"one op in phases": {func(r *comparisontest.Record, _ bool) { r.Phase, r.Op = r.Op+"-phase", "put" }, "set-phase p50"},
	} {
		t.Run(name, func(t *testing.T) {
			var records []comparisontest.Record
			for run := range 24 {
				side, repeat := run%2, run/2
				for i, op := range []string{"get", "set", "delete"} {
					slowdown := []int{3, 9, 1}[i]
					r := comparisontest.Record{
						Run: int64(run + 1), Experiment: 1, Position: run, Repeat: repeat, Store: "etcd", StoreVersion: "etcd 3.5.15", Nodes: 1, Threads: 1,
						Labels: map[string]string{"side": []string{"a", "b"}[side]}, Options: map[string]string{"binary": []string{"/old", "/new"}[side], "tls": "false"},
						Phase: "mix", Op: op, Ops: 10000, Throughput: 1000, P50: time.Duration(1+side*(slowdown-1))*time.Millisecond + time.Duration(run*run)*100,
					}
					c.change(&r, side == 1)
					records = append(records, r)
				}
			}
			threshold, err := difference.ParseThreshold("p50>+50%")
			if err != nil {
				t.Fatal(err)
			}
			criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
			all, err := criteria.Split(comparisontest.Compare(t, records).Comparison, []string{"label.side"}, "a")
			if err != nil {
				t.Fatal(err)
			}
			g := gate.Of(criteria, all)
			if regressed := len(g.With(gate.Regressed)) > 0; regressed == (name == "no regression") {
				t.Fatalf("regressed: %v; not judged: %q", regressed, g.Unjudged)
			}
			got := ""
			if r := g.WorstBuildRegression(); r != nil {
				if got = r.Metric.String(); r.Good.Labels["side"] != "a" || r.Bad.Labels["side"] != "b" {
					t.Errorf("the good run is %d and the bad run %d", r.Good.ID, r.Bad.ID)
				}
			}
			if got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}
