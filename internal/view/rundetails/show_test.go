package rundetails

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestShowListsOperationErrors(t *testing.T) {
	var b bytes.Buffer
	err := ShowRun(&b, record.Account{
		ID: 3, State: record.Failed,
		Failures: []record.Failure{
			{Phase: "warm-up", Warmup: true, Op: "set", Status: "timeout", Count: 1, First: 1500 * time.Millisecond},
			{Phase: "set", Op: "set", Status: "other", Count: 1234, First: 2 * time.Second, Error: "größer als erlaubt"},
		},
		Events: []record.Event{{Kind: LogKept, Node: "node-1"}, {Kind: LogKept, Node: "node-2", Detail: "a line"}},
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

func TestUnsampledProcessShowsNoCores(t *testing.T) {
	for want, p := range map[string]record.Process{"0.500": {CPUSeconds: 2, Seconds: 4}, "1.60": {CPUSeconds: 0.4, Seconds: 0.25}, "–": {CPUSeconds: 1}} {
		if got := formatCores(p); got != want {
			t.Errorf("%+v: %s, want %s", p, got, want)
		}
	}
}

func TestShowSaysThatTheNodesWereThrottled(t *testing.T) {
	rows := phaseValuesTable(record.Account{PhaseValues: []record.PhaseValue{{Name: metric.CPUThrottled}, {Name: metric.CPUBusy}}}).Rows
	if rows[0][1] != "cpu-throttled (worst node)" || rows[1][1] != "cpu-busy" {
		t.Errorf("got %q", rows)
	}
}

func TestShowPrintsHostInterference(t *testing.T) {
	var b bytes.Buffer
	err := ShowRun(&b, record.Account{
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
	err := ShowRun(&b, record.Account{
		Generators: 2,
		Phases: []record.Phase{{Name: "set", Ended: 10 * time.Second, Surroundings: &record.Surroundings{}, Hosts: map[string]record.Surroundings{
			"ssh:n2": {ForeignCPUSeconds: 2}, "ssh:n1": {Pressure: time.Second},
		}}},
		Summaries: []record.Summary{{Phase: "set", Op: "watch", Ops: 1000, Seconds: 10, Throughput: 100, P50NS: 2e6, MaxNS: 3e6}},
		Clocks: []record.Clock{
			{Process: "client", Min: -1000, Max: 5000}, {Process: "client-2", Min: -100_000, Max: 20_000}, {Process: "client-3", Min: -10, Max: 10},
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
