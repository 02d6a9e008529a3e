package plot

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// missRate warns that a fraction of a record's requests never started.
func missRate(r *testRecord, fraction float64) {
	w := warning.RateNotReached.New(warning.Phase(r.Phase), warning.Int("unstarted", int64(1000*fraction)),
		warning.Count("arrivals", 1000, "operation"), warning.Fraction(fraction))
	r.Warnings = []string{w.Text}
	r.WarningDetails = []record.Warning{w}
}

// scatter moves a run up or down by a factor, so that the geometric mean of an even number of rounds stays the same.
func scatter(r *testRecord) float64 {
	factor := math.Pow(1.4, float64(2*(r.Repeat%2)-1))
	r.Throughput /= factor
	r.Cost.CPUSeconds *= factor
	for _, latency := range []*time.Duration{&r.P50, &r.P90, &r.P99, &r.P999, &r.Max} {
		*latency = time.Duration(float64(*latency) * factor)
	}
	return factor
}

var visible = regexp.MustCompile(`<path d="[^"]*"|<text[^>]*>[^<]*`)

// shapesOf returns the shapes and texts of a figure's panels and notes, without the title and the warnings.
func shapesOf(t *testing.T, f chart.Figure) string {
	t.Helper()
	theme := chart.Slide
	var svg bytes.Buffer
	err := chart.Figure{Series: f.Series, Panels: f.Panels, Brief: f.Brief}.Render(&svg, chart.SVG, theme)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(slices.Concat(visible.FindAllString(svg.String(), -1), f.Notes), "\n")
}

// drawChanged draws a matrix of writes in which one setup's runs are changed. The change returns a factor for their samples.
func drawChanged(t *testing.T, name string, o Options, chosen func(testRecord) bool, change func(*testRecord) float64) chart.Figure {
	t.Helper()
	details, all := matrixOf(threeStores[:2])
	if name == "hardware" {
		all = onTwoDisks()
	}
	all = only(all, func(r testRecord) bool { return r.Op == "set" })
	for i := range all {
		if !chosen(all[i]) {
			continue
		}
		factor := change(&all[i])
		for _, chunk := range details.Load {
			for j := range chunk.Samples {
				if chunk.Run == all[i].Run {
					chunk.Samples[j].Latency = int64(float64(chunk.Samples[j].Latency) * factor)
				}
			}
		}
	}
	w := comparisontest.Workload(t, all)
	kind, _ := Find(name)
	err := kind.Read(t.Context(), details, w)
	if err != nil {
		t.Fatal(err)
	}
	f, err := kind.Make(w, o)
	if err != nil {
		t.Fatal(name, err)
	}
	return f
}

func TestLawAChartChangesIfOneSetupScattersFailsOrFallsBehind(t *testing.T) {
	testenv.Slow(t)
	changes := []struct {
		name   string
		change func(*testRecord) float64
		says   string
	}{
		{"scatter", scatter, ""},
		{"fail", func(r *testRecord) float64 { r.Errors = 2 * r.Ops / 3; return 1 }, "40 % failed"},
		{"fall behind", func(r *testRecord) float64 { missRate(r, 0.3); return 1 }, comparison.Overloaded.String()},
	}
	// These kinds draw faults, a sizing, the course of one run, or several experiments.
	others := []string{"failover", "headroom", "history", "outage", "recovery", "stability", "target", "timeline"}
	for seed, name := range slices.DeleteFunc(Names(), func(name string) bool { return slices.Contains(others, name) }) {
		for _, brief := range []bool{false, true} {
			random := rand.New(rand.NewPCG(uint64(seed), 1))
			setup := testRecord{Store: threeStores[random.IntN(2)], Nodes: 3, Threads: 16}
			if !brief && name != "hardware" { // the others draw only the main setup
				setup.Nodes = 1 + 2*random.IntN(2)
				setup.Threads = 1 << (2 + 2*random.IntN(2))
			}
			chosen := func(r testRecord) bool {
				return r.Store == setup.Store && r.Nodes == setup.Nodes && r.Threads == setup.Threads
			}
			o := Options{Brief: brief}
			before := shapesOf(t, drawChanged(t, name, o, chosen, func(*testRecord) float64 { return 1 }))
			for _, c := range changes {
				if name == "fairness" && c.name == "scatter" { // it draws each thread's share, which does not change
					continue
				}
				after := shapesOf(t, drawChanged(t, name, o, chosen, c.change))
				of := fmt.Sprintf("%s, brief %v: the runs of %s, %d nodes, %d threads %s", name, brief, setup.Store, setup.Nodes, setup.Threads, c.name)
				if after == before {
					t.Errorf("%s, but the chart is the same", of)
				}
				if c.says != "" && (!strings.Contains(after, c.says) || strings.Contains(before, c.says)) {
					t.Errorf("%s, but %q is not new", of, c.says)
				}
			}
		}
	}
}

