package judge

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

var steal = []record.Warning{warning.CPUSteal.New(warning.Fraction(0.9))}

func lostLeases(baseline, candidate float64) []Pooled {
	return []Pooled{{Limit: Limit{0.4, true}, Unit: metric.Fraction, Baseline: baseline, Candidate: candidate}}
}

// obstacles add one reason each not to judge a result.
var obstacles = []func(*Evidence){
	func(e *Evidence) { e.Unlike = []string{"durability"} },
	func(e *Evidence) { e.Confounder = GeneratorLimit(warning.GeneratorStalled.New()) },
	func(e *Evidence) { e.Missing = "no p99" },
	func(e *Evidence) { e.AtCeiling = true },
	func(e *Evidence) { e.SkippedRow = "line 3" },
	func(e *Evidence) { e.Pooled = lostLeases(0.33, 1) },
	func(e *Evidence) { e.TooFew = "2 of 3" },
	func(e *Evidence) { e.Invalid = steal },
	func(e *Evidence) { e.Failures = []Failures{{"set", 0.02}} },
	func(e *Evidence) { e.Unsettled = "it was a regression" },
	func(e *Evidence) { e.Rising = "the median rose" },
}

type example struct {
	evidence Evidence
	want     Status
}

func examples() []example {
	all := []example{
		{Evidence{}, NotJudged},
		{Evidence{Position: Within}, Passed},
		{Evidence{Position: Across}, Inconclusive},
		{Evidence{Position: Across, ClearLoss: true}, Regressed},
		{Evidence{Position: Across, ClearLoss: true, Invalid: steal}, NotJudged},
		{Evidence{Position: Beyond}, Regressed},
		{Evidence{Position: Beyond, Invalid: steal}, Regressed},
		{Evidence{Position: Beyond, Unlike: []string{"reads"}}, NotJudged},
		{Evidence{Position: Beyond, Absolute: true}, TargetMissed},
		{Evidence{Position: Across, Absolute: true}, TargetNotJudged},
		{Evidence{Position: Within, SharedLoad: steal}, Passed},
		{Evidence{Position: Across, SharedLoad: steal}, NotJudged},
		{Evidence{Position: Within, Pooled: lostLeases(0.33, 0.75)}, Passed},
		{Evidence{Position: Within, Failures: []Failures{{"set", 0.01}}}, Passed},
		{Evidence{Implied: true, TooFew: "2 of 4"}, Skipped},
		{Evidence{UnusedOp: "wait"}, Skipped},
		{Evidence{Implied: true, TooFew: "2 of 4", Pooled: lostLeases(0, 1)}, NotJudged},
	}
	for _, add := range obstacles {
		e := Evidence{Position: Within}
		add(&e)
		all = append(all, example{e, NotJudged})
	}
	return all
}

func TestRules(t *testing.T) {
	for _, e := range examples() {
		if got := Judge(e.evidence); got.Status != e.want {
			t.Errorf("%+v: got %+v, want the status %d", e.evidence, got, e.want)
		}
	}
}

func TestRemovingAnyRuleFailsAnExample(t *testing.T) {
	for i, r := range rules {
		others := slices.Delete(slices.Clone(rules), i, i+1)
		if !slices.ContainsFunc(examples(), func(e example) bool { return judgeBy(others, e.evidence).Status != e.want }) {
			t.Errorf("no example needs the rule %q", r.name)
		}
	}
}

// This law covers every judge, present or future, because they all call Judge and Tally.Status.
func TestLawAnObstacleAlwaysFailsAndNamesItsRemedy(t *testing.T) {
	lawtest.Check(t, 500, func(t *rapid.T) {
		e := Evidence{
			Position: Position(rapid.IntRange(int(Unknown), int(Beyond)).Draw(t, "position")),
			Absolute: rapid.Bool().Draw(t, "absolute"), OverTime: rapid.Bool().Draw(t, "over time"),
		}
		for _, i := range rapid.SliceOfN(rapid.IntRange(0, len(obstacles)-1), 1, 3).Draw(t, "obstacles") {
			obstacles[i](&e)
		}
		d := Judge(e)
		if d.Rule != BeyondLimit && (d.Reason == "" || d.Remedy == "") {
			t.Fatalf("%+v lacks its reason or remedy", d)
		}
		tally := Tally{Results: []Decision{d}}
		for _, other := range rapid.SliceOf(rapid.SampledFrom(examples())).Draw(t, "other results") {
			tally.Results = append(tally.Results, Judge(other.evidence))
		}
		if !tally.Status().Fails() {
			t.Fatalf("%+v has the status %d", e, tally.Status())
		}
	})
}

func TestStatusOfAVerdict(t *testing.T) {
	passed, open := Decision{Status: Passed}, Decision{Status: Inconclusive}
	for name, c := range map[string]struct {
		tally Tally
		want  Status
	}{
		"nothing":                    {Tally{}, NotJudged},
		"only an unused operation":   {Tally{Results: []Decision{Judge(Evidence{UnusedOp: "wait"})}}, NotJudged},
		"nothing passed":             {Tally{Results: []Decision{open}}, Inconclusive},
		"only a default passed":      {Tally{Results: []Decision{open, {Status: Passed, Implied: true}}}, Inconclusive},
		"one passed":                 {Tally{Results: []Decision{open, passed}}, Passed},
		"an estimate is beyond":      {Tally{Results: []Decision{passed, {Status: Inconclusive, EstimateBeyond: true}}}, Inconclusive},
		"strict":                     {Tally{Results: []Decision{open, passed}, FailOnInconclusive: true}, FailedInconclusive},
		"a run is missing":           {Tally{Results: []Decision{passed}, Unusable: 1}, Incomplete},
		"data loss":                  {Tally{Results: []Decision{passed}, Unusable: 1, Violated: 1}, Violated},
		"a regression and data loss": {Tally{Results: []Decision{{Status: Regressed, Implied: true}}, Violated: 1}, Regressed},
	} {
		if got := c.tally.Status(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
