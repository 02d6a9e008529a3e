package compose

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/rundetails"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// killed returns repeats of two stores whose leader is killed twice per run. One store slows
// down with each repeat. The other stops acknowledging writes in its last repeat.
func killed() []comparisontest.Record {
	var records []comparisontest.Record
	for i, store := range []string{"etcd", "zookeeper"} {
		for repeat := range 6 {
			outage := time.Duration(1000+100*repeat*(1-i)) * time.Millisecond
			r := comparisontest.Record{Run: int64(10*i + repeat + 1), Repeat: repeat, Store: store, Nodes: 3, Threads: 10, Phase: "mix", Op: "set", Throughput: 1000, Ops: 1000}
			for n := range 2 {
				r.Faults = append(r.Faults, record.Fault{
					Phase: "mix", Action: "kill", Target: "leader", Nodes: []string{"node-1"}, Injected: time.Duration(5+10*n) * time.Second,
					Recovery: &record.Recovery{
						Outage: outage, OutageBefore: 20 * time.Millisecond, ThreadOutage: outage, FirstAck: new(outage), Recovered: new(outage + 10*time.Millisecond), RateBefore: 1000, LostOps: 1000 * outage.Seconds(),
						P99Before: time.Millisecond, P99During: outage, P99After: 2 * time.Millisecond,
					},
				})
			}
			if i == 1 && repeat == 5 {
				for n := range r.Faults {
					r.Faults[n].Recovery.FirstAck, r.Faults[n].Recovery.Recovered = nil, nil
				}
			}
			records = append(records, r)
		}
	}
	return records
}

func TestFaultsOfSeries(t *testing.T) {
	checkColumns(t, faultImpactTable(comparisontest.Workload(t, killed())), `
fault | store | outage | recovery time | thread outage | time lost | faults
kill:leader | etcd | 1.25 s ± 20 % | 1.26 s ± 20 % | 1.25 s ± 20 % | 1.25 s ± 20 % | 12
kill:leader | ZooKeeper | 1.00 s | 1.01 s | 1.00 s | 1.00 s ± 0 % | 12`)
}

func TestMaintenanceOperationsShowDuration(t *testing.T) {
	records := killed()[:6]
	for i := range records {
		for n := range records[i].Faults {
			f := &records[i].Faults[n]
			f.Action, f.Target, f.Undone = "replace-member", "follower", f.Injected+4*time.Second
		}
	}
	checkColumns(t, faultImpactTable(comparisontest.Workload(t, records)), "done after\n4.00 s ± 0 %")
}

func TestFaultsOfARun(t *testing.T) {
	account := record.Account{Phases: []record.Phase{{Name: "load", Started: 1500 * time.Millisecond}}, Faults: []record.Fault{
		{
			Phase: "load", Action: "kill", Target: "leader", Nodes: []string{"node-2"}, Injected: 5 * time.Second, Lifted: 7 * time.Second, Undone: 8 * time.Second,
			Recovery: &record.Recovery{
				Outage: 1512 * time.Millisecond, ThreadOutage: 2 * time.Second, FirstAck: new(1513 * time.Millisecond), Recovered: new(1520 * time.Millisecond), RateBefore: 800, LostOps: 1203.4,
				Failed: 3, Unknown: 10, Reads: 7, P99Before: 5 * time.Millisecond, P99During: 1600 * time.Millisecond, P99After: 4 * time.Millisecond,
			},
		},
		{Phase: "load", Action: "pause", Target: "majority", Nodes: []string{"node-1", "node-2"}, Detail: "for 2 s", Injected: 20 * time.Second, Recovery: &record.Recovery{Outage: 9 * time.Second, ThreadOutage: 9 * time.Second, Unknown: 20}},
		{Phase: "load", Action: "stop", Target: "3", Nodes: []string{"node-3"}, Injected: 30 * time.Second},
	}}
	var b bytes.Buffer
	if err := rundetails.FaultsTable(account).Write(&b); err != nil {
		t.Fatal(err)
	}
	want := `
fault                    nodes           phase  injected at  undone after  ready after    outage  thread outage  first write after  recovery time  unserved ops  p99 before  during    after
──────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────────
kill:leader              node-2          load       5.000 s        2.00 s       3.00 s    1.51 s         2.00 s             1.51 s         1.52 s         1,203     5.00 ms  1.60 s  4.00 ms
pause:majority, for 2 s  node-1, node-2  load      20.000 s             –            –  > 9.00 s       > 9.00 s           not seen              –             –           –       –        –
stop:3                   node-3          load      30.000 s             –            –         –              –                  –              –             –           –       –        –
`
	if diff := cmp.Diff(want, "\n"+b.String()); diff != "" {
		t.Error(diff)
	}
}

