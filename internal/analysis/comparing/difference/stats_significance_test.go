package difference_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const definitionHead = "name: w\nversion: 1\nsummary: x\nsource: here\nkeys: {space: shared, count: 10, choose: uniform}\nvalues: {size: 10}\nphases:\n  - name: set\n    mix: {set: 1}\n    for: 1s\n"

// cellOf returns the second side's cell in the first row of a metric.
func cellOf(t *testing.T, all []*difference.Differences, metric string) difference.Compared {
	t.Helper()
	cells := all[0].Compared()
	i := slices.IndexFunc(cells, func(c difference.Compared) bool { return c.Table.Name == metric })
	if i < 0 {
		t.Fatalf("%s is not compared", metric)
	}
	return cells[i]
}

// Measured create throughput per thread on three nodes. The other operations and all
// secondary metrics are identical here, which is the hardest case for the correction.
func TestSixBlocksFindAClearWinner(t *testing.T) {
	create := map[string][]float64{"etcd": {123, 199, 180, 193, 231, 253}, "zookeeper": {131, 319, 312, 271, 296, 324}}
	var records []comparisontest.Record
	for _, r := range comparisontest.Blocks(6, 1) {
		r.P50, r.P99, r.Cost = time.Millisecond, time.Second, record.Cost{}
		for _, op := range []string{"create", "set", "delete"} {
			r.Op, r.Phase, r.Throughput = op, op, 200
			if op == "create" {
				r.Throughput = create[r.Store][r.Repeat]
			}
			records = append(records, r)
		}
	}
	c := cellOf(t, comparisontest.DifferencesBy(t, records, "store"), "throughput")
	if !c.Primary || c.Verdict != difference.Better || !c.Difference.Paired || math.Abs(c.Confidence-(1-0.05/3)) > 1e-9 {
		t.Errorf("%+v, %+v", c.Cell, c.Difference)
	}
}

// The latencies are made up to resemble a regression in etcd's compaction: +78 % with a long tail.
func TestATailLatencyRegressionIsFound(t *testing.T) {
	p99 := map[string][]float64{"etcd": {9.2, 10, 10, 13.6, 8.1, 11}, "zookeeper": {13.2, 16, 19.66, 16, 42, 75.8}}
	for name, experiment := range map[string]int64{"paired": 1, "two experiments": 2} {
		all := comparisontest.DifferencesBy(t, comparisontest.Blocks(6, 1, func(r *comparisontest.Record) {
			r.Definition, r.Offered, r.Throughput = definitionHead+"    rate: 500\nanswers: {figures: [p99, max]}\n", record.Offered{Rate: 500}, 499
			r.P99 = time.Duration(p99[r.Store][r.Repeat] * 1e6)
			if r.Store == "zookeeper" {
				r.Experiment = experiment
			}
		}), "store")
		if c := cellOf(t, all, "p99"); !c.Primary || c.Verdict != difference.Worse || c.Confidence != 0.95 {
			t.Errorf("%s: %+v, %+v", name, c.Cell, c.Difference)
		}
	}
}

func TestThroughputAtAFixedRate(t *testing.T) {
	at := func(achieved float64) []*difference.Differences {
		return comparisontest.DifferencesBy(t, comparisontest.Blocks(6, 1, func(r *comparisontest.Record) {
			r.Definition, r.Offered, r.Throughput = definitionHead+"    rate: 500\nanswers: {figures: [throughput, p99]}\n", record.Offered{Rate: 500}, 500
			if r.Store == "zookeeper" {
				r.Throughput = achieved + float64(r.Repeat)/10
			}
		}), "store")
	}
	all := at(498)
	if c := cellOf(t, all, "throughput"); c.Outcome != finding.NotTested || c.Difference.Known() || !math.IsNaN(c.Adjusted) || all[0].Primary != "p99" {
		t.Errorf("both keep up: primary %s, %+v", all[0].Primary, c.Cell)
	}
	if checked, err := comparisontest.CheckThresholds(all, comparisontest.Thresholds(t, "throughput<-0.1%")); err != nil || len(checked[0].Exceeded) != 1 {
		t.Errorf("a threshold must still be tested: %+v, %v", checked, err)
	}
	if c := cellOf(t, at(400), "throughput"); c.Verdict != difference.Worse {
		t.Errorf("one falls behind: %+v", c.Cell)
	}
}

