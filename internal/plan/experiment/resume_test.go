package experiment_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
)

func TestMissingRunsKeepPlanOrder(t *testing.T) {
	plan, err := experiment.NewPlan(plantest.Spec(t))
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
		if warning, err := earlier.CheckPlugin(store, sha256); warning != "" || err != nil {
			t.Errorf("%s: %q, %v", store, warning, err)
		}
	}
	const now = "fedcba9876543210"
	const refused = "plugin a (sha256 fedcba987654…) differs from the binary used for the completed runs of experiment 3 (0123456789ab…)"
	if warning, err := earlier.CheckPlugin("a", now); warning != "" || err == nil || err.Error() != refused {
		t.Errorf("%q, %v", warning, err)
	}
	earlier.AllowChangedPlugin = true
	const warned = "the experiment was resumed with another binary of plugin a (sha256 fedcba987654…; earlier runs used 0123456789ab…) [caution: plugin-changed]"
	if warning, err := earlier.CheckPlugin("a", now); warning != warned || err != nil {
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
		got := strings.Join(warning.Texts(experiment.Earlier{Complete: []experiment.Completed{{Environment: before}}}.MachineWarnings(now)), "")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s: %q", name, got)
		}
	}
	if got := (experiment.Earlier{}).MachineWarnings(before); got != nil {
		t.Errorf("a new experiment: %v", got)
	}
}
