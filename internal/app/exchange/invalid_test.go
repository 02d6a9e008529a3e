package exchange_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// warnedArchive has one run for each kind of warning, which names its store. Each run has a warm-up and two measured phases.
func warnedArchive(t *testing.T) *archive.Archive {
	t.Helper()
	warnings := map[string]record.Warning{
		"caution": {Severity: record.SeverityCaution},
		"node":    {Severity: record.SeverityInvalid, Phase: "get", Scope: record.ScopeNode},
		"phase":   {Severity: record.SeverityInvalid, Phase: "set"},
		"run":     {Severity: record.SeverityInvalid},
		"warm-up": {Severity: record.SeverityInvalid, Phase: "warm"},
	}
	text := "store,phase,op,warmup,throughput\n"
	for _, store := range []string{"caution", "phase", "run", "warm-up", "node"} {
		text += fmt.Sprintf("%[1]s,warm,set,1,5\n%[1]s,set,set,0,5\n%[1]s,get,get,0,5\n", store)
	}
	runs := given(t, text, exchange.CSV)
	for i := range runs {
		w := warnings[runs[i].Store]
		w.Code = "test"
		w.Text = "a warning"
		runs[i].Warnings = append(runs[i].Warnings, w.Text)
		runs[i].WarningDetails = append(runs[i].WarningDetails, w)
	}
	a := opened(t)
	imported(t, a, runs)
	return a
}

// resultsWhere returns the store and the phase of some rows of the view, sorted.
func resultsWhere(t *testing.T, a *archive.Archive, condition string) (names []string) {
	t.Helper()
	rows, err := a.Query(t.Context(), "select store || '/' || phase from results where "+condition+" order by 1")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	for rows.Next() {
		var name string
		err := rows.Scan(&name)
		if err != nil {
			t.Fatal(err)
		}
		names = append(names, name)
	}
	return names
}

var invalidResults = []string{"node/get", "node/set", "phase/set", "run/get", "run/set", "warm-up/get", "warm-up/set"}

func TestSelectionsAgreeWithTheViewOnInvalidResults(t *testing.T) {
	a := warnedArchive(t)
	if got := resultsWhere(t, a, "invalid"); !slices.Equal(got, invalidResults) {
		t.Fatalf("the view has the invalid results %q; want %q", got, invalidResults)
	}
	for _, c := range []struct {
		selection, condition string
		runs                 []int64
	}{
		{"invalid:true", "invalid", []int64{2, 3, 4, 5}},
		{"invalid:false", "not invalid", []int64{1, 2}},
		{"NOT invalid:true", "not invalid", []int64{1, 2}},
		{"invalid:true phase:get", "invalid and phase = 'get'", []int64{3, 4, 5}},
	} {
		e, err := selection.Parse(c.selection)
		if err != nil {
			t.Fatal(err)
		}
		runs, _, err := reader.Find(t.Context(), a, e)
		if err != nil || !slices.Equal(runs, c.runs) {
			t.Errorf("%s selects the runs %v, %v; want %v", c.selection, runs, err, c.runs)
		}
		var got []string
		for _, w := range compared(t, a, c.selection).Workloads {
			for _, r := range w.Rows {
				got = append(got, r.Store+"/"+r.Phase)
			}
		}
		slices.Sort(got)
		if want := resultsWhere(t, a, c.condition); !slices.Equal(got, want) {
			t.Errorf("%s selects %q; want %q", c.selection, got, want)
		}
	}
}

func TestInvalidResultsStayInvalidThroughExportAndImport(t *testing.T) {
	a := warnedArchive(t)
	for trip := range 2 {
		text := written(t, a, exchange.Summaries, exchange.CSV)
		a = opened(t)
		imported(t, a, given(t, text, exchange.CSV))
		if got := resultsWhere(t, a, "invalid"); !slices.Equal(got, invalidResults) {
			t.Errorf("trip %d: the invalid results are %q; want %q", trip, got, invalidResults)
		}
	}
}

