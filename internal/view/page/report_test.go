package page

import (
	"bytes"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	prettytable "github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/view/terminal"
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

func TestShowListsOperationErrors(t *testing.T) {
	var b bytes.Buffer
	err := terminal.ShowRun(&b, record.Account{
		Run: record.Run{ID: 3, State: record.Failed},
		Failures: []record.Failure{
			{Phase: "warm-up", Warmup: true, Op: "set", Status: "timeout", Count: 1, First: 1500 * time.Millisecond},
			{Phase: "set", Op: "set", Status: "other", Count: 1234, First: 2 * time.Second, Error: "größer als erlaubt"},
		},
		Events: []record.Event{{Kind: terminal.LogKept, Node: "node-1"}, {Kind: terminal.LogKept, Node: "node-2", Detail: "a line"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{`
phase              op   cause    count  first at  message
──────────────────────────────────────────────────────────────────────
warm-up (warm-up)  set  timeout      1   1.500 s  –
set                set  other    1,234   2.000 s  größer als erlaubt
`, "\nnode-1 has logged nothing\n", "\nlast lines of the log of node-2:\n  a line\n"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("no %q in\n%s", want, b.String())
		}
	}
}

func TestPrintsExclusionsIfNothingIsCompared(t *testing.T) {
	var b bytes.Buffer
	err := terminal.Terminal{}.Print(&b, comparisontest.Compare(t, []comparisontest.Record{{Run: 1, Store: "a", LostNodes: 1, Warnings: []string{"node-2 ended by itself"}, Op: "set", Ops: 1}}))
	want := "! skipped 1 run that lost a node: see `benchctl report lost:1..` [caution: runs-lost-nodes]\n! node-2 ended by itself [caution: unclassified]\n"
	if err != nil || b.String() != want {
		t.Errorf("%v:\n%s", err, b.String())
	}
}

func TestPrintsSkippedWorkloadWithOtherTables(t *testing.T) {
	made := comparisontest.Record{Run: 1, Store: "a", Op: "set", Ops: 1, Throughput: 1}
	other, lost := made, made
	other.Run, other.Store, lost.Run, lost.Workload, lost.LostNodes = 2, "b", 3, "x", 1
	c := comparisontest.Compare(t, []comparisontest.Record{made, other, lost})
	all, err := difference.By(c.Comparison, []string{"store"}, "")
	if err != nil {
		t.Fatal(err)
	}
	for name, print := range map[string]func(io.Writer) error{
		"report":   func(w io.Writer) error { return terminal.Terminal{}.Print(w, c) },
		"compare":  func(w io.Writer) error { return terminal.Terminal{}.PrintDifferences(w, all, c) },
		"markdown": func(w io.Writer) error { return terminal.Terminal{}.MarkdownDifferences(w, all, c) },
	} {
		var b strings.Builder
		if err := print(&b); err != nil || !strings.Contains(b.String(), " x@1 is not compared: skipped 1 run that lost a node") {
			t.Errorf("%s, %v:\n%s", name, err, b.String())
		}
	}
}

func TestUnsampledProcessShowsNoCores(t *testing.T) {
	for want, p := range map[string]record.Process{"0.500": {CPUSeconds: 2, Seconds: 4}, "1.60": {CPUSeconds: 0.4, Seconds: 0.25}, "–": {CPUSeconds: 1}} {
		if got := terminal.Cores(p); got != want {
			t.Errorf("%+v: %s, want %s", p, got, want)
		}
	}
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

func TestShowSaysThatTheNodesWereThrottled(t *testing.T) {
	rows := terminal.PhaseValues(record.Account{PhaseValues: []record.PhaseValue{{Name: metric.CPUThrottled}, {Name: metric.CPUBusy}}}).Rows
	if rows[0][1] != "cpu-throttled (worst node)" || rows[1][1] != "cpu-busy" {
		t.Errorf("got %q", rows)
	}
}

func TestShowPrintsHostInterference(t *testing.T) {
	var b bytes.Buffer
	err := terminal.ShowRun(&b, record.Account{
		Environment: &record.Environment{CPU: "Able", Cores: 2, MemoryBytes: 4 << 30, CPULimit: 0.5, MemoryLimitBytes: 1 << 30},
		Phases: []record.Phase{
			{Name: "fill", Warmup: true, Started: time.Second, Ended: 3 * time.Second},
			{Name: "set", Started: 3 * time.Second, Ended: 13 * time.Second, Idle: 20 * time.Millisecond, Surroundings: &record.Surroundings{
				ForeignCPUSeconds: 8, StolenCPUSeconds: 0.5, Throttled: 3 * time.Second, Pressure: 9 * time.Second,
			}},
		},
		Processes: []record.Process{
			{Name: "node-1", Seconds: 10, CPUSeconds: 2, HandedBytes: new(int64(2048))},
			{Name: record.ClientNode, Seconds: 10, CPUSeconds: 2, WrittenBytes: new(int64(4096)), HandedBytes: new(int64(1024))},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"Able, 2 cores, 4 GiB of memory (of which 0.5 cores and 1.00 GiB of memory may be used)\n",
		`
phase             took  longest idle  background CPU  CPU steal  benchctl throttled  waited for CPU
─────────────────────────────────────────────────────────────────────────────────────────────────────
fill (warm-up)  2.00 s             0               –          –                   –               –
set             10.0 s       20.0 ms          8.00 s     500 ms              3.00 s          9.00 s
`, `
process     CPU  cores used  peak memory  read   written  passed to write()
─────────────────────────────────────────────────────────────────────────────
node-1   2.00 s       0.200          0 B   0 B         –           2.00 KiB
client   2.00 s       0.200          0 B   0 B  4.00 KiB           1.00 KiB
`,
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("%s\nlacks\n%s", b.String(), want)
		}
	}
}

func TestShowPrintsRemoteHostInterference(t *testing.T) {
	var b bytes.Buffer
	err := terminal.ShowRun(&b, record.Account{
		Run: record.Run{Generators: 2},
		Phases: []record.Phase{{Name: "set", Ended: 10 * time.Second, Surroundings: &record.Surroundings{}, Hosts: map[string]record.Surroundings{
			"ssh:n2": {ForeignCPUSeconds: 2}, "ssh:n1": {Pressure: time.Second},
		}}},
		Summaries: []record.Summary{{Phase: "set", Op: "watch", Ops: 1000, Seconds: 10, Throughput: 100, P50NS: 2e6, MaxNS: 3e6}},
		Clocks: []record.Clock{
			{Process: "client", Least: -1000, Most: 5000}, {Process: "client-2", Least: -100_000, Most: 20_000}, {Process: "client-3", Least: -10, Most: 10},
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"set    watch ± 105 µs  1,000 ",
		`
phase  on        took  longest idle  background CPU  CPU steal  benchctl throttled  waited for CPU
────────────────────────────────────────────────────────────────────────────────────────────────────
set    local   10.0 s             0               0          0                   0               0
set    ssh:n1  10.0 s             0               0          0                   0          1.00 s
set    ssh:n2  10.0 s             0          2.00 s          0                   0               0
`,
	} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("%s\nlacks\n%s", b.String(), want)
		}
	}
}

// TestTableLayoutMatchesGoPretty compares Write with the library's layout.
func TestTableLayoutMatchesGoPretty(t *testing.T) {
	cells := []string{"", "a", "1,234", "≈ 2 %", "two\nlines of text", "a\ttab", "wide 世界", "back\r\nto\r\nback", "end  ", "\nsecond", "–"}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var table tables.Table
		for range 1 + rng.IntN(5) {
			name := []string{"", "n", "a longer name"}[rng.IntN(3)]
			table.Columns = append(table.Columns, tables.Column{Name: name, Right: rng.IntN(2) == 0})
		}
		for range rng.IntN(5) {
			var row []string
			for range table.Columns {
				row = append(row, cells[rng.IntN(len(cells))])
			}
			table.Rows = append(table.Rows, row)
		}
		pretty := pretty(table)
		style := pretty.Style()
		style.Options = prettytable.Options{SeparateHeader: true}
		style.Box.PaddingLeft, style.Box.PaddingRight = "", "  "
		style.Box.MiddleSeparator = style.Box.MiddleHorizontal
		pretty.SuppressTrailingSpaces()
		want := pretty.Render()
		if want != "" {
			want += "\n"
		}
		var b bytes.Buffer
		if err := table.Write(&b); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, b.String()); diff != "" {
			t.Fatalf("%v: %s", table, diff)
		}
	}
}

func TestRunListShowsVaryingKeys(t *testing.T) {
	line := func(workload, store, size, sync, host string) record.Line {
		l := record.Line{Workload: workload, Store: store, Params: map[string]string{"size": size, "duration": "1s"}, Options: map[string]string{"sync": sync}}
		if host != "" {
			l.Labels = map[string]string{"host": host}
		}
		return l
	}
	for name, c := range map[string]struct {
		lines []record.Line
		want  string
	}{
		"nothing":              {[]record.Line{line("a", "x", "1", "true", ""), line("a", "x", "1", "true", "")}, ""},
		"one":                  {[]record.Line{line("a", "x", "1", "true", "h")}, ""},
		"a parameter":          {[]record.Line{line("a", "x", "1", "true", ""), line("a", "x", "2", "true", "")}, "size"},
		"of two workloads":     {[]record.Line{line("a", "x", "1", "true", ""), line("b", "x", "2", "true", "")}, ""},
		"an option":            {[]record.Line{line("a", "x", "1", "true", ""), line("a", "x", "1", "false", "")}, "option.sync"},
		"of two stores":        {[]record.Line{line("a", "x", "1", "true", ""), line("a", "y", "1", "false", "")}, ""},
		"a label that one has": {[]record.Line{line("a", "x", "1", "true", "h"), line("a", "x", "1", "true", "")}, "label.host"},
		"all":                  {[]record.Line{line("a", "x", "1", "true", "h"), line("a", "x", "2", "false", "i")}, "size option.sync label.host"},
	} {
		table := terminal.RunsTable(c.lines)
		var names []string
		for _, column := range table.Columns[14:] {
			names = append(names, column.Name)
		}
		if got := strings.Join(names, " "); got != c.want || len(table.Rows[0]) != len(table.Columns) {
			t.Errorf("%s: columns %q, want %q", name, got, c.want)
		}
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

// pretty converts a table to its go-pretty equivalent.
func pretty(t tables.Table) prettytable.Writer {
	w := prettytable.NewWriter()
	style := prettytable.StyleLight
	style.Format.Header = text.FormatDefault
	w.SetStyle(style)
	header := prettytable.Row{}
	var configs []prettytable.ColumnConfig
	named := false
	for i, c := range t.Columns {
		named = named || c.Name != ""
		header = append(header, c.Name)
		config := prettytable.ColumnConfig{Number: i + 1}
		if c.Right {
			config.Align, config.AlignHeader = text.AlignRight, text.AlignRight
		}
		configs = append(configs, config)
	}
	if named {
		w.AppendHeader(header)
	}
	w.SetColumnConfigs(configs)
	for _, cells := range t.Rows {
		row := prettytable.Row{}
		for _, cell := range cells {
			row = append(row, cell)
		}
		w.AppendRow(row)
	}
	return w
}

func answersTable(l *conclusion.Workload) tables.Table {
	return terminal.DetailedGrid(terminal.Subject{Workload: l}).ResultsTable().Table
}
