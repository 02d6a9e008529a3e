package reader_test

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// detailed returns two runs with two threads, a warm-up and a two-second phase. The second run
// starts later, and one of its threads fails.
func detailed() (*comparisontest.Detailed, []comparisontest.Record) {
	var d comparisontest.Detailed
	var records []comparisontest.Record
	for run := int64(1); run <= 2; run++ {
		begin := time.Duration(run) * time.Second
		d.InPhases = append(d.InPhases,
			record.Phase{RunID: run, Index: 0, Name: "warm-up", Warmup: true, Begun: true, Started: 0, Ended: begin},
			record.Phase{RunID: run, Index: 1, Name: "mix", Begun: true, Started: begin, Ended: begin + 2*time.Second})
		for thread := range 2 {
			var warm, measured []sample.Sample
			for i := range 4 {
				at := int64(time.Duration(i) * 500 * time.Millisecond)
				s := sample.Sample{Op: sample.OpSet, Intended: at, Start: at, Latency: int64(thread+1) * 1000}
				if i < 2*int(run) {
					warm = append(warm, s)
				}
				s.Intended, s.Start = s.Intended+int64(begin), s.Start+int64(begin)
				if i%2 == 1 {
					s.Op = sample.OpGet
				}
				if run == 2 && thread == 1 {
					s.Status = sample.Timeout
				}
				measured = append(measured, s)
			}
			d.Load = append(d.Load, comparisontest.Chunk{Run: run, Phase: 0, Thread: thread, Samples: warm}, comparisontest.Chunk{Run: run, Phase: 1, Thread: thread, Samples: measured})
		}
		for _, op := range []string{"set", "get"} {
			records = append(records, comparisontest.Record{Run: run, Store: "etcd", Nodes: 1, Threads: 2, Phase: "mix", Op: op, Ops: 4, Throughput: 2})
		}
		d.Used = append(d.Used, record.NodeSecond{RunID: run, Node: "node-1", Second: int(run)})
		d.Happened = append(d.Happened, record.Event{RunID: run, Kind: "node-exited"})
	}
	return &d, records
}

func detail(t *testing.T, d *comparisontest.Detailed, w *concluded.Workload, of reader.Wanted) comparison.Details {
	t.Helper()
	if err := reader.Details(t.Context(), w.Workload, d, of); err != nil {
		t.Fatal(err)
	}
	return w.Details
}

// shape returns the counts in a timeline's non-empty columns.
func shape(c *comparison.Course) map[string]int64 {
	counts := map[string]int64{}
	for _, p := range c.Parts {
		for i := range p.Columns {
			at := (c.Begin + c.Width*time.Duration(i)).Round(500 * time.Millisecond).String()
			if n := p.Columns[i].Latency.N(); n > 0 {
				counts[p.Phase+" "+p.Op+" "+at] += n
			}
			if n := p.Columns[i].Errors; n > 0 {
				counts["failed "+p.Phase+" "+p.Op+" "+at] += n
			}
		}
	}
	return counts
}

func TestTimelineCoversOneRun(t *testing.T) {
	d, records := detailed()
	w := comparisontest.Workload(t, slices.DeleteFunc(records, func(r comparisontest.Record) bool { return r.Run != 2 || r.Op != "set" }))
	c := detail(t, d, w, reader.Wanted{Seconds: true}).Courses[w.Series[0]]
	want := map[string]int64{"warm-up set 0s": 4, "warm-up set 1s": 4, "mix set 2s": 1, "failed mix set 2s": 1, "mix set 3s": 1, "failed mix set 3s": 1}
	if diff := cmp.Diff(want, shape(c)); diff != "" {
		t.Error(diff)
	}
	if c.Width != time.Second || c.Columns != 5 || len(c.Events) != 1 || len(c.Nodes) != 1 || c.Nodes[0].Second != 2 {
		t.Errorf("%d columns of %v, %v, %v", c.Columns, c.Width, c.Events, c.Nodes)
	}
	if latency := c.Parts[1].Columns[2].Latency.Percentile(50); latency != 1000 {
		t.Errorf("an operation took %d ns", latency)
	}
}

