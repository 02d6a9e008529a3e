package compose

import (
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
)

// These laws read the findings about generated matrices as a person would, and compare them with
// the planted truth.

type plantedSize struct{ nodes, threads int }

func (s plantedSize) String() string {
	return strings.NewReplacer(" 1 nodes", " 1 node", " 1 threads", " 1 thread").Replace(fmt.Sprintf("on %d nodes with %d threads", s.nodes, s.threads))
}

var (
	plantedStores = []string{"etcd", "zookeeper", "raftembed", "nats"}
	plantedSizes  = []plantedSize{{1, 1}, {1, 16}, {3, 1}, {3, 16}}
	plantedOps    = []string{"create", "set", "delete"}
	mainSize      = plantedSize{3, 16}
)

const (
	lawSeeds      = 20
	screenColumns = 80
)

// plantedMatrix describes an experiment with known speeds.
type plantedMatrix struct {
	stores, rounds int
	noise, opNoise float64 // of a run, and of each of its operations
	speed          func(store int, at plantedSize, op int) float64
}

func (m plantedMatrix) records(random *rand.Rand) (all []comparisontest.Record) {
	draw := func(noise float64) float64 { return math.Exp(noise * random.NormFloat64()) }
	var run int64
	for round := range m.rounds {
		for store, name := range plantedStores[:m.stores] {
			for _, at := range plantedSizes {
				run++
				base := 3000 * math.Sqrt(float64(at.threads)) / float64(at.nodes) * draw(m.noise)
				for op, phase := range plantedOps {
					rate := base * m.speed(store, at, op) * draw(m.opNoise)
					latency := time.Duration(float64(at.threads) * float64(time.Second) / rate)
					all = append(all, comparisontest.Record{
						Run: run, Experiment: 1, Repeat: round, Paired: true, Store: name, Nodes: at.nodes, Threads: at.threads,
						Phase: phase, Op: phase, Ops: 10_000, Throughput: rate, P50: latency, P99: 3 * latency,
					})
				}
			}
		}
	}
	return all
}

// interacting returns a quiet matrix in which every store has a speed of its own in every setup, and
// optionally in every operation.
func interacting(random *rand.Rand, stores int, byOp bool) plantedMatrix {
	speeds := make([]float64, stores*len(plantedSizes)*len(plantedOps))
	for i := range speeds {
		speeds[i] = math.Exp2(2*random.Float64() - 1)
	}
	return plantedMatrix{stores: stores, rounds: 6, noise: 0.002, speed: func(store int, at plantedSize, op int) float64 {
		if !byOp {
			op = 0
		}
		return speeds[(store*len(plantedSizes)+slices.Index(plantedSizes, at))*len(plantedOps)+op]
	}}
}

// fixedWidth is a terminal.
type fixedWidth struct {
	strings.Builder
	columns int
}

func (w *fixedWidth) Width() int { return w.columns }

func printScreen(t *testing.T, records []comparisontest.Record, columns int) (*summary.Summary, string) {
	t.Helper()
	c := comparisontest.Compare(t, records)
	c.Summarize(nil, []record.Experiment{{ID: 1, Command: "benchctl run --store etcd,zookeeper,raftembed --nodes 1,3 --threads 1,16 --paired"}})
	out := &fixedWidth{columns: columns}
	err := Printer{More: "--notes"}.Print(out, c)
	if err != nil {
		t.Fatal(err)
	}
	return c.Workloads[0].Summary, out.String()
}

func answerTo(t *testing.T, records []comparisontest.Record) answer.Answer {
	c := comparisontest.Compare(t, records)
	c.Summarize(nil, nil)
	return Printer{More: "--notes"}.NewBuilder(c, nil).build()
}

func forSeeds(n uint64, law func(random *rand.Rand)) {
	for seed := range n {
		law(rand.New(rand.NewPCG(seed, 68)))
	}
}

var statedFactor = regexp.MustCompile(`([0-9.]+)×`)

