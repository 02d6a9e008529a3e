package exchange_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// readRows reads a table whose lines are separated by spaces.
func readRows(t *testing.T, lines string, options ...string) []archive.External {
	t.Helper()
	runs, _, err := readTable(exchange.NewImporter(shipped), strings.ReplaceAll(lines, " ", "\n"), append(options, "store=s")...)
	if err != nil {
		t.Fatal(err)
	}
	return runs
}

func TestOnlyNewFailuresAreStored(t *testing.T) {
	const undated, dated = "op,rps ", "op,rps,date "
	for name, c := range map[string]struct {
		before, after string
		want          int
	}{
		"the file grows":            {undated + "a,5 a,0", undated + "a,5 a,0 a,6", 0},
		"a run gains an operation":  {undated + "a,5 x,0", undated + "a,5 x,0 a,6 x,7", 0},
		"the first row failed":      {undated + "a,0 a,5", undated + "a,0 a,5 a,6", 0},
		"a second failure":          {undated + "a,5 a,0 a,6", undated + "a,5 a,0 a,6 a,0", 1},
		"a failure below the first": {undated + "a,0 a,5", undated + "a,0 a,5 a,0", 1},
		"another night":             {undated + "a,5 x,0", undated + "a,6 x,0", 1},
		"another night's first row": {undated + "a,0 x,5", undated + "a,0 x,6", 1},
		"a new result above":        {undated + "a,5 a,0", undated + "a,4 a,5 a,0", 1},
		"a retry":                   {dated + "x,5,2026-03-01 a,0,2026-03-01", dated + "x,5,2026-03-01 a,0,2026-03-01 a,6,2026-03-01", 0},
		"a failure after a retry":   {dated + "a,0,2026-03-01 a,6,2026-03-01", dated + "a,0,2026-03-01 a,6,2026-03-01 a,0,2026-03-01", 1},
	} {
		known := map[string]bool{}
		for _, r := range readRows(t, c.before) {
			known[r.UID] = true
		}
		added := 0
		for _, r := range readRows(t, c.after) {
			if r.State == record.Failed && !known[r.UID] {
				added++
			}
		}
		if added != c.want {
			t.Errorf("%s: %d new failures, want %d", name, added, c.want)
		}
	}
}

func TestMergeRecognizesAnotherReading(t *testing.T) {
	const header = "op,ops,rps,p99_ms,zip,date "
	// Each operation is one case. They have different dates or none, so that they are different runs.
	old := header + "latency,10,5,,,2026-03-01 none,10,5,,,2026-03-02 undated,10,5,,, repeats,10,5,,,2026-03-03 " +
		"slower,10,5,1,,2026-03-04 rate,10,5,,,2026-03-05 date,10,5,,,2026-03-06 setting,10,5,,,2026-03-08"
	fresh := header + "latency,10,5,2,,2026-03-01 none,10,5,,none,2026-03-02 undated,10,5,2,none, repeats,10,5,2,,2026-03-03 repeats,10,5,3,,2026-03-03 " +
		"slower,10,5,2,,2026-03-04 rate,10,6,2,,2026-03-05 date,10,5,2,,2026-03-07 setting,10,5,,lz4,2026-03-08"
	a, b := opened(t), opened(t)
	imported(t, a, readRows(t, old, "zip>param.zip"))
	imported(t, b, readRows(t, fresh, "zip>param.zip"))
	dry, err := archive.Lacking(t.Context(), nil, b, a)
	if err != nil || dry[0].Runs != 9 || dry[1].Runs != 4 || dry[1].Present != 4 || len(dry[1].LeftOut) != 0 {
		t.Errorf("dry run: %+v, %v", dry, err)
	}
	for _, want := range []int{5, 0} { // a run with further values is never reported as present
		m, err := a.Merge(t.Context(), b, archive.MergeOptions{}, func(int, int) {})
		if err != nil || m.Runs != want || m.Present != 5-want || len(m.LeftOut) != 4 {
			t.Errorf("merge: %+v, %v; want %d runs", m, err, want)
		}
	}
}

