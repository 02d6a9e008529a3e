package plot

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// crossingSweeps returns stores, or builds of one store, whose order may depend on the threads, the nodes and the operation.
func crossingSweeps(seed uint64) (all []testRecord) {
	random := rand.New(rand.NewPCG(seed, 9))
	sides := sixStores[:2+seed%4]
	sizes := [][]int{{3}, {1, 3}, {1, 3, 5}}[random.IntN(3)]
	counts := []int{1, 16, 64, 512}
	builds := seed%5 == 4
	if builds {
		sides = []string{"before", "after"}
	}
	if builds && seed%2 == 0 {
		sizes = []int{3}
		counts = []int{64}
	}
	var depends [3]float64
	for i := range depends {
		depends[i] = float64(random.IntN(2))
	}
	for _, side := range sides {
		speed := math.Exp2(2 * random.Float64())
		byThreads := 0.5 + depends[0]*(random.Float64()-0.5)
		byNodes := -0.5 + 2*depends[1]*(random.Float64()-0.5)
		ofReads := 3 * math.Exp2(3*depends[2]*(random.Float64()-0.5))
		for _, nodes := range sizes {
			for _, threads := range counts {
				for round := range 6 {
					r := testRecord{Run: int64(len(all) + 1), Experiment: 1, Repeat: round + 1, Paired: true, Store: side, Nodes: nodes, Threads: threads}
					if builds {
						r.Store = "etcd"
						r.Labels = map[string]string{"config": side}
					}
					r.Workload = "put-then-get"
					r.Ops = 20000
					rate := 3000 * speed * math.Pow(float64(threads)/32, byThreads) * math.Pow(float64(nodes)/2, byNodes)
					for i, op := range []string{"put", "get"} {
						r.Phase, r.Op = []string{"writes", "reads"}[i], op
						r.Throughput = rate * []float64{1, ofReads}[i] * math.Exp(0.01*random.NormFloat64())
						r.P50 = time.Duration(float64(threads) / r.Throughput * 1e9)
						r.P99 = 4 * r.P50
						all = append(all, r)
					}
				}
			}
		}
	}
	return all
}

// drawnRow identifies the values that a reader compares. A count is 0 if the labels do not give it.
type drawnRow struct {
	operation, metric string
	nodes, threads    int
}

func countIn(text, noun string) int {
	n, _ := strconv.Atoi(firstIn(text, `(\d+) `+noun))
	return n
}

// drawnRows returns the value of each side in each row. Latencies are inverted, so that more is always better.
func drawnRows(f chart.Figure) map[drawnRow]map[string]float64 {
	rows := map[drawnRow]map[string]float64{}
	for _, p := range f.Panels {
		for i, values := range valuesIn(p) {
			for place, e := range values {
				labels := strings.ToLower(joinWords(f.Series[i].Name(), p.Groups[place]+" "+f.XLabel, p.Title, p.YLabel))
				if e.N == 0 {
					continue
				}
				labels = operationNouns.Replace(labels)
				row := drawnRow{firstIn(labels, `\b(writes|reads)`), firstIn(labels, `(p\d+|max)`), countIn(labels, "node"), countIn(labels, "thread")}
				side := cmp.Or(firstIn(labels, `(before|after)`), f.Series[i].Store)
				if titledSize.MatchString(f.Title) { // the sides are sizes, and each build has its rows
					row.operation += side
					side = "size" + strconv.Itoa(row.nodes)
					row.nodes = 0
				}
				if rows[row] == nil {
					rows[row] = map[string]float64{}
				}
				if p.Y.Unit == chart.Time {
					e.Value = 1 / e.Value
				}
				rows[row][side] = e.Value
			}
		}
	}
	return rows
}

func bestSide(sides map[string]float64) string {
	return slices.MaxFunc(slices.Collect(maps.Keys(sides)), func(a, b string) int { return cmp.Compare(sides[a], sides[b]) })
}

