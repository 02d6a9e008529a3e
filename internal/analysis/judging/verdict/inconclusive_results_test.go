package verdict_test

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestInconclusiveResultsInTheVerdict(t *testing.T) {
	noisy := []float64{0.1, 5, 0.2, 10, 0.5, 2} // their geometric mean is 1
	for name, c := range map[string]struct {
		factor    float64
		threshold string
		quiet     bool
		far       int
		status    verdict.Status // with and without FailOnInconclusive
	}{
		"a drop of 75 %":          {factor: 0.25, threshold: "throughput<-5%", far: 1, status: verdict.Inconclusive},
		"a clear loss":            {factor: 0.1, threshold: "throughput<-60%", status: verdict.Regression},
		"four times the latency":  {factor: 0.25, threshold: "p99>+25%", far: 1, status: verdict.Inconclusive},
		"just beyond":             {factor: 0.93, threshold: "throughput<-5%", status: verdict.Inconclusive},
		"just beyond zero":        {factor: 0.99, threshold: "throughput<-0%", status: verdict.Inconclusive},
		"far the other way":       {factor: 2, threshold: "throughput<-5%", status: verdict.Inconclusive},
		"a regression":            {factor: 0.25, threshold: "throughput<-5%", quiet: true, status: verdict.Regression},
		"nothing is inconclusive": {factor: 1, threshold: "throughput<-5%", quiet: true, status: verdict.Pass},
	} {
		t.Run(name, func(t *testing.T) {
			gate := comparisontest.GateOf(t, comparisontest.Blocks(6, c.factor, func(r *comparisontest.Record) {
				if r.Store == "zookeeper" && !c.quiet {
					r.Throughput, r.P99 = r.Throughput*noisy[r.Repeat], time.Duration(float64(r.P99)/noisy[r.Repeat])
				}
			}), c.threshold)
			v := verdict.Judgement{Gate: gate}.Verdict()
			if len(v.FarBeyond) != c.far || v.Status != c.status {
				t.Errorf("got %+v", v)
			}
			gate.FailOnInconclusive = true
			if v := (verdict.Judgement{Gate: gate}).Verdict(); v.Status != c.status || len(v.FarBeyond) != c.far {
				t.Errorf("failing on inconclusive results: got %+v, want %s", v, c.status)
			}
		})
	}
}

func TestInconclusiveResultsInAHistory(t *testing.T) {
	for name, c := range map[string]struct {
		plant  func(int, *comparisontest.Record)
		far    bool
		status verdict.Status
	}{
		"constant": {status: verdict.Pass},
		"one night is twice as slow": {far: true, status: verdict.Inconclusive, plant: func(night int, r *comparisontest.Record) {
			if night == 23 {
				comparisontest.SlowTail(r, 2)
			}
		}},
		"noisy and much slower": {status: verdict.Regression, plant: func(night int, r *comparisontest.Record) {
			if comparisontest.SlowTail(r, []float64{1, 6, 1.5, 4}[night%4]); night >= 20 {
				comparisontest.SlowTail(r, 2)
			}
		}},
	} {
		m := comparisontest.Measured(t, comparisontest.Nightly{Nights: 24, Repeats: 3, Series: 1, Plant: c.plant}.Records())
		v := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%").Verdict
		if v.Status != c.status || len(v.FarBeyond) > 0 != c.far {
			t.Errorf("%s: got %+v", name, v)
		}
		if v := comparisontest.HistoryOf(t, m, difference.Criteria{FailOnInconclusive: true}, "p99>+20%").Verdict; v.Status != c.status {
			t.Errorf("%s, failing on inconclusive results: got %+v, want %s", name, v, c.status)
		}
	}
}
