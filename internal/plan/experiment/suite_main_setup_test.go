package experiment_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
)

const focusedFile = `name: h
stores: [a, b]
paired: true
budget: 10m
precision: 10%
repeat: 3
threads: [1, 64]
brief_single_node: true
other_setups_for: 1s
workloads: [{workload: put-then-get@2, params: {duration: 6s, warmup: "auto:2s-3m"}}]
`

func focusedPlan(t *testing.T, change func(*experiment.Spec)) *experiment.Plan {
	t.Helper()
	spec, err := experiment.ParseFile("h.yaml", []byte(focusedFile), workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	spec.SharingStores = []string{"a"}
	change(&spec)
	plan, err := experiment.NewPlan(spec)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// describeFocus lists each combination of a store with its measured time, its role and its repeats.
func describeFocus(plan *experiment.Plan, store string) string {
	var lines []string
	for _, runs := range selection.Partition(plan.Runs, experiment.PlannedRun.Combination) {
		run := runs[0]
		if run.Store != store {
			continue
		}
		line := fmt.Sprintf("%d×%d/%s %v,%v", run.Nodes, run.Threads, run.Options[driver.OptionConnections], run.Load.Phases[2].For, run.Load.Phases[4].For)
		if run.Guest {
			line += " guest"
		}
		for _, repeated := range runs {
			line += fmt.Sprint(" ", repeated.Repeat)
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return strings.Join(lines, "; ")
}

func TestFocusedPlans(t *testing.T) {
	fixed := experiment.Origins{Threads: experiment.Fixed, Duration: experiment.Fixed, Repeat: experiment.Fixed}
	const others = "1×64/ 1s,1s 1; 3×1/ 1s,1s guest 0 1 2; 3×64/ 6s,3s 0 1 2"
	for name, c := range map[string]struct {
		store  string
		change func(*experiment.Spec)
		want   string
	}{
		"a store that shares":      {"a", func(*experiment.Spec) {}, others + "; 3×64/3 6s,3s guest 0 1 2"},
		"a store that does not":    {"b", func(*experiment.Spec) {}, others},
		"one repeat":               {"b", func(s *experiment.Spec) { s.Repeat = 1 }, "1×64/ 1s,1s 0; 3×1/ 1s,1s guest 0; 3×64/ 6s,3s 0"},
		"the user's own choices":   {"b", func(s *experiment.Spec) { s.Origins = fixed }, "1×64/ 6s,6s 0 1 2; 3×1/ 6s,6s guest 0 1 2; 3×64/ 6s,6s 0 1 2"},
		"too few threads to share": {"a", func(s *experiment.Spec) { s.Threads = []int{3} }, "1×3/ 1s,1s 1; 3×3/ 6s,3s 0 1 2"},
		"the user's connections": {"a", func(s *experiment.Spec) {
			s.Setups[0].Options = map[string]map[string][]string{"a": {driver.OptionConnections: {"8"}}}
		}, "1×64/8 1s,1s 1; 3×1/8 1s,1s guest 0 1 2; 3×64/8 6s,3s 0 1 2"},
		"unpaired": {"a", func(s *experiment.Spec) { s.Paired = false }, "1×64/ 6s,6s 0 1 2; 3×1/ 6s,6s 0 1 2; 3×64/ 6s,6s 0 1 2"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := focusedPlan(t, c.change)
			document, err := plan.Document()
			if err != nil {
				t.Fatal(err)
			}
			resumed, err := experiment.ParsePlan(document, workloads.Find)
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range []*experiment.Plan{plan, resumed} {
				got := describeFocus(p, c.store)
				if got != c.want {
					t.Errorf("got  %s\nwant %s", got, c.want)
				}
			}
			archived, err := design.Decode(document)
			if err != nil || archived.Version != design.LatestVersion() {
				t.Errorf("the plan has version %d, error %v", archived.Version, err)
			}
		})
	}
}

func TestOnlyAJITCompiledStoreWarmsUpForLong(t *testing.T) {
	for name, c := range map[string]struct {
		least  driver.WarmUp
		factor int
		want   load.Auto
	}{
		"no minimum":       {driver.WarmUp{}, 0, load.Auto{Min: 2 * time.Second, Brief: true}},
		"a minimum":        {jvmWarmUp, 0, load.Auto{Min: 15 * time.Second, Ops: 50_000}},
		"an archived plan": {jvmWarmUp, 4, load.Auto{Min: 15 * time.Second, Ops: 200_000}},
	} {
		t.Run(name, func(t *testing.T) {
			plan := focusedPlan(t, func(*experiment.Spec) {})
			owner := plan.Runs[slices.IndexFunc(plan.Runs, func(r experiment.PlannedRun) bool { return !r.Guest && !r.BriefWarmUp })]
			owner.WarmUpFactor = c.factor
			phases := owner.FitWarmUps(describedAs("a", c.least), true).Phases
			if *phases[1].Auto != c.want || *phases[3].Auto != c.want {
				t.Errorf("the warm-ups are %+v and %+v, want %+v", phases[1].Auto, phases[3].Auto, c.want)
			}
		})
	}
}

func TestOtherSizes(t *testing.T) {
	const three = "3×1/ 1s,1s guest 0 1 2; 3×16/ 1s,1s guest 0 1 2; 3×64/ 6s,3s 0 1 2"
	const one = "1×1/ 1s,1s guest 0 1 2; 1×64/ 3s,3s 0 1 2; "
	for name, c := range map[string]struct {
		nodes   []int
		threads experiment.Origin
		want    string
	}{
		"the default":   {[]int{1, 3}, experiment.Stated, "1×1/ 1s,1s guest 1; 1×64/ 3s,3s 1; " + three},
		"three or five": {[]int{1, 3, 5}, experiment.Stated, one + three + "; 5×1/ 1s,1s guest 0 1 2; 5×64/ 3s,3s 0 1 2"},
		"the user's threads": {[]int{1, 3, 5}, experiment.Fixed,
			"1×1/ 1s,1s guest 0 1 2; 1×16/ 1s,1s guest 0 1 2; 1×64/ 3s,3s 0 1 2; " + three + "; 5×1/ 1s,1s guest 0 1 2; 5×16/ 1s,1s guest 0 1 2; 5×64/ 3s,3s 0 1 2"},
	} {
		t.Run(name, func(t *testing.T) {
			plan := focusedPlan(t, func(s *experiment.Spec) {
				s.OtherSizesFor = 3 * time.Second
				s.Threads = []int{1, 16, 64}
				s.Setups[0].Nodes = c.nodes
				s.Origins.Threads = c.threads
			})
			got := describeFocus(plan, "b")
			if got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
