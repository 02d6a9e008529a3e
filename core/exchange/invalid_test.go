package exchange_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/exchange"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
)

// warnedArchive has one run for each kind of warning, which names its store. Each run has a warm-up and two measured phases.
func warnedArchive(t *testing.T) *archive.Archive {
	t.Helper()
	warnings := map[string]record.Warning{
		"caution": {Severity: record.SeverityCaution},
		"phase":   {Severity: record.SeverityInvalid, Phase: "set"},
		"run":     {Severity: record.SeverityInvalid},
		"warm-up": {Severity: record.SeverityInvalid, Phase: "warm"},
	}
	text := "store,phase,op,warmup,throughput\n"
	for _, store := range []string{"caution", "phase", "run", "warm-up"} {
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

var invalidResults = []string{"phase/set", "run/get", "run/set"}

func TestSelectionsAgreeWithTheViewOnInvalidResults(t *testing.T) {
	a := warnedArchive(t)
	if got := resultsWhere(t, a, "invalid"); !slices.Equal(got, invalidResults) {
		t.Fatalf("the view has the invalid results %q; want %q", got, invalidResults)
	}
	for _, c := range []struct {
		selection, condition string
		runs                 []int64
	}{
		{"invalid:true", "invalid", []int64{2, 3}},
		{"invalid:false", "not invalid", []int64{1, 2, 4}},
		{"NOT invalid:true", "not invalid", []int64{1, 2, 4}},
		{"invalid:true phase:get", "invalid and phase = 'get'", []int64{3}},
	} {
		e, err := selection.Parse(c.selection)
		if err != nil {
			t.Fatal(err)
		}
		runs, _, err := comparison.Find(t.Context(), a, e)
		if err != nil || !slices.Equal(runs, c.runs) {
			t.Errorf("%s selects the runs %v, %v; want %v", c.selection, runs, err, c.runs)
		}
		var got []string
		for _, l := range compared(t, a, c.selection).Workloads {
			for _, r := range l.Rows {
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

func TestMeasuredRunKeepsItsIdentityWithTheColumnInvalid(t *testing.T) {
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
		{name: "no truth value", column: "invalid", value: "maybe", rejected: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			// The phase comes from the workload.
			text := fmt.Sprintf("store,workload,op,throughput,%s\na,read-write@1,get,5,%s\n", c.column, c.value)
			runs, _, err := exchange.Read("a.csv", strings.NewReader(text), exchange.CSV, fromFile, shipped)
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
