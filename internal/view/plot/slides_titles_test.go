package plot

import (
	"bytes"
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// writesAndReads returns noisy paired rounds of a ragged matrix: one node has only the most threads.
func writesAndReads(seed uint64, stores []string, rounds int) (all []testRecord) {
	random := rand.New(rand.NewPCG(seed, 3))
	for round := range rounds {
		for s, store := range stores {
			for _, size := range [][2]int{{1, 64}, {3, 1}, {3, 4}, {3, 16}, {3, 64}} {
				r := testRecord{Run: int64(len(all) + 1), Experiment: 1, Repeat: round + 1, Paired: true, Store: store, Nodes: size[0], Threads: size[1]}
				r.Workload = "put-then-get"
				r.Reads = driver.Sequential
				r.Ops = 20000
				for i, op := range []string{"put", "get"} {
					r.Phase, r.Op = []string{"writes", "reads"}[i], op
					r.Throughput = matrixRate(s%len(sixStores), r.Nodes, r.Threads) * float64(1+i*(3+s)) * math.Exp(0.08*random.NormFloat64())
					r.P50 = time.Duration(float64(r.Threads) / r.Throughput * 1e9)
					r.P90 = 2 * r.P50
					r.P99 = 4 * r.P50
					r.Cost = record.Cost{Ops: r.Ops, CPUSeconds: []float64{8, 1}[i]}
					all = append(all, r)
				}
			}
		}
	}
	return all
}

func edited(records []testRecord, change func(*testRecord)) []testRecord {
	records = slices.Clone(records)
	for i := range records {
		change(&records[i])
	}
	return records
}

// slideCases returns comparisons of many shapes, by name.
func slideCases(seed uint64) map[string][]testRecord {
	two := writesAndReads(seed, threeStores[:2], 4)
	without := func(drop func(testRecord) bool) []testRecord {
		return moreslices.Filter(two, func(r testRecord) bool { return !drop(r) })
	}
	ofEtcd := func(change func(*testRecord)) []testRecord {
		return edited(two, func(r *testRecord) {
			if r.Store == "etcd" {
				change(r)
			}
		})
	}
	_, threeWrites := matrixOf(threeStores[:2])
	const latency = "name: put-then-get\nversion: 1\nsummary: s\nsource: s\nanswers: {figures: [p99]}\nkeys: {space: shared, count: 10}\nvalues: {size: 1}\n" +
		"phases: [{name: writes, mix: {put: 1}, for: 1s}, {name: reads, mix: {get: 1}, for: 1s}]"
	return map[string][]testRecord{
		"one store":         writesAndReads(seed, threeStores[:1], 4),
		"two stores":        two,
		"three stores":      writesAndReads(seed, threeStores, 6),
		"six stores":        writesAndReads(seed, sixStores, 6),
		"many rounds":       writesAndReads(seed, threeStores[:2], 14),
		"brief single node": only(writesAndReads(seed, threeStores[:2], 8), func(r testRecord) bool { return r.Nodes > 1 || r.Repeat <= 4 }),
		"long names":        writesAndReads(seed, []string{"etcd/" + strings.Repeat("production-", 5) + "a", "etcd/" + strings.Repeat("x", 58)}, 4),
		"eighteen stores":   writesAndReads(seed, strings.Split("a b c d e f g h i j k l m n o p q r", " "), 3),
		"inconclusive":      without(func(r testRecord) bool { return r.Repeat > 2 }),
		"one thread count":  without(func(r testRecord) bool { return r.Threads < 64 }),
		"only writes":       without(func(r testRecord) bool { return r.Op == "get" }),
		"missing setups":    without(func(r testRecord) bool { return r.Store == "etcd" && (r.Nodes == 1 || r.Threads == 4) }),
		"mixed":             edited(two, func(r *testRecord) { r.Phase = "mix" }),
		"latency":           edited(two, func(r *testRecord) { r.Definition = latency }),
		"unpaired":          edited(writesAndReads(seed, threeStores[:2], 6), func(r *testRecord) { r.Paired = false }),
		"few samples":       ofEtcd(func(r *testRecord) { r.Ops = 50 * int64(r.Threads*r.Threads*r.Threads) }),
		"failures":          ofEtcd(func(r *testRecord) { r.Errors = 900 }),
		"unequal reads":     ofEtcd(func(r *testRecord) { r.Promised = driver.Linearizable }),
		"reversal":          ofEtcd(func(r *testRecord) { r.Throughput *= 1 + 3/float64(r.Threads*r.Threads) }),
		"three writes":      threeWrites,
		"one write differs": edited(threeWrites, func(r *testRecord) {
			if r.Store == "etcd" && r.Op == "set" && r.Threads == 1 {
				r.Throughput *= 2
			}
		}),
		"emulated": slices.Concat(edited(two, func(r *testRecord) { r.Disk = "0s" }), edited(two, func(r *testRecord) {
			r.Disk = "3ms"
			r.Run += 1000
			r.Throughput /= 2
		})),
	}
}

// ratiosOf returns the leads of all panels.
func ratiosOf(f chart.Figure) string {
	var texts []string
	for _, p := range f.Panels {
		for _, bars := range marksOfType[chart.Bars](p) {
			texts = append(texts, bars.Leads...)
		}
	}
	return strings.Join(append(texts, sharedLeadsOf(f)...), "; ")
}

// sharedLeadsOf returns the leads that cover several panels, each with its setup if there are several.
func sharedLeadsOf(f chart.Figure) (leads []string) {
	for _, note := range f.Notes {
		if strings.HasPrefix(note, leadOverAll) {
			_, list, _ := strings.Cut(strings.TrimSuffix(note, "."), ": ")
			leads = append(leads, strings.Split(list, "; ")...)
		}
	}
	return leads
}

func TestTheLatencySlideNamesAWinnerOrNone(t *testing.T) {
	all := writesAndReads(1, threeStores[:2], 8)
	random := rand.New(rand.NewPCG(1, 5))
	withTail := func(ofEtcd time.Duration) []testRecord {
		return edited(all, func(r *testRecord) {
			r.P99 = time.Second + time.Duration(random.Int64N(int64(300*time.Millisecond)))
			if r.Store == "etcd" {
				r.P99 += ofEtcd
			}
		})
	}
	for want, records := range map[string][]testRecord{
		`^ZooKeeper has [\d.]+×.* lower p99 latency`: withTail(2 * time.Second),
		`^etcd has [\d.]+×.* lower p99 latency`:      withTail(-800 * time.Millisecond),
		`^What is`:                                   withTail(0),
	} {
		f := slidesOf(t, comparisontest.Workload(t, records))["latency"]
		if !regexp.MustCompile(want).MatchString(f.Title) || strings.Contains(ratiosOf(f), "inconclusive") != (want == `^What is`) {
			t.Errorf("got %q with %q, want %s", f.Title, ratiosOf(f), want)
		}
	}
}

func TestAWarningOnASlideNamesASetupOfThatSlide(t *testing.T) {
	records := edited(slideCases(1)["two stores"], func(r *testRecord) {
		fraction, warned := map[int]float64{16: 0.3, 64: 0.15}[r.Threads]
		if warned && r.Store == "etcd" && r.Nodes == 3 && r.Repeat == 1 {
			w := warning.PairingDeferredWork.New(warning.Fraction(fraction))
			r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
		}
	})
	for topic, f := range slidesOf(t, comparisontest.Workload(t, records)) {
		want := "etcd, 3 nodes, 64 threads"
		if topic == "threads" {
			want = "etcd, 3 nodes, 16 threads"
		}
		if lines := slices.Concat(f.Warnings, f.Caveats); len(lines) != 1 || !strings.HasPrefix(lines[0], want) {
			t.Errorf("%s has %q, want a warning about %s", topic, lines, want)
		}
	}
}

// textsOf renders each page of a slide, and checks its layout.
func textsOf(t *testing.T, name string, f chart.Figure) (texts []string) {
	t.Helper()
	for _, page := range f.Pictures() {
		var svg bytes.Buffer
		err := page.Render(&svg, chart.SVG, chart.SlidePreset)
		if errors.Is(err, chart.ErrEmpty) {
			return nil
		}
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		texts = append(texts, slidetest.Check(t, name, svg.Bytes())...)
	}
	return texts
}

func TestLawASlideCanBeShownAsItIs(t *testing.T) {
	testenv.Slow(t)
	random := rand.New(rand.NewPCG(1, 4))
	cases := slideCases(1)
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		all := cases[name]
		victim := all[random.IntN(len(all))]
		isVictim := func(r testRecord) bool {
			return r.Store == victim.Store && r.Op == victim.Op && r.Threads >= victim.Threads
		}
		failing := edited(all, func(r *testRecord) {
			if isVictim(*r) {
				r.Errors = r.Ops
				r.Ops = 0
				r.Throughput = 0
			}
		})
		for _, records := range [][]testRecord{all, all[:1+random.IntN(len(all)/2)], failing, moreslices.Filter(all, func(r testRecord) bool { return !isVictim(r) })} {
			for topic, f := range slidesOf(t, comparisontest.Workload(t, records)) {
				expectEveryBarLabelled(t, name+", "+topic, f)
			}
		}
	}
}

