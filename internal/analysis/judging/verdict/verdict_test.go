package verdict_test

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAGatePassesOnlyWhatItCouldJudge(t *testing.T) {
	candidate := func(change func(*comparisontest.Record)) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) {
			if r.Store == "zookeeper" {
				change(r)
			}
		}
	}
	inFirstRepeat := func(change func(*comparisontest.Record)) func(*comparisontest.Record) {
		return candidate(func(r *comparisontest.Record) {
			if r.Repeat == 0 {
				change(r)
			}
		})
	}
	failing := func(fraction float64) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) {
			r.Errors = int64(float64(r.Ops)*fraction/(1-fraction)) + int64(r.Repeat)
		}
	}
	busy := func(paired bool) func(*comparisontest.Record) {
		return func(r *comparisontest.Record) {
			w := warning.BackgroundLoad.New(warning.Fraction(0.9))
			r.Paired, r.Warnings, r.WarningDetails = paired, []string{w.Text}, []record.Warning{w}
		}
	}
	unsynced := candidate(func(r *comparisontest.Record) { r.Durability = driver.DurableMemory })
	for name, c := range map[string]struct {
		factor     float64
		change     func(*comparisontest.Record)
		thresholds string
		accept     []string
		want       verdict.Status
		headline   string
	}{
		"equal":                          {want: verdict.Pass},
		"slower":                         {factor: 0.5, want: verdict.Regression},
		"failing":                        {change: candidate(failing(0.27)), want: verdict.Regression, headline: "27"},
		"mostly failing":                 {change: candidate(failing(0.76)), want: verdict.Regression, headline: "76"},
		"failing in one run":             {change: inFirstRepeat(failing(0.27)), want: verdict.NotJudged, headline: "failed"},
		"failing on both sides":          {change: failing(0.27), want: verdict.Pass, headline: "27"},
		"mostly failing on both sides":   {change: failing(0.76), want: verdict.NotJudged},
		"failing within a set threshold": {change: candidate(failing(0.27)), thresholds: ",error-rate>+40pp", want: verdict.Pass, headline: "27"},
		"failing on the baseline": {change: func(r *comparisontest.Record) {
			if r.Store == "etcd" {
				failing(0.27)(r)
			}
		}, want: verdict.Pass, headline: "on etcd"},
		"a burst and a relative threshold": {change: inFirstRepeat(failing(0.27)), thresholds: ",error-rate>+10%", want: verdict.NotJudged},
		"failing, with a lower limit":      {change: candidate(failing(0.27)), thresholds: ",error-rate<-1pp", want: verdict.Regression},
		"busy machine":                     {change: busy(false), want: verdict.NotJudged},
		"busy, paired and decided":         {change: busy(true), want: verdict.Pass},
		"busy, paired and undecided":       {factor: 0.9, change: busy(true), want: verdict.NotJudged},
		"failed run":                       {change: inFirstRepeat(func(r *comparisontest.Record) { r.State = record.Failed }), want: verdict.NotJudged},
		"lost node":                        {change: inFirstRepeat(func(r *comparisontest.Record) { r.LostNodes = 1 }), want: verdict.NotJudged},
		"lost write":                       {change: inFirstRepeat(func(r *comparisontest.Record) { r.State, r.Verified = record.Failed, record.Violated }), want: verdict.Violated},
		"unequal":                          {change: unsynced, want: verdict.NotJudged},
		"unequal and accepted":             {change: unsynced, accept: []string{"durability"}, want: verdict.Pass},
		"unequal in another way":           {change: unsynced, accept: []string{"reads"}, want: verdict.NotJudged},
		"worse without a threshold":        {change: candidate(func(r *comparisontest.Record) { r.P99 *= 3 }), want: verdict.Pass, headline: "p99"},
	} {
		t.Run(name, func(t *testing.T) {
			criteria := difference.Criteria{Accept: c.accept, Thresholds: comparisontest.Thresholds(t, strings.Split("throughput<-10%"+c.thresholds, ",")...)}
			if c.change == nil {
				c.change = func(*comparisontest.Record) {}
			}
			if c.factor == 0 {
				c.factor = 1
			}
			records := comparisontest.Blocks(8, c.factor, c.change, func(r *comparisontest.Record) { r.Position = int(r.Run) })
			measured := comparisontest.Measured(t, records)
			measured.Metrics = strings.Split(criteria.Needs().Metrics, ",")
			compared, err := reader.Of(measured)
			if err != nil {
				t.Fatal(err)
			}
			all, err := criteria.Split(compared, []string{"store"}, "etcd")
			if err != nil {
				t.Fatal(err)
			}
			v := verdict.Judgement{Comparison: compared, Differences: all, Gate: gate.Of(criteria, all), Attempts: verdict.CountAttempts(compared, 0)}.Verdict()
			if v.Status != c.want || !strings.Contains(v.Headline, c.headline) {
				t.Errorf("got %+v, want %s with %q in the headline", v, c.want, c.headline)
			}
		})
	}
}

// The two archives of --baseline have the same series, as do two experiments.
func TestFailuresAreNotPooledOverSides(t *testing.T) {
	records := comparisontest.Blocks(8, 1, func(r *comparisontest.Record) {
		r.Ops, r.Experiment = 100, 1
		if r.Store == "zookeeper" {
			r.Ops, r.Errors, r.Experiment = 73, 27, 2
		}
		r.Store = "etcd"
	})
	criteria, compared := difference.Criteria{Thresholds: comparisontest.Thresholds(t, "throughput<-10%")}, comparisontest.Compare(t, records)
	all, err := criteria.Split(compared.Comparison, []string{"experiment"}, "1")
	if err != nil {
		t.Fatal(err)
	}
	v := verdict.Judgement{Comparison: compared.Comparison, Differences: all, Gate: gate.Of(criteria, all)}.Verdict()
	for _, headline := range []string{v.Headline, summary.OfDifferences(all[0]).Headline} {
		if !strings.Contains(headline, "27.0 %") {
			t.Errorf("the headline %q lacks the candidate's error rate", headline)
		}
	}
}

func TestFailedOperationsDoNotVoidAnOutage(t *testing.T) {
	all := comparisontest.DifferencesBy(t, comparisontest.Blocks(8, 1, func(r *comparisontest.Record) {
		outage := time.Second + time.Duration(r.Run)*time.Millisecond
		r.Errors = 3 * r.Ops
		r.Faults = []record.Fault{{Phase: r.Phase, Action: "kill", Recovery: &record.Recovery{Outage: outage, FirstAck: &outage, RateBefore: 1}}}
	}), "store")
	for text, judged := range map[string]bool{"outage>+20%": true, "p50>+20%": false} {
		if checked, _ := comparisontest.CheckThresholds(all, comparisontest.Thresholds(t, text)); (checked[0].Judged > 0) != judged {
			t.Errorf("%s: %+v", text, checked[0])
		}
	}
}

func TestOnlyTheLastCompleteAttemptCounts(t *testing.T) {
	c := comparisontest.Compare(t, []comparisontest.Record{
		{Run: 1, Store: "s", Phase: "set", Op: "set", Ops: 1, Throughput: 1},
		{Run: 2, Store: "s", Phase: "set", Op: "set", Ops: 1, Throughput: 1, LostNodes: 1},
	})
	if got, want := verdict.CountAttempts(c.Comparison, 1), (verdict.Attempts{Lost: 1}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
