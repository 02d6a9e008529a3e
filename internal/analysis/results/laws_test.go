package results_test

import (
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The laws in this file hold for every judge and every metric of the registry.

const lawInputs = 50

// gatedMetrics returns the names of the metrics that count rare events, and of the other metrics
// that can have a threshold.
func gatedMetrics() (rare, others []string) {
	for _, m := range metric.All() {
		switch {
		case m.AnswerOnly:
		case m.Anomaly || m.Group == metric.Errors:
			rare = append(rare, m.Name)
		default:
			others = append(others, m.Name)
		}
	}
	return rare, others
}

// steady returns healthy runs that differ by less than 1 %.
func steady(repeats, phase int) (trials []resultstest.Trial) {
	for i := range repeats {
		trials = append(trials, resultstest.Trial{Slowdown: 1 + float64((i*3+phase)%7)/1000})
	}
	return trials
}

// drawHealthy draws a scenario in which nothing has changed. Half have a metric of rare events.
func drawHealthy(t *rapid.T) scenario {
	rare, others := gatedMetrics()
	repeats := rapid.SampledFrom([]int{6, 8, 3, 12, 7, 5, 2, 1}).Draw(t, "repeats")
	return scenario{
		Metric:   rapid.OneOf(rapid.SampledFrom(rare), rapid.SampledFrom(others)).Draw(t, "metric"),
		Percent:  rapid.SampledFrom([]int{5, 40}).Draw(t, "threshold"),
		Loose:    rapid.SampledFrom([]int{0, 10}).Draw(t, "loose thresholds"),
		Baseline: steady(repeats, 0), Candidate: steady(repeats, 2),
	}
}

// drawNoisy is like drawHealthy, but both sides may have the same anomalies and failures.
func drawNoisy(t *rapid.T) scenario {
	s := drawHealthy(t)
	anomalies, failed := rapid.SampledFrom([]float64{0, 0.33}).Draw(t, "usual anomalies"), rapid.SampledFrom([]float64{0, 0.002}).Draw(t, "usual failures")
	for i := range s.Baseline {
		s.Baseline[i].Anomalies, s.Baseline[i].Failed = anomalies, failed
		s.Candidate[i].Anomalies, s.Candidate[i].Failed = anomalies, failed
	}
	return s
}

// with returns a scenario in which the first n runs of the candidate are changed.
func (s scenario) with(n int, change func(*resultstest.Trial)) scenario {
	s.Candidate = slices.Clone(s.Candidate)
	for i := range n {
		change(&s.Candidate[i])
	}
	return s
}

func (s scenario) withSome(t *rapid.T, change func(*resultstest.Trial)) scenario {
	return s.with(rapid.IntRange(1, len(s.Candidate)).Draw(t, "runs"), change)
}

// drawHarm draws a change that adds anomalies, failures or a flaw.
func drawHarm(t *rapid.T, s scenario) func(*resultstest.Trial) {
	fraction := rapid.SampledFrom([]float64{1, 0.4, 0.05, 0.0001}).Draw(t, "fraction")
	switch kind := rapid.IntRange(0, 3).Draw(t, "kind of harm"); {
	case kind < 2 && metric.Of(s.Metric).Anomaly:
		return func(tr *resultstest.Trial) { tr.Anomalies = max(tr.Anomalies, fraction) }
	case kind%2 == 0:
		return func(tr *resultstest.Trial) { tr.Failed = max(tr.Failed, fraction) }
	}
	f := rapid.SampledFrom(flaws).Draw(t, "flaw")
	return func(tr *resultstest.Trial) { tr.Flaw = f }
}

func drawSlowdown(t *rapid.T) func(*resultstest.Trial) {
	factor := rapid.SampledFrom([]float64{10, 2, 1.2, 1.06}).Draw(t, "slowdown")
	return func(tr *resultstest.Trial) { tr.Slowdown *= factor }
}

// drawAny draws a scenario whose candidate may be slower, and may be harmed.
func drawAny(t *rapid.T) scenario {
	s := drawNoisy(t)
	if rapid.Bool().Draw(t, "slower") {
		s = s.with(len(s.Candidate), drawSlowdown(t))
	}
	if rapid.Bool().Draw(t, "harmed") {
		s = s.withSome(t, drawHarm(t, s))
	}
	return s
}

// drawRegression draws a scenario whose candidate is only a little beyond the threshold, so that
// added variance can hide it.
func drawRegression(t *rapid.T) scenario {
	s := drawNoisy(t)
	_, others := gatedMetrics()
	s.Metric, s.Percent = rapid.SampledFrom(others).Draw(t, "slower metric"), 5
	return s.with(len(s.Candidate), func(tr *resultstest.Trial) { tr.Slowdown *= 1.1 })
}

// forEachJudge checks a law, which receives the function that gives the judge's verdicts.
func forEachJudge(t *testing.T, law func(*rapid.T, func(scenario) *verdict.Verdict)) {
	for _, j := range judges {
		t.Run(j.name, func(t *testing.T) {
			lawtest.Check(t, lawInputs, func(r *rapid.T) { law(r, func(s scenario) *verdict.Verdict { return j.verdict(t, s) }) })
		})
	}
}

// This also shows that the generated runs have every metric, so that no law holds vacuously.
func TestLawHealthyPassesAndRuinedFails(t *testing.T) {
	testenv.Slow(t)
	for _, name := range slices.Concat(gatedMetrics()) {
		s := healthy(name, 5, 8)
		for _, j := range judges {
			if v := j.verdict(t, s); v.Status != verdict.Pass {
				t.Errorf("%s of healthy %s: %s %q", j.name, name, v, v.Obstacles)
			}
			if v := j.verdict(t, s.ruined()); v.Status != verdict.Regression && v.Status != verdict.TargetMissed {
				t.Errorf("%s of ruined %s: %s %q", j.name, name, v, v.Obstacles)
			}
		}
	}
}

// ruined returns a scenario in which every run of the candidate is very bad in the gated metric.
func (s scenario) ruined() scenario {
	return s.with(len(s.Candidate), func(tr *resultstest.Trial) {
		tr.Slowdown, tr.Anomalies = 100*tr.Slowdown, 1
		if metric.Of(s.Metric).Group == metric.Errors {
			tr.Failed = 0.49
		}
	})
}

func TestLawMoreHarmNeverLiftsARefusal(t *testing.T) {
	testenv.Slow(t)
	forEachJudge(t, func(t *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := drawAny(t)
		harm, n := drawHarm(t, s), len(s.Candidate)
		before := verdict(s)
		for _, runs := range slices.Compact([]int{1, n/2 + 1, n}) {
			after := verdict(s.with(runs, harm))
			if refuses(before) && !refuses(after) {
				t.Fatalf("%q became %q with harm in %d runs of %+v", before, after, runs, s.with(runs, harm))
			}
			before = after
		}
	})
}

func TestLawSlowerRunsNeverTurnARefusalIntoAPass(t *testing.T) {
	testenv.Slow(t)
	forEachJudge(t, func(t *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := rapid.OneOf(rapid.Custom(drawRegression), rapid.Custom(drawAny)).Draw(t, "scenario")
		slower := s.withSome(t, drawSlowdown(t))
		if before := verdict(s); refuses(before) {
			checkNoPass(t, before, verdict(slower))
		}
	})
}

func checkNoPass(t *rapid.T, before, after *verdict.Verdict) {
	if !refuses(after) && (after.Status != verdict.Inconclusive || !strings.HasPrefix(after.Headline, "Inconclusive")) {
		t.Fatalf("%q became %q", before, after)
	}
}

func TestLawWorseNightsNeverTurnARefusalIntoAPass(t *testing.T) {
	lawtest.Check(t, lawInputs, func(r *rapid.T) {
		s := drawRegression(r)
		nights := slices.Concat(slices.Repeat([][]resultstest.Trial{s.Baseline}, 8), slices.Repeat([][]resultstest.Trial{s.Candidate}, 8))
		before := s.judgeNights(t, nights)
		worse := s.with(len(s.Candidate), drawSlowdown(r)).Candidate
		from := rapid.IntRange(8, 15).Draw(r, "first worse night")
		for night := range rapid.IntRange(1, 16-from).Draw(r, "worse nights") {
			nights[from+night] = worse
		}
		if refuses(before) {
			checkNoPass(r, before, s.judgeNights(t, nights))
		}
	})
}

func TestLawNightsThatAreNoBetterNeverMakeAFailedGatePass(t *testing.T) {
	lawtest.Check(t, lawInputs/2, func(r *rapid.T) {
		s := drawRegression(r)
		nights := slices.Concat(slices.Repeat([][]resultstest.Trial{s.Baseline}, 8), slices.Repeat([][]resultstest.Trial{s.Candidate}, rapid.IntRange(2, 6).Draw(r, "bad nights")))
		failed := refuses(s.judgeNights(t, nights))
		for range 3 {
			next := s
			if rapid.Bool().Draw(r, "worse") {
				next = s.with(len(s.Candidate), drawSlowdown(r))
			}
			nights = append(nights, slices.Repeat([][]resultstest.Trial{next.Candidate}, rapid.IntRange(1, 9).Draw(r, "nights"))...)
			v := s.judgeNights(t, nights)
			if failed && !refuses(v) {
				r.Fatalf("got %q after %d nights", v, len(nights))
			}
			failed = refuses(v)
		}
	})
}

// The harm is large enough for every judge, because a target tolerates more failures than a
// threshold does. A target also expects failures in a phase with faults.
func TestLawJudgesAgreeOnFailingAndInvalidRuns(t *testing.T) {
	forEachJudge(t, func(r *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := drawHealthy(r)
		m, f := metric.Of(s.Metric), rapid.SampledFrom(flaws).Draw(r, "flaw")
		harms := []func(*resultstest.Trial){func(tr *resultstest.Trial) { tr.Flaw = f }}
		if m.Anomaly {
			harms = append(harms, func(tr *resultstest.Trial) { tr.Anomalies = 1 })
		}
		if m.Scope != metric.Fault {
			harms = append(harms, func(tr *resultstest.Trial) { tr.Failed, tr.Slowdown = 0.7, tr.Slowdown/4 })
		}
		s.Percent = 5
		s = s.withSome(r, harms[rapid.IntRange(0, len(harms)-1).Draw(r, "harm")])
		if v := verdict(s); !refuses(v) {
			r.Fatalf("got %q for %+v", v, s)
		}
	})
}

func TestLawAPassCouldHaveFailed(t *testing.T) {
	forEachJudge(t, func(t *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := drawNoisy(t).ruined()
		if v := verdict(s); !refuses(v) {
			t.Fatalf("even the worst candidate gets %q: %+v", v, s)
		}
	})
}

func TestLawALimitedGeneratorIsNotJudged(t *testing.T) {
	forEachJudge(t, func(t *rapid.T, judged func(scenario) *verdict.Verdict) {
		s := drawHealthy(t)
		if rapid.Bool().Draw(t, "looks ruined") {
			s = s.ruined()
		}
		if v := judged(s.with(len(s.Candidate), func(tr *resultstest.Trial) { tr.Flaw = resultstest.GeneratorLimit })); v.Status != verdict.NotJudged {
			t.Fatalf("got %q", v)
		}
	})
}

func TestLawIrrelevantThingsChangeNoVerdict(t *testing.T) {
	forEachJudge(t, func(t *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := drawAny(t)
		want := verdict(s)
		s.Prefix, s.Shuffle = rapid.SampledFrom([]string{"z", "a", "9"}).Draw(t, "prefix"), rapid.Uint64().Draw(t, "order")
		s.Unselected = s.ruined().withSome(t, drawHarm(t, s)).Candidate
		if got := verdict(s); got.Status != want.Status || !slices.Equal(got.Regressions, want.Regressions) || len(got.Obstacles) != len(want.Obstacles) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	})
}

func TestLawRepeatedVoidRunsChangeNoVerdict(t *testing.T) {
	testenv.Slow(t)
	forEachJudge(t, func(t *rapid.T, verdict func(scenario) *verdict.Verdict) {
		s := drawAny(t)
		want := verdict(s)
		got := verdict(s.withSome(t, func(tr *resultstest.Trial) { tr.Voids = 2 }))
		if got.Status != want.Status || !slices.Equal(got.Regressions, want.Regressions) || len(got.Obstacles) != len(want.Obstacles) || len(got.Notes) != len(want.Notes) {
			t.Fatalf("got %+v, want %+v", got, want)
		}
	})
}

func TestLawVoidRunsAloneDecideNothing(t *testing.T) {
	forEachJudge(t, func(t *rapid.T, v func(scenario) *verdict.Verdict) {
		s := drawAny(t)
		got := v(s.with(len(s.Candidate), func(tr *resultstest.Trial) { tr.Flaw = resultstest.LostHost }))
		if slices.Contains([]verdict.Status{verdict.Pass, verdict.Regression, verdict.TargetMissed}, got.Status) {
			t.Fatalf("got %+v", got)
		}
	})
}
