package plot

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"image/png"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

type testRecord = comparisontest.Record

var update = flag.Bool("update", false, "write the golden files")

// records returns six runs for each of two stores, two node counts and three thread counts, with
// a wide range of throughputs.
func records() []testRecord {
	var out []testRecord
	run := int64(0)
	for s, store := range []string{"etcd", "zookeeper"} {
		for n, nodes := range []int{1, 3} {
			for _, threads := range []int{1, 10, 100} {
				for repeat := range 6 {
					run++
					for o, op := range []string{"create", "set", "delete"} {
						spread := 1 + 0.02*float64(repeat-3)
						latency := time.Duration(float64(200*time.Microsecond) * float64(1+s+2*n) * (1 + float64(threads)/20) * spread)
						out = append(out, testRecord{
							Run: run, Repeat: repeat + 1, Started: time.Date(2026, 1, 2+repeat, 0, 0, 0, 0, time.UTC),
							Store: store, Nodes: nodes, Threads: threads, Workload: "create-set-delete",
							Reads: "linearizable", Durability: []driver.Durability{"fsync", "memory"}[s], Connections: 1, Op: op, Ops: 1000,
							Throughput: spread * float64(threads) / latency.Seconds() / float64(o+2),
							P50:        latency, P90: 2 * latency, P99: 5 * latency, P999: 20 * latency, Max: 100 * latency,
						})
					}
				}
			}
		}
	}
	return out
}

// searched returns rate search results in which one store found no rate.
func searched() []testRecord {
	var out []testRecord
	for s, store := range []string{"etcd", "zookeeper", "memory"} {
		for repeat := range 6 {
			for _, op := range []string{"set", "get"} {
				spread := 1 + 0.02*float64(repeat-3)
				latency := time.Duration(float64(time.Millisecond) * float64(1+s) * spread)
				offered := record.Offered{Rate: spread * 1000 / float64(1+s), Bound: record.BoundKept}
				if store == "memory" {
					offered = record.Offered{Rate: 100, Bound: record.BoundBroken}
				}
				out = append(out, testRecord{
					Run: int64(10*s + repeat), Started: time.Date(2026, 1, 2+repeat, 0, 0, 0, 0, time.UTC), Store: store, Nodes: 3, Threads: 10, Workload: "find",
					Reads: "linearizable", Durability: "fsync", Connections: 1, Phase: "search", Op: op, Ops: 1000, Throughput: offered.Rate / 2, Offered: offered,
					P50: latency, P90: 2 * latency, P99: 5 * latency, P999: 20 * latency, Max: 100 * latency,
					Definition: `{name: find, version: 1, summary: s, source: t, keys: {space: shared, count: 10, choose: uniform}, values: {size: 10},
						phases: [{name: search, mix: {get: 1, set: 1}, rate: 100, rate-to: 900, for: 1s, until: p99 < 9ms}]}`,
				})
			}
		}
	}
	return out
}

