package difference_test

import (
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// The rows with the writes of a single node, and of a short setup that is repeated.
const (
	onceRow  = 0
	shortRow = 2
)

// gatedSuite is a simulated compare-stores in which each run has 5 % noise.
type gatedSuite struct {
	truth  focusedRound
	noisy  []int // the rows with three times the noise
	rounds int
	shares bool // it has the rows with shared connections
}

func (s gatedSuite) draw(random *rand.Rand) []comparisontest.Record {
	const ofRatio = 0.05 * math.Sqrt2
	logs := focusedShape{long: ofRatio, short: ofRatio}.draw(random, s.truth, s.rounds)
	for round := range logs {
		for _, row := range s.noisy {
			logs[round][row] = s.truth[row] + 3*ofRatio*random.NormFloat64()
		}
	}
	return slices.DeleteFunc(focusedRecords(logs), func(r comparisontest.Record) bool { return r.Options != nil && !s.shares })
}

func ratioIn(row int, ratio float64) (truth focusedRound) {
	truth[row] = math.Log(ratio)
	return truth
}

func TestLawAGateSeesWhatTheReportSees(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	trials := 200
	if os.Getenv("STATS_TEST_LONG") != "" {
		trials = 1000
	}
	// A gate is red unless it exits with 0. It has proved a loss if an interval is entirely beyond the threshold.
	type counts struct{ regressed, red, proved int }
	found := func(c counts) bool { return c.regressed >= trials*90/100 }
	sometimesFound := func(c counts) bool { return c.regressed >= trials*20/100 }
	rarelyFound := func(c counts) bool { return c.regressed <= trials*5/100 }
	seldomFound := func(c counts) bool { return c.regressed <= trials*10/100 }
	rarelyProved := func(c counts) bool { return c.proved <= trials*5/100 }
	rarelyRed := func(c counts) bool { return c.red <= trials*5/100 }
	alwaysRed := func(c counts) bool { return c.red == trials }
	halved := ratioIn(mainRow, 0.5)
	withinThreshold := focusedRound(slices.Repeat([]float64{math.Log(0.95)}, focusedRows))
	atThreshold := focusedRound(slices.Repeat([]float64{math.Log(0.9)}, focusedRows))
	for name, c := range map[string]struct {
		suite gatedSuite
		holds func(counts) bool
	}{
		"identical":                    {gatedSuite{rounds: 3}, rarelyRed},
		"identical, shared":            {gatedSuite{rounds: 3, shares: true}, rarelyRed},
		"identical, a noisy row":       {gatedSuite{rounds: 3, noisy: []int{shortRow}}, rarelyFound},
		"identical, noisy single node": {gatedSuite{rounds: 3, noisy: []int{onceRow}}, rarelyFound},
		"half the threshold":           {gatedSuite{rounds: 3, truth: withinThreshold}, seldomFound},
		"halved":                       {gatedSuite{rounds: 3, truth: halved}, found},
		"halved, shared":               {gatedSuite{rounds: 3, truth: halved, shares: true}, found},
		"halved, four rounds":          {gatedSuite{rounds: 4, truth: halved}, found},
		"halved, five rounds":          {gatedSuite{rounds: 5, truth: halved}, found},
		"a short row is halved":        {gatedSuite{rounds: 3, truth: ratioIn(shortRow, 0.5)}, alwaysRed},
		"the single node loses 90 %":   {gatedSuite{rounds: 3, truth: ratioIn(onceRow, 0.1)}, found},
		"the single node is halved":    {gatedSuite{rounds: 3, truth: ratioIn(onceRow, 0.5)}, sometimesFound},
		"threshold":                    {gatedSuite{rounds: 3, truth: atThreshold}, rarelyProved},
		"threshold, noisy main row":    {gatedSuite{rounds: 3, truth: atThreshold, noisy: []int{mainRow}}, rarelyProved},
		"threshold, noisy short row":   {gatedSuite{rounds: 3, truth: atThreshold, noisy: []int{shortRow}}, rarelyProved},
		"threshold, noisy single node": {gatedSuite{rounds: 3, truth: atThreshold, noisy: []int{onceRow}}, rarelyProved},
		"the same with six rounds":     {gatedSuite{rounds: 6, truth: atThreshold, noisy: []int{onceRow}}, rarelyProved},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(3, 5))
			statuses := map[verdict.Status]int{}
			var n counts
			for range trials {
				v := comparisontest.VerdictByStore(t, focusedComparison(t, c.suite.draw(random), 9))
				statuses[v.Status]++
				if slices.ContainsFunc(v.Gate.Results, func(r gate.Check) bool { return r.Difference.High < -0.1 }) {
					n.proved++
				}
			}
			t.Logf("of %d gates: %v", trials, statuses)
			n.regressed = statuses[verdict.Regression]
			n.red = trials - statuses[verdict.Pass] - statuses[verdict.Inconclusive]
			if !c.holds(n) {
				t.Error("the rate is outside its bound")
			}
		})
	}
}

func TestAGateHasTheNoiseOfTheReport(t *testing.T) {
	threshold, err := difference.ParseThreshold("put throughput<-10%")
	if err != nil {
		t.Fatal(err)
	}
	for _, rounds := range []int{3, 4, 6} {
		records := gatedSuite{rounds: rounds}.draw(rand.New(rand.NewPCG(1, 2)))
		spreads := func(criteria difference.Criteria) (all []float64) {
			differences, err := criteria.Split(focusedComparison(t, records, 9).Comparison, []string{"store"}, "")
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range differences[0].Compared() {
				if c.Primary && c.Difference.A == rounds {
					all = append(all, c.Difference.Spread)
				}
			}
			return all
		}
		gated := spreads(difference.Criteria{Thresholds: []comparison.Threshold{threshold}})
		reported := spreads(difference.Criteria{})
		if len(gated) == 0 || !slices.Equal(gated, reported) {
			t.Errorf("%d rounds: the gate has %v, the report %v", rounds, gated, reported)
		}
	}
}

func TestASecondExperimentHidesNoLossOfTheSingleNode(t *testing.T) {
	for ratio, want := range map[float64]verdict.Status{1: verdict.Inconclusive, 0.1: verdict.Regression} {
		first := gatedSuite{rounds: 3, truth: ratioIn(onceRow, ratio)}.draw(rand.New(rand.NewPCG(1, 2)))
		second := comparisontest.Changed(slices.Clone(first), func(r *comparisontest.Record) {
			r.Experiment = 2
			r.Run += 100
			r.Started = r.Started.Add(time.Hour)
		})
		v := comparisontest.VerdictByStore(t, focusedComparison(t, slices.Concat(first, second), 9))
		if v.Status != want {
			t.Errorf("a ratio of %v: %s, want %s", ratio, v, want)
		}
	}
}
