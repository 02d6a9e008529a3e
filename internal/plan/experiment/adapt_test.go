package experiment_test

import (
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

// adapted returns the adapted spec and the plan of a file with some fields.
func adapted(t *testing.T, fields string) (experiment.Spec, *experiment.Plan) {
	t.Helper()
	spec, err := plantest.Parse("{name: x, " + fields + "}")
	if err != nil {
		t.Fatal(err)
	}
	spec = spec.Adapt()
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return spec, plan
}

func TestOnlyAPlainComparisonRepeatsByDefault(t *testing.T) {
	const one, two = "stores: a, workloads: [lock], ", "stores: [a, b], workloads: [lock], "
	for name, c := range map[string]struct {
		fields  string
		decides bool
	}{
		"stores":               {two, true},
		"stores with a sweep":  {two + "threads: [1, 4]", true},
		"options":              {one + "setups: [{options: {a.sync: [true, false]}}]", true},
		"versions":             {one + "setups: [{options: {a.binary: /old}}, {options: {a.binary: /new}}]", true},
		"environments":         {one + "setups: [{env: {GOGC: 50}}, {env: {GOGC: 200}}]", true},
		"one store":            {one, false},
		"nodes and threads":    {one + "threads: [1, 4], setups: [{nodes: [3, 5]}]", false},
		"parameters":           {"stores: a, workloads: [{workload: lock, params: {locks: [1, 2]}}]", false},
		"hardware":             {one + "setups: [{fsync: [1ms, 2ms]}]", false},
		"options by size":      {one + "setups: [{nodes: 1, options: {a.x: 1}}, {nodes: 3, options: {a.x: 2}}]", false},
		"an excluded store":    {two + "exclude: ['store:b']", false},
		"one repeat":           {two + "repeat: 1", false},
		"a workload's repeat":  {"stores: [a, b], workloads: [{workload: lock, repeat: 1}]", false},
		"two workloads":        {"stores: [a, b], workloads: [lock, put-get-mix]", false},
		"a target":             {two + "require: [p99<1s]", false},
		"a workload's targets": {"stores: [a, b], workloads: [kubernetes]", false},
		"a threshold":          {"stores: a, setups: [{name: p, options: {a.x: 1}}, {name: q}], workloads: [{workload: lock, fail_on: [p50>+5%]}]", false},
		"a rate search":        {"stores: [a, b], workloads: [find-max-rate]", false},
		"a profile":            {two + "profile: [cpu]", false},
		"an existing cluster":  {two + "setups: [{endpoints: {a: ['127.0.0.1:1']}}]", false},
		"a margin":             {two + "until_decided: 5%", false},
		"a scorecard":          {two + "scorecard: true", false},
	} {
		t.Run(name, func(t *testing.T) {
			_, plan := adapted(t, c.fields)
			if decides := plan.Kind() == design.HeadlineKind; decides != c.decides || plan.Paired != c.decides {
				t.Errorf("it is %s, and paired is %t", plan.Kind().Noun, plan.Paired)
			}
		})
	}
}

func TestReusedClustersRunOnce(t *testing.T) {
	spec, err := plantest.Parse("{name: x, stores: [a, b], workloads: [lock]}")
	if err != nil {
		t.Fatal(err)
	}
	spec.ReuseClusters = true
	if got := spec.Adapt(); !reflect.DeepEqual(got, spec) {
		t.Errorf("the spec became %s", got.Kind().Noun)
	}
}

func TestLawAdaptingKeepsWhatTheUserGave(t *testing.T) {
	all, err := workloads.All()
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range all {
		base := "stores: [a, b], workloads: [" + d.Ref() + "], "
		spec, plan := adapted(t, base+"setups: [{nodes: 3}]")
		if !reflect.DeepEqual(spec.Adapt(), spec) {
			t.Errorf("%s: adapting twice changes the spec", d.Ref())
		}
		_, once := adapted(t, base+"repeat: 1, setups: [{nodes: 3}]")
		if len(once.Runs) != 2 || once.Paired || !reflect.DeepEqual(once.Runs[0].Load, plan.Runs[0].Load) {
			t.Errorf("%s: one repeat has %d runs or another load, and paired is %t", d.Ref(), len(once.Runs), once.Paired)
		}
		spec, plan = adapted(t, base+"paired: false, budget: 1m, repeat: 5, setups: [{nodes: [3, 5]}]")
		spec, _ = spec.KeepMainSizes(plan)
		if plan.Paired || plan.SoftBudget || plan.Budget != time.Minute || len(plan.Runs) != 20 || !slices.Equal(spec.Setups[0].Nodes, []int{3, 5}) {
			t.Errorf("%s: the planner changed the file: %q", d.Ref(), spec.Adapted)
		}
	}
}

func TestDefaultSizesYieldToTheMainSetup(t *testing.T) {
	for setups, want := range map[string][]int{"": {3}, "setups: [{nodes: [1, 3]}]": {1, 3}, "repeat: 2": {1, 3}} {
		spec, plan := adapted(t, "stores: [a, b], workloads: [lock], "+setups)
		spec, _ = spec.KeepMainSizes(plan)
		if got := spec.Setups[0].Nodes; !slices.Equal(got, want) {
			t.Errorf("%q: the sizes are %v, want %v", setups, got, want)
		}
	}
}

func TestOnlySizesThatThePlanHadAreCalledOmitted(t *testing.T) {
	for _, hadSingleNodes := range []bool{true, false} {
		spec, plan := adapted(t, "stores: [a, b], workloads: [lock]")
		plan.Runs = slices.DeleteFunc(plan.Runs, func(r experiment.PlannedRun) bool { return r.Nodes == 1 && !hadSingleNodes })
		narrowed, _ := spec.KeepMainSizes(plan)
		added := strings.Join(narrowed.Adapted[len(spec.Adapted):], "; ")
		if strings.Contains(added, "1 node") != hadSingleNodes || (added != "") != hadSingleNodes {
			t.Errorf("with single nodes %t, the spec says %q", hadSingleNodes, added)
		}
	}
}

func TestDefaultPairingYieldsToMemory(t *testing.T) {
	for name, c := range map[string]struct {
		fields  string
		memory  int64
		unpairs bool
	}{
		"enough":         {"", 4 << 30, false},
		"too little":     {"", 1 << 30, true},
		"chosen pairing": {"paired: true", 1 << 30, false},
	} {
		t.Run(name, func(t *testing.T) {
			spec, plan := adapted(t, "stores: [a, b], workloads: [lock], setups: [{nodes: 3}], "+c.fields)
			_, err := plan.FitRounds(c.memory, func(experiment.PlannedRun) experiment.Footprint { return experiment.Footprint{} })
			spec, changed := spec.Unpair(err)
			if changed != c.unpairs || spec.Adapt().Paired == c.unpairs || (err != nil) != c.unpairs {
				t.Errorf("paired is %t after the error %v", spec.Paired, err)
			}
		})
	}
}

func TestWhenAComparisonStops(t *testing.T) {
	for name, c := range map[string]struct {
		fields  string
		round   time.Duration
		decided bool
		repeats int
	}{
		"at its verdict":               {"", time.Second, true, 3},
		"at an unpaired verdict":       {"paired: false", time.Second, true, 4},
		"after the most repeats":       {"", time.Second, false, design.HeadlineRepeats},
		"within ten minutes":           {"", 110 * time.Second, false, 5},
		"not before the first verdict": {"", time.Hour, false, 3},
		"within the user's budget":     {"budget: 10m", time.Hour, false, 1},
	} {
		t.Run(name, func(t *testing.T) {
			_, plan := adapted(t, "stores: [a, b], workloads: [lock], setups: [{nodes: 3}], "+c.fields)
			var archived []record.Run
			now := time.Unix(0, 0)
			for len(experiment.HeadlineRuns(plan, plan.Runs[len(archived):], archived, c.decided)) > 0 {
				for range 2 {
					archived = append(archived, record.Run{Position: len(archived), State: record.Complete, StartedAt: now, EndedAt: now.Add(c.round)})
				}
				now = now.Add(c.round)
			}
			if got := len(archived) / 2; got != c.repeats {
				t.Errorf("it has %d repeats, want %d", got, c.repeats)
			}
		})
	}
}