// generated returns the runs of a random comparison, with ties, zeros, outliers and missing runs.
func generated(random *rand.Rand) []comparisontest.Record {
	pick := func(of ...float64) float64 { return of[random.IntN(len(of))] }
	repeats, noise, step := int(pick(2, 4, 6, 6, 8, 16)), pick(0.002, 0.03, 0.2), pick(1e-6, 1e-6, 25)
	var records []comparisontest.Record
	for side := range 2 + random.IntN(2) {
		factor, experiment := pick(1, 1, 1.02, 0.9, 1.5), int64(pick(1, 1, 1, 2))
		value := func() float64 {
			v := 1000 * factor * math.Exp(noise*random.NormFloat64())
			if random.IntN(100) == 0 {
				v *= pick(0, 3, 3)
			}
			return math.Round(v/step) * step
		}
		for repeat := range repeats - random.IntN(2) {
			for _, op := range []string{"set", "delete"} {
				records = append(records, comparisontest.Record{Run: int64(1 + 100*side + repeat), Store: fmt.Sprint("store", side), Experiment: experiment, Repeat: repeat,
					Phase: op, Op: op, Ops: 5000, Throughput: value(), P50: time.Duration(value()), P99: time.Duration(value())})
			}
		}
	}
	return records
}

func TestIntervalsVerdictsAndThresholdsAgree(t *testing.T) {
	testenv.Slow(t)
	random, seen := rand.New(rand.NewPCG(30, 4)), map[finding.Outcome]int{}
	for trial := range 150 {
		all, err := difference.By(comparisontest.Compare(t, generated(random)).Comparison, []string{"store"}, "")
		if err != nil {
			t.Fatal(err)
		}
		criteria := difference.Criteria{Margin: []float64{0.01, 0.05, 0.3}[trial%3], Thresholds: comparisontest.Thresholds(t, "set p99>+5%")}
		criteria.Judge(all)
		exceeded := 0
		for _, c := range all[0].Compared() {
			d, outcome, verdicts := c.Difference, finding.Inconclusive, []difference.Verdict{difference.Same, difference.TooFew}
			switch {
			case d.Low > 0 && c.Table.Better == "higher", d.High < 0 && c.Table.Better == "lower":
				outcome, verdicts = finding.Differs, []difference.Verdict{difference.Better}
			case d.Low > 0, d.High < 0:
				outcome, verdicts = finding.Differs, []difference.Verdict{difference.Worse}
			case d.Low >= -criteria.Margin && d.High <= criteria.Margin:
				outcome, verdicts = finding.Equivalent, verdicts[:1]
			}
			seen[outcome]++
			agrees := c.Outcome == outcome && slices.Contains(verdicts, c.Verdict) && c.Confidence >= 0.95 && c.Confidence < 1
			if d.Known() {
				agrees = agrees && d.Low <= d.Effect && d.Effect <= d.High && c.RepeatsNeeded > min(d.A, d.B) == (outcome == finding.Inconclusive)
			}
			if c.Test == "paired t" { // the intervals of rank tests are conservative with ties
				agrees = agrees && c.Adjusted <= comparison.Significance == (outcome == finding.Differs)
			}
			if !agrees {
				t.Errorf("trial %d, %s: want %s: %+v, %+v", trial, c.Table.Name, outcome, c.Cell, d)
			}
			if c.Table.Name == "p99" && c.Row.Op == "set" && d.Low > 0.05 {
				exceeded++
			}
		}
		// Check fails on too few repeats, but still reports the exceeded results.
		if checked, _ := comparisontest.CheckThresholds(all, criteria.Thresholds); len(checked[0].Exceeded) != exceeded {
			t.Errorf("trial %d: %d intervals are beyond the threshold: %+v", trial, exceeded, checked)
		}
	}
	if min(seen[finding.Differs], seen[finding.Equivalent], seen[finding.Inconclusive]) < 50 {
		t.Errorf("an outcome is hardly covered: %v", seen)
	}
}

func TestOnlyAGateComparesTheMediansOfGeometricMeans(t *testing.T) {
	var records []comparisontest.Record
	for i, speeds := range [][]float64{{1000, 1000, 1000}, {125, 1000, 1000}} {
		for repeat, speed := range speeds {
			r := comparisontest.NewRecord("etcd", 1, 10, "set", speed)
			r.Experiment = int64(i + 1)
			r.Repeat = repeat
			r.Paired = true
			records = append(records, r)
		}
	}
	for threshold, want := range map[string]float64{"p99>+10%": -0.5, "throughput<-10%": 0} {
		all, err := difference.By(comparisontest.Compare(t, records).Comparison, []string{"experiment"}, "1")
		testenv.Must(t, err)
		difference.Criteria{Thresholds: comparisontest.Thresholds(t, threshold)}.Judge(all)
		got := cellOf(t, all, "throughput").Difference.Effect
		if math.Abs(got-want) > 1e-9 {
			t.Errorf("with %s, the throughput changed by %v, want %v", threshold, got, want)
		}
	}
}
