package archive

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// fewRows archives runs that have a few rows in every table.
func fewRows(t *testing.T, runs int, phases ...record.Phase) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "small.db")
	a := openAt(t, path)
	phases = slices.Clone(phases)
	phases[0].Groups = []record.Group{{Name: "a", Threads: 1, FirstWatcher: 2, OfferedRate: 3}, {Name: "b", FirstThread: 1, Threads: 1, FirstWatcher: 2}}
	for range runs {
		w, err := begin(t.Context(), a, 2, phases)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := writeLoad(w, 2, len(phases), 2, 60); err != nil {
			t.Fatal(err)
		}
		errs := []error{
			w.Event(record.Event{At: 5, Kind: "node-ready", Node: "node-1"}),
			w.Event(record.Event{At: 5, Kind: "node-ready", Node: "node-1"}), // a duplicate event is valid
			w.NodeSecond(record.NodeSecond{Node: "node-1", Seconds: 1, CPUSeconds: 0.5, RSSBytes: 7}),
			w.NodeSecond(record.NodeSecond{Node: "node-1", Seconds: 0.1, RSSBytes: 8}), // a duplicate second is ignored
			w.Verdict(record.Verdict{Phase: phases[0].Name, Property: "keys", Result: record.Held, Checked: 3, Detail: "all"}),
			w.Fault(record.Fault{Phase: phases[0].Name, Action: "kill", Target: "leader", Nodes: []string{"node-1"}, Detail: "all of it", Injected: 5}),
			w.Fault(record.Fault{
				Phase: phases[0].Name, Action: "kill", Target: "leader", Nodes: []string{"node-1"}, Detail: "all of it", Injected: 5, Undone: 9,
				Recovery: &record.Recovery{Outage: 1, FirstAck: new(time.Duration(3)), RateBefore: 0.5, P99Before: 1},
			}),
			w.Host(record.Host{Process: "client", Host: "local", Threads: &record.Threads{Count: 2}, Environment: record.Environment{CPU: "Able"}}),
			w.Clock(record.Clock{Process: "client", At: 1, Min: -2, Max: 3, RoundTrip: 4}),
			w.ServerMetrics([]record.ServerMetric{{Name: "fsync", Kind: record.Histogram, Unit: "seconds", Topic: "disk", Label: "fsync time"}}),
			w.ServerSeconds([]record.ServerSecond{{Node: "node-1", Metric: "fsync", At: 1, Seconds: 1, Value: 1, Count: 2}}),
			w.ServerPhases([]record.ServerPhase{{Phase: phases[0].Name, Node: "node-1", Metric: "fsync", Buckets: []record.Bucket{{Le: 1, Count: 2}}}}),
			w.ServerScrape(record.ServerScrape{Phase: phases[0].Name, Node: "node-1", Series: []record.ServerSeries{{Name: "a", Kind: record.Gauge}}}),
			w.Profile(record.Profile{Phase: phases[0].Name, Node: "node-1", Kind: "cpu", Format: "pprof", Data: []byte("data")}),
			w.PhaseValue(record.PhaseValue{Phase: phases[0].Name, Name: "size", Value: 3}),
			w.Client(record.Client{CPUSeconds: 1, Stalls: 1, Stalled: time.Second, SpilledBytes: 1, Hop: 1}),
			w.Surroundings(0, record.Surroundings{ForeignCPUSeconds: 1, StolenCPUSeconds: 1, Throttled: 1, Pressure: 1}),
			w.OtherHosts(0, map[string]record.Surroundings{"ssh:n1": {Pressure: 1}}),
			w.Offered(0, record.Offered{Rate: 7, Bound: record.BoundKept}),
			w.Finish(t.Context(), record.Complete, ""),
		}
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	closeNow(t, a)
	return path
}