// TestTimelineColumnWidth covers runs of several lengths and rates.
func TestTimelineColumnWidth(t *testing.T) {
	for name, c := range map[string]struct {
		length     time.Duration
		throughput float64
		want       time.Duration
	}{
		"short and fast":    {400 * time.Millisecond, 1e5, 10 * time.Millisecond},
		"short and slow":    {800 * time.Millisecond, 150, 100 * time.Millisecond},
		"some seconds":      {7 * time.Second, 5000, 200 * time.Millisecond},
		"few operations":    {7 * time.Second, 2, time.Second},
		"a minute":          {time.Minute, 1e5, time.Second},
		"more than columns": {10 * time.Minute, 1e5, 3 * time.Second},
	} {
		d := &comparisontest.Detailed{InPhases: []record.Phase{{RunID: 1, Name: "mix", Begun: true, Ended: c.length}}}
		w := comparisontest.Workload(t, []comparisontest.Record{{Run: 1, Store: "etcd", Nodes: 1, Threads: 1, Phase: "mix", Op: "set", Ops: 100, Throughput: c.throughput}})
		if got := detail(t, d, w, reader.Wanted{Seconds: true}).Courses[w.Series[0]].Width; got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

func TestHeatmapCoversMeasuredPhasesOfAllRuns(t *testing.T) {
	d, records := detailed()
	w := comparisontest.Workload(t, records)
	c := detail(t, d, w, reader.Wanted{Moments: true}).Courses[w.Series[0]]
	// The warm-ups take 1 s and 2 s, and only the second run has failures.
	want := map[string]int64{}
	for _, at := range []string{"mix set 0s", "mix get 500ms", "mix set 1s", "mix get 1.5s"} {
		want[at], want["failed "+at] = 3, 1
	}
	if diff := cmp.Diff(want, shape(c)); diff != "" {
		t.Error(diff)
	}
	if c.Phase("mix").Started != 0 || c.Events != nil || c.Nodes != nil {
		t.Errorf("from %v on, with %v and %v", c.Begin, c.Events, c.Nodes)
	}
}

func TestHeatmapOfOneRunHasTheClockOfItsTimeline(t *testing.T) {
	d, records := detailed()
	w := comparisontest.Workload(t, records[:2])
	c := detail(t, d, w, reader.Wanted{Moments: true}).Courses[w.Series[0]]
	want := map[string]int64{"mix set 1s": 2, "mix get 1.5s": 2, "mix set 2s": 2, "mix get 2.5s": 2}
	if diff := cmp.Diff(want, shape(c)); diff != "" || c.Phase("mix").Started != time.Second {
		t.Errorf("the phase starts at %v: %s", c.Phase("mix").Started, diff)
	}
}

func TestTimelineLocatesAnOutageThatFollowsAWrite(t *testing.T) {
	d, records := detailed() // the first run writes at 1 s and 2 s
	impact := &record.Recovery{Outage: time.Second, FirstAck: new(time.Microsecond)}
	records[0].Faults = []record.Fault{{Phase: "mix", Action: "pause", Injected: time.Second, Recovery: impact}}
	d.InPhases[1].Ended = 2600 * time.Millisecond
	w := comparisontest.Workload(t, records[:1])
	outages := detail(t, d, w, reader.Wanted{Seconds: true}).Courses[w.Series[0]].Outages
	want := metric.Stretch{From: time.Second + 2*time.Microsecond, To: 2*time.Second + time.Microsecond}
	if len(outages) != 1 || outages[0].Stretch != want {
		t.Errorf("got %v, want %v", outages, want)
	}
}

func TestThreadsAreCounted(t *testing.T) {
	d, records := detailed()
	w := comparisontest.Workload(t, records)
	threads := detail(t, d, w, reader.Wanted{Threads: true}).Threads
	for _, r := range w.Rows {
		want := []comparison.ThreadTotal{{Ops: 2}, {Ops: 2}} // too few samples for a p99
		if r.RunID == 2 {
			want[1].Ops = 0
		}
		if diff := cmp.Diff(want, threads[r]); diff != "" {
			t.Errorf("run %d, %s: %s", r.RunID, r.Op, diff)
		}
	}
}

func TestReadsOnlyRequestedDetails(t *testing.T) {
	d, records := detailed()
	w := comparisontest.Workload(t, records)
	details := detail(t, d, w, reader.Wanted{Quantiles: true})
	if details.Courses != nil || details.Threads != nil || len(details.Quantiles) != 4 {
		t.Errorf("%+v", details)
	}
	if last := reader.Percentiles[len(reader.Percentiles)-1]; !slices.IsSorted(reader.Percentiles) || last < 99.9998 || last >= 100 || !slices.Contains(reader.Percentiles, 99) {
		t.Errorf("percentiles up to %v", last)
	}
}
