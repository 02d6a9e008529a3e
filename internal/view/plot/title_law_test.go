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

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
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
				if e.N == 0 || strings.Contains(labels, " by the number") {
					continue
				}
				row := drawnRow{firstIn(labels, `\b(writes|reads)`), firstIn(labels, `(p\d+|max)`), countIn(labels, "node"), countIn(labels, "thread")}
				if rows[row] == nil {
					rows[row] = map[string]float64{}
				}
				if p.Y.Unit == chart.Time {
					e.Value = 1 / e.Value
				}
				side := cmp.Or(firstIn(labels, `(before|after)`), f.Series[i].Store)
				rows[row][side] = cmp.Or(rows[row][side], e.Value) // a verdict's first bar is the lead over the next side
			}
		}
	}
	return rows
}

var (
	titledSetup = regexp.MustCompile(`^(in throughput, )?(?:on (\d+) nodes?,? )?(?:with (\d+) threads?, )?(?:on 2 shared cores, )?(?:for (writes|reads), )?(.*)`)
	titledLead  = regexp.MustCompile(`^(?:etcd with )?(?:config )?(\w+) (?:leads|has the low\w+ (p99)|is [\d.]+×)(.*)`)
	titledPlace = regexp.MustCompile(`(with|up to|from) (\d+)(?: \w+)??(?: to (\d+)|$| |,)`)
	titledRival = regexp.MustCompile(`, and (\w+)( .*)`)
)

// covers reports whether the words after a side's name, such as "in writes" or "up to 64 threads", include a row.
func (r drawnRow) covers(words, unit string) bool {
	operations := regexp.MustCompile(`\b(writes|reads)`).FindAllString(words, -1)
	if operations != nil && !slices.Contains(operations, r.operation) {
		return false
	}
	place := titledPlace.FindStringSubmatch(words)
	if place == nil {
		return true
	}
	count := map[string]int{"thread": r.threads, "node": r.nodes}[unit]
	first, _ := strconv.Atoi(place[2])
	last, bounded := strconv.Atoi(place[3])
	switch place[1] {
	case "with":
		return count == first
	case "up to":
		return count <= first
	}
	return count >= first && (bounded != nil || count <= last)
}

// checkClaim tests a title against the rows that it names, and returns the form of the claim.
func checkClaim(f chart.Figure) (form string, _ error) {
	parts := titledSetup.FindStringSubmatch(strings.ToLower(f.Title))
	claim := titledOthers.ReplaceAllString(parts[5], "") // checkOtherLeaders tests that clause
	rows := drawnRows(f)
	maps.DeleteFunc(rows, func(r drawnRow, _ map[string]float64) bool {
		differs := func(named string, count int) bool { return named != "" && count > 0 && named != strconv.Itoa(count) }
		return parts[1] != "" && r.metric != "" || differs(parts[2], r.nodes) || differs(parts[3], r.threads) || parts[4] != "" && parts[4] != r.operation
	})
	err := checkOtherLeaders(f)
	if err != nil {
		return "", err
	}
	lead := titledLead.FindStringSubmatch(claim)
	switch {
	case lead != nil:
		return checkLeads(rows, lead[1], lead[2], lead[3])
	case titledChange.MatchString(claim):
		return "change", checkChange(rows, titledChange.FindStringSubmatch(claim))
	case strings.HasPrefix(claim, "throughput grows"), strings.HasPrefix(claim, "more nodes lower"), strings.HasPrefix(claim, "throughput is better"):
		return "trend", checkTrend(rows, claim)
	case claim == "the number of threads decides which store leads", strings.HasSuffix(claim, "fell or rose, depending on the setup"):
		leaders := map[string]bool{}
		for _, sides := range rows {
			leaders[bestSide(sides)] = true
		}
		if len(leaders) > 1 {
			return "several leaders", nil
		}
	case strings.HasSuffix(claim, " clearly behind"):
		for row, sides := range rows {
			if row.metric == "" && strings.Contains(claim, bestSide(sides)) {
				return "", fmt.Errorf("%+v has %v", row, sides)
			}
		}
		return "no leader", nil
	case claim == "no store has a clear lead":
		for row, sides := range rows {
			if len(sides) > 1 && leadOfBest(sides) > 1.1 {
				return "", fmt.Errorf("%+v has %v", row, sides)
			}
		}
		return "no leader", nil
	}
	return "", fmt.Errorf("no row supports %q", claim)
}

var titledChange = regexp.MustCompile(`^with config=after, etcd served (\d+) %(?: to (\d+) %)? (more|fewer) requests$`)