func TestLawAHeadlineHasTheRatiosOfItsSetup(t *testing.T) {
	forSeeds(lawSeeds, func(random *rand.Rand) {
		m := interacting(random, 2+random.IntN(3), random.IntN(2) == 0)
		s, _ := printScreen(t, m.records(random), 0)
		if !strings.Contains(strings.ToLower(s.Headline), mainSize.String()) {
			t.Fatalf("%q does not name the main setup", s.Headline)
		}
		var truths []float64
		for a := range m.stores {
			for b := range m.stores {
				product := 1.0
				for op := range plantedOps {
					ratio := m.speed(a, mainSize, op) / m.speed(b, mainSize, op)
					truths = append(truths, ratio)
					product *= ratio
				}
				truths = append(truths, math.Cbrt(product))
			}
		}
		for _, match := range statedFactor.FindAllStringSubmatch(s.Headline+" "+s.Sentences[0], -1) {
			stated, err := strconv.ParseFloat(match[1], 64)
			if err != nil || !slices.ContainsFunc(truths, func(truth float64) bool { return math.Abs(stated/truth-1) < 0.01 }) {
				t.Fatalf("%q: the setup has no ratio of %s, but %.2f", s.Headline, match[0], truths)
			}
		}
	})
}

func TestLawOppositeLeadsAreNeitherNoiseNorEquality(t *testing.T) {
	forSeeds(lawSeeds, func(random *rand.Rand) {
		lead := 1.15 + 2*math.Pow(random.Float64(), 3)
		sizes, ops := random.Perm(len(plantedSizes)), random.Perm(len(plantedOps))
		byOp := random.IntN(2) == 0
		m := plantedMatrix{stores: 2, rounds: 6, noise: 0.01, speed: func(store int, at plantedSize, op int) float64 {
			if byOp && op == ops[store] || !byOp && at == plantedSizes[sizes[store]] {
				return lead
			}
			return 1
		}}
		s, screen := printScreen(t, m.records(random), 0)
		findings, _, _ := strings.Cut(screen, "ops/s")
		if !strings.HasPrefix(s.Headline, "The lead depends on") || !strings.HasPrefix(findings, "The lead depends on") {
			t.Fatalf("with opposite leads of %.2f:\n%s", lead, screen)
		}
		for _, store := range plantedStores[:2] {
			if !regexp.MustCompile(storename.Label(store) + ` (leads|is [0-9])`).MatchString(s.Text()) {
				t.Fatalf("the findings omit the lead of %s:\n%s", store, screen)
			}
		}
	})
}

func TestLawADifferenceInsideTheMarginMakesNoLeader(t *testing.T) {
	forSeeds(lawSeeds, func(random *rand.Rand) {
		m := interacting(random, 2+random.IntN(2), random.IntN(2) == 0)
		large := m.speed
		m.speed = func(store int, at plantedSize, op int) float64 { return math.Pow(large(store, at, op), 0.03) }
		s, screen := printScreen(t, m.records(random), 0)
		if regexp.MustCompile(`leads|ahead|fastest|as fast|depends`).MatchString(s.Headline + screen) {
			t.Fatalf("the stores differ by at most 4.3 %%:\n%s", screen)
		}
	})
}

func TestLawNarrowingKeepsTheEstimate(t *testing.T) {
	compared := 0
	forSeeds(lawSeeds/2, func(random *rand.Rand) {
		m := interacting(random, 2, false)
		m.noise, m.opNoise = 0.003, 0.003
		m.rounds = 6 + 7*random.IntN(2)
		lost := 1 + random.Int64N(20)
		records := slices.DeleteFunc(m.records(random), func(r comparisontest.Record) bool { return r.Run == lost })
		whole := rowsOfAnswer(answerTo(t, records))
		for _, at := range plantedSizes {
			s, _ := printScreen(t, moreslices.Filter(records, func(r comparisontest.Record) bool { return plantedSize{r.Nodes, r.Threads} == at }), 0)
			setup := []string{strconv.Itoa(at.nodes), strconv.Itoa(at.threads)}
			var got string
			for _, row := range whole {
				if row.Op == meanLine.Name && slices.Equal(row.Setup, setup) && row.Cells[1].Change.Verdict == "" {
					got = statedFactor.FindString(row.Cells[1].Change.Effect)
				}
			}
			want := statedFactor.FindString(s.Headline)
			if got != want {
				t.Fatalf("%q, but the whole matrix has %q", s.Headline, got)
			}
			compared += min(len(got), 1)
		}
	})
	if compared == 0 {
		t.Error("no ratio was recognized")
	}
}

func TestLawEveryOperationHasARow(t *testing.T) {
	forSeeds(lawSeeds/2, func(random *rand.Rand) {
		all := rowsOfAnswer(answerTo(t, interacting(random, 2, random.IntN(2) == 0).records(random)))
		for _, op := range plantedOps {
			rows := moreslices.Filter(all, func(r answer.ValueRow) bool { return r.Op == op })
			if len(rows) != len(plantedSizes) {
				t.Fatalf("%s has %d rows", op, len(rows))
			}
		}
	})
}

