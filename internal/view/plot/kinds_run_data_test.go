package plot

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// syntheticLoad describes synthetic runs for the charts that need more than summaries.
type syntheticLoad struct {
	setups  [][2]string // store and option names
	runs    int         // per setup
	threads int
	ops     int     // per thread and phase
	spread  float64 // the standard deviation of log latency
	failing bool    // all operations fail
	phases  []string
	bare    bool // no resource usage and no events
	faults  []record.Fault
}

var ofTwo = syntheticLoad{setups: [][2]string{{"etcd", "a"}, {"zookeeper", "a"}}, runs: 3, threads: 4, ops: 400, spread: 0.5, phases: []string{"create", "set"}}

// only reduces the load to one setup and one run.
func (l syntheticLoad) only() syntheticLoad {
	l.setups, l.runs = l.setups[:1], 1
	return l
}

// faultyRun returns a run with faults on two nodes. One of the faults lasts until the
// phase ends.
func faultyRun() syntheticLoad {
	l := ofTwo.only()
	l.faults = []record.Fault{
		{Phase: "create", Action: "kill", Target: "leader", Nodes: []string{"node-1"}, Injected: 2900 * time.Millisecond, Lifted: 3200 * time.Millisecond, Undone: 3500 * time.Millisecond},
		{Phase: "set", Action: "pause", Target: "any", Nodes: []string{"node-3"}, Injected: 6 * time.Second},
	}
	return l
}

// made generates the runs from a fixed seed.
func (l syntheticLoad) made() (*comparisontest.Detailed, []testRecord) {
	var all comparisontest.Detailed
	var records []testRecord
	rng := rand.New(rand.NewPCG(1, 2))
	id := int64(0)
	for i, setup := range l.setups {
		for range l.runs {
			id++
			begin := int64(0)
			for index, name := range slices.Concat([]string{"warm-up"}, l.phases) {
				op := sample.OpSet
				if name == "create" {
					op = sample.OpCreate
				}
				last, succeeded := begin, int64(0)
				for thread := range l.threads {
					chunk := comparisontest.Chunk{Run: id, Phase: index, Thread: thread}
					at := begin
					for range l.ops / (1 + thread%2) {
						s := sample.Sample{Op: op, Intended: at, Start: at, Latency: int64(5e6 * float64(i+1) * math.Exp(l.spread*rng.NormFloat64()))}
						if l.failing || rng.IntN(100) == 0 {
							s.Status = sample.Timeout
						} else {
							succeeded++
						}
						at = s.End()
						chunk.Samples = append(chunk.Samples, s)
					}
					last = max(last, at)
					if len(chunk.Samples) > 0 {
						all.Load = append(all.Load, chunk)
					}
				}
				all.InPhases = append(all.InPhases, record.Phase{RunID: id, Index: index, Name: name, Warmup: index == 0, Begun: true, Started: time.Duration(begin), Ended: time.Duration(last)})
				begin = last
				if index > 0 {
					records = append(records, testRecord{
						Run: id, Started: time.Date(2026, 1, int(id), 0, 0, 0, 0, time.UTC), Store: setup[0], Nodes: 3, Threads: l.threads, Workload: "create-set", Options: map[string]string{"policy": setup[1]},
						Reads: "linearizable", Durability: "fsync", Connections: 1, Phase: name, Op: op.String(), Ops: succeeded, Throughput: 100, Faults: l.faults,
					})
				}
			}
			if !l.bare {
				happen(&all, id, time.Duration(begin))
			}
		}
	}
	return &all, records
}

// happen adds resource usage and events for three nodes, one of which exits.
func happen(in *comparisontest.Detailed, run int64, until time.Duration) {
	for second := range int(until/time.Second) + 1 {
		for node, name := range []string{record.ClientNode, "node-1", "node-2", "node-3"} {
			in.Used = append(in.Used, record.NodeSecond{RunID: run, Node: name, Second: second, Seconds: 1, CPUSeconds: 0.1 * float64(node+1), RSSBytes: int64(50+10*node+second) << 20, WrittenBytes: new(int64(node) << 18)})
		}
	}
	in.Happened = append(in.Happened, record.Event{RunID: run, At: -time.Second, Kind: "node-ready", Node: "node-1"},
		record.Event{RunID: run, At: until / 2, Kind: "node-exited", Node: "node-2", Detail: "exit status 1"})
}