// expectEveryBarLabelled also expects the ratios of the title among the leads of the bars.
func expectEveryBarLabelled(t *testing.T, name string, f chart.Figure) {
	t.Helper()
	texts := textsOf(t, name, f)
	for _, p := range f.Panels {
		label := func(x float64) string { return format.Number(format.ThreeDigits(x)) }
		if p.Y.Unit == chart.Time {
			label = formatNanoseconds
		}
		for _, bars := range marksOfType[chart.Bars](p) {
			for _, e := range slices.Concat(bars.Estimates...) {
				labels := func(text string) bool {
					return strings.HasPrefix(text+" ", label(e.Value)+", ") || text == label(e.Value)
				}
				if e.N > 0 && !slices.ContainsFunc(texts, labels) {
					t.Errorf("%s: %s is not drawn", name, label(e.Value))
				}
			}
		}
	}
	for _, ratio := range regexp.MustCompile(`[\d.]+×`).FindAllString(f.Title, -1) {
		if !strings.Contains(ratiosOf(f), ratio) {
			t.Errorf("%s: %s of %q is not among %q", name, ratio, f.Title, ratiosOf(f))
		}
	}
}

func TestATitleClaimsOnlyWhatItsSlideShows(t *testing.T) {
	cases := slideCases(1)
	for _, c := range []struct{ name, topic, title string }{
		{"two stores", "stores", `^ZooKeeper is [\d.]+× to [\d.]+× as fast as etcd$`},
		{"two stores", "threads", `^ZooKeeper is fastest$`},
		{"two stores", "replication", `\?$`},
		{"one store", "threads", `\?$`},
		{"reversal", "threads", `^The lead depends on the number of threads$`},
		{"reversal", "stores", `^On 3 nodes with 64 threads, ZooKeeper is `},
		{"emulated", "hardware", `^ZooKeeper is `},
		{"inconclusive", "stores", `\?$`},
		{"unequal reads", "stores", `\?$`},
	} {
		f := slidesOf(t, comparisontest.Workload(t, cases[c.name]))[c.topic]
		if !regexp.MustCompile(c.title).MatchString(f.Title) {
			t.Errorf("%s, %s: got %q, want %s", c.name, c.topic, f.Title, c.title)
		}
	}
}

