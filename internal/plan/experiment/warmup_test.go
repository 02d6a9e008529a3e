package experiment_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

var jvmWarmUp = driver.WarmUp{Time: 15 * time.Second, Ops: 50_000}

func describedAs(name string, least driver.WarmUp) protocol.Description {
	return protocol.Description{
		Name:         name,
		MinWarmUp:    least,
		Ops:          sample.Ops(),
		Capabilities: []driver.Capability{driver.CapabilityProvision},
		LoadFeatures: load.Features,
	}
}

// warmedPlan plans a workload on three nodes of the stores "go" and "jvm".
func warmedPlan(t *testing.T, d *workload.Definition, change func(*experiment.Spec)) *experiment.Plan {
	t.Helper()
	spec := experiment.Defaults()
	spec.Stores = []string{"go", "jvm"}
	spec.Setups[0].Nodes = []int{3}
	spec.Workloads = []experiment.Workload{{Definition: d}}
	change(&spec)
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	plan.NotePlugin(describedAs("go", driver.WarmUp{}))
	plan.NotePlugin(describedAs("jvm", jvmWarmUp))
	err = plan.AddWarmUps()
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

func runOn(plan *experiment.Plan, store string) experiment.PlannedRun {
	return plan.Runs[slices.IndexFunc(plan.Runs, func(r experiment.PlannedRun) bool { return r.Store == store })]
}

func ownWorkload(t *testing.T, phases string) *workload.Definition {
	t.Helper()
	d, err := workload.Parse("n.yaml", []byte("name: n\nversion: 1\nkeys: {space: thread}\nvalues: {size: 5}\nphases:\n"+phases))
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func TestWhichRunsWarmUpTheirCluster(t *testing.T) {
	const measured = "- {name: load, mix: {create: 1}, for: 1s}\n"
	own := func(length string) string {
		return "- {name: w, warmup: true, mix: {create: 1}, for: " + length + "}\n" + measured
	}
	given := func(value string) func(*experiment.Spec) {
		return func(s *experiment.Spec) { s.Workloads[0].Params = map[string][]string{"warmup": {value}} }
	}
	existing := func(store string) func(*experiment.Spec) {
		return func(s *experiment.Spec) {
			s.Setups[0].Endpoints = map[string][]string{store: {"127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"}}
		}
	}
	suite := func(warmUp string, own bool) func(*experiment.Spec) {
		return func(s *experiment.Spec) {
			given(warmUp)(s)
			s.Suite = &design.Suite{Ref: "s@1"}
			s.Workloads[0].SuiteWarmUp = own
		}
	}
	unchanged := func(*experiment.Spec) {}
	short, full := &load.Auto{Min: 2 * time.Second, Brief: true}, &load.Auto{Min: load.MinWarmUp}
	for name, c := range map[string]struct {
		phases  string
		change  func(*experiment.Spec)
		cluster bool
		first   *load.Auto // of the workload's first phase, on all stores
	}{
		"no warm-up":            {measured, unchanged, true, short},
		"an automatic one":      {own("auto"), unchanged, true, short},
		"stated bounds":         {own("auto:9s-1m"), unchanged, true, &load.Auto{Min: 9 * time.Second}},
		"a fixed one":           {own("1s"), unchanged, true, nil},
		"the user's":            {measured, given("auto"), false, full},
		"turned off":            {measured, given("0s"), false, nil},
		"a suite's":             {measured, suite("auto", true), true, full},
		"a suite's, turned off": {measured, suite("0s", true), false, nil},
		"the user's in a suite": {measured, suite("auto", false), false, full},
		"the size on disk":      {measured + "answers: {figures: [p99, disk-size]}\n", unchanged, false, nil},
		"a target on that size": {measured, func(s *experiment.Spec) { s.Require = []string{"disk-size<1GB"} }, false, nil},
		"no JIT compiler":       {own("auto"), func(s *experiment.Spec) { s.Stores = []string{"go"} }, false, full},
		"an existing JVM":       {measured, existing("jvm"), false, nil},
		"an existing opponent":  {measured, existing("go"), true, nil},
	} {
		t.Run(name, func(t *testing.T) {
			for _, run := range warmedPlan(t, ownWorkload(t, c.phases), c.change).Runs {
				if run.WarmsUpCluster() != (c.cluster && run.Store == "jvm") {
					t.Errorf("%s has the cluster warm-up %+v", run.Store, run.ClusterWarmUp)
				}
				got := run.Load.Phases[0].Auto
				if !reflect.DeepEqual(got, c.first) {
					t.Errorf("%s begins with %+v, want %+v", run.Store, got, c.first)
				}
			}
		})
	}
}

func TestEveryWorkloadHasASmallAndFastClusterWarmUp(t *testing.T) {
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		t.Run(d.Ref(), func(t *testing.T) {
			plan := warmedPlan(t, d, func(*experiment.Spec) {})
			run := runOn(plan, "jvm")
			if run.Load.OnlyTakesOver() || plan.MeasuresDiskSize(run) {
				if run.WarmsUpCluster() {
					t.Error("full speed precedes a wait for timeouts, or counts as data")
				}
				return
			}
			fitted := run.FitWarmUps(describedAs("jvm", jvmWarmUp), true)
			l, threads := fitted.FullSpeed.Load, fitted.FullSpeed.Threads
			err := fitted.Validate()
			if err != nil {
				t.Fatal(err)
			}
			if l.Values.Largest() > 100 || l.Watchers() > run.Nodes || l.Keys.Count > 128 || threads < 16 || threads > 64 {
				t.Errorf("%d threads execute %+v", threads, l)
			}
			if contended := run.Load.Keys.Space == load.SpaceShared && run.Load.Keys.Count == 1; contended && l.Keys.Count >= threads {
				t.Errorf("%d threads warm up on %d keys for one contended key", threads, l.Keys.Count)
			}
			if (l.Watchers() > 0) != (run.Load.Watchers() > 0) {
				t.Errorf("%d watchers warm up for %d", l.Watchers(), run.Load.Watchers())
			}
			last := l.Phases[len(l.Phases)-1]
			if l.Offered(last, threads) > 0 || last.Think > 0 || last.Faulty || last.Auto.Min < jvmWarmUp.Time || last.Auto.Ops < jvmWarmUp.Ops {
				t.Errorf("the warm-up is %+v with %+v", last, last.Auto)
			}
			// Together, the two loads leave no kind of request cold.
			whole := *run.Load
			whole.Groups = nil
			whole.Phases = []load.Phase{last}
			for _, p := range run.Load.Phases {
				whole.Phases = append(whole.Phases, load.Phase{Name: p.Name, Warmup: p.Warmup, Mix: p.Mix})
			}
			cold, _ := experiment.FirstColdPhase(&whole, threads, jvmWarmUp)
			if cold != "" {
				t.Errorf("phase %s stays cold after %v", cold, last.Mix)
			}
			checkWarmUpsResume(t, plan, d)
		})
	}
}

func checkWarmUpsResume(t *testing.T, plan *experiment.Plan, d *workload.Definition) {
	t.Helper()
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	resumed, err := experiment.ParsePlan(document, func(string) (*workload.Definition, error) { return d, nil })
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range plan.Runs {
		got := resumed.Runs[i]
		if got.ClusterWarmUp != want.ClusterWarmUp || !reflect.DeepEqual(got.Load, want.Load) || !reflect.DeepEqual(got.Params, want.Params) {
			t.Errorf("%s resumes as %+v with %+v", want, got.RunTerms, got.Load)
		}
		if threads := got.Load.GroupThreads(); threads != 0 && threads != got.Threads {
			t.Errorf("%s has %d threads, and its groups have %d", want, got.Threads, threads)
		}
	}
}

func TestTheWarmUpGoesOnAtTheWorkloadsPaceAfterFullSpeed(t *testing.T) {
	const later = "- {name: w2, warmup: true, mix: {get: 1}, for: auto}\n- {name: read, mix: {get: 1}, for: 1s}\n"
	const s = time.Second
	for name, c := range map[string]struct {
		warmUp   string
		min, max time.Duration
	}{
		"a closed loop":       {"for: auto", 4 * s, load.MaxWarmUp},
		"an open loop":        {"for: auto, rate: 5", 4 * s, time.Minute},
		"wide stated bounds":  {"for: auto:9s-1m", 9 * s, time.Minute},
		"a long stated start": {"for: auto:20s-1m, rate: 5", 20 * s, time.Minute},
		"a short stated end":  {"for: auto:1s-3s, rate: 5", 3 * s, 3 * s},
	} {
		t.Run(name, func(t *testing.T) {
			phases := "- {name: w, warmup: true, mix: {put: 1}, " + c.warmUp + "}\n- {name: load, mix: {put: 1}, for: 1s}\n" + later
			plan := warmedPlan(t, ownWorkload(t, phases), func(*experiment.Spec) {})
			jvm, other := runOn(plan, "jvm"), runOn(plan, "go")
			fitted := jvm.FitWarmUps(describedAs("jvm", jvmWarmUp), true).Phases
			if *fitted[0].Auto != (load.Auto{Min: c.min, Brief: true}) || fitted[0].For != c.max {
				t.Errorf("the first warm-up is %+v for at most %v", fitted[0].Auto, fitted[0].For)
			}
			if !reflect.DeepEqual(fitted[1:], jvm.Load.Phases[1:]) {
				t.Errorf("the later phases became %+v", fitted[1:])
			}
			for kind, l := range map[string]*load.Load{
				"a reused cluster":      jvm.FitWarmUps(describedAs("jvm", jvmWarmUp), false),
				"a store without a JVM": other.FitWarmUps(describedAs("go", driver.WarmUp{}), true),
			} {
				if !reflect.DeepEqual(l, other.Load) {
					t.Errorf("%s has the load %+v", kind, l)
				}
			}
		})
	}
}

func TestADefaultWarmUpWatchesTheFirstMetric(t *testing.T) {
	for ref, want := range map[string]load.Auto{
		"put-get-mix@1":     {},
		"watch-delay@2":     {Percent: 99, Op: sample.OpWatch},
		"cache-directory@3": {Percent: 99},
	} {
		d, err := workloads.Find(ref)
		if err != nil {
			t.Fatal(err)
		}
		run := runOn(warmedPlan(t, d, func(*experiment.Spec) {}), "go")
		got := run.FitWarmUps(describedAs("go", driver.WarmUp{}), true).Phases[1].Auto
		if got.Percent != want.Percent || got.Op != want.Op {
			t.Errorf("%s has the warm-up %+v, want %+v", ref, got, want)
		}
	}
}

func TestALightLoadWarmsUpOnlyForSeconds(t *testing.T) {
	plan := warmedPlan(t, ownWorkload(t, "- {name: load, mix: {create: 1}, for: 1s, rate: 5}\n"), func(*experiment.Spec) {})
	for _, run := range plan.Runs {
		first := run.Load.Phases[0]
		if !first.Warmup || first.For > 10*time.Second {
			t.Errorf("%s begins with %+v", run.Store, first)
		}
	}
}

func TestTheEstimateOfAClusterWarmUpIgnoresTheWorkloadsPace(t *testing.T) {
	estimate := func(pace string) time.Duration {
		plan := warmedPlan(t, ownWorkload(t, "- {name: load, mix: {put: 1}, for: 1s"+pace+"}\n"), func(*experiment.Spec) {})
		return plan.Estimate([]experiment.PlannedRun{runOn(plan, "jvm")}) - plan.Estimate([]experiment.PlannedRun{runOn(plan, "go")})
	}
	full, light := estimate(""), estimate(", rate: 5")
	if full != light || full < jvmWarmUp.Time || full > 3*jvmWarmUp.Time {
		t.Errorf("the warm-up takes %v at full speed, and %v with a light load", full, light)
	}
}