func TestLawAResultIsShortAndFitsTheWidth(t *testing.T) {
	forSeeds(2*lawSeeds, func(random *rand.Rand) {
		m := interacting(random, 3, random.IntN(2) == 0)
		m.noise = 0.2 * random.Float64()
		m.rounds = 1 + random.IntN(8)
		records := m.records(random)
		checkSectionsAreShort(t, "report", reply{Answer: answerTo(t, records)})
		_, screen := printScreen(t, records, 80)
		lines := strings.Split(strings.TrimSpace(screen), "\n")
		tooWide := func(line string) bool { return utf8.RuneCountInString(line) > 80 }
		if slices.ContainsFunc(lines, tooWide) || strings.Count(screen, "benchctl ") > 1 || !strings.Contains(screen, "p99") {
			t.Fatalf("%d lines:\n%s", len(lines), screen)
		}
		if m.rounds < 4 && regexp.MustCompile(`CI|[Cc]onfidence intervals|median and`).MatchString(screen) {
			t.Fatalf("an interval is promised after %d rounds:\n%s", m.rounds, screen)
		}
	})
}

// frequency returns the fraction of simulated experiments whose summary has a property.
func frequency(t *testing.T, m plantedMatrix, experiments uint64, has func(*summary.Summary) bool) (fraction float64) {
	t.Helper()
	forSeeds(experiments, func(random *rand.Rand) {
		if has(comparisontest.Workload(t, m.records(random)).Summarize()) {
			fraction += 1 / float64(experiments)
		}
	})
	return fraction
}

// With 5 to 15 % noise, 2.9 to 4.2 % of 1,000 experiments have a false finding.
func TestEqualStoresRarelyGetAFinding(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	behind := func(e summary.Entry) bool { return e.Ratio != nil && e.Ratio.Behind() }
	claims := func(s *summary.Summary) bool {
		return strings.Contains(s.Text(), "worse") || slices.ContainsFunc(s.Setups, func(r summary.Ranking) bool {
			return slices.ContainsFunc(r.Entries, behind) || slices.ContainsFunc(r.Pairs, func(rivalry summary.Rivalry) bool { return rivalry.Ratio.Behind() })
		})
	}
	for _, m := range []plantedMatrix{
		{stores: 2, rounds: 6, noise: 0.05},
		{stores: 2, rounds: 6, noise: 0.15, opNoise: 0.15},
		{stores: 2, rounds: 4, noise: 0.1, opNoise: 0.05},
		{stores: 3, rounds: 6, noise: 0.1, opNoise: 0.05},
	} {
		m.speed = func(int, plantedSize, int) float64 { return 1 }
		rate := frequency(t, m, 1000, claims)
		t.Logf("%d stores, %d rounds, noise %v and %v: %.1f %%", m.stores, m.rounds, m.noise, m.opNoise, 100*rate)
		if rate > 0.05 {
			t.Error("the false positive rate exceeds 5 %")
		}
	}
}

func TestAReversalInOneSetupIsNamed(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for name, c := range map[string]struct {
		speeds []float64 // elsewhere; in the reversed setup, etcd is 1.3 times as fast as zookeeper
		at     plantedSize
	}{
		"two stores":        {[]float64{1, 1.3}, plantedSize{1, 1}},
		"in the main setup": {[]float64{1, 1.3}, mainSize},
		"equal elsewhere":   {[]float64{1, 1}, plantedSize{3, 1}},
		"three stores":      {[]float64{1, 1.3, 0.5}, plantedSize{1, 16}},
	} {
		m := plantedMatrix{stores: len(c.speeds), rounds: 6, noise: 0.05, speed: func(store int, at plantedSize, _ int) float64 {
			if store == 0 && at == c.at {
				return 1.3 * c.speeds[1]
			}
			return c.speeds[store]
		}}
		named := regexp.MustCompile(fmt.Sprintf(`(?i)etcd leads %[1]s|^The lead depends on [^.]+\. %[1]s, etcd is .*zookeeper leads`, c.at))
		rate := frequency(t, m, 200, func(s *summary.Summary) bool { return named.MatchString(s.Text()) })
		t.Logf("%s: %.1f %%", name, 100*rate)
		if rate < 0.9 {
			t.Errorf("%s: the reversal is named too rarely", name)
		}
	}
}