func TestMergeKeepsTheValuesOfAnotherTable(t *testing.T) {
	const header = "op,ops,rps,p99_ms,date,invalid "
	for name, c := range map[string]struct {
		here, there, file string
		want              int
	}{
		"a further latency":        {"a,10,5,,2026-03-01,", "a,10,5,2,2026-03-01,", "other.csv", 1},
		"a fixed rate":             {"a,10,5,,,", "a,10,5,2,,", "other.csv", 1},
		"a night without latency":  {"a,10,5,2,,", "a,10,5,,,", "other.csv", 1},
		"a dated row without more": {"a,10,5,2,2026-03-01,", "a,10,5,,2026-03-01,", "other.csv", 0},
		"another directory":        {"a,10,5,2,,", "a,10,5,,,", "old/t.csv", 0},
		"an invalid row":           {"a,10,5,2,2026-03-01,", "a,10,5,,2026-03-01,1", "t.csv", 1},
	} {
		holding := func(row, file string) *archive.Archive {
			runs := readRows(t, header+row)
			runs[0].Origin = &record.Origin{Kind: record.External, Source: file}
			a := opened(t)
			imported(t, a, runs)
			return a
		}
		m, err := archive.Lacking(t.Context(), holding(c.here, "t.csv"), holding(c.there, c.file))
		if err != nil || m[0].Runs != c.want || m[0].Present != 1-c.want {
			t.Errorf("%s: %+v, %v; want %d runs", name, m, err, c.want)
		}
	}
}

func TestMergeRecognizesRowsWhoseSettingsWereIgnored(t *testing.T) {
	const table = "op,rps,clients,version,members,date get,5,8,1.0,3,2026-03-01"
	ignoring, reading := opened(t), opened(t)
	imported(t, ignoring, readRows(t, table, "clients>ignore", "version>ignore", "members>ignore"))
	imported(t, reading, readRows(t, table))
	m, err := archive.Lacking(t.Context(), ignoring, reading)
	if err != nil || m[0].Runs != 0 || len(m[0].LeftOut) != 1 {
		t.Errorf("got %+v, %v; want one run that is left out", m, err)
	}
}

func TestRetryNeedsAKnownOrder(t *testing.T) {
	const retry = "a,0,2026-03-02 a,6,2026-03-02"
	for table, want := range map[string]bool{
		"a,5,2026-03-01 " + retry:                     true,
		"a,5,2026-03-01 " + retry + " b,5,2026-03-01": true,
		retry + " a,5,2026-03-01":                     false,
		"a,5,2026-03-03 a,5,2026-03-01 " + retry:      false,
		retry:                                         false,
	} {
		runs := readRows(t, "op,rps,date "+table)
		if got := warning.IsRetried(runs[len(runs)-1].WarningDetails[0]); got != want {
			t.Errorf("%s: retried is %t", table, got)
		}
	}
}

func TestOnlyAStatedZeroMayBeUnused(t *testing.T) {
	for table, unstated := range map[string]bool{
		"op,rps a,5 x,0":                       false,
		"op,rps a,5 x,0.00":                    false,
		"op;rps a;5,5 x;0,00":                  false,
		"op,requests,seconds a,5,1 x,0,1":      false,
		"op,rps a,5 x,":                        true,
		"op,rps a,5 x,n/a":                     true,
		"op,rps a,5 x,crashed":                 true,
		"op,rps a,5 x,0 x,-":                   true,
		"op,requests,rps a,5,5 x,0,NaN":        true,
		"op,requests,seconds a,5,1 x,5000,n/a": true,
	} {
		runs := readRows(t, table)
		if got := runs[1].WarningDetails[0].Numbers[warning.UnstatedRate] > 0; len(runs) != 2 || got != unstated {
			t.Errorf("%s: got %d runs, and unstated is %t", table, len(runs), got)
		}
	}
}

func TestUnstatedFailuresAreUnknown(t *testing.T) {
	for _, c := range []struct {
		text, options string
		unknown       bool
	}{
		{"store,op,requests,rps,timeouts\ns,get,100,5,45", "", true},
		{"store,op,requests,rps,failures\ns,get,100,5,n/a", "", true},
		{"store,op,rps,failures\ns,get,5,0", "", true},
		{"store,op,requests,rps,timeouts\ns,get,100,5,45", "timeouts>errors failures=included", false},
		{"store,op,requests,rps\ns,get,100,5", "errors=0", false},
		{"store,op,requests,rps,failures\ns,get,100,5,0", "", false},
		{"store,op,requests,rps,Error %\ns,get,100,5,0.00%", "", false},
		{"store,op,requests,rps,failures\ns,get,100,5,2\ns,put,100,5,", "failures=included", false},
	} {
		runs, _, err := readTable(exchange.NewImporter(shipped), c.text+"\n", strings.Fields(c.options)...)
		if err != nil {
			t.Fatalf("%v: %v", c, err)
		}
		if got := metric.ErrorsUnknown(&runs[0].Run, &runs[0].Summaries[0]); got != c.unknown {
			t.Errorf("%v: unknown is %t", c, got)
		}
	}
	for failed, unknown := range map[string]bool{"": true, "0 failed/op": false} {
		r := given(t, "store: s\nBenchmarkGet 100 5 ns/op "+failed+"\n", exchange.Benchfmt)[0]
		if got := metric.ErrorsUnknown(&r.Run, &r.Summaries[0]); got != unknown {
			t.Errorf("benchfmt with %q: unknown is %t", failed, got)
		}
	}
}
