package difference_test

import (
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"gonum.org/v1/gonum/stat"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// mainRow is the row of the main setup's writes.
const mainRow = 8

// leadsOf returns b's lead in each row.
func leadsOf(s *summary.Summary) (leads []finding.Ratio) {
	for _, setup := range s.Findings.BySetup.All {
		for _, result := range setup.Results {
			lead := result.Pairs[0].Ratio
			if result.Pairs[0].Ahead == "a" {
				lead = lead.Inverse()
			}
			leads = append(leads, lead)
		}
	}
	return leads
}

// measuredLeads are ZooKeeper's leads over etcd in four real rounds.
func measuredLeads() [][comparisontest.SuiteRows]float64 {
	rounds := [][comparisontest.SuiteRows]float64{
		{2.31, 2.34, 1.43, 1.52, 1.61, 1.31, 1.71, 1.53, 1.84, 1.84},
		{2.33, 2.37, 1.50, 1.49, 1.46, 1.36, 1.51, 1.56, 1.62, 1.70},
		{2.12, 2.26, 1.48, 1.46, 1.52, 1.41, 1.74, 1.41, 1.68, 1.68},
		{2.33, 2.02, 1.35, 1.38, 1.53, 1.29, 1.55, 1.37, 1.61, 1.64},
	}
	for round := range rounds {
		for row, ratio := range rounds[round] {
			rounds[round][row] = math.Log(ratio)
		}
	}
	return rounds
}

func TestClearDataNameTheLeaderOfEveryRow(t *testing.T) {
	for _, rounds := range []int{3, 4} {
		s := comparisontest.SuiteWorkload(t, comparisontest.SuiteRecords(measuredLeads()[:rounds]), 6).Summarize()
		for row, lead := range leadsOf(s) {
			if !lead.Behind() || lead.Confidence != 0.95 {
				t.Errorf("%d rounds, row %d: %+v", rounds, row, lead)
			}
		}
		// The tables of differences have the same intervals and verdicts.
		for i, ranking := range s.Setups {
			j := slices.IndexFunc(s.Ranking, func(r summary.Ranking) bool {
				return r.Phase == ranking.Phase && slices.Equal(r.Values, ranking.Values)
			})
			got, want := s.Ranking[j].Entries[1].Ratio, ranking.Entries[1].Ratio
			if got.Outcome != want.Outcome || math.Abs(got.Low-want.Low) > 1e-9 {
				t.Errorf("%d rounds, row %d: the table has %+v, the summary %+v", rounds, i, got, want)
			}
		}
		if rounds == 4 && !s.Findings.Precise(0.1) {
			t.Errorf("the headline is not precise: %+v", leadsOf(s)[mainRow:])
		}
	}
}

func TestTooFewRoundsNameNoLeader(t *testing.T) {
	unpaired := comparisontest.Changed(comparisontest.SuiteRecords(measuredLeads()[:3]), func(r *comparisontest.Record) { r.Paired = false })
	for name, records := range map[string][]comparisontest.Record{
		"two paired rounds":      comparisontest.SuiteRecords(measuredLeads()[:2]),
		"three unpaired repeats": unpaired,
	} {
		s := comparisontest.SuiteWorkload(t, records, 6).Summarize()
		if !s.Findings.Undecided() || s.Findings.Precise(0.1) || slices.ContainsFunc(leadsOf(s), finding.Ratio.Bounded) {
			t.Errorf("%s: %+v", name, leadsOf(s))
		}
	}
}

func TestAMissingRunOrAnOutlierCostsOnlyItsOwnRow(t *testing.T) {
	withOutlier := measuredLeads()
	withOutlier[1][2] -= math.Ln2
	lacking := slices.DeleteFunc(comparisontest.SuiteRecords(measuredLeads()), func(r comparisontest.Record) bool {
		return r.Store == "a" && r.Threads == 1 && r.Repeat > 1
	})
	for name, records := range map[string][]comparisontest.Record{"an outlier": comparisontest.SuiteRecords(withOutlier), "missing runs": lacking} {
		s := comparisontest.SuiteWorkload(t, records, 6).Summarize()
		leads := leadsOf(s)
		if leads[2].Behind() || !s.Findings.Precise(0.1) || slices.ContainsFunc(leads[4:], finding.Ratio.Undecided) {
			t.Errorf("%s: %+v", name, leads)
		}
	}
}

func TestThreeRoundsSupersedeAnOlderResultThatTheyContradict(t *testing.T) {
	for rounds, want := range map[int]int64{2: 1, 3: 2} {
		newer := comparisontest.Changed(comparisontest.SuiteRecords(measuredLeads()[:rounds]), func(r *comparisontest.Record) {
			r.Experiment = 2
			r.Run += 100
			r.Started = r.Started.Add(24 * time.Hour)
			if r.Store == "a" {
				r.Throughput *= 4
			}
		})
		w := comparisontest.SuiteWorkload(t, append(comparisontest.SuiteRecords(measuredLeads()), newer...), 6)
		other := func(r *comparison.ComparedRun) bool { return r.Experiment != want }
		if slices.ContainsFunc(w.Basis().Runs, other) {
			t.Errorf("with %d newer rounds, the conclusion should rest on experiment %d: %s", rounds, want, w.Summarize().Basis)
		}
	}
}

// noiseShape describes the logarithms of simulated leads.
type noiseShape struct {
	deployment float64                           // the deviation that the rows of one cluster share in a round
	rows       [comparisontest.SuiteRows]float64 // the deviation of each row
	outlier    bool                              // one value of the first three rounds is halved
}

func (n noiseShape) draw(random *rand.Rand, truth [comparisontest.SuiteRows]float64, rounds int) [][comparisontest.SuiteRows]float64 {
	logs := make([][comparisontest.SuiteRows]float64, rounds)
	for round := range logs {
		shifts := map[int]float64{1: random.NormFloat64(), 3: random.NormFloat64()}
		for row := range comparisontest.SuiteRows {
			logs[round][row] = truth[row] + n.deployment*shifts[comparisontest.SuiteSetups[row/2][0]] + n.rows[row]*random.NormFloat64()
		}
	}
	if n.outlier {
		logs[random.IntN(3)][random.IntN(comparisontest.SuiteRows)] -= math.Ln2
	}
	return logs
}

// executeSuite adds rounds as the scheduler does, and returns the final leads.
func executeSuite(t *testing.T, logs [][comparisontest.SuiteRows]float64) []finding.Ratio {
	t.Helper()
	for rounds := 3; ; rounds++ {
		s := comparisontest.SuiteWorkload(t, comparisontest.SuiteRecords(logs[:rounds]), len(logs)).Summarize()
		if rounds == len(logs) || !s.Findings.Undecided() && s.Findings.Precise(0.1) {
			return leadsOf(s)
		}
	}
}

// TestErrorRatesWithSharedNoise simulates whole experiments, with their stopping rule.
func TestErrorRatesWithSharedNoise(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	trials := 50
	if os.Getenv("STATS_TEST_LONG") != "" {
		trials = 400
	}
	equal := [comparisontest.SuiteRows]float64(slices.Repeat([]float64{0.045}, comparisontest.SuiteRows))
	threefold := [comparisontest.SuiteRows]float64(slices.Repeat([]float64{0.09, 0.03}, comparisontest.SuiteRows/2))
	var identical [comparisontest.SuiteRows]float64
	different := [comparisontest.SuiteRows]float64(slices.Repeat([]float64{0.5}, comparisontest.SuiteRows))
	onlyWrites := [comparisontest.SuiteRows]float64(slices.Repeat([]float64{0.5, 0}, comparisontest.SuiteRows/2))
	for name, shape := range map[string]noiseShape{
		"equal rows, deployments of 3 %":    {0.03, equal, false},
		"equal rows, deployments of 10 %":   {0.1, equal, false},
		"unequal rows, deployments of 3 %":  {0.03, threefold, false},
		"unequal rows, deployments of 10 %": {0.1, threefold, false},
		"an outlier":                        {0.03, threefold, true},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(8, 6))
			var covered [comparisontest.SuiteRows]float64
			var falseLeaders [3]float64
			for i, truth := range [][comparisontest.SuiteRows]float64{identical, onlyWrites, different} {
				for range trials {
					leads := executeSuite(t, shape.draw(random, truth, 5))
					for row, lead := range leads {
						if ratio := math.Exp(truth[row]); lead.Low <= ratio && ratio <= lead.High {
							covered[row] += 1 / float64(3*trials)
						}
					}
					if hasFalseLeader(leads, truth) {
						falseLeaders[i] += 1 / float64(trials)
					}
				}
			}
			all := stat.Mean(covered[:], nil)
			headline := stat.Mean(covered[mainRow:], nil)
			t.Logf("coverage %.3f, of the headline %.3f, of the worst row %.3f; a false leader for identical stores %.3f, for identical reads %.3f",
				all, headline, slices.Min(covered[:]), falseLeaders[0], falseLeaders[1])
			if min(all, headline) < 0.93 || slices.Max(falseLeaders[:]) > 0.05 {
				t.Error("want a coverage of at least 93 %, and false leaders in at most 5 %")
			}
		})
	}
}

