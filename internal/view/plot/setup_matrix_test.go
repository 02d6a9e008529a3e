package plot

import (
	"bytes"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

var (
	threeStores = []string{"etcd", "zookeeper", "raftembed"}
	sixStores   = []string{"etcd", "zookeeper", "raftembed", "consul", "nats", "redis"}
)

// matrixRate is the true geometric mean of a cell's throughput over its operations.
func matrixRate(store, nodes, threads int) float64 {
	return 1500 * []float64{1, 1.7, 2.2, 0.7, 1.3, 3}[store] * math.Pow(float64(threads), 0.55) / math.Sqrt(float64(nodes))
}

// matrixOf returns six paired rounds of the stores on 1 and 3 nodes with 1, 4 and 16 threads.
func matrixOf(stores []string) (*comparisontest.Detailed, []testRecord) {
	var details comparisontest.Detailed
	var all []testRecord
	rng := rand.New(rand.NewPCG(1, 2))
	run := int64(0)
	for repeat := range 6 {
		for s, store := range stores {
			for _, nodes := range []int{1, 3} {
				for _, threads := range []int{1, 4, 16} {
					run++
					noise := math.Exp(0.06 * rng.NormFloat64())
					for phase, op := range []sample.Op{sample.OpCreate, sample.OpSet, sample.OpDelete} {
						rate := noise * matrixRate(s, nodes, threads) * []float64{1 / 1.1, 1, 1.1}[phase]
						p50 := time.Duration(float64(threads) / rate * 1e9)
						all = append(all, testRecord{
							Run: run, Experiment: 1, Repeat: repeat + 1, Paired: true, Started: time.Date(2026, 1, 2, 0, int(run), 0, 0, time.UTC),
							Store: store, Nodes: nodes, Threads: threads, Workload: "create-set-delete", Connections: 1,
							Phase: op.String(), Op: op.String(), Ops: 20000, Throughput: rate, P50: p50, P90: 2 * p50, P99: 4 * p50, P999: 9 * p50, Max: 20 * p50,
							Cost: record.Cost{Ops: 20000, CPUSeconds: 2000 / rate},
						})
						begin := time.Duration(phase) * time.Second
						details.InPhases = append(details.InPhases, record.Phase{RunID: run, Index: phase, Name: op.String(), Begun: true, Started: begin, Ended: begin + time.Second})
						for thread := range threads {
							chunk := comparisontest.Chunk{Run: run, Phase: phase, Thread: thread}
							for range 64 / threads {
								at := int64(begin) + rng.Int64N(9e8)
								chunk.Samples = append(chunk.Samples, sample.Sample{Op: op, Intended: at, Start: at, Latency: int64(float64(p50) * math.Exp(0.4*rng.NormFloat64()))})
							}
							details.Load = append(details.Load, chunk)
						}
					}
				}
			}
		}
	}
	return &details, all
}

func TestMatrixChartHasALinePerStoreAndNodeCount(t *testing.T) {
	_, all := matrixOf(threeStores)
	for name, c := range map[string]struct {
		records []testRecord
		metric  string
		want    func(rate float64, threads int) float64
	}{
		"all operations": {all, "", func(rate float64, _ int) float64 { return rate / 1.1 }},
		"one operation":  {only(slices.Clone(all), func(r testRecord) bool { return r.Op == "delete" }), "", func(rate float64, _ int) float64 { return 1.1 * rate }},
		"per thread":     {all, "throughput-per-thread", func(rate float64, threads int) float64 { return rate / 1.1 / float64(threads) }},
		"latency":        {all, "p99", func(rate float64, threads int) float64 { return 1.1 * 4e9 * float64(threads) / rate }},
	} {
		t.Run(name, func(t *testing.T) {
			w := comparisontest.Workload(t, c.records)
			kind, _ := Fitting(w)
			f, err := kind.Make(w, Options{Metric: c.metric})
			if err != nil || len(f.Series) != 6 {
				t.Fatalf("%s has %d panels and %d series: %v", kind.Name, len(f.Panels), len(f.Series), err)
			}
			if strings.HasSuffix(f.Title, "?") == (c.metric != "p99") {
				t.Errorf("title %q", f.Title)
			}
			for i, s := range f.Series {
				nodes := map[string]int{"1 node": 1, "3 nodes": 3}[s.Words[1]]
				for j, threads := range []int{1, 4, 16} {
					got, want := estimatesOf(f.Panels[0])[i][j], c.want(matrixRate(slices.Index(threeStores, s.Store), nodes, threads), threads)
					if math.Abs(got.Value/want-1) > 0.1 || got.N != 6 {
						t.Errorf("%s, %d threads: %+v, want about %g", s.Name(), threads, got, want)
					}
				}
			}
		})
	}
}

func TestPhasesHaveTheirOwnPanelsEvenIfTheyAgree(t *testing.T) {
	_, all := matrixOf(threeStores)
	var titles []string
	for _, p := range figureOf(t, "threads", all).Panels {
		titles = append(titles, p.Title)
	}
	if want := []string{"Create requests per second", "Set requests per second", "Delete requests per second"}; !slices.Equal(titles, want) {
		t.Errorf("panels %q, want %q", titles, want)
	}
}

func TestEveryKindKeepsTheLimitsForAMatrix(t *testing.T) {
	testenv.Slow(t)
	inapplicable := []string{"hardware", "outage", "recovery", "stability", "timeline", "target", "headroom", "failover"} // they need emulated latencies, faults, longer phases, a single run, or a sizing experiment
	for _, stores := range [][]string{threeStores, sixStores} {
		details, all := matrixOf(stores)
		w := comparisontest.Workload(t, all)
		for _, kind := range All {
			t.Run(fmt.Sprintf("%d-%s", len(stores), kind.Name), func(t *testing.T) {
				if err := kind.Fits(w); (err != nil) != slices.Contains(inapplicable, kind.Name) {
					t.Fatalf("fits: %v", err)
				} else if err != nil {
					return
				}
				checkLimits(t, kind, details, w)
			})
		}
	}
}

// checkLimits checks that a chart's pictures are readable, and together show everything.
func checkLimits(t *testing.T, kind Kind, details sizing.Detailed, w *concluded.Workload) {
	t.Helper()
	if err := kind.Read(t.Context(), details, w); err != nil {
		t.Fatal(err)
	}
	whole, err := kind.Make(w, Options{})
	if err != nil {
		t.Fatal(err)
	}
	plots := func(f chart.Figure) []chart.Panel { // rows are divided as they are drawn
		return moreslices.Filter(f.Panels, func(p chart.Panel) bool { return len(marksOfType[chart.Bars](p))+len(marksOfType[chart.Boxes](p)) <= 0 })
	}
	if kind.form != nil && len(plots(whole)) == 0 {
		expectEveryBarLabelled(t, kind.Name, whole)
	}
	left := 0
	for _, p := range plots(whole) {
		left += max(seriesIn(p), 1)
	}
	var files []string
	for i, f := range whole.Pictures() {
		file := f.FileName(kind.Name + ".png")
		if (file == kind.Name+".png") != (i == 0) || slices.Contains(files, file) {
			t.Errorf("picture %d is named %s", i+1, file)
		}
		files = append(files, file)
		if len(plots(f)) > 6 {
			t.Errorf("%s has %d panels", file, len(f.Panels))
		}
		for _, p := range plots(f) {
			left -= max(seriesIn(p), 1)
			if seriesIn(p) > 6 {
				t.Errorf("%s has a panel with %d series and %d rows", file, seriesIn(p), len(p.Rows))
			}
		}
		var svg bytes.Buffer
		theme := chart.SlidePreset
		if err := f.Render(&svg, chart.SVG, theme); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		keepSlide(t, fmt.Sprintf("%d-%s", len(w.Series), file), f)
	}
	if left != 0 {
		t.Errorf("%d lines or panels are in none of %q", left, files)
	}
}

// seriesIn returns the number of lines, bars or boxes at one position of a panel.
func seriesIn(p chart.Panel) (n int) {
	for _, m := range p.Marks {
		switch m := m.(type) {
		case chart.Lines:
			n += len(m.Estimates)
		case chart.Bars:
			n += len(m.Estimates)
		case chart.Boxes:
			n += len(m.Boxes)
		case chart.Curves:
			n += len(m.Series)
		case chart.Points:
			n += len(m.Series)
		}
	}
	return n
}

// keepSlide saves a figure in the directory CHART_PICTURES, if set, for visual inspection.
func keepSlide(t *testing.T, file string, f chart.Figure) {
	t.Helper()
	dir := os.Getenv("CHART_PICTURES")
	if dir == "" {
		return
	}
	var png bytes.Buffer
	theme := chart.SlidePreset
	theme.DPI = 72
	if err := f.Render(&png, chart.PNG, theme); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, file), png.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
}
