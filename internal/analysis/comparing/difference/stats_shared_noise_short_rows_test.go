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

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// A focused suite has the rows of an ordinary suite, and then the main setup's two with shared connections.
const (
	focusedRows = comparisontest.SuiteRows + 2
	onceRound   = 1 // of the single nodes
	longPhase   = 5 // seconds; the other setups have 1
)

type focusedRound [focusedRows]float64

func focusedRecords(logs []focusedRound) (records []comparisontest.Record) {
	for round, leads := range logs {
		own := comparisontest.SuiteRecords([][comparisontest.SuiteRows]float64{[comparisontest.SuiteRows]float64(leads[:comparisontest.SuiteRows])})
		for _, r := range own[2*mainRow:] {
			row := comparisontest.SuiteRows + slices.Index([]string{"writes", "reads"}, r.Phase)
			r.Run += 2
			r.Options = map[string]string{"connections": "3"}
			if r.Store == "b" {
				r.Throughput = 1000 * math.Exp(leads[row])
			}
			own = append(own, r)
		}
		for _, r := range own {
			r.Run += int64(round * focusedRows)
			r.Repeat = round
			r.Started = r.Started.Add(time.Duration(round) * comparisontest.RoundTakes)
			r.Connections = 1
			if r.Nodes == 1 {
				r.Throughput *= 2
			}
			if r.Nodes > 1 || round == onceRound {
				records = append(records, r)
			}
		}
	}
	return records
}

func focusedSummary(t *testing.T, records []comparisontest.Record, rounds int) *summary.Summary {
	t.Helper()
	return focusedComparison(t, records, rounds).Workloads[0].Summarize()
}

