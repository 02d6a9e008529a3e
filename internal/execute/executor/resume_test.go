package executor

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

func TestArchivedPlanRoundTrip(t *testing.T) {
	spec, err := parse(valid)
	if err != nil {
		t.Fatal(err)
	}
	spec.Repeat, spec.UntilDecided = 6, 0.05
	spec.DataDir, spec.KeepData, spec.ReuseClusters, spec.Seed = "/data", true, true, 1<<63
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	restored, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(plan.Terms, restored.Terms); diff != "" {
		t.Error(diff)
	}
	if len(plan.Runs) != len(restored.Runs) {
		t.Fatalf("%d runs, want %d", len(restored.Runs), len(plan.Runs))
	}
	for i, run := range plan.Runs {
		got := restored.Runs[i]
		if got.Combination() != run.Combination() || got.Position != run.Position || got.Repeat != run.Repeat || got.Seed != run.Seed {
			t.Errorf("position %d is\n%+v, want\n%+v", i, got, run)
		}
		if diff := cmp.Diff(run.Load, got.Load); diff != "" || got.Definition.SHA256() != run.Definition.SHA256() {
			t.Errorf("position %d has another load: %s", i, diff)
		}
	}
	again, err := restored.Document()
	if err != nil || !bytes.Equal(document, again) {
		t.Errorf("written again it differs, %v:\n%s\n%s", err, document, again)
	}
}

func TestPlansThatCannotBeResumed(t *testing.T) {
	plan, err := experiment.NewPlan(spec(t))
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct{ old, new, want string }{
		"no JSON":      {`{"version"`, `{version`, "read the plan: invalid character 'v'"},
		"newer":        {`"version":7`, `"version":8`, "unsupported version 8 (this benchctl supports version 7): upgrade benchctl"},
		"no runs":      {`"runs":[`, `"runs":[],"more":[`, "the runs or the timeout are missing"},
		"no timeout":   {`"timeout_ns":5000000000`, `"timeout_ns":0`, "the runs or the timeout are missing"},
		"no margin":    {`"timeout_ns"`, `"until_decided":1.5,"timeout_ns"`, "until_decided has the invalid margin 1.5"},
		"other order":  {`"position":1,`, `"position":7,`, "run at position 1: unexpected position number 7"},
		"no threads":   {`"threads":1,`, `"threads":0,`, "invalid number of nodes, threads or repeats"},
		"other reads":  {`"reads":"linearizable"`, `"reads":"late"`, `run at position 0: invalid read consistency "late"`},
		"no workload":  {`"workload":"create-set-delete@1"`, `"workload":"x@1"`, `no workload "x@1" is shipped`},
		"no parameter": {`"size":"`, `"sise":"`, `has no parameter "sise"`},
	}
	for name, c := range cases {
		spoiled := strings.Replace(string(document), c.old, c.new, 1)
		if spoiled == string(document) {
			t.Errorf("%s: the case spoils nothing", name)
		}
		if _, err := experiment.ParsePlan([]byte(spoiled), workloads.Find); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: error %v, want %s", name, err, c.want)
		}
	}
	alone, err := planOf(t, repeated(6)).Document()
	if err != nil {
		t.Fatal(err)
	}
	deciding := strings.Replace(string(alone), `"timeout_ns"`, `"until_decided":0.05,"timeout_ns"`, 1)
	if _, err := experiment.ParsePlan([]byte(deciding), workloads.Find); !errors.Is(err, experiment.ErrNoPair) {
		t.Errorf("nothing to decide: %v", err)
	}
	if _, err := experiment.ParsePlan([]byte(`[{"repeat":0}]`), nil); !errors.Is(err, experiment.ErrOldPlan) {
		t.Errorf("a list of runs: %v", err)
	}
	gone := errors.New("gone")
	if _, err := experiment.ParsePlan(document, func(string) (*workload.Definition, error) { return nil, gone }); !errors.Is(err, gone) {
		t.Errorf("no definition: %v", err)
	}
}

func TestMissingRunsKeepPlanOrder(t *testing.T) {
	plan, err := experiment.NewPlan(spec(t))
	if err != nil {
		t.Fatal(err)
	}
	if missing := (experiment.Earlier{}).Missing(plan); len(missing) != len(plan.Runs) {
		t.Errorf("of a new experiment %d of %d runs are missing", len(missing), len(plan.Runs))
	}
	earlier := experiment.Earlier{}
	var want []int
	for i := range plan.Runs {
		if i%3 == 0 {
			earlier.Complete = append([]experiment.Completed{{Position: i}}, earlier.Complete...)
		} else {
			want = append(want, i)
		}
	}
	var got []int
	for _, run := range earlier.Missing(plan) {
		got = append(got, run.Position)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestChangedPluginCausesErrorOrWarning(t *testing.T) {
	earlier := experiment.Earlier{Experiment: 3, Complete: []experiment.Completed{
		{Store: "a", SHA256: "0123456789abcdef"}, {Store: "a", SHA256: "0123456789abcdef"}, {Store: "b", SHA256: "fedcba9876543210"},
	}}
	for store, sha256 := range map[string]string{"a": "0123456789abcdef", "b": "fedcba9876543210", "c": "any"} {
		if warning, err := CheckPlugin(earlier, store, Identity{SHA256: sha256}); warning != "" || err != nil {
			t.Errorf("%s: %q, %v", store, warning, err)
		}
	}
	now := Identity{SHA256: "fedcba9876543210"}
	const refused = "plugin a (sha256 fedcba987654…) differs from the binary used for the completed runs of experiment 3 (0123456789ab…)"
	if warning, err := CheckPlugin(earlier, "a", now); warning != "" || err == nil || err.Error() != refused {
		t.Errorf("%q, %v", warning, err)
	}
	earlier.AllowChangedPlugin = true
	const warned = "the experiment was resumed with another binary of plugin a (sha256 fedcba987654…; earlier runs used 0123456789ab…) [caution: plugin-changed]"
	if warning, err := CheckPlugin(earlier, "a", now); warning != warned || err != nil {
		t.Errorf("%q, %v", warning, err)
	}
}

func TestWarnsAboutChangedMachine(t *testing.T) {
	before := record.Environment{CPU: "Able", Cores: 2, MemoryBytes: 4 << 30, Kernel: "6.1"}
	cases := map[string]struct {
		change func(*record.Environment)
		want   string
	}{
		"the same":     {func(*record.Environment) {}, ""},
		"a new kernel": {func(e *record.Environment) { e.Kernel, e.MemoryBytes = "6.2", e.MemoryBytes-1<<20 }, ""},
		"CPU":          {func(e *record.Environment) { e.CPU = "Baker" }, "(Baker, 2 cores, 4 GiB of memory; earlier runs used Able, 2 cores, 4 GiB of memory)"},
		"cores":        {func(e *record.Environment) { e.Cores = 1 }, "(Able, 1 core, 4 GiB of memory;"},
		"memory":       {func(e *record.Environment) { e.MemoryBytes *= 2 }, "(Able, 2 cores, 8 GiB of memory;"},
	}
	for name, c := range cases {
		now := before
		c.change(&now)
		got := strings.Join(warning.Texts(machineWarnings(experiment.Earlier{Complete: []experiment.Completed{{Environment: before}}}, now)), "")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
	if got := machineWarnings((experiment.Earlier{}), before); got != nil {
		t.Errorf("a new experiment: %v", got)
	}
}
