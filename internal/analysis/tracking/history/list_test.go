package history_test

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
)

// story plants a change in `n` results, around the result `at`.
type story struct {
	name, says string
	stores     int
	speed      func(i, at, n int) float64
}

func slowerIf(slow bool) float64 {
	if slow {
		return 0.6
	}
	return 1
}

var stories = []story{
	{"step", `^alpha's writes fell by (3[5-9]|4[0-5]) %[^,]* on DATE, against [^,]*$`, 1, func(i, at, _ int) float64 { return slowerIf(i >= at) }},
	{"drift", `^alpha's writes fell by [23]\d %.*gradually`, 1, func(i, _, n int) float64 { return 1 - 0.3*float64(i)/float64(n-1) }},
	{"both", `^alpha's and beta's writes fell by [34]\d %.* on DATE.*machine`, 2, func(i, at, _ int) float64 { return slowerIf(i >= at) }},
	{"outlier", `^No clear change.*unusual results?: on DATE, alpha's writes`, 1, func(i, at, _ int) float64 { return slowerIf(i == at) }},
	{"repaired", `^alpha's writes fell by [34]\d %.* on DATE.*recovered on`, 1, func(i, at, n int) float64 { return slowerIf(i >= at && i < at+n/5) }},
}

// tell returns single runs with 3 % noise. Nothing is recorded.
func (s story) tell(random *rand.Rand, n, setups int) (results []result, at int) {
	results = shape{noise{run: 0.03}, 2, setups, 1}.unchanged(random, n)
	at = 3*n/10 + random.IntN(4*n/10)
	for i, r := range results {
		for _, c := range r.Cases {
			for store := range s.stores {
				c.Values[store].Estimate.Value *= s.speed(i, at, n)
				c.Values[store].P99.Value /= s.speed(i, at, n)
			}
		}
	}
	return results, at
}

func TestLawTheFirstSentenceNamesWhatWasPlanted(t *testing.T) {
	testenv.Slow(t)
	const seeds = 20
	for _, s := range stories {
		for _, size := range []struct{ results, setups int }{{10, 1}, {10, 9}, {52, 1}, {52, 9}, {365, 1}, {365, 9}} {
			var wrong []string
			for seed := range uint64(seeds) {
				results, at := s.tell(rand.New(rand.NewPCG(seed, 1)), size.results, size.setups)
				h, _ := analyze(results)
				text := h.Headline + format.If(len(h.Changes) == 0, h.List(nil).Unusual)
				if !regexp.MustCompile(strings.Replace(s.says, "DATE", h.Date(results[at].Started), 1)).MatchString(text) {
					wrong = append(wrong, text)
				}
			}
			t.Logf("%s %v: %d of %d are right %q", s.name, size, seeds-len(wrong), seeds, wrong[:min(len(wrong), 2)])
			if size.results >= 52 && len(wrong) > seeds/10 {
				t.Errorf("%s %v: want nine in ten right", s.name, size)
			}
		}
	}
}

func TestLawUnchangedHistoriesRarelyListAChange(t *testing.T) {
	testenv.Slow(t)
	const histories = 240
	random := rand.New(rand.NewPCG(3, 1))
	listing := 0
	for i := range histories {
		h, _ := analyze(shape{noise{store: 0.01, run: 0.03}, 2, 9, 1 + i%2*2}.unchanged(random, []int{3, 6, 10, 20, 52}[i%5]))
		listing += min(len(h.Changes), 1)
	}
	t.Logf("%d of %d histories list a change", listing, histories)
	if 20*listing >= histories {
		t.Error("want fewer than 5 %")
	}
}

func TestTheListOfAFewWeeks(t *testing.T) {
	invalid := week{version: "2.0", alpha: 2.6, machine: 1, invalid: true}
	withGamma := week{version: "1.0", alpha: 1, machine: 1, gamma: true}
	behind := week{version: "1.1", alpha: 0.7, machine: 2, gamma: true}
	for name, c := range map[string]struct {
		weeks []week
		says  string
	}{
		"a harmless upgrade":    {[]week{usual, {version: "1.1", alpha: 1, machine: 1}}, "^No clear change.* 0 %.*alpha went from 1.0 to 1.1"},
		"a slower machine":      {[]week{usual, slow}, "^No clear change.*−30 %.*machine"},
		"a slow week before":    {[]week{usual, usual, slow, upgraded}, "rose by 30 %.*against 0 %.*only 1 result"},
		"a slow week after":     {[]week{usual, upgraded, both}, "rose by 30 %.*against 0 %"},
		"one bad version":       {[]week{upgraded, usual, upgraded}, "recovered"},
		"it did not follow":     {[]week{withGamma, behind}, `did not follow.*\+40 % against \+100 %`},
		"the newest is invalid": {[]week{usual, usual, invalid}, "not compared"},
	} {
		_, answer := analyze(resultsOf(c.weeks, noNoise))
		if got := answer.ByFirstChange()[0].SincePrevious; !regexp.MustCompile(c.says).MatchString(got) {
			t.Errorf("%s: got %q, want %q", name, got, c.says)
		}
	}
}

func TestARunningClusterIsNamedAndExcusesNothing(t *testing.T) {
	for _, speed := range []float64{1, 0.5} {
		results := resultsOf([]week{usual, usual, {version: "1.1", alpha: speed, machine: 1}}, noNoise)
		for _, c := range results[2].Cases {
			c.Values[0].Conditions["endpoints"] = "staging:2379"
		}
		h, _ := analyze(results)
		regressed := len(h.Changes) == 1 && h.Changes[0].Regression && h.Changes[0].Events[0].Kind == history.EventSetup
		if !strings.Contains(h.Headline, "running cluster at staging:2379") || regressed != (speed < 1) {
			t.Errorf("at the speed %v: %s", speed, h.Headline)
		}
	}
}

func TestAListDeniesOnlyTheChangesThatItTested(t *testing.T) {
	for name, c := range map[string]struct {
		results, repeats int
		judged           bool
	}{
		"two single runs":  {2, 1, false},
		"many single runs": {10, 1, true},
		"repeated runs":    {2, 3, true},
	} {
		h, _ := analyze(shape{noise{run: 0.01}, 2, 3, c.repeats}.unchanged(rand.New(rand.NewPCG(1, 1)), c.results))
		if len(h.Changes) > 0 || strings.Contains(h.Headline, finding.NotJudgedWord) == c.judged {
			t.Errorf("%s: %s", name, h.Headline)
		}
	}
}
