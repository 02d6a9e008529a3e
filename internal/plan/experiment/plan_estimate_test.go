package experiment

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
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

func TestEstimateWaitsForSessionsToExpire(t *testing.T) {
	d, err := workloads.Find("session-expiry@1")
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		options map[string][]string
		want    time.Duration
	}{
		"the driver's timeout": {nil, 30 * time.Second},
		"the user's timeout":   {map[string][]string{driver.OptionSessionTimeout: {"20s"}}, time.Minute},
	} {
		s := Defaults()
		s.Stores = []string{"a"}
		s.Setups[0].Nodes = []int{1}
		s.Setups[0].Options = map[string]map[string][]string{"a": c.options}
		s.Workloads = []Workload{{Definition: d, Params: map[string][]string{"rounds": {"3"}}}}
		plan, err := NewPlan(s)
		if err != nil {
			t.Fatal(err)
		}
		plan.NotePlugin(protocol.Description{Name: "a", Options: []driver.Option{{Name: driver.OptionSessionTimeout, Default: "10s"}}})
		e := plan.Estimates(plan.Runs)[0]
		if !e.Known() || e.Typical < c.want || e.Typical > c.want+2*time.Second {
			t.Errorf("%s: %+v, want a little over %v", name, e, c.want)
		}
	}
}