func TestSlidesKeepWritesAndReadsApart(t *testing.T) {
	slides := slidesOf(t, comparisontest.Workload(t, slideCases(1)["emulated"]))
	if len(slides) != len(Slides()) {
		t.Fatalf("only %s are drawn", topicsWith(slides, hasValues))
	}
	for topic, f := range slides {
		if len(f.Panels) < 2 || !strings.Contains(strings.ToLower(f.Panels[0].Title), "writes") || !strings.Contains(strings.ToLower(f.Panels[1].Title), "local reads") {
			t.Errorf("%s has the panels %+v", topic, f.Panels)
		}
	}
}

func TestASlideStatesTheConditionsThatChangeItsMeaning(t *testing.T) {
	cases := slideCases(1)
	w := warning.DataInMemory.New(warning.String("filesystem", "tmpfs"), warning.String("directory", "/d"))
	cases["in memory"] = edited(cases["two stores"], func(r *testRecord) {
		r.Warnings = []string{w.Text}
		r.WarningDetails = []record.Warning{w}
	})
	for name, want := range map[string]string{
		"two stores":     "Geometric means of 4 runs",
		"missing setups": "no result",
		"in memory":      "Data in memory",
	} {
		for topic, f := range slidesOf(t, comparisontest.Workload(t, cases[name])) {
			marks := drawnMarks(t, f.Pictures()[0], chart.SlidePreset)
			if !strings.Contains(marks, strings.ReplaceAll(want, " ", "")) {
				t.Errorf("%s, %s: the marks %q lack %q", name, topic, marks, want)
			}
		}
	}
}

