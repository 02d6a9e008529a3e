package comparison_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

const loadParams = `name: w
version: 1
summary: s
source: s
params:
  cluster: {default: small, help: h, scale: nodes, presets: {small: {nodes: 50, rate: 5}, large: {nodes: 1000, rate: 900}}}
  rate: {default: 100, help: h}
  size: {default: 100, help: h}
keys: {space: shared, count: 10}
values: {size: $size}
phases:
  - {name: load, mix: {put: 1}, rate: $cluster.rate, for: 1s}
  - {name: more, mix: {put: 1}, rate: $rate, for: 1s}
`

// sweepOf returns a workload with one run for each store and each value of a parameter.
func sweepOf(t *testing.T, stores []string, param string, values ...string) *concluded.Workload {
	var records []comparisontest.Record
	for _, store := range stores {
		for _, value := range values {
			n := len(records) + 1
			records = append(records, comparisontest.Record{
				Run: int64(n), Experiment: 1, Store: store, Threads: 1, Definition: loadParams, Params: map[string]string{param: value},
				Phase: "load", Op: "put", Ops: 5000, Throughput: 5, P50: time.Duration(n) * time.Millisecond, P99: time.Duration(n) * time.Second,
			})
		}
	}
	return comparisontest.Workload(t, records)
}

func TestOfferedLoadsAreNotRanked(t *testing.T) {
	for name, c := range map[string]struct {
		stores, param, values string
		ranked                bool
	}{
		"presets":            {"a", "cluster", "small large", false},
		"rates":              {"a", "rate", "100 200", false},
		"equal rates":        {"a", "size", "100 200", true},
		"stores at each one": {"a b", "cluster", "small large", true},
	} {
		s := sweepOf(t, strings.Fields(c.stores), c.param, strings.Fields(c.values)...).Summarize()
		if len(s.Ranking) > 0 != c.ranked || s.Advice() != "" != c.ranked {
			t.Errorf("%s: %d rankings and the advice %q: %s", name, len(s.Ranking), s.Advice(), s.Text())
		}
	}
}

func TestSeriesFollowTheScale(t *testing.T) {
	var got []string
	for _, s := range sweepOf(t, []string{"a"}, "cluster", "large", "2000", "400", "small").Series {
		got = append(got, s.Rows[0].Params["cluster"])
	}
	if want := []string{"small", "400", "large", "2000"}; !slices.Equal(got, want) {
		t.Errorf("series %q, want %q", got, want)
	}
}

func TestSharedConnectionsAreReported(t *testing.T) {
	const source = "name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: shared, count: 5}\nvalues: {size: 8}\n" +
		"phases: [{name: load, for: 1s, groups: [{name: a, threads: 2, mix: {put: 1}, connection: pods}]}]"
	w := comparisontest.Workload(t, []comparisontest.Record{{Run: 1, Store: "s", Threads: 2, Definition: source, Phase: "load", Op: "put", Ops: 1}})
	if !strings.Contains(w.Pipelining, "pods") {
		t.Errorf("pipelining %q", w.Pipelining)
	}
}
