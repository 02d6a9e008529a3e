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
	for command, want := range map[string]struct {
		line      string
		lengthens bool
	}{
		"benchctl run --reuse-clusters --nodes 1":        {"benchctl run --nodes 1 --repeat 6", false},
		"benchctl run --reuse-clusters=true --warmup 2s": {"benchctl run --warmup 2s --repeat 6", false},
		"benchctl run --warmup 0s --repeat 2":            {"benchctl run --repeat 6", true},
		"benchctl import a.csv":                          {"", false},
	} {
		line, lengthens := Rerun(command, 6, design.Pace{}, "warmup")
		if line != want.line || lengthens != want.lengthens {
			t.Errorf("%s: got %q and %t, want %v", command, line, lengthens, want)
		}
	}
}

func TestLawMoreRepeatsNeverGetASmallerBudget(t *testing.T) {
	flag := regexp.MustCompile(`--budget (\S+)`)
	lawtest.Check(t, 200, func(rt *rapid.T) {
		budget := time.Duration(rapid.IntRange(1, 60).Draw(rt, "minutes")) * time.Minute
		each := time.Duration(rapid.IntRange(1, 600).Draw(rt, "seconds")) * time.Second
		plan := &design.Plan{Runs: []design.Run{{}}}
		usable := 1.0 // the fraction of the budget
		switch rapid.SampledFrom([]string{"gate", "headline", "focused"}).Draw(rt, "kind") {
		case "gate":
			plan.Gate = &design.Gate{Budget: budget}
		case "focused":
			plan.Runs[0].WarmUpFactor = 1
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
