package compose

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// writesAndReads returns rounds in the shape of the suite compare-stores. Each store is faster than
// the one before it by the given factors.
func writesAndReads(random *rand.Rand, stores int, writes, reads, noise float64) (all []comparisontest.Record) {
	phases := []struct {
		name, op string
		lead     float64
	}{{"writes", "put", writes}, {"reads", "get", reads}}
	var run int64
	for round := range 6 {
		for store, name := range plantedStores[:stores] {
			for _, at := range []plantedSize{{1, 64}, {3, 1}, {3, 4}, {3, 16}, {3, 64}} {
				run++
				for _, phase := range phases {
					base := 3000 * math.Sqrt(float64(at.threads)) / float64(at.nodes)
					rate := base * math.Pow(phase.lead, float64(store)) * math.Exp(noise*random.NormFloat64())
					latency := time.Duration(float64(at.threads) * float64(time.Second) / rate)
					all = append(all, comparisontest.Record{
						Run: run, Experiment: 1, Repeat: round, Paired: true, Store: name, Nodes: at.nodes, Threads: at.threads,
						Phase: phase.name, Op: phase.op, Ops: 10_000, Throughput: rate, P50: latency, P99: 3 * latency,
					})
				}
			}
		}
	}
	return all
}

func TestAHeadlineStatesWritesAndReads(t *testing.T) {
	for name, c := range map[string]struct {
		writes, reads float64
		want          []string
		undecided     bool
	}{
		"one leader":   {2, 1.5, []string{"ZooKeeper is 1.50× to 2.00× as fast as etcd"}, false},
		"equal ratios": {1.5, 1.5, []string{"ZooKeeper is 1.50× as fast as etcd"}, false},
		"two leaders":  {0.5, 3, []string{"for writes, etcd is 2.00×", "for reads, ZooKeeper is 3.00×"}, false},
		"tied writes":  {1, 2, []string{"for writes, etcd and ZooKeeper are within 5 %", "for reads, ZooKeeper is 2.00×"}, false},
		"close reads":  {2, 1.0499, []string{"for writes, ZooKeeper is 2.00×", "for reads, the lead in throughput is inconclusive"}, true},
	} {
		t.Run(name, func(t *testing.T) {
			s, _ := printScreen(t, writesAndReads(rand.New(rand.NewPCG(1, 2)), 2, c.writes, c.reads, 0.0002), 0)
			lacks := func(text string) bool { return !strings.Contains(s.Headline, text) }
			if slices.ContainsFunc(c.want, lacks) || s.Findings.Undecided() != c.undecided {
				t.Errorf("%q, undecided: %v; want %q, %v", s.Headline, s.Findings.Undecided(), c.want, c.undecided)
			}
		})
	}
}

func TestLawWritesAndReadsCanBeCheckedInTheTable(t *testing.T) {
	forSeeds(lawSeeds, func(random *rand.Rand) {
		lead := func() float64 { return math.Exp2(2*random.Float64() - 1) }
		s, screen := printScreen(t, writesAndReads(random, 2+random.IntN(2), lead(), lead(), 0.05), screenColumns)
		if claims, _, _ := strings.Cut(s.Text(), "Measured"); strings.Contains(claims, "or writes") != strings.Contains(claims, "or reads") {
			t.Errorf("%q names only one operation", claims)
		}
		if !strings.Contains(screen, "ops/s") {
			t.Errorf("the result has no table:\n%s", screen)
		}
		claim := s.Findings.BySetup
		for _, r := range claim.MainSetup().Results {
			value := func(store string) float64 { return r.Estimates[slices.Index(claim.Stores, store)].Value }
			for _, p := range r.Pairs {
				quotient := value(p.Ahead) / value(p.Behind)
				if math.Abs(quotient/p.Ratio.Value-1) > 1e-9 {
					t.Errorf("%s: the values give %v, but the stated ratio is %v", r.Name, quotient, p.Ratio.Value)
				}
			}
		}
	})
}

func TestLawNoWarningDisplacesTheQualificationsOfAHeadline(t *testing.T) {
	long := strings.Repeat("something else happened, ", 5)
	forSeeds(lawSeeds, func(random *rand.Rand) {
		records := writesAndReads(random, 2+random.IntN(2), 1.5, 2, 0.03)
		var kinds []*warning.Kind
		for _, kind := range []*warning.Kind{warning.PairingDeferredWork, warning.NotSteady, warning.CPUSteal} {
			if random.IntN(3) > 0 {
				kinds = append(kinds, kind)
			}
		}
		inMain := random.IntN(2) == 0
		for i, r := range records {
			records[i].Values = map[string]float64{metric.CPUBusy: 0.99}
			for n, kind := range kinds {
				main := r.Nodes == 3 && r.Threads == 64
				if r.Store == "etcd" && r.Repeat < 2 && main == (inMain && n == len(kinds)-1) {
					w := record.Warning{Code: kind.Code, Severity: record.SeverityCaution, Message: long + kind.Code, Text: long + kind.Code}
					records[i].Warnings = append(records[i].Warnings, w.Text)
					records[i].WarningDetails = append(records[i].WarningDetails, w)
				}
			}
		}
		s, screen := printScreen(t, records, screenColumns)
		want := []string{"writes with fsync, linearizable reads", "cores"}
		for _, kind := range kinds {
			want = append(want, kind.Code)
		}
		if s.Caveat != nil {
			want = append(want, "[caution: "+s.Caveat.Code+"]")
		}
		text := strings.Join(strings.Fields(screen), " ")
		if slices.ContainsFunc(want, func(part string) bool { return !strings.Contains(text, part) }) {
			t.Fatalf("want %q in:\n%s", want, screen)
		}
	})
}
