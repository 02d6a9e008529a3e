package experiment

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/workloads"
)

func TestEstimateOfAnAutomaticWarmUp(t *testing.T) {
	d, err := workloads.Find("create-set-delete@2")
	if err != nil {
		t.Fatal(err)
	}
	type old struct {
		nodes, threads int
		warmup         string
		state          record.State
		took           time.Duration
	}
	const s, complete = time.Second, record.Complete
	plain := protocol.Description{Name: "a", Capabilities: []driver.Capability{driver.CapabilityProvision}}
	compiled := plain
	compiled.TypicalWarmUp, compiled.MinWarmUp = 40*s, driver.WarmUp{Time: 15 * s}
	for name, c := range map[string]struct {
		plugin   protocol.Description
		archive  []old
		want     time.Duration
		archived bool
	}{
		"the driver declares none":  {plain, nil, typicalWarmUp, false},
		"the driver's typical one":  {compiled, nil, 40 * s, false},
		"the mean of equal runs":    {compiled, []old{{3, 10, "auto", complete, 20 * s}, {3, 10, "auto", complete, 30 * s}, {3, 1, "auto", complete, 80 * s}}, 25 * s, true},
		"nodes count before others": {compiled, []old{{1, 10, "auto", complete, 20 * s}, {3, 1, "auto", complete, 60 * s}}, 60 * s, true},
		"a guest, a failed run and a fixed warm-up": {
			compiled, []old{{3, 10, "auto", complete, s / 2}, {3, 10, "auto", record.Failed, 5 * s}, {3, 10, "5s", complete, 5 * s}}, 40 * s, false,
		},
	} {
		spec := Defaults()
		spec.Stores, spec.Setups[0].Nodes, spec.Workloads = []string{"a"}, []int{3}, []Workload{{Definition: d}}
		plan, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		var runs []record.Run
		var phases []record.Phase
		for i, o := range c.archive {
			setup, _ := json.Marshal(driver.Setup{Nodes: o.nodes})
			runs = append(runs, record.Run{ID: int64(i), State: o.state, Store: "a", WorkloadSHA256: d.SHA256(), Threads: o.threads, Setup: setup, Params: map[string]string{"warmup": o.warmup}})
			phases = append(phases, record.Phase{RunID: int64(i), Name: "warm-up", Warmup: true, Started: s, Ended: s + o.took})
		}
		plan.NotePlugin(c.plugin)
		plan.NoteArchived(runs, phases)
		const rest = 3*typicalPerNode + 6*s + 3*s // three phases, and their read-backs
		const longest = 90 * s
		if got, want := plan.Estimates(plan.Runs)[0], (RunEstimate{Typical: rest + c.want, Longest: rest + longest, Archived: c.archived}); got != want {
			t.Errorf("%s: %+v, want %+v", name, got, want)
		}
	}

	spec := Defaults()
	spec.Stores, spec.Setups[0].Nodes, spec.Workloads, spec.Repeat, spec.ReuseClusters = []string{"a"}, []int{3}, []Workload{{Definition: d}}, 2, true
	plan, err := NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	plan.NotePlugin(compiled)
	if got, want := plan.Estimates(plan.Runs)[1].Typical, typicalPerGuest+typicalWarmUp+9*s; got != want {
		t.Errorf("a run on a reused cluster takes %v, want %v", got, want)
	}
}

func TestEstimateForeseesAFullWarmUp(t *testing.T) {
	plain := protocol.Description{Name: "a", Capabilities: []driver.Capability{driver.CapabilityProvision}}
	compiled := plain
	compiled.MinWarmUp = driver.WarmUp{Ops: 50_000}
	for name, c := range map[string]struct {
		workload string
		params   map[string][]string
		plugin   protocol.Description
		full     bool
	}{
		"one lock":          {"lock@2", nil, compiled, true},
		"an election":       {"election@2", nil, compiled, true},
		"many locks":        {"lock@2", map[string][]string{"locks": {"100"}}, compiled, false},
		"a higher maximum":  {"lock@2", map[string][]string{"warmup": {"auto:4s-5m"}}, compiled, false},
		"no minimum of ops": {"lock@2", nil, plain, false},
		"independent ops":   {"create-set-delete@2", nil, compiled, false},
	} {
		d, err := workloads.Find(c.workload)
		if err != nil {
			t.Fatal(err)
		}
		spec := Defaults()
		spec.Stores = []string{"a"}
		spec.Workloads = []Workload{{Definition: d, Params: c.params}}
		plan, err := NewPlan(spec)
		if err != nil {
			t.Fatal(err)
		}
		plan.NotePlugin(c.plugin)
		e := plan.Estimates(plan.Runs)[0]
		if e.FullWarmUp != c.full || (e.Typical == e.Longest) != c.full {
			t.Errorf("%s: %+v, want a full warm-up: %v", name, e, c.full)
		}
	}
}
