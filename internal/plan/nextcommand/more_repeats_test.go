package nextcommand

import (
	"regexp"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

func TestRerun(t *testing.T) {
	for command, want := range map[string]struct{ line, longer string }{
		"benchctl run --reuse-clusters --nodes 1":        {"benchctl run --nodes 1 --repeat 6", ""},
		"benchctl run --reuse-clusters=true --warmup 2s": {"benchctl run --warmup 2s --repeat 6", ""},
		"benchctl run --warmup 0s --repeat 2":            {"benchctl run --repeat 6", "a longer warm-up"},
		"benchctl run --warmup 1s --duration 2s":         {"benchctl run --duration 2s --repeat 6", "a longer warm-up"},
		"benchctl run --warmup 1s --duration 1s":         {"benchctl run --repeat 6", "longer runs"},
		"benchctl import a.csv":                          {"", ""},
	} {
		line, longer := Rerun(command, 6, design.Pace{}, "duration", "warmup")
		if line != want.line || longer != want.longer {
			t.Errorf("%s: got %q and %q, want %v", command, line, longer, want)
		}
	}
}

func TestRunsThatAreNotRepeatedAreLengthenedOnce(t *testing.T) {
	plan := &design.Plan{Runs: []design.RunTerms{{}, {Once: true}, {Once: true}}}
	plan.Budget = time.Second
	got, want := plan.Pace(nil).BudgetFor(10, true), design.BudgetFor(12*30*time.Second)
	if got != want {
		t.Errorf("got %v, want %v for 12 runs", got, want)
	}
}

func TestLawMoreRepeatsNeverGetASmallerBudget(t *testing.T) {
	flag := regexp.MustCompile(`--budget (\S+)`)
	lawtest.Check(t, 200, func(rt *rapid.T) {
		budget := time.Duration(rapid.IntRange(1, 60).Draw(rt, "minutes")) * time.Minute
		each := time.Duration(rapid.IntRange(1, 600).Draw(rt, "seconds")) * time.Second
		plan := &design.Plan{Runs: []design.RunTerms{{}}}
		usable := 1.0 // the fraction of the budget
		switch rapid.SampledFrom([]string{"gate", "headline", "focused"}).Draw(rt, "kind") {
		case "gate":
			plan.Gate = &design.Gate{Budget: budget}
		case "focused":
			plan.Runs[0].Focused = true
			usable = 0.5
			fallthrough
		default:
			plan.Budget = budget
		}
		start := time.Unix(0, 0)
		pace := plan.Pace([]*record.Run{{State: record.Complete, StartedAt: start, EndedAt: start.Add(each)}})
		n := 0
		for range 3 {
			n += rapid.IntRange(1, 30).Draw(rt, "more repeats")
			line, _ := Rerun(WithBudget("benchctl run", plan.Pace(nil).Budget), n, pace)
			advised, err := time.ParseDuration(flag.FindStringSubmatch(line)[1])
			if err != nil || advised < budget || usable*float64(advised) < float64(n)*float64(each) {
				rt.Fatalf("%s, although a repeat takes %v and fewer repeats got %v: %v", line, each, budget, err)
			}
			budget = advised
		}
	})
}