func TestLawALeadFollowsFromItsBarsOrIsExplained(t *testing.T) {
	testenv.Slow(t)
	factor := regexp.MustCompile(`(\d+\.?(\d*))×`)
	checked := map[bool]int{}
	for seed := range uint64(3) {
		for name, records := range slideCases(seed) {
			f := slidesOf(t, comparisontest.Workload(t, records))["stores"]
			for _, p := range f.Panels {
				bars := marksOfType[chart.Bars](p)[0]
				found := factor.FindStringSubmatch(strings.Join(bars.Leads, " "))
				if found == nil {
					continue
				}
				printed, err := strconv.ParseFloat(found[1], 64)
				if err != nil {
					t.Fatal(err)
				}
				follows := math.Abs(printed-drawnLead(bars, p.Y.Unit)) <= 0.51*math.Pow10(-len(found[2]))
				checked[follows]++
				if !follows && !slidetest.Contains(textsOf(t, name, f), unlikeBars) {
					t.Errorf("%s, seed %d: %s stands beside bars in the ratio %.3f", name, seed, found[0], drawnLead(bars, p.Y.Unit))
				}
			}
		}
	}
	if checked[true] == 0 || checked[false] == 0 {
		t.Errorf("the cases do not cover both outcomes: %v", checked)
	}
}

// drawnLead returns the ratio of the two best bars of the first group.
func drawnLead(bars chart.Bars, unit chart.Unit) float64 {
	var values []float64
	for _, series := range bars.Estimates {
		values = append(values, series[0].Value)
	}
	slices.Sort(values)
	if unit == chart.Time {
		return values[1] / values[0]
	}
	return values[len(values)-1] / values[len(values)-2]
}

func TestTheSlideOnStoresSaysIfTheLeaderHasTheWorseTail(t *testing.T) {
	healthy := writesAndReads(1, threeStores[:2], 8)
	slow := edited(healthy, func(r *testRecord) {
		if r.Store == "zookeeper" {
			r.P99 *= 20
		}
	})
	for want, records := range map[bool][]testRecord{false: healthy, true: slow} {
		texts := textsOf(t, "stores", slidesOf(t, comparisontest.Workload(t, records))["stores"])
		if slidetest.Contains(texts, "p99") != want {
			t.Errorf("the tail is worse: %t, and the slide has %q", want, texts)
		}
	}
}

// The odd store is by far the fastest, but like for like only on one node. The others are level.
func TestALeadThatOmitsAStoreSaysSoAtItsBar(t *testing.T) {
	const odd = "etcd"
	records := edited(writesAndReads(1, threeStores, 6), func(r *testRecord) {
		r.Throughput = 1000 + math.Mod(r.Throughput, 300)
		if r.Store == odd {
			r.Throughput *= 7
		}
		if r.Store == odd && r.Nodes > 1 {
			r.Promised = driver.Linearizable
		}
	})
	w := comparisontest.Workload(t, records)
	for _, topic := range []string{"stores", "latency"} {
		f := slidesOf(t, w)[topic]
		textsOf(t, topic, f)
		reads := marksOfType[chart.Bars](f.Panels[1])[0]
		for i, s := range f.Series {
			if slices.Contains(reads.Remarks[i], "not like for like") != (s.Store == odd) {
				t.Errorf("%s: the bars of %s have the remarks %q", topic, s.Store, reads.Remarks[i])
			}
		}
	}
	first := w.Summarize().Sentences[0]
	if !strings.Contains(first, "inconclusive") {
		t.Errorf("the first sentence is %q", first)
	}
}
