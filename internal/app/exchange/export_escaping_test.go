package exchange_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"
	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// archiveOfNames returns an archive with one imported run per name, used as both its store
// and its operation. The names bypass validation, as they did in earlier releases.
func archiveOfNames(t *testing.T, names ...string) *archive.Archive {
	t.Helper()
	text := "store,op,throughput\n"
	for i := range names {
		text += fmt.Sprintf("s%d,get,5\n", i)
	}
	runs := given(t, text, exchange.CSV)
	for i, name := range names {
		runs[i].Store, runs[i].Summaries[0].Op = name, name
	}
	a := opened(t)
	imported(t, a, runs)
	return a
}

func escapedUTF8(names []string) []string {
	var all []string
	for _, name := range names {
		all = append(all, escape.UTF8(name))
	}
	return all
}

func TestCSVHasNoFormulasAndImportsTheSameNames(t *testing.T) {
	for _, names := range [][]string{{"=1+2", "'=1+2", "-5", "@a", "+a", "-a"}, lawtest.PrintableNames(1, 40)} {
		text := written(t, archiveOfNames(t, names...), exchange.Summaries, exchange.CSV)
		for _, cell := range slices.Concat(records(t, text)...) {
			if _, err := strconv.ParseFloat(cell, 64); err != nil && strings.IndexAny(cell, "=+-@") == 0 {
				t.Errorf("the cell %q begins a formula", cell)
			}
		}
		var stores, ops []string
		for _, r := range given(t, text, exchange.CSV) {
			stores, ops = append(stores, r.Store), append(ops, r.Summaries[0].Op)
		}
		if !slices.Equal(stores, names) || !slices.Equal(ops, names) {
			t.Errorf("the names\n%q\ncome back as the stores\n%q\nand the operations\n%q", names, stores, ops)
		}
	}
}

func TestCSVLinesEndInLF(t *testing.T) {
	if text := written(t, archiveOfNames(t, "s"), exchange.Summaries, exchange.CSV); strings.Contains(text, "\r") || strings.Count(text, "\n") != 2 {
		t.Errorf("the export is %q", text)
	}
}

func TestBenchfmtKeepsOperationsApart(t *testing.T) {
	for title, parts := range map[string][][2]string{
		"a space":     {{"mix", "multi get"}, {"mix", "multi-get"}},
		"letter case": {{"get", "get"}, {"Get", "Get"}},
		"generated": func() (parts [][2]string) {
			for _, name := range lawtest.PrintableNames(2, 40) {
				parts = append(parts, [2]string{name, name}, [2]string{"mix", name})
			}
			return parts
		}(),
	} {
		t.Run(title, func(t *testing.T) {
			var rows []comparisontest.Record
			for _, p := range parts {
				rows = append(rows, comparisontest.Record{Run: 1, Store: "s", Nodes: 1, Threads: 1, Phase: p[0], Op: p[1], Ops: 100, Throughput: 50})
			}
			var out bytes.Buffer
			if _, err := exchange.WriteBenchfmt(&out, comparisontest.Compare(t, rows).Comparison); err != nil {
				t.Fatal(err)
			}
			names := map[string]bool{}
			for in := benchfmt.NewReader(strings.NewReader(out.String()), ""); in.Scan(); {
				if r, ok := in.Result().(*benchfmt.Result); ok {
					names[r.Name.String()] = true
				}
			}
			if len(names) != len(parts) {
				t.Errorf("%d of %d names are read from\n%s", len(names), len(parts), out.String())
			}
			var back [][2]string
			for _, r := range given(t, out.String(), exchange.Benchfmt) {
				for _, s := range r.Summaries {
					back = append(back, [2]string{s.Phase, s.Op})
				}
			}
			for _, p := range parts {
				if !slices.Contains(back, p) {
					t.Fatalf("%q is not among the imported %q", p, back)
				}
			}
		})
	}
}

func TestParquetAndJSONAreUTF8(t *testing.T) {
	names := append(lawtest.AnyNames(3, 40), "get/\xff")
	a := archiveOfNames(t, names...)
	type row struct {
		Op string `parquet:"op,optional" json:"op"`
	}
	file := written(t, a, exchange.Summaries, exchange.Parquet)
	fromParquet, err := parquet.Read[row](strings.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	var fromJSON []row
	for in := json.NewDecoder(strings.NewReader(written(t, a, exchange.Summaries, exchange.JSONLines))); ; {
		var r row
		if err := in.Decode(&r); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			t.Fatal(err)
		}
		fromJSON = append(fromJSON, r)
	}
	for format, rows := range map[string][]row{"Parquet": fromParquet, "JSON": fromJSON} {
		if !slices.EqualFunc(rows, escapedUTF8(names), func(r row, name string) bool { return r.Op == name }) {
			t.Errorf("%s has %q, want %q", format, rows, escapedUTF8(names))
		}
	}
}

func TestDuckDBReadsStoreNamesFromPartitions(t *testing.T) {
	testenv.NeedProgram(t, testenv.DuckDB, "duckdb")
	names := slices.Concat([]string{"NULL", "Null", "__HIVE_DEFAULT_PARTITION__", "get/\xff"}, lawtest.AnyNames(4, 20))
	a, lake := archiveOfNames(t, names...), t.TempDir()
	if _, err := exchange.Lay(t.Context(), a, ids(t, a), exchange.Summaries, lake, nil); err != nil {
		t.Fatal(err)
	}
	want := ""
	for _, name := range escapedUTF8(names) {
		want += fmt.Sprintf("%X,%[1]X\n", name)
	}
	query := fmt.Sprintf("select hex(store), hex(op) from read_parquet('%s') order by run_id", filepath.Join(lake, "**", "*.parquet"))
	if got := duckdb(t, query); got != want {
		t.Errorf("DuckDB reads\n%s\nwant\n%s", got, want)
	}
}

func TestHistogramLogStartsWithTheEarliestRun(t *testing.T) {
	a := measured(t, 1)
	runs, err := a.Runs(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	// After a merge, a run with a higher id can be the older one.
	older, start := runs[0], runs[0].Zero.Add(-time.Hour)
	older.ID, older.UID, older.Position = 0, "", 2
	w, err := a.BeginRun(t.Context(), older, []record.Phase{{Name: "mix"}})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(w.Started(start, ""), w.Finish(t.Context(), record.Interrupted, "")); err != nil {
		t.Fatal(err)
	}
	log := written(t, a, exchange.Summaries, exchange.HDRLog)
	if !regexp.MustCompile(fmt.Sprintf(`(?m)^#\[StartTime: %d\b`, start.Unix())).MatchString(log) {
		t.Errorf("the log does not start at %d:\n%s", start.Unix(), log)
	}
}

func TestOpenMetricsOmitsUnknownFailures(t *testing.T) {
	a := opened(t)
	imported(t, a, given(t, "store,op,ops,errors,throughput\nunknown,get,,,5\nunstated,get,10,,5\ncounted,get,10,0,5\n", exchange.CSV))
	samples := regexp.MustCompile(`(?m)^benchctl_failed_operations_total.*`).FindAllString(written(t, a, exchange.Summaries, exchange.OpenMetrics), -1)
	if len(samples) != 1 || !strings.Contains(samples[0], `store="counted"`) {
		t.Errorf("the samples are %q", samples)
	}
}