func focusedComparison(t *testing.T, records []comparisontest.Record, rounds int) *concluded.Comparison {
	t.Helper()
	m := comparisontest.Measured(t, records)
	m.Latency = false
	comparisontest.RepeatUntilHeadline(&m, time.Duration(rounds)*comparisontest.RoundTakes, 10)
	short := map[int64]bool{}
	for i, r := range m.Runs {
		m.Runs[i].EndedAt = r.StartedAt.Add(comparisontest.RoundTakes)
		short[r.ID] = r.Nodes == 1 || r.Threads < 64
		if short[r.ID] {
			shorten(&m, r.ID, time.Second, r.Nodes == 1)
		}
	}
	for i, s := range m.Summaries {
		if !short[s.RunID] {
			m.Summaries[i].Seconds = longPhase
		}
	}
	c, err := concluded.OfRead(reader.Of(m))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// steadyRounds has a lead of 2 in every row but the shared ones, with little noise.
func steadyRounds(shared float64) []focusedRound {
	var truth focusedRound
	for row := range truth {
		truth[row] = math.Ln2
		if row >= comparisontest.SuiteRows {
			truth[row] = math.Log(shared)
		}
	}
	return focusedShape{long: 0.01, short: 0.03}.draw(rand.New(rand.NewPCG(1, 2)), truth, 3)
}

func TestTheHeadlineHasBothKindsOfConnections(t *testing.T) {
	unplanned := func(r comparisontest.Record) bool { return r.Store == "b" && r.Options != nil }
	for name, c := range map[string]struct {
		records  []comparisontest.Record
		mentions []string
		omits    []string
	}{
		"a smaller lead":       {focusedRecords(steadyRounds(1.3)), []string{"With separate connections, b is", "64 connections", "With 3 shared connections, b is"}, nil},
		"the opposite order":   {focusedRecords(steadyRounds(0.5)), []string{"The lead depends", "64 connections, b is", "With 3 shared connections, a is"}, []string{"every setup"}},
		"no lead":              {focusedRecords(steadyRounds(1)), []string{"With separate connections, b is", "With 3 shared connections, a and b are within"}, []string{"every setup"}},
		"a store cannot share": {slices.DeleteFunc(focusedRecords(steadyRounds(1.3)), unplanned), []string{"b is"}, []string{"connection", "no result"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := focusedSummary(t, c.records, 6)
			text := strings.Join(s.Sentences, " ")
			lacks := func(words string) bool { return !strings.Contains(text, words) }
			has := func(words string) bool { return !lacks(words) }
			if slices.ContainsFunc(c.mentions, lacks) || slices.ContainsFunc(c.omits, has) {
				t.Errorf("want %q and not %q in: %s", c.mentions, c.omits, text)
			}
			if s.Findings.Undecided() || !s.Findings.Precise(0.1) || s.Matrix == nil || len(s.Matrix.Cells) != comparisontest.SuiteRows {
				t.Errorf("the headline is undecided or imprecise, or the matrix is %+v", s.Matrix)
			}
		})
	}
}

func TestASelectionOfSharedRowsNamesItsConnections(t *testing.T) {
	shared := slices.DeleteFunc(focusedRecords(steadyRounds(1.3)), func(r comparisontest.Record) bool { return r.Options == nil })
	headline := focusedSummary(t, shared, 6).Headline
	if !strings.Contains(headline, "3 shared connections") {
		t.Errorf("the headline is %q", headline)
	}
}

func TestRowsOfOneRoundAreDecided(t *testing.T) {
	s := focusedSummary(t, focusedRecords(steadyRounds(1.3)), 6)
	for row, lead := range leadsOf(s) {
		if !lead.Behind() || !lead.Bounded() {
			t.Errorf("row %d: %+v", row, lead)
		}
	}
	replication := s.Findings.BySetup.Scalings[0].Pairs
	undecided := func(p finding.Pair) bool { return p.Ahead != "1" || !p.Ratio.Behind() }
	if len(replication) != 4 || slices.ContainsFunc(replication, undecided) {
		t.Errorf("replication: %+v", replication)
	}
}

func TestNoisySharedRowsKeepTheSuiteGoing(t *testing.T) {
	rounds := steadyRounds(1.3)
	rounds[0][comparisontest.SuiteRows] += 0.3
	if focusedSummary(t, focusedRecords(rounds), 6).Findings.Precise(0.1) {
		t.Error("the headline counts as precise")
	}
}

// focusedShape holds the deviations of simulated leads. The rows of a cluster share that of the deployment.
type focusedShape struct {
	deployment, long, short float64
	writes                  float64 // the further deviation of writes, as a fraction
}

func (s focusedShape) draw(random *rand.Rand, truth focusedRound, rounds int) []focusedRound {
	logs := make([]focusedRound, rounds)
	for round := range logs {
		single := random.NormFloat64()
		replicated := random.NormFloat64()
		for row := range focusedRows {
			shift := replicated
			if row < 2 {
				shift = single
			}
			own := s.short
			if row >= mainRow {
				own = s.long
			}
			own *= 1 + s.writes*float64(1-row%2)
			logs[round][row] = truth[row] + s.deployment*shift + own*random.NormFloat64()
		}
	}
	return logs
}

func executeFocusedSuite(t *testing.T, logs []focusedRound) []finding.Ratio {
	t.Helper()
	for rounds := 3; ; rounds++ {
		s := focusedSummary(t, focusedRecords(logs[:rounds]), len(logs))
		if rounds == len(logs) || !s.Findings.Undecided() && s.Findings.Precise(0.1) {
			return leadsOf(s)
		}
	}
}

// TestErrorRatesWithSharedNoiseAndShortRows simulates whole experiments, with their stopping rule.
func TestErrorRatesWithSharedNoiseAndShortRows(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	trials := 100
	if os.Getenv("STATS_TEST_LONG") != "" {
		trials = 400
	}
	different := focusedRound(slices.Repeat([]float64{0.5}, focusedRows))
	for name, shape := range map[string]focusedShape{
		"noise falls with the duration": {0.02, 0.04, 0.09, 0},
		"noise does not fall":           {0.02, 0.05, 0.05, 0},
		"noisier writes":                {0.02, 0.03, 0.065, 0.8},
		"deployments of 10 %":           {0.1, 0.03, 0.065, 0.8},
	} {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(9, 4))
			var covered focusedRound
			falseLeaders := 0.0
			for _, truth := range []focusedRound{{}, different} {
				for range trials {
					leads := executeFocusedSuite(t, shape.draw(random, truth, 6))
					for row, lead := range leads {
						ratio := math.Exp(truth[row])
						if lead.Bounded() && lead.Low <= ratio && ratio <= lead.High {
							covered[row] += 1 / float64(2*trials)
						}
					}
					if truth != different && slices.ContainsFunc(leads, func(r finding.Ratio) bool { return r.Outcome == finding.Differs }) {
						falseLeaders += 1 / float64(trials)
					}
				}
			}
			once := stat.Mean(covered[:2], nil)
			others := stat.Mean(covered[2:mainRow], nil)
			headline := stat.Mean(covered[mainRow:], nil)
			t.Logf("coverage of the headline %.3f, of rows of one round %.3f, of the others %.3f, of the worst row %.3f; a false leader %.3f",
				headline, once, others, slices.Min(covered[:]), falseLeaders)
			if min(once, others, headline) < 0.93 || falseLeaders > 0.05 {
				t.Error("want a coverage of at least 93 %, and false leaders in at most 5 %")
			}
		})
	}
}

// shorten marks a run as shorter than the main setup's, and as the only one of its combination if `once` is set.
func shorten(m *comparison.Measured, run int64, to time.Duration, once bool) {
	d := m.Designs[run]
	d.MeasureFor = to
	d.Once = once
	if once {
		d.Adaptive = 1
	}
	m.Designs[run] = d
}