func TestOutagesAreShownWithTheirSettings(t *testing.T) {
	records := killed()
	for i := range records {
		r := &records[i]
		r.Timeout = 5 * time.Second
		for _, f := range r.Faults {
			f.Recovery.ThreadOutage = 5030 * time.Millisecond
		}
		if r.Store == "etcd" { // ZooKeeper's threads wait just as long, but no operation times out
			r.Errors, r.Failures = 2, []record.Failure{{Status: "timeout", Count: 2}}
			if r.Repeat > 0 { // the first run is from a release that did not record the setting
				r.FailureDetection = "election timeout 1s"
			}
		}
	}
	w := comparisontest.Workload(t, records)
	m := comparisontest.Measured(t, records[1:2])
	var b strings.Builder
	for _, table := range []tables.Table{faultImpactTable(w), rundetails.FaultsTable(record.Account{Run: m.Runs[0], Faults: m.Faults, Failures: m.Failures})} {
		if err := table.Write(&b); err != nil {
			t.Fatal(err)
		}
	}
	_, screen := printScreen(t, records, 0)
	got := b.String() + screen + strings.Join(w.Warnings, "\n")
	for _, want := range []string{
		`etcd .* 1\.25 s +± 20 % .* 5\.03 s +± 0 % \(timeout\)`,
		`An outage is .*election timeout 1s`,
		`ZooKeeper [^(\n]* 5\.03 s [^(\n]*\n`,
		`node-1 .* 1\.10 s +5\.03 s \(timeout\) .* election timeout 1s\n`,
		`operation timeout, not the store's recovery: etcd, 3 nodes, 10 threads, kill:leader \(per-thread outage, 5\.03 s\) \[caution: outage-is-timeout\]`,
	} {
		if !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("no match for %s in\n%s", want, got)
		}
	}
	if strings.Contains(got, "unequal") {
		t.Error(got)
	}
}

func TestTheHeadlineBeginsWithTheMetricThatFitsTheFault(t *testing.T) {
	const long = 53 * time.Second
	for _, c := range []struct {
		fault record.Fault
		want  string
	}{
		{record.Fault{Action: "defragment", Stall: long}, "the stall .* 53.0 s"},
		{record.Fault{Action: "defragment", Stall: long, Unended: true}, "the stall"},
		{record.Fault{Action: "defragment"}, "the outage"},
		{record.Fault{Action: "replace-member", CatchUp: long}, "the catch-up time .* 53.0 s"},
		{record.Fault{Action: "stop", Restart: long}, "the restart time .* 53.0 s"},
		{record.Fault{Action: "kill", Restart: long}, "the outage"},
		{record.Fault{Action: "pause"}, "the outage"},
	} {
		for _, records := range [][]comparisontest.Record{killed()[:6], killed()[:11]} {
			for i, r := range records {
				f := c.fault
				f.Phase = "mix"
				f.Recovery = r.Faults[0].Recovery
				records[i].Faults = []record.Fault{f}
			}
			headline := comparisontest.Workload(t, records).Summarize().Headline
			if !regexp.MustCompile("(?i)^([^;]*: )?" + c.want).MatchString(headline) {
				t.Errorf("%+v: %s", c.fault, headline)
			}
		}
	}
}

func TestTablesShowNoRecoveryBeforeTheEndOfItsOutage(t *testing.T) {
	for _, c := range []struct {
		firstAck        *time.Duration
		ofSeries, ofRun string
	}{
		{new(1200 * time.Millisecond), "1.20 s", "1.20 s"},
		{nil, "not recovered", "not seen"},
	} {
		one := killed()[0]
		for _, f := range one.Faults {
			f.Recovery.FirstAck = c.firstAck
			f.Recovery.Recovered = new(30 * time.Millisecond)
		}
		all := map[string]tables.Table{
			"series": faultImpactTable(comparisontest.Workload(t, []comparisontest.Record{one})),
			"run":    rundetails.FaultsTable(record.Account{Faults: one.Faults}),
		}
		for name, want := range map[string]string{"series": c.ofSeries, "run": c.ofRun} {
			got := all[name].Rows[0][slices.Index(all[name].Columns, tables.Column{Name: "recovery time", Right: true})]
			if got != want {
				t.Errorf("%s: %q, want %q", name, got, want)
			}
		}
	}
}

func faultImpactTable(w *concluded.Workload) tables.Table {
	g := DetailedGrid(Subject{Workload: w})
	return g.Named(g.FaultMetrics()).Table
}
