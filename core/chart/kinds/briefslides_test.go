package kinds

import (
	"errors"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	measured "github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// writesAndReads returns noisy paired rounds of a ragged matrix: one node has only the most threads.
func writesAndReads(seed uint64, stores []string, rounds int) (all []record) {
	random := rand.New(rand.NewPCG(seed, 3))
	for round := range rounds {
		for s, store := range stores {
			for _, size := range [][2]int{{1, 64}, {3, 1}, {3, 4}, {3, 16}, {3, 64}} {
				r := record{Run: int64(len(all) + 1), Experiment: 1, Repeat: round + 1, Paired: true, Store: store, Nodes: size[0], Threads: size[1]}
				r.Workload = "put-then-get"
				r.Reads = driver.Sequential
				r.Ops = 20000
				for i, op := range []string{"put", "get"} {
					r.Phase, r.Op = []string{"writes", "reads"}[i], op
					r.Throughput = matrixRate(s, r.Nodes, r.Threads) * float64(1+i*(3+s)) * math.Exp(0.08*random.NormFloat64())
					r.P50 = time.Duration(float64(r.Threads) / r.Throughput * 1e9)
					r.P90 = 2 * r.P50
					r.P99 = 4 * r.P50
					r.Cost = measured.Cost{Ops: r.Ops, CPUSeconds: []float64{8, 1}[i]}
					all = append(all, r)
				}
			}
		}
	}
	return all
}

func edited(records []record, change func(*record)) []record {
	records = slices.Clone(records)
	for i := range records {
		change(&records[i])
	}
	return records
}

// slideCases returns comparisons of many shapes, by name.
func slideCases(seed uint64) map[string][]record {
	two := writesAndReads(seed, threeStores[:2], 4)
	without := func(drop func(record) bool) []record { return slices.DeleteFunc(slices.Clone(two), drop) }
	ofEtcd := func(change func(*record)) []record {
		return edited(two, func(r *record) {
			if r.Store == "etcd" {
				change(r)
			}
		})
	}
	_, threeWrites := matrixOf(threeStores[:2])
	const latency = "name: put-then-get\nversion: 1\nsummary: s\nsource: s\nanswers: {figures: [p99]}\nkeys: {space: shared, count: 10}\nvalues: {size: 1}\n" +
		"phases: [{name: writes, mix: {put: 1}, for: 1s}, {name: reads, mix: {get: 1}, for: 1s}]"
	return map[string][]record{
		"one store":         writesAndReads(seed, threeStores[:1], 4),
		"two stores":        two,
		"three stores":      writesAndReads(seed, threeStores, 6),
		"six stores":        writesAndReads(seed, sixStores, 6),
		"many rounds":       writesAndReads(seed, threeStores[:2], 14),
		"brief single node": only(writesAndReads(seed, threeStores[:2], 8), func(r record) bool { return r.Nodes > 1 || r.Repeat <= 4 }),
		"inconclusive":      without(func(r record) bool { return r.Repeat > 2 }),
		"one thread count":  without(func(r record) bool { return r.Threads < 64 }),
		"only writes":       without(func(r record) bool { return r.Op == "get" }),
		"missing setups":    without(func(r record) bool { return r.Store == "etcd" && (r.Nodes == 1 || r.Threads == 4) }),
		"mixed":             edited(two, func(r *record) { r.Phase = "mix" }),
		"latency":           edited(two, func(r *record) { r.Definition = latency }),
		"unpaired":          edited(writesAndReads(seed, threeStores[:2], 6), func(r *record) { r.Paired = false }),
		"few samples":       ofEtcd(func(r *record) { r.Ops = 50 * int64(r.Threads*r.Threads*r.Threads) }),
		"failures":          ofEtcd(func(r *record) { r.Errors = 900 }),
		"unequal reads":     ofEtcd(func(r *record) { r.Promised = driver.Linearizable }),
		"reversal":          ofEtcd(func(r *record) { r.Throughput *= 1 + 3/float64(r.Threads*r.Threads) }),
		"three writes":      threeWrites,
		"one write differs": edited(threeWrites, func(r *record) {
			if r.Store == "etcd" && r.Op == "set" && r.Threads == 1 {
				r.Throughput *= 2
			}
		}),
		"emulated": slices.Concat(edited(two, func(r *record) { r.Disk = "0s" }), edited(two, func(r *record) {
			r.Disk = "3ms"
			r.Run += 1000
			r.Throughput /= 2
		})),
	}
}

// ratiosOfValues returns the quotients of any two bars, or of any two throughputs, within a panel.
func ratiosOfValues(f chart.Figure) (ratios []float64) {
	for _, p := range f.Panels {
		values := slices.Concat(valuesIn(p)...)
		for _, points := range marksOfType[chart.Points](p) {
			for i, point := range slices.Concat(points.Series...) {
				values[i] = point.Across
			}
		}
		for _, a := range values {
			for _, b := range values {
				ratios = append(ratios, a.Value/b.Value)
			}
		}
	}
	return ratios
}

// annotationsOf returns the captions and legend entries of all panels.
func annotationsOf(f chart.Figure) string {
	var texts []string
	for _, p := range f.Panels {
		for _, bars := range marksOfType[chart.Bars](p) {
			texts = append(texts, slices.Concat(bars.Captions...)...)
		}
		for _, points := range marksOfType[chart.Points](p) {
			texts = append(texts, points.Key...)
		}
	}
	return strings.Join(texts, "; ")
}

// ratiosOf returns the leads of all panels.
func ratiosOf(f chart.Figure) string {
	var texts []string
	for _, p := range f.Panels {
		for _, bars := range marksOfType[chart.Bars](p) {
			texts = append(texts, bars.Leads...)
		}
	}
	return strings.Join(texts, "; ")
}

func TestASlideShowsRatiosWithIntervalsInPlaceOfWhiskers(t *testing.T) {
	cases := slideCases(1)
	for name, c := range map[string]struct{ intervals, whiskers bool }{
		"two stores":   {true, false},
		"three stores": {true, false},
		"emulated":     {true, false},
		"unpaired":     {true, true},
		"inconclusive": {false, false},
	} {
		for topic, f := range slidesOf(t, comparisontest.Workload(t, cases[name])) {
			shown := ratiosOf(f) + annotationsOf(f)
			if regexp.MustCompile(`\([\d.]+–[\d.]+\)`).MatchString(shown) != c.intervals || f.Intervals() != c.whiskers {
				t.Errorf("%s, %s: whiskers: %v, ratios: %q", name, topic, f.Intervals(), shown)
			}
			if !regexp.MustCompile(`\d{4}-\d\d-\d\d`).MatchString(f.SlideFooter[0]) {
				t.Errorf("%s, %s: %q has no date", name, topic, f.SlideFooter[0])
			}
		}
	}
}

func TestTheLatencySlideNamesAWinnerOrNone(t *testing.T) {
	all := writesAndReads(1, threeStores[:2], 8)
	random := rand.New(rand.NewPCG(1, 5))
	withTail := func(ofEtcd time.Duration) []record {
		return edited(all, func(r *record) {
			r.P99 = time.Second + time.Duration(random.Int64N(int64(300*time.Millisecond)))
			if r.Store == "etcd" {
				r.P99 += ofEtcd
			}
		})
	}
	for want, records := range map[string][]record{
		`ZooKeeper has [\d.]+× lower p99 latency than etcd`:    withTail(2 * time.Second),
		`etcd has [\d.× to]+ lower p99 latency than ZooKeeper`: withTail(-800 * time.Millisecond),
		`^p99 latency: .* no clear lead`:                       withTail(0),
	} {
		f := slidesOf(t, comparisontest.Workload(t, records))["latency"]
		if !regexp.MustCompile(want).MatchString(f.Title) || strings.Contains(ratiosOf(f), "no clear lead") != strings.Contains(want, "no clear") {
			t.Errorf("got %q with %q, want %s", f.Title, ratiosOf(f), want)
		}
	}
}

func TestAWarningOnASlideNamesASetupOfThatSlide(t *testing.T) {
	records := edited(slideCases(1)["two stores"], func(r *record) {
		fraction, warned := map[int]float64{16: 0.3, 64: 0.15}[r.Threads]
		if warned && r.Store == "etcd" && r.Nodes == 3 && r.Repeat == 1 {
			w := warning.PairingDeferredWork.New(warning.Fraction(fraction))
			r.Warnings, r.WarningDetails = []string{w.Text}, []measured.Warning{w}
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

func TestLawTheRatiosOfATitleCanBeReadFromItsSlide(t *testing.T) {
	testenv.Slow(t)
	ranges := regexp.MustCompile(`([\d.]+)–([\d.]+)(×| %)`)
	exact := []string{"one store", "two stores", "three stores", "six stores", "only writes", "mixed", "latency", "three writes", "one write differs"}
	checked := map[string]int{}
	for seed := range uint64(2) {
		for name, records := range slideCases(seed) {
			for topic, f := range slidesOf(t, comparisontest.Workload(t, records)) {
				excused := strings.Contains(f.Subtitle, ratiosOfRuns)
				if excused && slices.Contains(exact, name) {
					t.Errorf("%s, %s: the values do not give the ratios of %q", name, topic, f.Title)
				}
				title := ranges.ReplaceAllString(notARatio.ReplaceAllString(f.Title, ""), "$1$3 to $2$3")
				for _, n := range numbersIn(title) {
					if n.value >= float64(time.Microsecond) { // a duration
						continue
					}
					checked[topic]++
					follows := slices.ContainsFunc(ratiosOfValues(f), func(r float64) bool { return math.Abs(r-n.value) <= n.rounding })
					drawn := slices.ContainsFunc(numbersIn(annotationsOf(f)), func(own printedNumber) bool { return n.matches(own.value) })
					drawn = drawn || slices.ContainsFunc(numbersIn(ratiosOf(f)), func(own printedNumber) bool { return n.matches(own.value) })
					if !drawn && (!follows || topic != "stores") {
						t.Errorf("%s, %s: %g of %q is not on the slide, which has %q", name, topic, n.value, f.Title, annotationsOf(f))
					}
					if !follows && !excused && len(f.Missing) == 0 {
						t.Errorf("%s, %s: %g of %q is no ratio of the values", name, topic, n.value, f.Title)
					}
				}
			}
		}
	}
	if min(checked["stores"], checked["replication"], checked["threads"]) == 0 {
		t.Errorf("the ratios that were checked: %v", checked)
	}
}

func TestTheValuesBehindATitleHaveLabels(t *testing.T) {
	testenv.Slow(t)
	theme := chart.SlidePreset
	theme.Text = true
	cases := slideCases(1)
	for _, name := range []string{"two stores", "three stores", "six stores", "latency", "reversal"} {
		for topic, f := range slidesOf(t, comparisontest.Workload(t, cases[name])) {
			var svg strings.Builder
			err := f.Render(&svg, chart.SVG, theme)
			if err != nil {
				t.Fatalf("%s, %s: %v", name, topic, err)
			}
			for _, want := range labelsOf(f) {
				if !strings.Contains(svg.String(), ">"+want+"</text>") {
					t.Errorf("%s, %s: %q is not drawn", name, topic, want)
				}
			}
		}
	}
}

// labelsOf returns the annotations of a figure, and the values of its bars.
func labelsOf(f chart.Figure) []string {
	labels := slices.DeleteFunc(strings.Split(annotationsOf(f), "; "), func(text string) bool { return text == "" })
	for _, p := range f.Panels {
		text := format.Number
		if p.Y.Unit == chart.Time {
			text = formatNanoseconds
		}
		for _, bars := range marksOfType[chart.Bars](p) {
			for _, e := range slices.Concat(bars.Estimates...) {
				labels = append(labels, text(e.Value))
			}
		}
	}
	return labels
}

func TestSlidesOfInterruptedAndFailingRunsCanBeDrawn(t *testing.T) {
	testenv.Slow(t)
	random := rand.New(rand.NewPCG(1, 4))
	cases := slideCases(1)
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		all := cases[name]
		victim := all[random.IntN(len(all))]
		isVictim := func(r record) bool {
			return r.Store == victim.Store && r.Op == victim.Op && r.Threads >= victim.Threads
		}
		failing := edited(all, func(r *record) {
			if isVictim(*r) {
				r.Ops, r.Errors = 0, r.Ops
				r.Throughput = 0
			}
		})
		for _, records := range [][]record{all[:1+random.IntN(len(all)/2)], failing, slices.DeleteFunc(slices.Clone(all), isVictim)} {
			for topic, f := range slidesOf(t, comparisontest.Workload(t, records)) {
				err := f.Render(io.Discard, chart.SVG, chart.SlidePreset)
				texts := f.Title + annotationsOf(f)
				if err != nil && !errors.Is(err, chart.ErrEmpty) || strings.Contains(texts, "NaN") || strings.Contains(texts, "Inf") {
					t.Errorf("%s, %s: %v, %q", name, topic, err, texts)
				}
			}
		}
	}
}

func TestSlidesKeepWritesAndReadsApart(t *testing.T) {
	slides := slidesOf(t, comparisontest.Workload(t, slideCases(1)["emulated"]))
	if len(slides) != len(Slides()) {
		t.Fatalf("only %s are drawn", topicsWith(slides, hasValues))
	}
	for topic, f := range slides {
		if len(f.Panels) != 2 || f.Panels[0].Title != "writes (put)" || f.Panels[1].Title != "non-linearizable reads (get)" {
			t.Errorf("%s has the panels %+v", topic, f.Panels)
		}
		if topic != "hardware" && topic != "latency" && (!strings.Contains(f.Title, "writes") || !strings.Contains(f.Title, "reads")) {
			t.Errorf("%s: %q does not name both operations", topic, f.Title)
		}
		err := f.Render(io.Discard, chart.SVG, chart.SlidePreset)
		if err != nil {
			t.Errorf("%s: %v", topic, err)
		}
	}
	var cpu []float64
	for _, n := range numbersIn(annotationsOf(slides["stores"])) {
		cpu = append(cpu, n.value)
	}
	if !slices.Equal(cpu, []float64{400e3, 400e3, 50e3, 50e3}) {
		t.Errorf("the CPU times %v are not those of the phases", cpu)
	}
}

func TestTheThreadsSlideHasAPointForEachKnownLatency(t *testing.T) {
	cases := slideCases(1)
	for name, want := range map[string]string{"two stores": "1 4 16 64", "mixed": "1 4 16 64", "missing setups": "1 16 64", "few samples": "4 16 64"} {
		f := slidesOf(t, comparisontest.Workload(t, cases[name]))["threads"]
		var labels []string
		for _, point := range marksOfType[chart.Points](f.Panels[1])[0].Series[0] {
			labels = append(labels, point.Label)
		}
		if strings.Join(labels, " ") != want || (len(labels) < 4) != (len(f.Missing) > 0) {
			t.Errorf("%s: got the points %q, want %s; missing: %q", name, labels, want, f.Missing)
		}
	}
}

func TestASlideFooterBeginsWithTheConditionsThatChangeItsMeaning(t *testing.T) {
	cases := slideCases(1)
	w := warning.DataInMemory.New(warning.String("filesystem", "tmpfs"), warning.String("directory", "/d"))
	cases["in memory"] = edited(cases["two stores"], func(r *record) { r.Warnings, r.WarningDetails = []string{w.Text}, []measured.Warning{w} })
	for name, want := range map[string]string{
		"two stores":     "",
		"failures":       "some requests failed",
		"unequal reads":  "not like for like",
		"missing setups": "some values missing",
		"in memory":      "data in memory",
	} {
		for topic, f := range slidesOf(t, comparisontest.Workload(t, cases[name])) {
			if !strings.Contains(f.SlideFooter[0], " 1 s ") || strings.Join(f.SlideFooter[1:], "; ") != want {
				t.Errorf("%s, %s: got %q, want the measured time and %q", name, topic, f.SlideFooter, want)
			}
		}
	}
}
