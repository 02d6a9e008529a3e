package historygate_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// changedJob is a nightly job whose conditions change once. A paired job has two sides.
type changedJob struct {
	sides []string
	// change applies the new conditions, which make the affected runs `factor` times as slow.
	change func(night int, r *comparisontest.Record, factor float64)
	joins  bool // the first side is measured only after the change
}

func changedJobs() map[string]changedJob {
	type run = comparisontest.Record
	all := func(change func(*run)) func(int, *run, float64) {
		return func(_ int, r *run, factor float64) {
			change(r)
			comparisontest.SlowTail(r, factor)
		}
	}
	firstSide := func(change func(*run)) func(int, *run, float64) {
		return func(night int, r *run, factor float64) {
			if r.Position == 0 {
				all(change)(night, r, factor)
			}
		}
	}
	named := []string{"baseline", "candidate"}
	return map[string]changedJob{
		"machine":    {change: all(moved)},
		"filesystem": {change: all(func(r *run) { r.Folder = "xfs" })},
		"hosts":      {change: all(func(r *run) { r.Hosts = []string{"ssh:n4"} })},
		"workload":   {change: all(func(r *run) { r.WorkloadSHA256 = "edited" })},
		"renamed phase": {change: all(func(r *run) {
			r.WorkloadSHA256 = "edited"
			r.Phase = "renamed"
		})},
		"machine after machine": {change: func(night int, r *run, factor float64) {
			r.Machine = fmt.Sprint("CPU ", min(night/5, 5))
			comparisontest.SlowTail(r, factor)
		}},
		"alternating machines": {change: func(night int, r *run, factor float64) {
			if night%3 != 1 {
				all(moved)(night, r, factor)
			}
		}},
		"machine of a pair":      {sides: named, change: all(moved)},
		"baseline's version":     {sides: named, change: firstSide(upgraded)},
		"baseline's option":      {sides: named, change: firstSide(func(r *run) { r.Options = map[string]string{"quota": "1"} })},
		"added baseline":         {sides: named, change: firstSide(upgraded), joins: true},
		"unnamed side's version": {sides: []string{"old", "new"}, change: func(night int, r *run, _ float64) { firstSide(upgraded)(night, r, 1) }},
	}
}

const nightOfChange = 18

// measure returns the first nights of the job, whose candidate is slow in the nights [from, until).
func (j changedJob) measure(t *testing.T, nights, from, until int, factor float64) comparison.Measured {
	n := comparisontest.Nightly{Nights: nights, Repeats: len(j.sides), Seed: uint64(from)}
	n.Plant = func(night int, r *comparisontest.Record) {
		r.Folder = "ext4"
		if j.sides != nil {
			r.Paired = true
			r.Repeat = 0
			r.Labels = map[string]string{"setup": j.sides[r.Position]}
		}
		if j.sides == nil || r.Position == 1 {
			slowNights(from, until, nil)(night, r)
		} else if j.joins && night < nightOfChange {
			r.Run = 0
		}
		if night >= nightOfChange {
			j.change(night, r, factor)
		}
	}
	return comparisontest.Measured(t, n.Records())
}

func TestLawNoChangeOfConditionsTurnsAFailingGateIntoAPass(t *testing.T) {
	testenv.Slow(t)
	const nights = 48
	for name, job := range changedJobs() {
		for _, factor := range []float64{1 / 1.6, 1, 1.6} {
			t.Run(fmt.Sprintf("%s by %.1f", name, factor), func(t *testing.T) {
				judge := func(m comparison.Measured) *historygate.History {
					return comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
				}
				for _, from := range []int{10, nightOfChange - 2} {
					for n := nightOfChange; n <= nights; n += 2 {
						if v := judge(job.measure(t, n, from, nights, factor)).Verdict; !fails(v) {
							t.Fatalf("slow from night %d, but night %d has %#v", from, n, v)
						}
					}
				}
				if v := judge(job.measure(t, nights, 0, 0, factor)).Verdict; v.Status != verdict.Pass {
					t.Errorf("healthy: %#v", v)
				}
				// A phase that no longer exists cannot show its fix.
				if v := judge(job.measure(t, nights, 10, 32, factor)).Verdict; fails(v) != (name == "renamed phase") {
					t.Errorf("fixed: %#v", v)
				}
				m := job.measure(t, nights, 10, nights, factor)
				for _, a := range judge(m).Acceptable {
					m.Acceptances = append(m.Acceptances, a.Acceptance)
				}
				if v := judge(m).Verdict; v.Status != verdict.Pass {
					t.Errorf("accepted: %#v", v)
				}
			})
		}
	}
}

func TestARegressionInTheNightOfAChangeIsNotForgotten(t *testing.T) {
	twoMoves := comparisontest.Nightly{Nights: 36, Plant: func(night int, r *comparisontest.Record) {
		slowNights(12, 36, upgraded)(night, r)
		r.Machine = fmt.Sprint("CPU ", night/12)
	}}
	for name, m := range map[string]comparison.Measured{
		"new baseline":                      changedJobs()["baseline's version"].measure(t, 40, nightOfChange, 40, 1),
		"upgrade at the first of two moves": comparisontest.Measured(t, twoMoves.Records()),
	} {
		if v := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict; v.Status != verdict.NotJudged {
			t.Errorf("%s: %#v", name, v)
		}
	}
}

func TestLawAHistoryThatListsALastingRegressionDoesNotPass(t *testing.T) {
	histories := [][]comparisontest.Record{readNights(t, "bad-from-night-5")}
	for from := 1; from < 20; from++ {
		histories = append(histories, comparisontest.Nightly{Nights: 24, Series: 3, Seed: uint64(from), Plant: slowNights(from, 24, nil)}.Records())
	}
	listed := 0
	for i, records := range histories {
		m := comparisontest.Measured(t, records)
		h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
		if len(h.Changes) == 0 {
			continue
		}
		listed++
		if v := h.Verdict; v.Status == verdict.Pass || len(v.Regressions)+len(v.Suspects) == 0 {
			t.Errorf("history %d lists %q under %#v", i, h.Changes[0].Sentence, v)
		}
		for _, a := range h.Acceptable {
			m.Acceptances = append(m.Acceptances, a.Acceptance)
		}
		if v := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict; v.Status != verdict.Pass {
			t.Errorf("history %d, accepted: %#v", i, v)
		}
	}
	if listed < 15 {
		t.Errorf("only %d histories list the change", listed)
	}
}

func TestAPassExplainsTheEndOfALuckyStretch(t *testing.T) {
	v := comparisontest.Nightly{Nights: 40, Plant: func(night int, r *comparisontest.Record) {
		slowNights(0, 15, nil)(night, r)
		slowNights(21, 40, nil)(night, r)
	}}.History(t, "p99>+20%").Verdict
	if v.Status != verdict.Pass || !strings.Contains(strings.Join(v.Notes, "\n"), "22 Nov") {
		t.Errorf("%#v", v)
	}
}