func TestWhiskersAreNamedOnlyIfDrawn(t *testing.T) {
	for _, kind := range []string{"throughput", "threads", "latency", "replication", "tradeoff"} {
		for _, runs := range []int{1, 2, 6} {
			f := figureOf(t, kind, only(records(), func(r testRecord) bool { return r.Repeat <= runs && r.Op == "set" }))
			named := slices.Contains(f.Notes, asSentence(whiskersAreRanges))
			if named != (runs > 1) {
				t.Errorf("%s of %d runs has the notes %q", kind, runs, f.Notes)
			}
		}
	}
}

func TestOnlyTheTroubledPointIsMarked(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*testRecord)
		want   string
	}{
		"kept up":          {func(*testRecord) {}, ""},
		"the last arrival": {func(r *testRecord) { missRate(r, 0.009) }, ""},
		"fell behind":      {func(r *testRecord) { missRate(r, 0.01) }, "did not keep up"},
		"a few failures":   {func(r *testRecord) { r.Errors = 1 }, "6 failed"},
		"many failures":    {func(r *testRecord) { r.Errors = 500 }, "20 % failed"},
		"nearly all":       {func(r *testRecord) { r.Errors = 1e7 }, "invalid, over 99 % failed"},
		"both":             {func(r *testRecord) { r.Errors = 500; missRate(r, 0.5) }, "20 % failed, did not keep up"},
		"an old archive":   {func(r *testRecord) { r.Offered.Rate *= 2; r.Warnings = []string{"a text"} }, "did not keep up"},
		"an old warning":   {func(r *testRecord) { r.Warnings = []string{"a text"} }, ""},
	} {
		all := edited(recordsOf("open", 500, 2000, "set"), func(r *testRecord) {
			if r.Store == "zookeeper" && r.Params["rate"] == "1500" {
				c.change(r)
			}
		})
		f, err := sweepOf(t, all, "")
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range f.Panels {
			got := slices.Concat(p.Marks[0].(chart.Lines).Alerts...)
			if !slices.Equal(got, []string{"", "", "", "", "", c.want}) {
				t.Errorf("%s: %s has %q", name, p.Title, got)
			}
		}
		explained := slices.ContainsFunc(f.Notes, func(note string) bool { return strings.HasPrefix(note, "Hollow") })
		if explained != (c.want != "") {
			t.Errorf("%s: the notes are %q", name, f.Notes)
		}
		bars := figureOf(t, "answers", only(all, func(r testRecord) bool { return r.Params["rate"] == "1500" })).Panels[0].Marks[0].(chart.Bars)
		red := bars.Alerts[1][0] != ""
		if bars.Alerts[0][0] != "" || bars.Remarks[1][0]+bars.Alerts[1][0] != c.want || red != (c.want != "" && name != "a few failures") {
			t.Errorf("%s: the bars have %q and %q", name, bars.Remarks, bars.Alerts)
		}
	}
}