// figureOf makes a figure of a kind.
func figureOf(t *testing.T, kind string, records []testRecord) chart.Figure {
	t.Helper()
	k, ok := Find(kind)
	if !ok {
		t.Fatalf("no kind %s", kind)
	}
	f, err := k.Make(comparisontest.Workload(t, records), Options{})
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// everyKind returns at least one figure of each kind.
func everyKind(t *testing.T) map[string]chart.Figure {
	t.Helper()
	figures := map[string]chart.Figure{"sweep": sweepOfReads(t), "sweep-answers": sweepOfRates(t), "answers": figureOf(t, "answers", searched())}
	figures["throughput"] = mustMake(t, "throughput", records(), Options{Metric: "throughput-per-thread"})
	figures["threads"] = figureOf(t, "threads", records())
	figures["latency"] = figureOf(t, "latency", only(records(), func(r testRecord) bool { return r.Op == "set" }))
	figures["threads-of-one-setup"] = figureOf(t, "threads", only(records(), func(r testRecord) bool { return r.Store == "etcd" && r.Nodes == 3 }))
	figures["latency-percentiles"] = figureOf(t, "latency", only(records(), func(r testRecord) bool { return r.Threads == 10 }))
	figures["hardware"] = figureOf(t, "hardware", onTwoDisks())
	figures["stability"] = stabilityOfKilledLeader(t)
	maps.Copy(figures, moreFigures(t))
	maps.Copy(figures, singles(t))
	maps.Copy(figures, sizingFigures(openArchive(t, sizingArchive)))
	for _, kind := range Names() {
		if _, ok := figures[kind]; !ok {
			t.Errorf("the kind %s has no golden figure", kind)
		}
	}
	return figures
}

// TestGolden compares each kind's data, and a few rendered charts, with golden files.
func TestGolden(t *testing.T) {
	for name, f := range everyKind(t) {
		t.Run(name, func(t *testing.T) {
			golden(t, name+".txt", []byte(shownBy(f)))
			keepPictures(t, name, f)
			if !slices.Contains([]string{"throughput", "latency"}, name) {
				return
			}
			var first, second bytes.Buffer
			for _, b := range []*bytes.Buffer{&first, &second} {
				if err := f.Render(b, chart.SVG, chart.Slide.Sized(960, 540)); err != nil {
					t.Fatal(err)
				}
			}
			if !bytes.Equal(first.Bytes(), second.Bytes()) {
				t.Error("the same figure gives different bytes")
			}
			golden(t, name+".svg", first.Bytes())
		})
	}
}

// keepPictures saves a figure in the directory CHART_PICTURES, if set, for visual inspection.
func keepPictures(t *testing.T, name string, f chart.Figure) {
	t.Helper()
	dir := os.Getenv("CHART_PICTURES")
	if dir == "" {
		return
	}
	for size, theme := range map[string]chart.Theme{"slide": chart.Slide, "page": chart.Page, "slide-dark": chart.Slide.Dark(), "preset": chart.SlidePreset} {
		var b bytes.Buffer
		if err := f.Render(&b, chart.PNG, theme); err != nil {
			t.Logf("%s, %s: %v", name, size, err)
			continue
		}
		if err := os.WriteFile(filepath.Join(dir, "kind-"+name+"-"+size+".png"), b.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// golden compares with a golden file, or writes it.
func golden(t *testing.T, name string, got []byte) {
	t.Helper()
	file := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(file, got, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(want, got) {
		t.Errorf("differs from %s: look at it, and run the test with -update if it is right: %s", file, cmp.Diff(strings.Split(string(want), "\n"), strings.Split(string(got), "\n")))
	}
}

// shownBy returns a figure's content as text.
func shownBy(f chart.Figure) string {
	var b strings.Builder
	fmt.Fprintf(&b, "title: %s\nsubtitle: %s\nx: %s\n", f.Title, f.Subtitle, f.XLabel)
	say := func(what string, lines []string) {
		for _, line := range lines {
			fmt.Fprintf(&b, "%s: %s\n", what, line)
		}
	}
	for _, s := range f.Series {
		hue := s.Store
		if s.Hue != 0 {
			hue = fmt.Sprint("hue ", s.Hue)
		}
		fmt.Fprintf(&b, "series of %s: %s\n", hue, s.Name())
	}
	for _, p := range f.Panels {
		fmt.Fprintf(&b, "\npanel: %s\ny: %s, unit %d, logarithmic %v, at least from %.4g to %.4g\n", p.Title, p.YLabel, p.Y.Unit, p.Y.Log, p.Y.Low, p.Y.High)
		if p.X != nil {
			fmt.Fprintf(&b, "x: %+v\n", *p.X)
		} else {
			fmt.Fprintf(&b, "groups: %s\n", strings.Join(p.Groups, ", "))
		}
		if p.Rows != nil {
			fmt.Fprintf(&b, "rows: %s\n", strings.Join(p.Rows, "; "))
		}
		for _, m := range p.Marks {
			estimates, flags := shownIn(m)
			fmt.Fprintf(&b, "%T\n%s", m, markedWith(m))
			b.WriteString(saidOf(m))
			for i, values := range estimates {
				for j, e := range values {
					fmt.Fprintf(&b, "  %.4g (%.4g to %.4g, %d)", e.Value, e.Low, e.High, e.N)
					if flags != nil && flags[i][j] {
						b.WriteString(" flagged")
					}
				}
				b.WriteByte('\n')
			}
		}
	}
	b.WriteByte('\n')
	say("note", f.Notes)
	say("warning", f.Warnings)
	say("caveat", f.Caveats)
	say("missing", f.Missing)
	say("caption", f.Caption)
	fmt.Fprintf(&b, "made of %s by %s, %v, %d runs\n", f.Provenance.Workload, f.Provenance.Kind, f.Provenance.Options, len(f.Provenance.Runs))
	return b.String()
}

func shownIn(m chart.Mark) (chart.Estimates, chart.Flags) {
	switch m := m.(type) {
	case chart.Lines:
		return m.Estimates, m.Flags
	case chart.Bars:
		return m.Estimates, nil
	case chart.Trends:
		return m.Estimates, nil
	}
	return nil, nil
}

func TestFormats(t *testing.T) {
	for _, theme := range []chart.Theme{chart.Slide, chart.Page} {
		var picture, page bytes.Buffer
		if err := figureOf(t, "throughput", records()).Render(&picture, chart.PNG, theme); err != nil {
			t.Fatal(err)
		}
		image, err := png.Decode(&picture)
		if err != nil || image.Bounds().Dx() != int(theme.Width)*2 {
			t.Errorf("png: %v, %v", image.Bounds(), err)
		}
		if err := figureOf(t, "latency", records()).Render(&page, chart.PDF, theme); err != nil || !bytes.HasPrefix(page.Bytes(), []byte("%PDF")) {
			t.Errorf("pdf: %v", err)
		}
	}
	unanswered := records()
	for i := range unanswered {
		unanswered[i].Ops = 0
	}
	if err := figureOf(t, "latency", unanswered).Render(&bytes.Buffer{}, chart.SVG, chart.Slide); !errors.Is(err, chart.ErrEmpty) {
		t.Errorf("of nothing: %v", err)
	}
}

func TestDefaultKindDependsOnVaryingKeys(t *testing.T) {
	one := moreslices.Filter(records(), func(r testRecord) bool { return r.Threads == 10 })
	two := sweptRecords(10)
	for i := range two {
		two[i].Params = map[string]string{"reads": two[i].Params["reads"], "size": two[i].Params["reads"]}
	}
	var nightly []testRecord
	for i := range 8 {
		r := one[0]
		r.Run, r.Experiment = int64(i+1), int64(i+1)
		nightly = append(nightly, r)
	}
	cases := map[string]struct {
		records []testRecord
		kind    string
		over    string
		page    []string
	}{
		"nights":                {nightly, "throughput", "", []string{"throughput", "cdf", "history"}},
		"setups":                {one, "throughput", "", []string{"verdict", "throughput", "replication", "cdf"}},
		"threads":               {records(), "threads", "", []string{"verdict", "threads", "latency", "replication", "tradeoff", "cdf"}},
		"a parameter":           {sweptRecords(10), "sweep", "param.reads", []string{"sweep"}},
		"parameter and threads": {sweptRecords(10, 20), "sweep", "param.reads", []string{"sweep"}},
		"two parameters":        {two, "throughput", "", []string{"throughput"}},
		"a rate":                {recordsOf("open", 500, 2000, "get", "set"), "sweep", "param.rate", []string{"verdict", "sweep", "cdf"}},
		"one run":               {one[:1], "throughput", "", []string{"throughput", "cdf", "timeline"}},
	}
	for name, c := range cases {
		w := comparisontest.Workload(t, c.records)
		kind, options := Fitting(w)
		var page []string
		for _, chosen := range ForPage(w) {
			page = append(page, chosen.Name)
		}
		if kind.Name != c.kind || options.Over != c.over || !slices.Equal(page, c.page) {
			t.Errorf("%s: %s over %q, on a page %q; want %s over %q and %q", name, kind.Name, options.Over, page, c.kind, c.over, c.page)
		}
	}
}
