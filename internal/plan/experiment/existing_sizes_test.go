package experiment_test

import (
	"errors"
	"maps"
	"testing"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestPlanHasTheReportedSizes(t *testing.T) {
	definition, err := workloads.Find("read-write")
	if err != nil {
		t.Fatal(err)
	}
	type sizes = map[string]int
	for name, c := range map[string]struct {
		endpoints, reported sizes
		stated              []int
		want                sizes // nil: rejected
	}{
		"three behind one":   {endpoints: sizes{"a": 1}, reported: sizes{"a": 3}, want: sizes{"a": 3, "b": 3}},
		"one behind two":     {endpoints: sizes{"a": 2}, reported: sizes{"a": 1}, want: sizes{"a": 1, "b": 1}},
		"unknown":            {endpoints: sizes{"a": 2}, want: sizes{"a": 2, "b": 2}},
		"unequal endpoints":  {endpoints: sizes{"a": 1, "b": 3}, reported: sizes{"a": 3, "b": 3}, want: sizes{"a": 3, "b": 3}},
		"unequal clusters":   {endpoints: sizes{"a": 1, "b": 1}, reported: sizes{"a": 3, "b": 1}, want: sizes{"a": 3, "b": 1}},
		"stated as reported": {endpoints: sizes{"a": 1}, reported: sizes{"a": 3}, stated: []int{3}, want: sizes{"a": 3, "b": 3}},
		"stated as listed":   {endpoints: sizes{"a": 1}, reported: sizes{"a": 3}, stated: []int{1}, want: sizes{"a": 3, "b": 1}},
		"stated wrongly":     {endpoints: sizes{"a": 1}, reported: sizes{"a": 3}, stated: []int{3, 5}},
		"stated and unknown": {endpoints: sizes{"a": 1}, stated: []int{3}},
	} {
		t.Run(name, func(t *testing.T) {
			spec := experiment.Defaults()
			spec.Stores = []string{"a", "b"}
			spec.Workloads = []experiment.Workload{{Definition: definition}}
			spec.DefaultNodes = c.stated == nil
			if c.stated != nil {
				spec.Setups[0].Nodes = c.stated
			}
			spec.Setups[0].Endpoints = map[string][]string{}
			for store, n := range c.endpoints {
				spec.Setups[0].Endpoints[store] = []string{store + ":1", store + ":2", store + ":3"}[:n]
			}
			spec, err := spec.WithClusterSizes(func(store string, _ []string) int { return c.reported[store] })
			if c.want == nil && errors.Is(err, experiment.ErrEndpoints) {
				return
			}
			plan, planErr := experiment.NewPlan(spec)
			if err := errors.Join(err, planErr); err != nil {
				t.Fatal(err)
			}
			got := sizes{}
			for _, run := range plan.Runs {
				got[run.Store] = run.Nodes
			}
			if !maps.Equal(got, c.want) || spec.LacksClusterSizes() {
				t.Errorf("sizes %v, want %v", got, c.want)
			}
		})
	}
}
