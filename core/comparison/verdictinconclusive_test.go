package comparison_test

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
)

func TestInconclusiveResultsInTheVerdict(t *testing.T) {
	noisy := []float64{0.1, 5, 0.2, 10, 0.5, 2} // their geometric mean is 1
	for name, c := range map[string]struct {
		factor    float64
		threshold string
		quiet     bool
		far       int
		status    comparison.Status // with and without FailOnInconclusive
	}{
		"a drop of 75 %":          {factor: 0.25, threshold: "throughput<-5%", far: 1, status: comparison.StatusInconclusive},
		"a clear loss":            {factor: 0.1, threshold: "throughput<-60%", status: comparison.StatusRegression},
		"four times the latency":  {factor: 0.25, threshold: "p99>+25%", far: 1, status: comparison.StatusInconclusive},
		"just beyond":             {factor: 0.93, threshold: "throughput<-5%", status: comparison.StatusInconclusive},
		"just beyond zero":        {factor: 0.99, threshold: "throughput<-0%", status: comparison.StatusInconclusive},
		"far the other way":       {factor: 2, threshold: "throughput<-5%", status: comparison.StatusInconclusive},
		"a regression":            {factor: 0.25, threshold: "throughput<-5%", quiet: true, status: comparison.StatusRegression},
		"nothing is inconclusive": {factor: 1, threshold: "throughput<-5%", quiet: true, status: comparison.StatusPass},
	} {
		t.Run(name, func(t *testing.T) {
			gate := gateOf(t, blocks(6, c.factor, func(r *made) {
				if r.Store == "zookeeper" && !c.quiet {
					r.Throughput, r.P99 = r.Throughput*noisy[r.Repeat], time.Duration(float64(r.P99)/noisy[r.Repeat])
				}
			}), c.threshold)
			v := comparison.Judgement{Gate: gate}.Verdict()
			if len(v.FarBeyond) != c.far || v.Status != c.status {
				t.Errorf("got %+v", v)
			}
			gate.FailOnInconclusive = true
			if v := (comparison.Judgement{Gate: gate}).Verdict(); v.Status != c.status || len(v.FarBeyond) != c.far {
				t.Errorf("failing on inconclusive results: got %+v, want %s", v, c.status)
			}
		})
	}
}

func TestInconclusiveResultsInAHistory(t *testing.T) {
	for name, c := range map[string]struct {
		plant  func(int, *comparisontest.Record)
		far    bool
		status comparison.Status
	}{
		"constant": {status: comparison.StatusPass},
		"one night is twice as slow": {far: true, status: comparison.StatusInconclusive, plant: func(night int, r *comparisontest.Record) {
			if night == 23 {
				slowTail(r, 2)
			}
		}},
		"noisy and much slower": {status: comparison.StatusRegression, plant: func(night int, r *comparisontest.Record) {
			if slowTail(r, []float64{1, 6, 1.5, 4}[night%4]); night >= 20 {
				slowTail(r, 2)
			}
		}},
	} {
		m := comparisontest.Measured(t, nightly{nights: 24, repeats: 3, series: 1, plant: c.plant}.records())
		v := historyOf(t, m, comparison.Criteria{}, "p99>+20%").Verdict
		if v.Status != c.status || len(v.FarBeyond) > 0 != c.far {
			t.Errorf("%s: got %+v", name, v)
		}
		if v := historyOf(t, m, comparison.Criteria{FailOnInconclusive: true}, "p99>+20%").Verdict; v.Status != c.status {
			t.Errorf("%s, failing on inconclusive results: got %+v, want %s", name, v, c.status)
		}
	}
}