// checkChange tests the percentages of a title against the rows of throughput.
func checkChange(rows map[drawnRow]map[string]float64, title []string) error {
	least, _ := strconv.ParseFloat(title[1], 64)
	most, _ := strconv.ParseFloat(cmp.Or(title[2], title[1]), 64)
	covered := 0
	for row, sides := range rows {
		if row.metric != "" {
			continue
		}
		covered++
		percent := 100 * (sides["after"]/sides["before"] - 1)
		if title[3] == "fewer" {
			percent = -percent
		}
		const tolerance = 2 // points, because the title's change is that of paired runs
		if !(percent > 0 && percent >= least-tolerance && percent <= most+tolerance) {
			return fmt.Errorf("%+v has %v", row, sides)
		}
	}
	if covered == 0 {
		return fmt.Errorf("no row supports %q", title[0])
	}
	return nil
}

func bestSide(sides map[string]float64) string {
	return slices.MaxFunc(slices.Collect(maps.Keys(sides)), func(a, b string) int { return cmp.Compare(sides[a], sides[b]) })
}

func leadOfBest(sides map[string]float64) float64 {
	values := slices.Sorted(maps.Values(sides))
	return values[len(values)-1] / values[len(values)-2]
}

func checkLeads(rows map[drawnRow]map[string]float64, leader, percentile, words string) (form string, _ error) {
	form = "one leader"
	clauses := map[string]string{leader: words}
	rival := titledRival.FindStringSubmatch(words)
	if rival != nil {
		form = "two leaders"
		clauses = map[string]string{leader: strings.TrimSuffix(words, rival[0]), rival[1]: rival[2]}
	}
	factors := numbersIn(firstIn(words, `by ([\d.]+×.*)`))
	for side, own := range clauses {
		covered := 0
		for row, sides := range rows {
			if percentile != "" && row.metric != percentile || !row.covers(own, firstIn(words, `\d (thread|node)`)) {
				continue
			}
			covered++
			if bestSide(sides) != side {
				return "", fmt.Errorf("%+v has %v", row, sides)
			}
			const rounding = 1.06
			if factors != nil && len(sides) > 1 && (leadOfBest(sides)*rounding < factors[0].value || leadOfBest(sides)/rounding > factors[len(factors)-1].value) {
				return "", fmt.Errorf("%+v has a lead of %.2f", row, leadOfBest(sides))
			}
		}
		if covered == 0 {
			return "", fmt.Errorf("no row supports the lead of %s", side)
		}
	}
	return form, nil
}

// checkTrend compares the rows that differ only in the count of a claim.
func checkTrend(rows map[drawnRow]map[string]float64, claim string) error {
	for a, sides := range rows {
		for b, others := range rows {
			faster := a.nodes == b.nodes && a.threads > b.threads
			if strings.HasPrefix(claim, "more nodes") {
				faster = a.threads == b.threads && a.nodes < b.nodes && a.covers(claim, "")
			}
			if strings.HasPrefix(claim, "throughput is better") {
				faster = a.threads == b.threads && a.nodes == countIn(claim, "node")
			}
			for side, value := range sides {
				if faster && a.metric == "" && b.metric == "" && a.operation == b.operation && value < others[side] {
					return fmt.Errorf("%s is slower in %+v than in %+v", side, a, b)
				}
			}
		}
	}
	return nil
}

func TestLawNoDrawnRowContradictsTheTitle(t *testing.T) {
	testenv.Slow(t)
	checked := map[string]int{}
	for seed := range uint64(30) {
		l := summarized(comparisontest.Workload(t, crossingSweeps(seed)))
		for _, kind := range All {
			if kind.needsRunData() || kind.Fits(l) != nil || kind.Name == "history" || kind.Name == "boxplot" { // their titles compare no rows
				continue
			}
			for _, o := range []Options{{}, {Brief: true}, {Metric: "throughput,p99"}} {
				f, err := kind.Make(l, o)
				if err != nil || strings.HasSuffix(f.Title, "?") {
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
	for _, name := range []string{"answers", "latency", "replication", "sweep", "threads", "throughput", "verdict", "one leader", "two leaders", "trend"} {
		if checked[name] == 0 {
			t.Errorf("no title was checked for %q, only for %v", name, checked)
		}
	}
}

func TestATitleSaysWhereTheLeaderChanges(t *testing.T) {
	sweep := only(writesAndReads(1, threeStores[:2], 6), func(r testRecord) bool { return r.Nodes == 3 })
	crossing := edited(sweep, func(r *testRecord) {
		if r.Store == "etcd" && r.Threads == 64 {
			r.Throughput *= 6
		}
	})
	for _, kind := range []string{"threads", "throughput", "verdict"} {
		got := figureOf(t, kind, crossing).Title
		if got != "ZooKeeper leads up to 16 threads, and etcd with 64" {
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

func TestALongSetupIsShortenedToKeepTheClaim(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/both-suites-5.db.gz")
	o.selected = "experiment = 1"
	got := o.draw("cdf", "runs").Title
	if !strings.HasPrefix(got, "On 3 nodes with 64 connections, ZooKeeper has the lower p99") {
		t.Errorf("got %q", got)
	}
}
