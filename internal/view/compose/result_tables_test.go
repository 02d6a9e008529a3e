package compose

import (
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestThroughput(t *testing.T) {
	var records []comparisontest.Record
	for i, nodes := range []int{3, 1} {
		for repeat := range 6 {
			for _, op := range []string{"create", "set"} {
				if nodes == 1 && op == "set" {
					continue
				}
				records = append(records, comparisontest.Record{
					Run: int64(10*i + repeat), Store: "etcd", Nodes: nodes, Threads: 10, Phase: op, Op: op,
					Throughput: float64(10_000 / nodes * (98 + repeat) / 100), Ops: 1,
				})
			}
		}
	}
	checkColumns(t, answersTable(comparisontest.Workload(t, records)), `
op | nodes | ops/s | per thread | runs
create | 1 | 10,050 ± 2 % | 1,005 ± 2 % | 6
create | 3 | 3,350 ± 2 % | 335 ± 2 % | 6
set | 1 | – | – | 6
set | 3 | 3,350 ± 2 % | 335 ± 2 % | 6`)
}

// checkColumns compares the columns that the first line of `want` names, wherever the table has them.
func checkColumns(t *testing.T, table tables.Table, want string) {
	t.Helper()
	lines := strings.Split(strings.TrimSpace(want), "\n")
	got := []string{lines[0]}
	for _, row := range table.Rows {
		var cells []string
		for name := range strings.SplitSeq(lines[0], " | ") {
			i := slices.IndexFunc(table.Columns, func(c tables.Column) bool { return c.Name == name })
			if i < 0 {
				t.Fatalf("no column %q in %v", name, table)
			}
			cells = append(cells, row[i])
		}
		got = append(got, strings.Join(strings.Fields(strings.Join(cells, " | ")), " "))
	}
	diff := cmp.Diff(lines, got)
	if diff != "" {
		t.Error(diff)
	}
}

func TestThroughputOfASweep(t *testing.T) {
	var records []comparisontest.Record
	for i, value := range []string{"100", "20", "0"} {
		for repeat := range 6 {
			for op, throughput := range map[string]float64{"set": 2000 * float64(i), "get": 1000 * float64(2-i)} {
				if throughput > 0 {
					records = append(records, comparisontest.Record{
						Run: int64(10*i + repeat), Store: "etcd", Nodes: 3, Threads: 10, Phase: "mix", Op: op,
						Params: map[string]string{"reads": value, "choose": []string{"uniform", "zipfian", "latest"}[i]}, Throughput: throughput, Ops: 1,
					})
				}
			}
		}
	}
	checkColumns(t, answersTable(comparisontest.Workload(t, records)), `
choose | reads | op | ops/s | per thread
latest | 0 | all | 4,000 ± 0 % | 400 ± 0 %
latest | 0 | set | 4,000 ± 0 % | 400 ± 0 %
latest | 0 | get | – | –
uniform | 100 | all | 2,000 ± 0 % | 200 ± 0 %
uniform | 100 | set | – | –
uniform | 100 | get | 2,000 ± 0 % | 200 ± 0 %
zipfian | 20 | all | 3,000 ± 0 % | 300 ± 0 %
zipfian | 20 | set | 2,000 ± 0 % | 200 ± 0 %
zipfian | 20 | get | 1,000 ± 0 % | 100 ± 0 %`)
}

func TestWideIntervalIsPrintedAsBounds(t *testing.T) {
	for want, e := range map[string]stats.Estimate{
		"± 2 %":         {Value: 100, Low: 98, High: 101, N: 6},
		"± 50 %":        {Value: 100, Low: 50, High: 101, N: 6},
		"[49.0, 101]":   {Value: 100, Low: 49, High: 101, N: 6},
		"[644, 21,382]": {Value: 7728, Low: 644, High: 21382, N: 6},
		"[0, 3.00]":     {Value: 1, Low: 0, High: 3, N: 6},
		"[1.00, 1.60]":  {Value: 1, Low: 1, High: 1.6, N: 5},
		"":              {Value: 1, Low: math.Inf(-1), High: math.Inf(1), N: 2},
		" ":             {},
	} {
		if _, got := answer.Estimate(metric.Of(workload.FigureThroughput).Unit, e); got != strings.TrimSpace(want) {
			t.Errorf("%+v: %s, want %s", e, got, want)
		}
	}
	if _, got := answer.Estimate(metric.Nanoseconds, stats.Estimate{Value: 2e6, Low: 381695, High: 4206591, N: 6}); got != "[382 µs, 4.21 ms]" {
		t.Errorf("of a latency: %s", got)
	}
}

// A workload's table shows its primary metrics.
func TestAnswers(t *testing.T) {
	const head = "{name: w, version: 1, summary: s, source: t, keys: {space: shared, count: 10, choose: uniform}, values: {size: 10}, phases: ["
	cases := map[string]struct {
		phases string
		ops    []string
		offer  record.Offered
		want   string
	}{
		"open loop": {"{name: load, mix: {get: 1, set: 1}, rate: 1000, for: 1s}]}", []string{"set", "get"}, record.Offered{Rate: 1000}, `
op | offered/s | ops/s | p50 | p99 | p99.9
all | 1,000 | 2,000 ± 0 % | | |
set | | 1,000 ± 0 % | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 6.00 ms ± 0 %
get | | 1,000 ± 0 % | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 6.00 ms ± 0 %`},
		"search that finds": {"{name: load, mix: {set: 1}, rate: 100, rate-to: 900, for: 1s, until: p99 < 5ms}]}", []string{"set"}, record.Offered{Rate: 707, Bound: record.BoundKept}, `
sustained/s | p50 | p99 | p99.9
707 ± 0 % | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 6.00 ms ± 0 %`},
		"search that does not": {"{name: load, mix: {set: 1}, rate: 100, rate-to: 900, for: 1s, until: p99 < 5ms}]}", []string{"set"}, record.Offered{Rate: 100, Bound: record.BoundBroken}, `
sustained/s | p50 | p99 | p99.9
none | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 6.00 ms ± 0 %`},
		"watchers": {"{name: load, mix: {set: 1}, rate: 100, for: 1s, watchers: 5}]}", []string{"set", "watch"}, record.Offered{Rate: 100}, `
op | p50 | p99 | max
set | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 7.00 ms
watch | 2.00 ms ± 0 % | 5.00 ms ± 0 % | 7.00 ms`},
		"expiry": {"{name: load, mix: {expire: 1}, ops: 1}]}", []string{"expire"}, record.Offered{}, `
op | p50 | max
expire | 2.00 ms ± 0 % | 7.00 ms`},
		"declared": {"{name: load, mix: {get: 1, set: 1}, for: 1s}], answers: {figures: [throughput, p99], ops: [get]}}", []string{"set", "get"}, record.Offered{}, `
op | ops/s | p99
all | 2,000 ± 0 % |
set | 1,000 ± 0 % | 5.00 ms ± 0 %
get | 1,000 ± 0 % | 5.00 ms ± 0 %`},
	}
	for name, c := range cases {
		var records []comparisontest.Record
		for repeat := range 6 {
			for _, op := range c.ops {
				records = append(records, comparisontest.Record{
					Run: int64(repeat), Store: "etcd", Nodes: 3, Threads: 10, Phase: "load", Op: op, Throughput: 1000, Ops: 1000,
					Workload: "w", Definition: head + c.phases, Offered: c.offer,
					P50: 2 * time.Millisecond, P90: 3 * time.Millisecond, P99: 5 * time.Millisecond, P999: 6 * time.Millisecond, Max: 7 * time.Millisecond,
				})
			}
		}
		t.Run(name, func(t *testing.T) {
			checkColumns(t, answersTable(comparisontest.Workload(t, records)), c.want)
		})
	}
}

func answersTable(w *concluded.Workload) tables.Table {
	return DetailedGrid(Subject{Workload: w}).ResultsTable().Table
}

func TestIntervalsAreKnownWithoutReadingCells(t *testing.T) {
	for repeats, want := range map[int]bool{1: false, 6: true} {
		w := comparisontest.Workload(t, viewtest.Measured(repeats, viewtest.Side{Store: "get[0] ± 1", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}}))
		table := DetailedGrid(Subject{Workload: w}).ResultsTable()
		if strings.Contains(table.Name, w.Interval) != want {
			t.Errorf("the table of %d repeats is described as %q: %v", repeats, table.Name, table.Table)
		}
	}
}
