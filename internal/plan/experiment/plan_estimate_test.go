package experiment

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/workloads"
)

func TestEstimateIncludesTheBytesOfBulkLoads(t *testing.T) {
	d, err := workloads.Find("compact-under-load@1")
	if err != nil {
		t.Fatal(err)
	}
	estimate := func(size string) time.Duration {
		s := Defaults()
		s.Stores, s.Threads, s.Setups[0].Nodes = []string{"a"}, []int{64}, []int{1}
		s.Workloads = []Workload{{Definition: d, Params: map[string][]string{"size": {size}}}}
		plan, err := NewPlan(s)
		if err != nil {
			t.Fatal(err)
		}
		return plan.Estimate(plan.Runs)
	}
	// 1,000 keys and 19,200 revisions, each 10,000 bytes larger, at 100 MB/s.
	if got, want := (estimate("20000") - estimate("10000")).Round(time.Millisecond), 2020*time.Millisecond; got != want {
		t.Errorf("larger values add %v, want %v", got, want)
	}
}
