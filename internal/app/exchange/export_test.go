package exchange_test

import (
	"bytes"
	"context"
	"encoding/csv"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// written exports all runs and returns the output.
func written(t *testing.T, a *archive.Archive, of exchange.Of, format exchange.Format) string {
	t.Helper()
	var out bytes.Buffer
	if _, err := exchange.Write(t.Context(), a, ids(t, a), of, format, exchange.Include{Warmups: true}, &out, nil); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func records(t *testing.T, text string) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// tables maps each kind of export to its source in the archive.
var tables = map[exchange.Of]string{
	exchange.Summaries: "summaries s on s.run_id = r.id order by r.id, s.rowid",
	exchange.Seconds:   "thread_seconds s on s.run_id = r.id order by r.id, s.phase, s.thread, s.op, s.second",
	exchange.Samples:   "samples s on s.run_id = r.id order by r.id, s.phase = 'mix', s.thread, s.seq",
}

// CSV and JSON exports must match the archive's columns of the same names.
func TestExportedRowsMatchArchive(t *testing.T) {
	a := measured(t, 1)
	for of, table := range tables {
		rows := records(t, written(t, a, of, exchange.CSV))
		var columns []string
		for _, name := range rows[0] {
			switch name {
			case "run_id":
				name = "r.id"
			case "fsync_ns", "nodes", "threads":
				name = "r." + name
			case "client_group": // the run has no groups; the script groupresults has some
				name = "(select client_group from client_groups g where g.run_id = r.id and g.phase = s.phase)"
			case "connections", "variant", "offered_rate", "invalid":
				name = "(select " + name + " from results where results.run_id = r.id)"
			case "warmup":
				if of == exchange.Samples {
					name = "(select warmup from phases p where p.run_id = r.id and p.name = s.phase)"
				}
			}
			columns = append(columns, "coalesce("+name+", '')")
		}
		answer, err := a.Query(t.Context(), "select "+strings.Join(columns, ", ")+" from runs r join environments e on e.id = r.environment join "+table)
		if err != nil {
			t.Fatal(err)
		}
		defer answer.Close()
		objects := strings.Split(strings.TrimSpace(written(t, a, of, exchange.JSONLines)), "\n")
		n := 0
		for ; answer.Next(); n++ {
			want := make([]string, len(columns))
			fields := make([]any, len(columns))
			for i := range want {
				fields[i] = &want[i]
			}
			if err := answer.Scan(fields...); err != nil {
				t.Fatal(err)
			}
			if n+1 >= len(rows) {
				continue
			}
			if got := rows[n+1]; !slices.Equal(got, want) {
				t.Fatalf("%s: row %d is\n%q, and in the archive\n%q", of, n, got, want)
			}
			object := json.NewDecoder(strings.NewReader(objects[n]))
			object.UseNumber()
			var members map[string]any
			if err := object.Decode(&members); err != nil {
				t.Fatal(err)
			}
			for i, name := range rows[0] {
				value := ""
				if members[name] != nil {
					value = fmt.Sprint(members[name])
				}
				if value != want[i] {
					t.Fatalf("%s: %s is %q in JSON, and in the archive %q", of, name, value, want[i])
				}
			}
		}
		if err := answer.Err(); err != nil || n != len(rows)-1 || n != len(objects) || n == 0 {
			t.Errorf("%s: %d rows in CSV, %d in JSON, %d in the archive; %v", of, len(rows)-1, len(objects), n, err)
		}
	}
}

func TestTextIncludesWarmupsOnRequest(t *testing.T) {
	a := measured(t, 1)
	for format, without := range map[exchange.Format]bool{exchange.CSV: true, exchange.JSONLines: true, exchange.Parquet: false} {
		var all, some bytes.Buffer
		more, errAll := exchange.Write(t.Context(), a, ids(t, a), exchange.Summaries, format, exchange.Include{Warmups: true}, &all, nil)
		fewer, errSome := exchange.Write(t.Context(), a, ids(t, a), exchange.Summaries, format, exchange.Include{}, &some, nil)
		if errAll != nil || errSome != nil || fewer.Rows == 0 || (fewer.Rows < more.Rows) != without || without && strings.Contains(some.String(), "warm-up") {
			t.Errorf("%s: %d rows of %d (%v, %v)", format, fewer.Rows, more.Rows, errAll, errSome)
		}
	}
}

func TestHistogramLogsAreReadBack(t *testing.T) {
	a := measured(t, 1)
	for _, of := range []exchange.Of{exchange.Summaries, exchange.Seconds} {
		log := hdrhistogram.NewHistogramLogReader(strings.NewReader(written(t, a, of, exchange.HDRLog)))
		counts := map[string]int64{}
		for {
			h, err := log.NextIntervalHistogram()
			if err != nil {
				t.Fatal(err)
			}
			if h == nil {
				break
			}
			counts[h.Tag()] += h.TotalCount()
		}
		// Half of the 1,200 operations are sets, and 12 of the sets fail.
		if len(counts) != 8 || counts["1/mix/set"] != 588 || counts["2/mix/get"] != 600 {
			t.Errorf("%s: %v", of, counts)
		}
	}
}

// An independent OpenMetrics parser, from the Prometheus Python client, must accept the
// export.
func TestOpenMetricsParserAcceptsExport(t *testing.T) {
	const packages = "/usr/lib/python3/dist-packages"
	testenv.Need(t, testenv.Python, func() error {
		_, err := os.Stat(filepath.Join(packages, "prometheus_client"))
		return err
	})
	a := measured(t, 1)
	const script = `
import sys
from prometheus_client.openmetrics.parser import text_string_to_metric_families as parse
for family in parse(sys.stdin.read()):
    samples = [s for s in family.samples if s.labels["store"] == "etcd" and s.labels["op"] == "set"]
    print(family.name, family.type, len(family.samples), sum(s.value for s in samples if not s.name.endswith("_sum") and "quantile" not in s.labels))
    assert "a \"b\", 'c';\n<i>d</i>" in samples[0].labels["labels"], samples[0].labels
`
	for of, wants := range map[exchange.Of][]string{
		exchange.Summaries: {"benchctl_throughput gauge 4 ", "benchctl_failed_operations counter 4 12\n", "benchctl_latency_seconds summary 32 588\n"},
		exchange.Seconds:   {"benchctl_second_operations gauge 16 588\n", "benchctl_second_failed_operations gauge "},
	} {
		python := exec.Command("python3", "-c", script)
		python.Env = append(os.Environ(), "PYTHONPATH="+packages)
		python.Stdin = strings.NewReader(written(t, a, of, exchange.OpenMetrics))
		out, err := python.CombinedOutput()
		if err != nil {
			t.Errorf("%s: %v\n%s", of, err, out)
		}
		for _, want := range wants {
			if !strings.Contains(string(out), want) {
				t.Errorf("%s: no %q in\n%s", of, want, out)
			}
		}
	}
}

// duckdb runs queries in DuckDB and returns the rows as CSV.
func duckdb(t *testing.T, queries string) string {
	t.Helper()
	program := exec.Command("duckdb", "-no-init", "-bail", "-csv", "-noheader")
	program.Stdin = strings.NewReader(queries)
	out, err := program.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// DuckDB must read the archive's data from both a Parquet file and a Parquet directory.
func TestDuckDBReadsParquetExport(t *testing.T) {
	testenv.NeedProgram(t, testenv.DuckDB, "duckdb")
	a := measured(t, 2)
	dir := t.TempDir()
	var queries, wants []string
	for of, sums := range map[exchange.Of]string{
		exchange.Summaries: "sum(ops), sum(errors), sum(p99_ns)",
		exchange.Seconds:   "sum(ops), sum(errors), sum(max_ns)",
		exchange.Samples:   "count(*), sum(latency_ns), max(start_ns)",
	} {
		file := filepath.Join(dir, string(of)+".parquet")
		if err := os.WriteFile(file, []byte(written(t, a, of, exchange.Parquet)), 0o600); err != nil {
			t.Fatal(err)
		}
		laid, err := exchange.Lay(t.Context(), a, ids(t, a), of, filepath.Join(dir, "lake"), nil)
		if err != nil || laid.Written != 4 {
			t.Fatalf("%+v, %v", laid, err)
		}
		answer, err := a.Query(t.Context(), "select store, min(uid), "+sums+" from runs r join "+strings.ReplaceAll(tables[of], "order by", "group by store order by store --"))
		if err != nil {
			t.Fatal(err)
		}
		want := ""
		for answer.Next() {
			var store, uid string
			var x, y, z int64
			if err := answer.Scan(&store, &uid, &x, &y, &z); err != nil {
				t.Fatal(err)
			}
			want += fmt.Sprintf("%s,%s,%d,%d,%d\n", store, uid, x, y, z)
		}
		if err := answer.Close(); err != nil {
			t.Fatal(err)
		}
		for _, from := range []string{file, filepath.Join(dir, "lake", string(of), "**", "*.parquet")} {
			queries = append(queries, fmt.Sprintf("select store, min(uid), %s from read_parquet('%s') group by 1 order by 1", sums, from))
			wants = append(wants, want)
		}
	}
	queries = append(queries, fmt.Sprintf(`select distinct labels ->> '$."Note 1"' from '%s'`, filepath.Join(dir, "summaries.parquet")))
	wants = append(wants, `"`+strings.ReplaceAll(hostile, `"`, `""`)+"\"\n")
	// The documented queries must run too.
	page, err := os.ReadFile(testenv.Path("docs/guides/queries.md"))
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Several archives\n")
	examples := regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(section, -1)
	for _, example := range examples {
		queries = append(queries, strings.ReplaceAll(example[1], "'lake/", "'"+filepath.Join(dir, "lake")+"/"))
	}
	got, want := duckdb(t, strings.Join(queries, ";\n")), strings.Join(wants, "")
	rest, same := strings.CutPrefix(got, want)
	if !same || len(examples) == 0 || strings.Count(rest, "\n") < len(examples) {
		t.Errorf("DuckDB has\n%s\nthe archive\n%s", got, want)
	}
}

func TestDirectoryExportIsIncremental(t *testing.T) {
	a := measured(t, 1)
	dir := filepath.Join(t.TempDir(), "lake")
	all := ids(t, a)
	lay := func(some []int64) exchange.Laid {
		t.Helper()
		laid, err := exchange.Lay(t.Context(), a, some, exchange.Seconds, dir, nil)
		if err != nil {
			t.Fatal(err)
		}
		return laid
	}
	if laid := lay(all[:1]); laid.Written != 1 || laid.Kept != 0 {
		t.Errorf("the first run: %+v", laid)
	}
	if laid := lay(all); laid.Written != 1 || laid.Kept != 1 {
		t.Errorf("both runs: %+v", laid)
	}
	// Unrelated files must be kept.
	foreign := []string{filepath.Join(dir, "benchctl-notes", "a.txt"), filepath.Join(dir, "seconds", "README")}
	for _, file := range foreign {
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := exchange.Lay(interrupted, a, all, exchange.Samples, dir, nil); err == nil {
		t.Error("an export that was interrupted has no error")
	}
	var files []string
	err := filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err == nil && !d.IsDir() {
			files = append(files, path)
		}
		return err
	})
	if err != nil || len(files) != 4 || !slices.Equal(files[:2], foreign) || !strings.HasPrefix(files[3], filepath.Join(dir, "seconds", "store=zoo%3Dkeeper%2F2", "uid=0")) {
		t.Errorf("%q, %v", files, err)
	}
}
