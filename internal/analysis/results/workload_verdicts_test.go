package results_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func healthy(metric string, percent, repeats int) scenario {
	return scenario{Metric: metric, Percent: percent, Baseline: steady(repeats, 0), Candidate: steady(repeats, 2)}
}

func TestVerdictsOnPlantedDefects(t *testing.T) {
	loseAll := func(tr *resultstest.Trial) { tr.Anomalies = 1 }
	third := healthy("lost-leases", 40, 6).with(6, func(tr *resultstest.Trial) { tr.Anomalies = 0.33 })
	third.Baseline, third.Loose = third.Candidate, 10
	for _, c := range []struct {
		name, judge string
		scenario    scenario
		headline    string
	}{
		{"all leases lost in 5 of 8 runs", "run", healthy("lost-leases", 5, 8).with(5, loseAll), "Not judged"},
		{"all leases lost in 2 of 12 runs", "run", healthy("lost-leases", 5, 12).with(2, loseAll), "Not judged"},
		{"lost leases in one run each night", "history", healthy("lost-leases", 5, 3).with(1, loseAll), "Not judged"},
		{"stale reads in one run each night", "history", healthy("stale-reads", 5, 3).with(1, loseAll), "Not judged"},
		{"failures in one run each night", "history", healthy("error-rate", 5, 3).with(1, func(tr *resultstest.Trial) { tr.Failed = 0.4 }), "Not judged"},
		{"too few repeats for a regression", "budget", third.with(6, loseAll), "Not judged"},
		{"too few repeats for a small regression", "budget", third.with(6, func(tr *resultstest.Trial) { tr.Anomalies = 0.8 }), "Not judged"},
		{"the same losses on both sides", "budget", third, "No regression found"},
		{"a quarter of the runs is slow", "budget", healthy("throughput", 10, 24).with(6, func(tr *resultstest.Trial) { tr.Slowdown *= 10 }).spread(), "Inconclusive"},
	} {
		j := judges[slices.IndexFunc(judges, func(j commandJudge) bool { return j.name == c.judge })]
		v := j.verdict(t, c.scenario)
		if !strings.HasPrefix(v.Headline, c.headline) {
			t.Errorf("%s: got %q, want %q", c.name, v, c.headline)
		}
		if hasRemedy := strings.Contains(strings.Join(v.Notes, "\n"), "to get a verdict"); hasRemedy != refuses(v) {
			t.Errorf("%s: %q has the notes %q", c.name, v, v.Notes)
		}
	}
}

// spread moves the candidate's first runs to every fourth repeat.
func (s scenario) spread() scenario {
	for i := len(s.Candidate)/4 - 1; i > 0; i-- {
		s.Candidate[i], s.Candidate[4*i] = s.Candidate[4*i], s.Candidate[i]
	}
	return s
}

func TestHistoryPassesOnceBurstsHaveStopped(t *testing.T) {
	s := healthy("lost-leases", 5, 3).with(1, func(tr *resultstest.Trial) { tr.Anomalies = 1 })
	good, bad := [][]resultstest.Trial{s.Baseline}, [][]resultstest.Trial{s.Candidate}
	nights := slices.Concat(slices.Repeat(good, 8), slices.Repeat(bad, 30), good)
	if v := s.judgeNights(t, nights); !refuses(v) {
		t.Errorf("after one good night: %s", v)
	}
	if v := s.judgeNights(t, append(nights, slices.Repeat(good, 3)...)); v.Status != verdict.Pass {
		t.Errorf("after four good nights: %s %q", v, v.Obstacles)
	}
}

func TestCapacityDoesNotBlameTheStoreForTheGenerator(t *testing.T) {
	stalled := func(longest time.Duration, fraction float64) record.Warning {
		return warning.GeneratorStalled.New(warning.Phase("p"), warning.Duration("duration_ns", longest), warning.Duration("at_ns", 0), warning.Fraction(fraction))
	}
	for name, c := range map[string]struct {
		metric   string
		slowdown float64
		warning  record.Warning
		want     sizing.StepResult
	}{
		"suspended half of the time":     {"p99", 10, stalled(resultstest.Typical, 0.5), sizing.StepNotJudged},
		"stalls explain the latency":     {"p99", 10, stalled(9*resultstest.Typical, 0.05), sizing.StepNotJudged},
		"stalls are too short":           {"p99", 10, stalled(resultstest.Typical, 0.05), sizing.StepFail},
		"stalls cannot reach the median": {"p50", 10, stalled(9*resultstest.Typical, 0.05), sizing.StepFail},
		"stalls explain the throughput":  {"throughput", 1.2, stalled(resultstest.Typical, 0.2), sizing.StepNotJudged},
		"met despite stalls":             {"p99", 1, stalled(9*resultstest.Typical, 0.05), sizing.StepPass},
		"out of CPU":                     {"throughput", 2, warning.GeneratorSaturated.New(warning.Fraction(1), warning.Cores(1)), sizing.StepNotJudged},
	} {
		s := healthy(c.metric, 5, 1)
		a := s.newArchive(t)
		a.Add(1, 0, 0, "candidate", resultstest.Trial{Slowdown: c.slowdown})
		warning.Add(&a.Archived[0].Run, c.warning)
		search := &sizing.Capacity{Steps: []sizing.CapacityStep{{Size: 1, Positions: []int{0}}}}
		testenv.Must(t, sizing.JudgeCapacities(t.Context(), s.read(t, a, difference.Needs{Latency: true}).Comparison, a, []*sizing.Capacity{search}, s.targets()))
		if got := search.Steps[0].Result; got != c.want || strings.Contains(search.Sentence, "was the limit") != (got == sizing.StepNotJudged) {
			t.Errorf("%s: got %s, want %s: %s", name, got, c.want, search.Sentence)
		}
	}
}

// Both sides have 3 % noise, lose a third of their leases in every other run, and have a noisy
// error rate of about 0.2 %.
func TestHealthyGatesExitWithZero(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for _, j := range moreslices.Filter(judges, func(j commandJudge) bool { return !j.absolute }) {
		t.Run(j.name, func(t *testing.T) {
			random, n, refused, passed := rand.New(rand.NewPCG(5, 4)), trials(100, 1000), 0, 0
			draw := func(repeats int) (all []resultstest.Trial) {
				for range repeats {
					all = append(all, resultstest.Trial{Slowdown: math.Exp(0.03 * random.NormFloat64()), Anomalies: 0.33 * float64(random.IntN(2)), Failed: 0.002 * math.Exp(0.5*random.NormFloat64())})
				}
				return all
			}
			for i := range n {
				s := []scenario{{Metric: "throughput", Percent: 10}, {Metric: "p99", Percent: 20}, {Metric: "lost-leases", Percent: 40}, {Metric: "error-rate", Percent: 1}}[i%4]
				s.Baseline, s.Candidate = draw(8), draw(8)
				var v *verdict.Verdict
				if j.name == "history" {
					v = s.judgeNights(t, slices.Collect(slices.Chunk(draw(3*30), 3)))
				} else {
					v = j.verdict(t, s)
				}
				if refuses(v) {
					refused++
				} else if v.Status == verdict.Pass {
					passed++
				}
			}
			t.Logf("of %d healthy gates, %d exit with 0, and %d pass", n, n-refused, passed)
			checkRate(t, refused, n)
		})
	}
}
