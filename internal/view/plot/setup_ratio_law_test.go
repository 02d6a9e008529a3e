package plot

import (
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

var lawOperations = []string{"create", "set", "delete"}

// plantedSetup holds the true throughput of each operation in one setup of a store.
type plantedSetup struct {
	store          string
	nodes, threads int
	rates          [3]float64
}

type plantedSetups []plantedSetup

// interactingSetups gives every store a speed of its own in every setup, and optionally in every operation.
func interactingSetups(random *rand.Rand, stores []string, byOperation bool) (setups plantedSetups) {
	for _, store := range stores {
		for _, size := range [][2]int{{1, 1}, {1, 16}, {3, 1}, {3, 16}} {
			s := plantedSetup{store: store, nodes: size[0], threads: size[1]}
			for op := range s.rates {
				s.rates[op] = 3000 * math.Sqrt(float64(s.threads)) / float64(s.nodes) * math.Exp2(2*random.Float64()-1)
				if !byOperation {
					s.rates[op] = s.rates[0]
				}
			}
			setups = append(setups, s)
		}
	}
	return setups
}

func (setups plantedSetups) measure(random *rand.Rand) (all []testRecord) {
	for run := range 6 * len(setups) {
		s := setups[run%len(setups)]
		noise := 1 + 0.0005*random.Float64()
		for i, op := range lawOperations {
			r := testRecord{Run: int64(run + 1), Experiment: 1, Repeat: run / len(setups), Paired: true, Store: s.store, Nodes: s.nodes, Threads: s.threads, Phase: op, Op: op, Ops: 10_000}
			r.Throughput = s.rates[i] * noise
			r.P50 = time.Duration(float64(s.threads) * float64(time.Second) / r.Throughput)
			r.P99 = 3 * r.P50
			all = append(all, r)
		}
	}
	return all
}

var (
	namedNodes      = regexp.MustCompile(`(?:(\d+) to )?(\d+) node`)
	namedThreads    = regexp.MustCompile(`(?:(\d+) to )?(\d+) thread`)
	namedOperations = regexp.MustCompile(`\b(create|set|delete)\b`)
	namedStores     = regexp.MustCompile(storePattern)
	statedRange     = regexp.MustCompile(`[×%)] to \d|at least`)
	shortRange      = regexp.MustCompile(`(\d)–(\d)`)
	ofOne           = regexp.MustCompile(`(node|thread)s (?:reach|give) .* of one`)
	// notARatio matches the margin, and the spread of a box plot.
	notARatio = regexp.MustCompile(`within 5 %|[Ss]ingle runs differ .*`)
)

// namesIn returns the distinct groups of all matches.
func namesIn(text string, pattern *regexp.Regexp) (names []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		for _, name := range match[1:] {
			if name != "" && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	return names
}

// ratiosNamed returns the true ratios between the setups that a text names. A text with two counts of
// nodes or threads compares those, and any other compares stores. Only a range may leave a count open.
func (setups plantedSetups) ratiosNamed(text string) (ratios []float64) {
	nodes := namesIn(text, namedNodes)
	threads := namesIn(text, namedThreads)
	stores := namesIn(strings.ToLower(text), namedStores)
	if strings.Contains(text, "runner-up") {
		stores = nil
	}
	ops := namesIn(text, namedOperations)
	isRange := statedRange.MatchString(text)
	admits := func(names []string, count int) bool {
		return names == nil && isRange || slices.Contains(names, strconv.Itoa(count))
	}
	named := moreslices.Filter(setups, func(s plantedSetup) bool {
		return admits(nodes, s.nodes) && admits(threads, s.threads) && (stores == nil || slices.Contains(stores, s.store))
	})
	compared := [3]bool{len(nodes) < 2 && len(threads) < 2, len(nodes) == 2, len(threads) == 2}
	for _, a := range named {
		for _, b := range named {
			if compared != [3]bool{a.store != b.store, a.nodes != b.nodes, a.threads != b.threads} {
				continue
			}
			product := 1.0
			for i, op := range lawOperations {
				ratio := a.rates[i] / b.rates[i]
				product *= ratio
				if isRange && ops == nil || slices.Contains(ops, op) {
					ratios = append(ratios, ratio)
				}
				if strings.Contains(text, "latency") || strings.Contains(text, "per thread") {
					ratios = append(ratios, ratio*float64(b.threads)/float64(a.threads))
				}
			}
			if ops == nil {
				ratios = append(ratios, math.Cbrt(product))
			}
		}
	}
	return ratios
}

// titlesAndLabels returns the texts of a figure and of its pictures. A cell's label follows its position.
func titlesAndLabels(f chart.Figure) (texts []string) {
	setup := firstIn(f.Subtitle, `([^.]*\d (node|thread)s?)`) // the line below the title names it, and a lead is over the runner-up
	for _, picture := range append(f.Pictures(), f) {
		texts = append(texts, joinWords(setup, picture.Title, "over the runner-up"))
	}
	for _, lead := range sharedLeadsOf(f) {
		_, own, _ := strings.Cut(lead, " with ")
		if f.Brief == nil {
			texts = append(texts, joinWords(own, firstIn(lead, `([\d.]+×)`)))
		}
	}
	for _, p := range f.Panels {
		texts = slices.Concat(texts, []string{p.Title}, p.Rows)
		for _, bars := range marksOfType[chart.Bars](p) {
			operation := format.If(!strings.Contains(p.Title, ","), strings.ToLower(p.Title))
			for row, lead := range bars.Leads {
				if f.Brief == nil {
					sides := format.If(f.Provenance.Kind == "verdict", joinWords(f.Series[0].Name(), f.Series[len(f.Series)-1].Name()))
					texts = append(texts, joinWords(format.If(len(f.Series) == 2, sides), p.Groups[row], operation, firstIn(lead, `([\d.]+×)`)))
				}
			}
		}
		for _, g := range marksOfType[chart.Grid](p) {
			for x, column := range g.Labels {
				for y, text := range column {
					texts = append(texts, joinWords(p.Title, p.Groups[x]+" threads", p.Rows[y], text))
				}
			}
		}
	}
	slices.Sort(texts)
	return slices.Compact(texts)
}

// clausesOf splits texts into clauses that can be read alone. A clause that names no setup inherits
// the one that opens its text.
func clausesOf(texts []string) (clauses []string) {
	for _, text := range texts {
		opening, _, _ := strings.Cut(text, ",")
		for i, clause := range strings.Split(shortRange.ReplaceAllString(text, "$1× to $2"), "; ") {
			if i > 0 && !namedNodes.MatchString(clause) && !namedThreads.MatchString(clause) {
				clause = joinWords(opening, clause)
			}
			clauses = append(clauses, ofOne.ReplaceAllString(clause, "$0 (1 $1)"))
		}
	}
	return clauses
}

func TestLawAChartHasTheRatiosOfTheSetupsItNames(t *testing.T) {
	testenv.Slow(t)
	checked := map[string]int{}
	for seed := range 12 {
		random := rand.New(rand.NewPCG(uint64(seed), 1))
		setups := interactingSetups(random, threeStores[:1+seed%3], seed%2 == 0)
		w := comparisontest.Workload(t, setups.measure(random))
		figures := map[string]chart.Figure{}
		for topic, f := range slidesOf(t, w) {
			figures["brief "+topic] = f
		}
		for _, kind := range All {
			if kind.needsRunData() || kind.Fits(w) != nil {
				continue
			}
			f, err := kind.Make(w, Options{})
			if err != nil {
				t.Errorf("seed %d, %s: %v", seed, kind.Name, err)
				continue
			}
			figures[kind.Name] = f
		}
		for name, f := range figures {
			for _, text := range clausesOf(titlesAndLabels(f)) {
				for _, n := range numbersIn(notARatio.ReplaceAllString(text, "")) {
					if n.value >= float64(time.Microsecond) { // a duration
						continue
					}
					checked[name]++
					if truths := setups.ratiosNamed(text); !slices.ContainsFunc(truths, n.matches) {
						t.Errorf("seed %d, %s: %q states %.3g, but its setups have %.3g", seed, name, text, n.value, truths)
					}
				}
			}
		}
	}
	for _, kind := range []string{"answers", "grid", "throughput", "verdict", "brief stores", "brief latency"} {
		if checked[kind] == 0 {
			t.Errorf("no ratio was recognized in the %s chart", kind)
		}
	}
}