func TestLawProgramsAndReportsAgreeOnFailedOperations(t *testing.T) {
	for _, c := range []struct {
		warmup, ops, errors int
		invalid             bool
	}{{0, 100, 0, false}, {0, 51, 50, false}, {0, 50, 50, true}, {0, 1, 6686, true}, {0, 0, 5, true}, {1, 1, 99, false}} {
		text := "store,phase,op,warmup,ops,errors,seconds\na,mix,get,0,100,0,1\n" +
			fmt.Sprintf("a,%s,set,%d,%d,%d,1\n", []string{"mix", "warm"}[c.warmup], c.warmup, c.ops, c.errors)
		var want []string
		if c.invalid {
			want = []string{"a/mix"} // and not the other operation
		}
		for trip := range 2 {
			a := opened(t)
			imported(t, a, given(t, text, exchange.CSV))
			text = written(t, a, exchange.Summaries, exchange.CSV)
			lines, err := a.Lines(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			inView := resultsWhere(t, a, "invalid")
			if inView != nil && !slices.Equal(inView, want) {
				t.Errorf("%+v, trip %d: the view has the invalid results %q", c, trip, inView)
			}
			w := compared(t, a, "").Workloads[0]
			selected := false
			err = a.Values(t.Context(), []string{"invalid"}, func(_ int64, values []string) { selected = selected || values[0] == "true" })
			if err != nil {
				t.Fatal(err)
			}
			for reader, got := range map[string]bool{
				"report":    slices.ContainsFunc(w.Caveats, func(c comparison.Caveat) bool { return c.Severity == record.SeverityInvalid }),
				"rows":      slices.ContainsFunc(w.Rows, func(r *comparison.Row) bool { return r.Value("invalid") == "true" }),
				"selection": selected,
				"view":      inView != nil,
				"export":    strings.Contains(text, ",1\n"),
				"run list":  lines[0].Invalid,
			} {
				if got != c.invalid {
					t.Errorf("%+v, trip %d: the %s has %v", c, trip, reader, got)
				}
			}
		}
	}
}

func TestFailuresDoNotInvalidateAPhaseThatEndsWithItsFault(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, endsPhase := range []bool{false, true} {
		a := measured(t, 1)
		run, err := a.Run(t.Context(), 1)
		check(err)
		w, err := a.BeginRun(t.Context(), record.Run{
			Experiment: run.Experiment, Position: 2, Store: "down", Nodes: 3, Threads: 1, Setup: run.Setup, Guarantees: run.Guarantees,
			Workload: run.Workload, WorkloadVersion: run.WorkloadVersion, WorkloadSHA256: run.WorkloadSHA256, Environment: run.Environment,
		}, []record.Phase{{Name: "mix"}})
		check(err)
		samples := []sample.Sample{
			{Latency: 10, Op: sample.OpSet},
			{Intended: 10, Start: 10, Latency: 10, Op: sample.OpSet, Status: sample.Timeout},
		}
		check(w.Started(run.StartedAt, ""))
		check(w.PhaseStarted(0, 0))
		check(w.Fault(record.Fault{Phase: "mix", Action: "kill", Nodes: []string{"n1"}, Injected: 10, EndsPhase: endsPhase}))
		check(w.Chunk(sample.Header{Count: 2}, sample.NewEncoder().Append(nil, samples)))
		check(w.PhaseEnded(0, 20, 2, 0))
		check(w.Finish(t.Context(), record.Complete, ""))

		lines, err := a.Lines(t.Context(), 3)
		check(err)
		wl := compared(t, a, "run:3").Workloads[0]
		for reader, invalid := range map[string]bool{
			"report":   slices.ContainsFunc(wl.Caveats, func(c comparison.Caveat) bool { return c.Severity == record.SeverityInvalid }),
			"row":      wl.Rows[0].Value("invalid") == "true",
			"view":     resultsWhere(t, a, "invalid") != nil,
			"export":   strings.Contains(written(t, a, exchange.Summaries, exchange.CSV), ",1\n"),
			"run list": lines[0].Invalid,
		} {
			if invalid == endsPhase {
				t.Errorf("the fault ends the phase: %v, but the %s has %v", endsPhase, reader, invalid)
			}
		}
	}
}

// withBusyRun returns an archive with two valid runs, and run 3 on the store "busy", whose measured phase is invalid.
func withBusyRun(t *testing.T) *archive.Archive {
	t.Helper()
	a := measured(t, 1)
	run, err := a.Run(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	w, err := a.BeginRun(t.Context(), record.Run{
		Experiment: run.Experiment, Position: 2, Store: "busy", Nodes: 3, Threads: 2, Setup: json.RawMessage(`{"nodes":3}`), Guarantees: run.Guarantees,
		Workload: run.Workload, WorkloadVersion: run.WorkloadVersion, WorkloadSHA256: run.WorkloadSHA256, Environment: run.Environment,
	}, []record.Phase{{Name: "warm-up", Warmup: true}, {Name: "mix"}})
	if err != nil {
		t.Fatal(err)
	}
	err = w.AddWarnings(record.Warning{Code: "test", Severity: record.SeverityInvalid, Phase: "mix", Text: "background load"})
	if err != nil {
		t.Fatal(err)
	}
	execute(t, w, int64(time.Millisecond))
	return a
}

func TestEveryKindOfRowHasTheColumnInvalid(t *testing.T) {
	a := withBusyRun(t)
	for _, of := range []exchange.Of{exchange.Summaries, exchange.Seconds, exchange.Samples} {
		rows := records(t, written(t, a, of, exchange.CSV))
		cell := func(row []string, column string) string { return row[slices.Index(rows[0], column)] }
		marked := 0
		for _, row := range rows[1:] {
			got := cell(row, "invalid") == "1"
			want := cell(row, "store") == "busy" && cell(row, "phase") == "mix"
			if got != want {
				t.Fatalf("%s: invalid is %v in %q", of, got, row)
			}
			if got {
				marked++
			}
		}
		if marked == 0 {
			t.Errorf("%s: no row is marked", of)
		}
	}
}

func TestHistogramLogsOmitInvalidResultsByDefault(t *testing.T) {
	a := withBusyRun(t)
	for _, of := range []exchange.Of{exchange.Summaries, exchange.Seconds} {
		for _, included := range []bool{false, true} {
			var out strings.Builder
			got, err := exchange.Write(t.Context(), a, ids(t, a), of, exchange.HDRLog, exchange.Include{Invalid: included}, &out, nil)
			if err != nil {
				t.Fatal(err)
			}
			hasInvalid := strings.Contains(out.String(), "Tag=3/mix")
			if hasInvalid != included || (got.Omitted == 0) != included || !strings.Contains(out.String(), "Tag=1/mix") {
				t.Errorf("%s, included: %v: got %+v\n%s", of, included, got, &out)
			}
		}
	}
}

func TestMeasuredRunKeepsItsIdentityWithTheColumnInvalid(t *testing.T) {
	a := withBusyRun(t)
	current := written(t, a, exchange.Summaries, exchange.CSV)
	earlier := strings.NewReplacer(",invalid\n", "\n", ",0\n", "\n", ",1\n", "\n").Replace(current)
	if header := records(t, earlier)[0]; header[len(header)-1] != "offered_rate" {
		t.Fatalf("the column invalid is not the last: %q", header)
	}
	if n := imported(t, a, given(t, current, exchange.CSV)); n != 0 {
		t.Errorf("the original archive gained %d runs", n)
	}
	other := opened(t)
	imported(t, other, given(t, current, exchange.CSV))
	if got, want := resultsWhere(t, other, "invalid"), []string{"busy/mix", "busy/mix"}; !slices.Equal(got, want) {
		t.Errorf("the invalid results are %q; want %q", got, want)
	}
	if n := imported(t, other, given(t, earlier, exchange.CSV)); n != 0 {
		t.Errorf("an export without the column added %d runs", n)
	}
}

func TestImportReadsTheColumnInvalid(t *testing.T) {
	for _, c := range []struct {
		name, column, value string
		want                []string
		rejected            bool
	}{
		{name: "true", column: "invalid", value: "TRUE", want: []string{"a/mix"}},
		{name: "false", column: "invalid", value: "0"},
		{name: "empty", column: "invalid"},
		{name: "a similar column", column: "valid", value: "1"},
		{name: "no truth value", column: "invalid", value: "maybe"},
		{name: "a count", column: "Invalid", value: "1\na,read-write@1,get,6,3"},
		{name: "a missing value", column: "invalid", value: "1\na,read-write@1,get,6,n/a", want: []string{"a/mix"}},
		{name: "no truth value in an export", column: "invalid,uid", value: "maybe,u", rejected: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The phase comes from the workload.
			text := fmt.Sprintf("store,workload,op,throughput,%s\na,read-write@1,get,5,%s\n", c.column, c.value)
			runs, _, err := importFile("a.csv", strings.NewReader(text), exchange.CSV, fromFile, shipped)
			if (err != nil) != c.rejected {
				t.Fatalf("error: %v", err)
			}
			a := opened(t)
			imported(t, a, runs)
			if got := resultsWhere(t, a, "invalid"); !slices.Equal(got, c.want) {
				t.Errorf("the invalid results are %q; want %q", got, c.want)
			}
		})
	}
}