func hasFalseLeader(leads []finding.Ratio, truth [comparisontest.SuiteRows]float64) bool {
	for row, lead := range leads {
		if truth[row] == 0 && lead.Outcome == finding.Differs {
			return true
		}
	}
	return false
}

func TestAClimbIsJudgedOnAllRunsOfAStore(t *testing.T) {
	for name, c := range map[string]struct {
		a, b float64 // the average rise during the writes
		want []string
	}{
		"steady stores":       {0, 0, nil},
		"a small climb":       {0, 0.03, nil},
		"one store climbs":    {0, 0.15, []string{"b on 3 nodes"}},
		"a faster machine":    {0.15, 0.15, nil},
		"one store slows":     {-0.15, 0, nil},
		"the other's unknown": {math.NaN(), 0.15, []string{"b on 3 nodes"}},
	} {
		random := rand.New(rand.NewPCG(1, 2))
		records := comparisontest.Changed(comparisontest.SuiteRecords(measuredLeads()), func(r *comparisontest.Record) {
			rise := 0.05 * random.NormFloat64()
			if r.Phase == "writes" && r.Nodes == 3 {
				rise += map[string]float64{"a": c.a, "b": c.b}[r.Store]
			}
			if !math.IsNaN(rise) {
				r.Values = map[string]float64{metric.ThroughputRise: rise}
			}
		})
		var got []string
		for _, caveat := range comparisontest.SuiteWorkload(t, records, 6).Caveats {
			if caveat.Code == warning.StoreClimbing.Code {
				store, _, _ := strings.Cut(caveat.Message, " was ")
				got = append(got, store)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: warnings about %q, want %q", name, got, c.want)
		}
	}
}