// An archive without coded warnings leaves only the rates to tell.
func TestOnlyAnOpenLoopCanFallBehind(t *testing.T) {
	for kind, rate := range map[string]float64{"open": 500, "closed": 0, "search": 500} {
		w := comparisontest.Workload(t, edited(recordsOf(kind, rate, 2000, "set"), func(r *testRecord) {
			r.Offered.Rate *= 2
			r.Warnings = []string{"a text"}
		}))
		behind := slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return s.Marks(w.Primary(), w.Parts...).Has(comparison.Overloaded) })
		if behind != (kind == "open") {
			t.Errorf("%s: behind is %v", kind, behind)
		}
	}
}

func TestLinesThroughPercentilesLabelP50AndP99(t *testing.T) {
	all := only(records(), func(r testRecord) bool { return r.Store == "etcd" && r.Nodes == 1 && r.Repeat == 4 && r.Op == "set" })
	texts := strings.Join(textsOf(t, "latency", figureOf(t, "latency", all)), " ")
	for _, r := range all {
		for _, want := range []string{"p50 " + formatNanoseconds(float64(r.P50)), "p99 " + formatNanoseconds(float64(r.P99))} {
			if !strings.Contains(texts, want) {
				t.Errorf("%q lacks %q", texts, want)
			}
		}
	}
}

func TestAPairedLeadIsPrintedBesideOverlappingWhiskers(t *testing.T) {
	for _, drifts := range []bool{false, true} {
		_, all := matrixOf(threeStores[:2])
		all = edited(only(all, func(r testRecord) bool { return r.Op == "set" && r.Nodes == 3 && r.Threads == 16 }), func(r *testRecord) {
			r.Throughput = float64(1000+r.Run) * (1 + 0.3*float64(slices.Index(threeStores, r.Store)))
			if drifts {
				scatter(r)
			}
		})
		f := figureOf(t, "throughput", all)
		texts := strings.Join(textsOf(t, "throughput", f), " ")
		if !strings.Contains(f.Panels[0].Marks[0].(chart.Bars).Leads[0], "1.31×") || strings.Contains(texts, leadsCompareRuns) != drifts {
			t.Errorf("with drift %v: %q", drifts, texts)
		}
	}
}

func TestASubtitleNamesTheFaultOfAllRuns(t *testing.T) {
	healthy := recordsOf("open", 500, 2000, "set")
	faulty := edited(healthy, func(r *testRecord) {
		r.Faults = []record.Fault{{Phase: "open", Action: "kill", Target: "leader"}}
	})
	for want, all := range map[bool][]testRecord{false: healthy, true: faulty} {
		subtitle := figureOf(t, "latency", only(all, func(r testRecord) bool { return r.Params["rate"] == "1500" })).Subtitle
		if strings.Contains(subtitle, "kill:leader") != want {
			t.Errorf("with a fault: %v, but the subtitle is %q", want, subtitle)
		}
	}
}

func TestALatencyAtTheTimeoutSaysSo(t *testing.T) {
	for name, c := range map[string]struct {
		p99    time.Duration
		failed int64
		want   bool
	}{
		"timed out": {4870 * time.Millisecond, 16, true},
		"only slow": {4870 * time.Millisecond, 0, false},
		"refused":   {time.Second, 16, false},
	} {
		r := testRecord{Run: 1, Store: "etcd", Nodes: 3, Threads: 1, Op: "set", Ops: 9000, Errors: c.failed, Throughput: 10, P99: c.p99, Timeout: 5 * time.Second}
		for _, kind := range []string{"latency", "throughput"} {
			got := figureOf(t, kind, []testRecord{r}).Subtitle
			if strings.Contains(got, "timeout") != (c.want && kind == "latency") {
				t.Errorf("%s, %s: got %q", name, kind, got)
			}
		}
	}
}

func TestManyFailuresDuringAFaultAreCounted(t *testing.T) {
	f := figureOf(t, "outage", edited(faulted(), func(r *testRecord) {
		r.Ops, r.Errors = 740, 260
		for i := range r.Faults {
			r.Faults[i].EndsPhase = true
		}
	}))
	text := visibleText(t, f.Pictures()[0])
	if !strings.Contains(text, "26 % failed") {
		t.Errorf("got %q", text)
	}
}
