package plot

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/view/chart"
)

var titledOthers = regexp.MustCompile(`, and (?:(\w+) )?in (\d+) of \d+ setups for (\w+)|; elsewhere the order varies`)

// checkOtherLeaders tests that a title with a leader accounts for every store that clearly leads a drawn row.
func checkOtherLeaders(f chart.Figure) error {
	const clearLead = 1.1
	title := strings.ToLower(f.Title)
	parts := titledSetup.FindStringSubmatch(title)
	if !titledLead.MatchString(parts[5]) || parts[2]+parts[3] != "" || strings.Contains(title, "order varies") {
		return nil
	}
	counted := titledOthers.FindStringSubmatch(title)
	if counted != nil {
		counted[1] = cmp.Or(counted[1], titledLead.FindStringSubmatch(parts[5])[1])
	}
	var clearly, barely int
	for row, sides := range drawnRows(f) {
		if f.Provenance.Kind == "verdict" && len(sides) == 1 { // its bar is the lead itself
			sides["the next"] = 1
		}
		if len(sides) < 2 || parts[1] != "" && row.metric != "" {
			continue
		}
		isClear := leadOfBest(sides) > clearLead
		if isClear && !strings.Contains(title, bestSide(sides)) {
			return fmt.Errorf("the title omits the leader of %+v, which has %v", row, sides)
		}
		switch {
		case counted == nil || bestSide(sides) != counted[1] || row.operation != counted[3]:
		case isClear:
			clearly++
		default:
			barely++
		}
	}
	if counted == nil {
		return nil
	}
	count, err := strconv.Atoi(counted[2])
	if count < clearly && !strings.Contains(f.Subtitle, "in doubt") || count > clearly+barely {
		return fmt.Errorf("%s leads clearly in %d rows, and barely in %d", counted[1], clearly, barely)
	}
	return err
}

// withWinners returns a sweep over threads in which one store is 30 % ahead in each row.
func withWinners(random *rand.Rand, stores []string, winner func(op string) string) (all []testRecord) {
	for i, op := range []string{"put", "get"} {
		var run int64
		for _, threads := range []int{1, 16, 64} {
			ahead := winner(op)
			for _, store := range stores {
				for round := range 6 {
					run++
					r := testRecord{Run: run, Experiment: 1, Repeat: round + 1, Paired: true, Store: store, Nodes: 3, Threads: threads, Op: op, Ops: 20000}
					r.Workload = "put-then-get"
					r.Phase = []string{"writes", "reads"}[i]
					r.Throughput = float64(100*threads) * math.Exp(0.01*random.NormFloat64())
					if store == ahead {
						r.Throughput *= 1.3
					}
					all = append(all, r)
				}
			}
		}
	}
	slices.SortStableFunc(all, func(a, b testRecord) int { return cmp.Compare(a.Run, b.Run) })
	return all
}

// disturbed adds background load to the runs with one thread.
func disturbed(all []testRecord, fraction float64) []testRecord {
	return edited(all, func(r *testRecord) {
		if r.Threads == 1 {
			w := warning.BackgroundLoad.New(warning.Fraction(fraction))
			r.Warnings = append(r.Warnings, w.Text)
			r.WarningDetails = append(r.WarningDetails, w)
		}
	})
}

func TestLawATitleAccountsForEveryLeader(t *testing.T) {
	completed := 0
	for seed := range uint64(40) {
		random := rand.New(rand.NewPCG(seed, 3))
		stores := threeStores[:2+random.IntN(2)]
		steadyReads := random.IntN(3) > 0
		all := withWinners(random, stores, func(op string) string {
			if op == "get" && steadyReads {
				return stores[0]
			}
			return stores[random.IntN(len(stores))]
		})
		if random.IntN(3) == 0 {
			all = disturbed(all, 0.4)
		}
		for _, kind := range []string{"throughput", "threads", "sweep", "verdict"} {
			f := figureOf(t, kind, all)
			err := checkOtherLeaders(f)
			if err != nil {
				t.Errorf("seed %d, %s: %q: %v", seed, kind, f.Title, err)
			}
			if titledOthers.MatchString(f.Title) {
				completed++
			}
		}
	}
	if completed == 0 {
		t.Error("no title had to account for another leader")
	}
}

func TestAChartNamesTheDoubtThatLimitsItsTitle(t *testing.T) {
	all := withWinners(rand.New(rand.NewPCG(1, 2)), threeStores[:2], func(string) string { return threeStores[0] })
	for _, kind := range []string{"throughput", "threads"} {
		undisturbed := figureOf(t, kind, all).Title
		for fraction, limits := range map[float64]bool{0.11: false, 0.4: true} {
			f := figureOf(t, kind, disturbed(all, fraction))
			if (f.Title != undisturbed) != limits || strings.Contains(f.Subtitle, "other processes") != limits {
				t.Errorf("%s with a load of %g: %q, %q", kind, fraction, f.Title, f.Subtitle)
			}
		}
	}
}