func leadOfBest(sides map[string]float64) float64 {
	values := slices.Sorted(maps.Values(sides))
	return values[len(values)-1] / values[len(values)-2]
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

var (
	operationNouns = strings.NewReplacer(", put", ", writes", ", get", ", reads") // as the chart verdict names them
	titledSize     = regexp.MustCompile(`etcd with (\d) nodes?`)
	titledLead     = regexp.MustCompile(`^(?:(.*), )?(?:etcd with config )?(\w+) (?:is|has) (?:fastest|the lowest|[\d.]+×).*`)
	countedCases   = regexp.MustCompile(`^in (\d+) (?:of \d+|more) case`)
)

// isNamedBy reports whether a phrase such as "on 3 nodes with 1 thread and 16 threads" includes a row.
func (r drawnRow) isNamedBy(phrase string) bool {
	admits := func(pattern, own string) bool {
		named := namesIn(phrase, regexp.MustCompile(pattern))
		return named == nil || own == "0" || slices.Contains(named, own)
	}
	return admits(`(\d+) node`, strconv.Itoa(r.nodes)) && admits(`(\d+) thread`, strconv.Itoa(r.threads)) && admits(`\b(writes|reads)`, r.operation)
}

// checkClaim tests a title against the drawn values, and returns the form of its claim.
func checkClaim(f chart.Figure) (form string, _ error) {
	title := strings.ToLower(titledSize.ReplaceAllString(f.Title, "size$1"))
	rows := drawnRows(f)
	ranked := firstIn(title, `(p\d+)`)
	if f.Provenance.Kind == "latency" {
		ranked = "p99"
	}
	maps.DeleteFunc(rows, func(r drawnRow, _ map[string]float64) bool { return r.metric != ranked })
	lead := titledLead.FindStringSubmatch(title)
	leaders := map[string]int{}
	for _, sides := range rows {
		leaders[bestSide(sides)]++
	}
	switch {
	case strings.HasPrefix(title, "the lead depends on") && len(leaders) > 1:
		return "dependence", nil
	case strings.Contains(title, "within 5 %"), strings.Contains(title, "equivalent"):
		return "equivalence", nil
	case lead == nil:
		return "", fmt.Errorf("no row supports it: %v", rows)
	}
	scope, leader := lead[1], lead[2]
	factors := numbersIn(firstIn(title, `([\d.]+×(?: to [\d.]+×)?)`))
	for phrase := range strings.SplitSeq(scope, ", and ") {
		if count := countedCases.FindStringSubmatch(phrase); count != nil {
			if n, _ := strconv.Atoi(count[1]); n > leaders[leader] {
				return "", fmt.Errorf("%s leads only %d rows", leader, leaders[leader])
			}
			continue
		}
		covered := 0
		for row, sides := range rows {
			if !row.isNamedBy(phrase) {
				continue
			}
			covered++
			const rounding = 1.06
			ratio := leadOfBest(sides)
			if bestSide(sides) != leader || factors != nil && (ratio*rounding < factors[0].value || ratio/rounding > factors[len(factors)-1].value) {
				return "", fmt.Errorf("%+v has %v", row, sides)
			}
		}
		if covered == 0 {
			return "", fmt.Errorf("no row is %s", phrase)
		}
	}
	return cmp.Or(format.If(scope != "", "scoped lead"), "lead"), nil
}

func TestLawNoDrawnRowContradictsTheTitle(t *testing.T) {
	testenv.Slow(t)
	checked := map[string]int{}
	for seed := range uint64(24) {
		random := rand.New(rand.NewPCG(seed, 3))
		stores := threeStores[:2+random.IntN(2)]
		winners := withWinners(random, stores, func(string) string { return stores[random.IntN(4)%len(stores)] })
		for _, records := range [][]testRecord{crossingSweeps(seed), disturbed(winners, []float64{0.11, 0.4}[seed%2])} {
			w := summarized(comparisontest.Workload(t, records))
			for _, kind := range All {
				if kind.needsRunData() || kind.Fits(w) != nil || kind.Name == "history" { // its title compares no rows
					continue
				}
				for _, o := range []Options{{}, {Brief: true}, {Metric: "throughput,p99"}} {
					f, err := kind.Make(w, o)
					if err != nil || strings.HasSuffix(f.Title, "?") || kind.Name == "verdict" && !selection.Varies(w.Runs, "store") {
						continue
					}
					form, err := checkClaim(f)
					if err != nil {
						t.Errorf("seed %d, %s %v: %q: %v", seed, kind.Name, o.given(), f.Title, err)
					}
					checked[kind.Name]++
					checked[form]++
				}
			}
		}
	}
	for _, name := range []string{"answers", "latency", "sweep", "threads", "throughput", "verdict", "lead", "scoped lead", "dependence"} {
		if checked[name] == 0 {
			t.Errorf("no title was checked for %q, only for %v", name, checked)
		}
	}
}

func TestAChartNamesTheLeaderOfEachRowIfTheLeaderChanges(t *testing.T) {
	sweep := only(writesAndReads(1, threeStores[:2], 6), func(r testRecord) bool { return r.Nodes == 3 })
	crossing := edited(sweep, func(r *testRecord) {
		if r.Store == "etcd" && r.Threads == 64 {
			r.Throughput *= 6
		}
	})
	for _, kind := range []string{"threads", "throughput", "verdict"} {
		got := figureOf(t, kind, crossing).Title
		if got != "The lead depends on the number of threads" {
			t.Errorf("%s: got %q", kind, got)
		}
	}
	owners := regexp.MustCompile(`(\w+) [\d.]+× \(.*?\)`).ReplaceAllString(ratiosOf(figureOf(t, "throughput", crossing)), "$1")
	if !strings.HasPrefix(owners, "ZooKeeper; ZooKeeper; ZooKeeper; etcd;") {
		t.Errorf("the leads are those of %q", owners)
	}
	steady := marksOfType[chart.Bars](figureOf(t, "throughput", sweep).Panels[0])[0]
	if steady.LeadsTitle != "ZooKeeper's lead" || strings.Contains(strings.Join(steady.Leads, " "), "ZooKeeper") {
		t.Errorf("%q heads %q", steady.LeadsTitle, steady.Leads)
	}
}

func TestAChartNamesTheDoubtThatLimitsItsTitle(t *testing.T) {
	all := withWinners(rand.New(rand.NewPCG(1, 2)), threeStores[:2], func(string) string { return threeStores[0] })
	for _, kind := range []string{"throughput", "threads"} {
		undisturbed := figureOf(t, kind, all).Title
		for fraction, limits := range map[float64]bool{0.11: false, 0.4: true} {
			f := figureOf(t, kind, disturbed(all, fraction))
			text := visibleText(t, f.Pictures()[0])
			if (f.Title != undisturbed) != limits || limits && !strings.Contains(text, "other processes") {
				t.Errorf("%s with a load of %g: %q", kind, fraction, text)
			}
		}
	}
}

func TestATitleNamesTheConnectionsIfItsChartOmitsTheOthers(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/both-suites-5.db.gz")
	o.selected = "experiment = 1"
	for _, kind := range []string{"threads", "latency", "answers"} { // on shared connections, the lead in reads is inconclusive
		title := o.drawWith(kind, "runs", Options{Brief: true}).Title
		isQuestion := kind == "threads" && strings.HasSuffix(title, "?") // a warning puts some of its points in doubt
		isNamed := strings.HasPrefix(title, "With separate connections") && strings.Contains(title, "ZooKeeper")
		if !isQuestion && !isNamed {
			t.Errorf("%s: got %q", kind, title)
		}
	}
}
