package comparison_test

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/warning"
)

func TestAGatePassesOnlyWhatItCouldJudge(t *testing.T) {
	candidate := func(change func(*made)) func(*made) {
		return func(r *made) {
			if r.Store == "zookeeper" {
				change(r)
			}
		}
	}
	inFirstRepeat := func(change func(*made)) func(*made) {
		return candidate(func(r *made) {
			if r.Repeat == 0 {
				change(r)
			}
		})
	}
	failing := func(fraction float64) func(*made) {
		return func(r *made) { r.Errors = int64(float64(r.Ops)*fraction/(1-fraction)) + int64(r.Repeat) }
	}
	busy := func(paired bool) func(*made) {
		return func(r *made) {
			w := warning.BackgroundLoad.New(warning.Fraction(0.9))
			r.Paired, r.Warnings, r.WarningDetails = paired, []string{w.Text}, []record.Warning{w}
		}
	}
	unsynced := candidate(func(r *made) { r.Durability = driver.DurableMemory })
	for name, c := range map[string]struct {
		factor     float64
		change     func(*made)
		thresholds string
		accept     []string
		want       comparison.Status
		headline   string
	}{
		"equal":                          {want: comparison.StatusPass},
		"slower":                         {factor: 0.5, want: comparison.StatusRegression},
		"failing":                        {change: candidate(failing(0.27)), want: comparison.StatusRegression, headline: "27"},
		"mostly failing":                 {change: candidate(failing(0.76)), want: comparison.StatusRegression, headline: "76"},
		"failing in one run":             {change: inFirstRepeat(failing(0.27)), want: comparison.StatusNotJudged, headline: "failed"},
		"failing on both sides":          {change: failing(0.27), want: comparison.StatusPass, headline: "27"},
		"mostly failing on both sides":   {change: failing(0.76), want: comparison.StatusNotJudged},
		"failing within a set threshold": {change: candidate(failing(0.27)), thresholds: ",error-rate>+40pp", want: comparison.StatusPass, headline: "27"},
		"failing on the baseline": {change: func(r *made) {
			if r.Store == "etcd" {
				failing(0.27)(r)
			}
		}, want: comparison.StatusPass, headline: "on etcd"},
		"a burst and a relative threshold": {change: inFirstRepeat(failing(0.27)), thresholds: ",error-rate>+10%", want: comparison.StatusNotJudged},
		"failing, with a lower limit":      {change: candidate(failing(0.27)), thresholds: ",error-rate<-1pp", want: comparison.StatusRegression},
		"busy machine":                     {change: busy(false), want: comparison.StatusNotJudged},
		"busy, paired and decided":         {change: busy(true), want: comparison.StatusPass},
		"busy, paired and undecided":       {factor: 0.9, change: busy(true), want: comparison.StatusNotJudged},
		"failed run":                       {change: inFirstRepeat(func(r *made) { r.State = record.Failed }), want: comparison.StatusNotJudged},
		"lost node":                        {change: inFirstRepeat(func(r *made) { r.LostNodes = 1 }), want: comparison.StatusNotJudged},
		"lost write":                       {change: inFirstRepeat(func(r *made) { r.State, r.Verified = record.Failed, record.Violated }), want: comparison.StatusViolated},
		"unequal":                          {change: unsynced, want: comparison.StatusNotJudged},
		"unequal and accepted":             {change: unsynced, accept: []string{"durability"}, want: comparison.StatusPass},
		"unequal in another way":           {change: unsynced, accept: []string{"reads"}, want: comparison.StatusNotJudged},
		"worse without a threshold":        {change: candidate(func(r *made) { r.P99 *= 3 }), want: comparison.StatusPass, headline: "p99"},
	} {
		t.Run(name, func(t *testing.T) {
			criteria := comparison.Criteria{Accept: c.accept, Thresholds: thresholds(t, strings.Split("throughput<-10%"+c.thresholds, ",")...)}
			if c.change == nil {
				c.change = func(*made) {}
			}
			if c.factor == 0 {
				c.factor = 1
			}
			records := blocks(8, c.factor, c.change, func(r *made) { r.Position = int(r.Run) })
			measured := comparisontest.Measured(t, records)
			measured.Metrics = strings.Split(criteria.Needs().Metrics, ",")
			compared, err := comparison.Of(measured)
			if err != nil {
				t.Fatal(err)
			}
			all, err := criteria.Split(compared, []string{"store"}, "etcd")
			if err != nil {
				t.Fatal(err)
			}
			v := comparison.Judgement{Comparison: compared, Differences: all, Gate: criteria.Gate(all), Attempts: compared.Attempts(0)}.Verdict()
			if v.Status != c.want || !strings.Contains(v.Headline, c.headline) {
				t.Errorf("got %+v, want %s with %q in the headline", v, c.want, c.headline)
			}
		})
	}
}

// The two archives of --baseline have the same series, as do two experiments.
func TestFailuresAreNotPooledOverSides(t *testing.T) {
	records := blocks(8, 1, func(r *made) {
		r.Ops, r.Experiment = 100, 1
		if r.Store == "zookeeper" {
			r.Ops, r.Errors, r.Experiment = 73, 27, 2
		}
		r.Store = "etcd"
	})
	criteria, compared := comparison.Criteria{Thresholds: thresholds(t, "throughput<-10%")}, comparisontest.Compare(t, records)
	all, err := criteria.Split(compared.Comparison, []string{"experiment"}, "1")
	if err != nil {
		t.Fatal(err)
	}
	v := comparison.Judgement{Comparison: compared.Comparison, Differences: all, Gate: criteria.Gate(all)}.Verdict()
	for _, headline := range []string{v.Headline, all[0].Summarize().Headline} {
		if !strings.Contains(headline, "27.0 %") {
			t.Errorf("the headline %q lacks the candidate's error rate", headline)
		}
	}
}

func TestFailedOperationsDoNotVoidAnOutage(t *testing.T) {
	all := by(t, blocks(8, 1, func(r *made) {
		outage := time.Second + time.Duration(r.Run)*time.Millisecond
		r.Errors = 3 * r.Ops
		r.Faults = []record.Fault{{Phase: r.Phase, Action: "kill", Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, RateBefore: 1}}}
	}), "store")
	for text, judged := range map[string]bool{"outage>+20%": true, "p50>+20%": false} {
		if checked, _ := checkThresholds(all, thresholds(t, text)); (checked[0].Judged > 0) != judged {
			t.Errorf("%s: %+v", text, checked[0])
		}
	}
}

func TestOnlyTheLastCompleteAttemptCounts(t *testing.T) {
	c := comparisontest.Compare(t, []made{
		{Run: 1, Store: "s", Phase: "set", Op: "set", Ops: 1, Throughput: 1},
		{Run: 2, Store: "s", Phase: "set", Op: "set", Ops: 1, Throughput: 1, LostNodes: 1},
	})
	if got, want := c.Attempts(1), (comparison.Attempts{Lost: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
