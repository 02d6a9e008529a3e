package archive

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

const runsAndEnvironments = " from runs join environments on environments.id = environment"

// schema3Queries use fsync_ns without a table name, which was valid when only the
// environments table had the column.
var schema3Queries = map[string]string{
	"documented":      "select runs.id, store, filesystem, fsync_ns / 1000 as fsync_us" + runsAndEnvironments,
	"aliases":         "select r.id, FSYNC_NS from environments as e, runs r where e.id = r.environment and [fsync_ns] > 0",
	"headings":        "select distinct fsync_ns / 1000, max(fsync_ns), fsync_ns * 2 twice" + runsAndEnvironments + " group by fsync_ns",
	"also qualified":  "select fsync_ns, environments.fsync_ns as again" + runsAndEnvironments,
	"order by alias":  "select runs.id, -fsync_ns as fsync_ns" + runsAndEnvironments + " order by fsync_ns, 1",
	"order by column": "select runs.id" + runsAndEnvironments + " order by fsync_ns desc, 1",
	"literal":         "select 'fsync_ns' as text, /* fsync_ns, ( */ fsync_ns" + runsAndEnvironments,
	"subquery":        "select runs.id" + runsAndEnvironments + " where fsync_ns >= (select avg(fsync_ns) from environments)",
	"correlated":      "select (select count(*) + fsync_ns from events where run_id = runs.id) as n" + runsAndEnvironments,
	"with":            "with t as (select fsync_ns" + runsAndEnvironments + ") select max(fsync_ns) from t",
	"union":           "select fsync_ns" + runsAndEnvironments + " union select fsync_ns + 1 from environments order by fsync_ns",
	"window":          "select rank() over (order by fsync_ns) as n" + runsAndEnvironments,
	"runs twice":      "select a.id, b.id as next, fsync_ns from runs a join runs b on b.id = a.id + 1 join environments e on e.id = b.environment",
}

// resultOf returns the headings and rows of a query as text.
func resultOf(t *testing.T, rows interface {
	Columns() ([]string, error)
	Next() bool
	Scan(...any) error
	Err() error
}, err error) []string {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
	headings, err := rows.Columns()
	if err != nil {
		t.Fatal(err)
	}
	lines := []string{strings.Join(headings, "|")}
	for rows.Next() {
		values, into := make([]any, len(headings)), make([]any, len(headings))
		for i := range into {
			into[i] = &values[i]
		}
		if err := rows.Scan(into...); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, fmt.Sprint(values))
	}
	if err := rows.Err(); err != nil || len(lines) < 2 {
		t.Fatalf("%d rows, %v", len(lines)-1, err)
	}
	return lines
}

func TestUnqualifiedFsyncInAViewKeepsItsMeaning(t *testing.T) {
	path := ofSchema(t, 3)
	plain := plainly(t, path)
	want := map[string][]string{}
	for name, query := range schema3Queries {
		_, err := plain.Exec("create view " + quoteName(name) + " as " + query)
		if err != nil {
			t.Fatal(err)
		}
		rows, err := plain.Query("select * from " + quoteName(name))
		want[name] = resultOf(t, rows, err)
	}
	plain.Close()
	upgraded := openAt(t, path)
	for name := range schema3Queries {
		t.Run(name, func(t *testing.T) {
			rows, err := upgraded.Query(t.Context(), "select * from "+quoteName(name))
			if diff := cmp.Diff(want[name], resultOf(t, rows, err)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestFsyncOfANewRun(t *testing.T) {
	a := open(t)
	run, _ := finished(t, a, 1, 1, 10)
	for _, fsync := range []time.Duration{0, 7000} {
		if _, err := a.writer.Exec("update runs set fsync_ns = nullif(?, 0)", fsync); err != nil {
			t.Fatal(err)
		}
		account, err := a.Account(t.Context(), run)
		if err != nil {
			t.Fatal(err)
		}
		document, err := json.Marshal(account.Environment)
		if want := fmt.Sprintf(`"fsync_ns":%d}`, fsync); err != nil || !strings.Contains(string(document), want) {
			t.Errorf("environment %s lacks %s: %v", document, want, err)
		}
	}
	rows, err := a.Query(t.Context(), "select runs.fsync_ns, environments.fsync_ns"+runsAndEnvironments)
	if got := resultOf(t, rows, err)[1]; got != "[7000 <nil>]" {
		t.Error(got)
	}
	for _, query := range []string{
		"select fsync_ns from runs a, runs b",
		"select seconds from summaries join node_seconds using (run_id)",
	} {
		if _, err := a.Query(t.Context(), query); err == nil || !strings.Contains(err.Error(), "ambiguous column name") {
			t.Errorf("%s: %v", query, err)
		}
	}
}

func FuzzQualify(f *testing.F) {
	for _, query := range schema3Queries {
		f.Add(query)
	}
	f.Add("select , ) from main.")
	before := tableColumns{"runs": {"id"}, "environments": {"id", fsyncColumn}}
	columns := tableColumns{"runs": {"id", fsyncColumn}, "environments": {"id", fsyncColumn}}
	f.Fuzz(func(t *testing.T, query string) {
		if got := qualify(query, columns, columns); got != query {
			t.Errorf("the same schema changed %q to %q", query, got)
		}
		redirected := redirectResults(query, "results_before")
		if len(redirected) < len(query) {
			t.Errorf("%q lost text: %q", query, redirected)
		}
		if got := qualify(query, before, columns); len(got) < len(query) {
			t.Errorf("%q lost text: %q", query, got)
		}
	})
}
