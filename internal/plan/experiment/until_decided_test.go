package experiment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestRejectsUndecidablePlans(t *testing.T) {
	testenv.WithoutRace(t)
	cases := map[string]struct {
		change func(*experiment.Spec)
		want   string
	}{
		"few blocks":  {func(s *experiment.Spec) { s.Repeat = 5 }, "invalid repeat count for an experiment that runs until decided (each repeat is one block): cannot plan for 5 blocks: want 6"},
		"many blocks": {func(s *experiment.Spec) { s.Repeat = 201 }, "invalid repeat count for an experiment that runs until decided (each repeat is one block): cannot plan for 201 blocks"},
		"no pair":     {func(s *experiment.Spec) { s.Stores, s.Setups[0].Nodes = []string{"a"}, []int{1, 3} }, "there is nothing to decide: "},
		"many pairs":  {func(s *experiment.Spec) { s.Stores = manyStores(46) }, "the experiment has 1035 pairs to compare, and the limit is 1000"},
	}
	for name, c := range cases {
		s := plantest.Spec(t)
		s.Stores, s.Threads, s.Repeat, s.UntilDecided, s.Setups[0].Nodes, s.Workloads[0].Params = []string{"a", "b"}, []int{1}, 6, 0.05, []int{1}, nil
		c.change(&s)
		if plan, err := experiment.NewPlan(s); err == nil || !strings.Contains(err.Error(), c.want) || plan != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func manyStores(n int) []string {
	stores := make([]string, n)
	for i := range stores {
		stores[i] = fmt.Sprintf("store-%d", i)
	}
	return stores
}

func TestMargins(t *testing.T) {
	for text, want := range map[string]float64{"5%": 0.05, "5 %": 0.05, "2.5%": 0.025, "99%": 0.99, "7%": 0.07} {
		if got, err := stats.ParseMargin(text); err != nil || got != want {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
	for _, text := range []string{"", "5", "0.05", "0%", "100%", "-5%", "five%", "1e1%", "5%%"} {
		if got, err := stats.ParseMargin(text); err == nil || err.Error() != fmt.Sprintf("%q is not a percentage above 0 and below 100, such as 5%%", text) {
			t.Errorf("%s: %v, %v", text, got, err)
		}
	}
}

func TestParseFileWithUntilDecided(t *testing.T) {
	const file = "name: x\nstores: [a, b]\nworkloads: [read-write]\nsetups: [{nodes: 1}]\n"
	for more, want := range map[string]struct {
		margin float64
		repeat int
	}{
		"": {0, 0}, "until_decided: 5%\n": {0.05, experiment.MaxBlocks}, "until_decided: 5%\nrepeat: 12\n": {0.05, 12}, "repeat: 12\nuntil_decided: 2.5 %\n": {0.025, 12},
	} {
		if got, err := plantest.Parse(file + more); err != nil || got.UntilDecided != want.margin || got.Repeat != want.repeat {
			t.Errorf("%q: %v, %d; %v", more, got.UntilDecided, got.Repeat, err)
		}
	}
	for more, want := range map[string]string{
		"until_decided: 5\n":             "x.yaml:5:16: until_decided: \"5\" is not a percentage above 0 and below 100, such as 5%",
		"until_decided: soon\n":          `x.yaml:5:16: until_decided: "soon" is not a percentage above 0 and below 100, such as 5%`,
		"until_decided: 5%\nrepeat: 3\n": "x.yaml:1:1: invalid repeat count for an experiment that runs until decided (each repeat is one block): cannot plan for 3 blocks: want 6 (the minimum for a verdict) to 200",
	} {
		if _, err := plantest.Parse(file + more); err == nil || err.Error() != want {
			t.Errorf("%q:\n got %v\nwant %s", more, err, want)
		}
	}
}