func (l syntheticLoad) figure(t *testing.T, kind string) (chart.Figure, error) {
	t.Helper()
	all, records := l.made()
	wl := comparisontest.Workload(t, records)
	k, ok := Find(kind)
	if !ok {
		t.Fatalf("no kind %s", kind)
	}
	if err := k.Fits(wl); err != nil {
		return chart.Figure{}, err
	}
	if err := k.Read(t.Context(), all, wl); err != nil {
		t.Fatal(err)
	}
	return k.Make(wl, Options{})
}

// drawn builds a figure and fails the test on error.
func (l syntheticLoad) drawn(t *testing.T, kind string) chart.Figure {
	t.Helper()
	f, err := l.figure(t, kind)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// singles returns a figure of each kind that uses per-run data.
func singles(t *testing.T) map[string]chart.Figure {
	t.Helper()
	return map[string]chart.Figure{
		"timeline-faults": faultyRun().drawn(t, "timeline"),
		"cdf":             ofTwo.drawn(t, "cdf"), "fairness": ofTwo.drawn(t, "fairness"), "heatmap": ofTwo.drawn(t, "heatmap"), "timeline": ofTwo.only().drawn(t, "timeline"),
	}
}

// markedWith returns the content of a mark without estimates as text, abbreviating long lists.
func markedWith(m chart.Mark) string {
	var b strings.Builder
	points := func(series [][]chart.Point) {
		for _, of := range series {
			fmt.Fprintf(&b, "  %d:", len(of))
			for i := 0; i < len(of); i += max(len(of)/6, 1) {
				fmt.Fprintf(&b, " (%.4g, %.4g)", of[i].X, of[i].Y)
			}
			b.WriteByte('\n')
		}
	}
	switch m := m.(type) {
	case chart.Curves:
		points(m.Series)
	case chart.Rules:
		if len(m.X) > 0 {
			fmt.Fprintf(&b, "  x %v\n", m.X)
		}
	case chart.Spans:
		fmt.Fprintf(&b, "  %v\n", []chart.Span(m))
	case chart.Cells:
		sum := 0.0
		for _, column := range m.Counts {
			for _, n := range column {
				sum += n
			}
		}
		fmt.Fprintf(&b, "  %g %s in %d columns from %.4g to %.4g, %d rows from %.4g to %.4g\n", sum, m.Of, len(m.X)-1, m.X[0], m.X[len(m.X)-1], len(m.Y)-1, m.Y[0], m.Y[len(m.Y)-1])
	}
	return b.String()
}

func TestTimelineRequiresOneRun(t *testing.T) {
	_, err := ofTwo.figure(t, "timeline")
	if want := "a timeline shows one run, but 6 are selected: select one, such as run:6, or last:1 for the newest"; !errors.Is(err, ErrSeveralRuns) || err.Error() != want {
		t.Errorf("%v", err)
	}
}

func TestADistributionIsTheMedianOfTheRuns(t *testing.T) {
	all, records := ofTwo.made()
	w := comparisontest.Workload(t, records)
	k, _ := Find("cdf")
	if err := k.Read(t.Context(), all, w); err != nil {
		t.Fatal(err)
	}
	f, err := k.Make(w, Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i, points := range f.Panels[0].Marks[0].(chart.Curves).Series {
		for j, p := range points {
			if j > 0 && (p.X <= points[j-1].X || p.Y < points[j-1].Y) {
				t.Errorf("series %d turns back at %v", i, p)
			}
		}
		// 1,200 operations per run are enough for p99.9, and 1 % of them failed.
		if last := 1 - math.Pow(10, -points[len(points)-1].X); last < 0.998 || last > 0.9992 {
			t.Errorf("series %d ends at %v", i, last)
		}
	}
}

func TestAHeatMapHasEveryOperation(t *testing.T) {
	_, records := ofTwo.made()
	want := map[string]float64{}
	for _, r := range records {
		want[r.Store] += float64(r.Ops)
	}
	for _, p := range ofTwo.drawn(t, "heatmap").Panels {
		sum := 0.0
		cells := p.Marks[0].(chart.Cells)
		for _, column := range cells.Counts {
			for _, n := range column {
				sum += n
			}
		}
		store := strings.ToLower(p.Title)
		if sum != want[store] || len(cells.Y) > maxRows+2 {
			t.Errorf("%s: %v operations in %d rows, want %v", p.Title, sum, len(cells.Y)-1, want[store])
		}
	}
}

func TestJainsIndex(t *testing.T) {
	f := ofTwo.drawn(t, "fairness")
	// Two threads of four do half of what the others do: (2+1)²·4 ÷ (4·(2·1 + 2·¼)) = 0.9.
	if !strings.Contains(f.Subtitle, "indexes is 0.9") && !strings.Contains(f.Subtitle, "indexes is 0.89") {
		t.Errorf("%q", f.Subtitle)
	}
	for _, c := range []struct {
		ops  []int64
		want float64
	}{{[]int64{5, 5, 5, 5}, 1}, {[]int64{8, 0, 0, 0}, 0.25}, {[]int64{2, 1, 2, 1}, 0.9}, {[]int64{7}, 1}} {
		totals := totalsWith(c.ops)
		if got := jain(totals); math.Abs(got-c.want) > 1e-12 {
			t.Errorf("%v: %v, want %v", c.ops, got, c.want)
		}
	}
}

func TestSingleRunEdgeCases(t *testing.T) {
	testenv.Slow(t)
	of := func(change func(*syntheticLoad)) syntheticLoad {
		l := ofTwo
		change(&l)
		return l
	}
	var eighteen, long [][2]string
	for i := range 18 {
		eighteen = append(eighteen, [2]string{[]string{"etcd", "raftembed", "zookeeper"}[i%3], fmt.Sprint("p", i/3)})
	}
	for i := range 6 {
		long = append(long, [2]string{"etcd", fmt.Sprintf("snapshot-every-%d-entries-or-when-the-log-exceeds-%d-MiB-whichever-comes-first", 1000*(i+1), 64+i)})
	}
	cases := map[string]struct {
		syntheticLoad syntheticLoad
		empty         bool // there is nothing to draw
	}{
		"one point":        {of(func(l *syntheticLoad) { l.ops, l.threads = 2, 1 }), false},
		"one run":          {of(func(l *syntheticLoad) { *l = l.only() }), false},
		"eighteen series":  {of(func(l *syntheticLoad) { l.setups, l.runs, l.ops = eighteen, 1, 120 }), false},
		"eighteen threads": {of(func(l *syntheticLoad) { l.threads = 18 }), false},
		"many threads":     {of(func(l *syntheticLoad) { l.threads, l.ops = 500, 20 }), false},
		"all errors":       {of(func(l *syntheticLoad) { l.failing = true }), true},
		"a million":        {of(func(l *syntheticLoad) { l.spread = 2.8 }), false},
		"equal":            {of(func(l *syntheticLoad) { l.spread = 0 }), false},
		"long names":       {of(func(l *syntheticLoad) { l.setups = long }), false},
		"bare":             {of(func(l *syntheticLoad) { l.bare = true }), false},
	}
	for name, c := range cases {
		for _, kind := range []string{"cdf", "fairness", "heatmap", "timeline"} {
			l := c.syntheticLoad
			if kind == "timeline" {
				l = l.only()
			}
			if kind == "fairness" && l.threads == 1 {
				if _, err := l.figure(t, kind); !errors.Is(err, ErrOneThread) {
					t.Errorf("%s: %v", name, err)
				}
				continue
			}
			f := l.drawn(t, kind)
			none := c.empty && kind != "timeline" // a timeline still shows the failures
			crowded := len(f.Panels) == 18        // too many panels for a page, which is an error
			keepPictures(t, strings.ReplaceAll(name, " ", "-")+"-"+kind, f)
			for _, theme := range []chart.Theme{chart.Slide, chart.Page} {
				var b bytes.Buffer
				err := f.Render(&b, chart.SVG, theme)
				switch {
				case errors.Is(err, chart.ErrSmall) && crowded && theme.Width == chart.Page.Width:
				case none:
					if !errors.Is(err, chart.ErrEmpty) {
						t.Errorf("%s, %s: %v", name, kind, err)
					}
				case err != nil || b.Len() > 450<<10:
					t.Errorf("%s, %s, %g points wide: %d KiB, %v", name, kind, theme.Width, b.Len()>>10, err)
				}
			}
		}
	}
}

// totalsWith returns thread totals with the given operation counts.
func totalsWith(ops []int64) []comparison.ThreadTotal {
	var totals []comparison.ThreadTotal
	for _, n := range ops {
		totals = append(totals, comparison.ThreadTotal{Ops: n})
	}
	return totals
}
