package historygate_test

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestHistoryGate(t *testing.T) {
	type run = comparisontest.Record
	const pass, regression, notJudged = verdict.Pass, verdict.Regression, verdict.NotJudged
	in := func(from, until int, change func(*run)) func(int, *run) {
		return func(night int, r *run) {
			if night >= from && night < until {
				change(r)
			}
		}
	}
	both := func(a, b func(int, *run)) func(int, *run) { return func(n int, r *run) { a(n, r); b(n, r) } }
	once := func(change func(*run)) func(*run) {
		return func(r *run) {
			if r.Position == 0 {
				change(r)
			}
		}
	}
	ofOneSeries := func(change func(*run)) func(*run) {
		return func(r *run) {
			if r.Threads == 10 {
				change(r)
			}
		}
	}
	fail, omit := func(r *run) { r.State, r.StoreVersion = record.Failed, "" }, func(r *run) { r.Run = 0 }
	invalid := func(r *run) {
		r.Warnings = []string{"busy"}
		r.WarningDetails = []record.Warning{{Code: "background-load", Severity: record.SeverityInvalid, Message: "busy", Text: "busy"}}
	}
	tripled := func(r *run) { comparisontest.SlowTail(r, 3.5) }
	unsynced := func(r *run) { r.Durability = driver.DurableMemory }
	for name, c := range map[string]struct {
		plant     func(int, *run)
		threshold string
		accept    []string
		want      verdict.Status
		suspects  bool
	}{
		"constant":                       {want: pass},
		"regression":                     {plant: slowNights(14, 24, upgraded), want: regression},
		"regression without a cause":     {plant: slowNights(20, 24, nil), want: regression},
		"regression in one series":       {plant: in(14, 24, ofOneSeries(func(r *run) { comparisontest.SlowTail(r, 1.6) })), want: regression},
		"within the threshold":           {plant: slowNights(14, 24, nil), threshold: "p99>+80%", want: pass},
		"just within it":                 {plant: slowNights(14, 24, nil), threshold: "p99>+66%", want: verdict.Inconclusive, suspects: true},
		"another metric":                 {plant: slowNights(14, 24, nil), threshold: "throughput<-10%", want: pass},
		"less throughput":                {plant: in(14, 24, func(r *run) { r.Throughput /= 2 }), threshold: "throughput<-10%", want: regression},
		"improvement":                    {plant: slowNights(0, 14, nil), want: pass},
		"fixed":                          {plant: slowNights(8, 16, nil), want: pass},
		"fixed too recently":             {plant: slowNights(8, 23, nil), want: regression},
		"earlier outlier":                {plant: slowNights(20, 21, nil), want: pass},
		"the last result":                {plant: slowNights(23, 24, nil), want: verdict.Inconclusive, suspects: true},
		"the last two results":           {plant: slowNights(22, 24, nil), want: regression},
		"the last result is far worse":   {plant: in(23, 24, tripled), want: regression},
		"it is far worse, and invalid":   {plant: both(in(23, 24, tripled), in(23, 24, invalid)), want: notJudged},
		"an earlier one was far worse":   {plant: in(22, 23, tripled), want: pass},
		"too few results":                {plant: in(0, 17, omit), want: notJudged},
		"unknown operation":              {threshold: "get p99>+20%", want: notJudged},
		"metric never measured":          {threshold: "cpu>+20%", want: notJudged},
		"newest value unknown":           {plant: in(23, 24, once(func(r *run) { r.Ops = 20 })), want: notJudged},
		"slower machine, recently":       {plant: slowNights(19, 24, moved), want: notJudged},
		"slower machine, long ago":       {plant: slowNights(10, 24, moved), want: pass},
		"slower machine and an upgrade":  {plant: both(slowNights(10, 24, moved), in(10, 24, upgraded)), want: notJudged},
		"regression on the new machine":  {plant: both(slowNights(8, 24, moved), slowNights(16, 24, nil)), want: regression},
		"newest night failed":            {plant: in(23, 24, fail), want: notJudged},
		"one newest run failed":          {plant: in(23, 24, once(fail)), want: notJudged},
		"one series keeps failing":       {plant: in(12, 24, ofOneSeries(fail)), want: notJudged},
		"every run failed":               {plant: in(0, 24, fail), want: notJudged},
		"an earlier night failed":        {plant: in(22, 23, fail), want: pass},
		"newest night interrupted":       {plant: in(23, 24, func(r *run) { r.State = record.Interrupted }), want: notJudged},
		"newest run lost a node":         {plant: in(23, 24, once(func(r *run) { r.LostNodes = 1 })), want: notJudged},
		"newest run violated":            {plant: in(23, 24, once(func(r *run) { r.Verified = record.Violated })), want: verdict.Violated},
		"newest run invalid":             {plant: in(23, 24, once(invalid)), want: notJudged},
		"earlier run invalid":            {plant: in(20, 21, once(invalid)), want: pass},
		"operations fail in the newest":  {plant: in(23, 24, func(r *run) { r.Errors = 200 }), want: notJudged},
		"operations fail for long":       {plant: in(14, 24, func(r *run) { r.Errors = 200 }), want: regression},
		"operations failed earlier":      {plant: in(10, 11, func(r *run) { r.Errors = 90000 }), want: pass},
		"missing series":                 {plant: both(in(8, 16, ofOneSeries(func(r *run) { comparisontest.SlowTail(r, 2) })), in(16, 24, ofOneSeries(omit))), want: notJudged},
		"weaker guarantees":              {plant: in(20, 24, unsynced), want: notJudged},
		"weaker guarantees are accepted": {plant: in(20, 24, unsynced), accept: []string{"durability"}, want: pass},
	} {
		t.Run(name, func(t *testing.T) {
			if c.threshold == "" {
				c.threshold = "p99>+20%"
			}
			m := comparisontest.Measured(t, comparisontest.Nightly{Nights: 24, Repeats: 3, Series: 3, Plant: c.plant}.Records())
			if v := comparisontest.HistoryOf(t, m, difference.Criteria{Accept: c.accept}, c.threshold).Verdict; v.Status != c.want || len(v.Suspects) > 0 != c.suspects {
				t.Errorf("%s, want %s: %#v", v.Status, c.want, v)
			}
		})
	}
}