// changing opens a copy of an archive for direct modification. Calling `restore` resets
// the copy to the original.
func changing(t *testing.T, path string) (db *sql.DB, copied string, restore func()) {
	t.Helper()
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	copied = filepath.Join(t.TempDir(), "changed.db")
	restore = func() {
		if err := os.WriteFile(copied, whole, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	restore()
	db, err = sql.Open("sqlite3", "file:"+copied+"?_synchronous=off")
	if err != nil {
		t.Fatal(err)
	}
	db.SetMaxIdleConns(0) // each change uses a new connection, like a separate program
	t.Cleanup(func() { db.Close() })
	return db, copied, restore
}

const unruly = "pragma foreign_keys = off; pragma ignore_check_constraints = on; "

func verification(t *testing.T, path string) Verification {
	t.Helper()
	a, err := OpenReadOnly(t.Context(), path)
	if err != nil {
		return Verification{Problems: []Problem{{Text: err.Error()}}}
	}
	defer a.Close()
	v, err := a.Verify(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return v
}

// TestVerifyReportsEveryChange modifies each column of each table, and deletes a row from
// each table. Verify must name the run or the table.
func TestVerifyReportsEveryChange(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const ofNoMeaning = "says nothing of a run"
	silent := map[string]string{
		"events.id": ofNoMeaning, "chunks.id": ofNoMeaning,
		"experiments.owner": "changes when an experiment is resumed",
		"workloads.source":  "differs between archives in what the canonical form leaves out",
	}
	db, copied, restore := changing(t, fewRows(t, 1, record.Phase{Name: "create"}))
	rows, err := db.Query(`select t.name, c.name, c.type,
			(select group_concat(name, ', ') from pragma_table_info(t.name) where pk > 0)
		from sqlite_schema t, pragma_table_info(t.name) c where t.type = 'table' and t.name not like 'sqlite%' and t.name not like 'goose%'
			and t.name not in ('acceptances', 'evidence', 'derivations', 'leads', 'sizings', 'removed_numbers',
				'benchctl_removed_digests', 'benchctl_notes')`) // they are added to sealed runs
	if err != nil {
		t.Fatal(err)
	}
	type column struct{ table, name, kind, key string }
	columns, err := collect(rows, func(c *column) error { return rows.Scan(&c.table, &c.name, &c.kind, &c.key) })
	if err != nil || len(columns) < 130 {
		t.Fatalf("%d columns, %v", len(columns), err)
	}
	named := func(what, change string) {
		t.Helper()
		restore()
		result, err := db.Exec(unruly + change)
		if err != nil {
			t.Fatalf("%s: %v", change, err)
		}
		if n, err := result.RowsAffected(); n != 1 || err != nil {
			t.Fatalf("%s: %d rows, %v", change, n, err)
		}
		problems := verification(t, copied).Problems
		if why := silent[what]; (len(problems) == 0) != (why != "") {
			t.Errorf("%s: %v, and %q", what, problems, why)
		}
	}
	tables := map[string]bool{}
	for _, c := range columns {
		first := fmt.Sprintf(" where (%s) = (select %s from %s order by %s limit 1)", c.key, c.key, c.table, c.key)
		by := 1
		if c.table == "chunks" || strings.Contains(c.key, c.name) { // the next value may already exist
			by = 1000
		}
		named(c.table+"."+c.name, fmt.Sprintf(`update %[1]s set %[2]s = case typeof(%[2]s)
			when 'integer' then %[2]s + %[4]d when 'real' then %[2]s + 1 when 'text' then %[2]s || ' ' when 'blob' then x'00'
			else %[3]s end`, c.table, c.name, map[string]string{"INTEGER": "1", "REAL": "1.0", "TEXT": "'{}'", "BLOB": "x'00'"}[c.kind], by)+first)
		if !tables[c.table] {
			tables[c.table] = true
			named("a row of "+c.table, "delete from "+c.table+first)
		}
	}
}

// TestSealSurvivesRenumbering changes every id, as a merge does, and prunes the samples.
func TestSealSurvivesRenumbering(t *testing.T) {
	db, copied, _ := changing(t, fewRows(t, 2, testPhases...))
	change := `
		update environments set id = id + 3;
		update experiments set id = id + 7, owner = null;
		update runs set id = id + 100, experiment = experiment + 7, environment = environment + 3;
		update events set id = 1000 - id;
		update chunks set id = id + 50;`
	for _, table := range []string{"phases", "summaries", "thread_seconds", "node_seconds", "failures", "events", "verdicts", "faults", "hosts", "clocks", "client_groups", "group_summaries", "server_metrics", "server_seconds", "server_phases", "server_scrapes", "profiles", "phase_values", "chunks"} {
		change += "update " + table + " set run_id = run_id + 100;"
	}
	for _, step := range []string{change, "update runs set pruned_at = ended_at; delete from chunks;"} {
		if _, err := db.Exec(unruly + step); err != nil {
			t.Fatal(err)
		}
		v := verification(t, copied)
		if len(v.Problems) > 0 || !slices.Contains(v.Notes, "runs 1 to 100 were deleted or lost: they are missing, and no removal is recorded") {
			t.Error(v)
		}
	}
}

// TestSealSurvivesMigration verifies runs that were sealed under schema 7, the first
// schema with seals. Their tables have gained columns since then.
func TestSealSurvivesMigration(t *testing.T) {
	db, copied, _ := changing(t, "testdata/schema7.db")
	if v := verification(t, copied); len(v.Problems)+len(v.Notes) > 0 || v.Runs < 4 {
		t.Error(v)
	}
	schema := one[int64](t, openReadOnly(t, copied), "select max(version_id) from goose_db_version")
	var want []string
	for _, p := range parts[:firstParts] {
		if _, err := db.Exec("alter table " + p.table + " add column later text"); err != nil {
			t.Fatal(err)
		}
		want = append(want, fmt.Sprintf("table %s differs from its definition in schema %d", p.table, schema))
	}
	var found []string
	for _, p := range verification(t, copied).Problems {
		found = append(found, p.String())
	}
	slices.Sort(want)
	if !slices.Equal(found, want) {
		t.Errorf("%q, want %q", found, want)
	}
}

// TestRowHashMatchesDocs checks the example in migrations/README.md.
func TestRowHashMatchesDocs(t *testing.T) {
	form := newRowForm([]string{"run_id", "op", "count", "mean", "none"}, "run_id")
	digest := fmt.Sprintf("%016x", form.digest([]any{int64(9), "get", int64(2), 0.5, nil}))
	if !strings.Contains(page(t, tablesPage), digest) {
		t.Errorf("the page does not have %s", digest)
	}
	names := "`"
	for i, p := range parts {
		if i > 0 {
			names += "`, `"
		}
		names += p.table
	}
	if !strings.Contains(strings.Join(strings.Fields(page(t, tablesPage)), " "), names+"`") {
		t.Errorf("the page does not have the tables in their order: %s`", names)
	}
}

// TestVerifyUnsealedRuns checks that Verify still compares an unsealed run with its
// samples, and still checks that the run's columns are consistent.
func TestVerifyUnsealedRuns(t *testing.T) {
	db, copied, restore := changing(t, fewRows(t, 2, testPhases...))
	for _, c := range []struct{ change, problem, note string }{
		{"", "", "2 of 2 runs have no checksum (older benchctl releases wrote none), so their results are checked only against their samples"},
		{"update runs set ended_at = null where id = 2", "run 2: the run has ended, but has no end time", ""},
		{"update runs set ended_at = null where id = 2; update summaries set max_ns = max_ns + 1 where run_id = 2 and op = 'get' and phase = 'mixed'", "run 2: table summaries does not match the samples: mixed, get", ""},
		{"update runs set state = 'running' where id = 2", "run 2: the run is marked as running, but has an end time, checksum or summaries", ""},
		{"update runs set pruned_at = ended_at where id = 2", "run 2: the run is marked as pruned, but still has samples", ""},
		{"update runs set started_at = 'yesterday' where id = 2", `run 2: read the run's row: column started_at: parsing time "yesterday" as "2006-01-02T15:04:05.000Z": cannot parse "yesterday" as "2006"`, ""},
		{"drop index runs_running; create index runs_running on runs (state)", fmt.Sprintf("index runs_running differs from its definition in schema %d", Schema), ""},
		{"delete from goose_db_version where version_id = 3", fmt.Sprintf("the archive has schema %d, but %d migrations are recorded as applied", Schema, Schema-1), ""},
	} {
		restore()
		if _, err := db.Exec(unruly + "update runs set seal = null;" + c.change); err != nil {
			t.Fatal(err)
		}
		v := verification(t, copied)
		var problems []string
		for _, p := range v.Problems {
			problems = append(problems, p.String())
		}
		if c.problem == "" && len(problems) > 0 || c.problem != "" && !slices.Contains(problems, c.problem) || c.note != "" && !slices.Contains(v.Notes, c.note) {
			t.Errorf("%s: %q, %q", c.change, problems, v.Notes)
		}
	}
}
