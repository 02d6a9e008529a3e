package archive

import (
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// withUserObjects returns an old archive in which a user has executed statements.
func withUserObjects(t *testing.T, version int64, statements string) string {
	t.Helper()
	path := ofSchema(t, version)
	db := plainly(t, path)
	defer db.Close()
	if _, err := db.Exec(statements); err != nil {
		t.Fatal(err)
	}
	return path
}

// plainResult returns the result of a query as another SQLite client sees it.
func plainResult(t *testing.T, path, query string) []string {
	t.Helper()
	db := plainly(t, path)
	defer db.Close()
	rows, err := db.Query(query)
	return resultOf(t, rows, err)
}

func TestUpgradeKeepsIndexesAndTriggers(t *testing.T) {
	for _, version := range []int64{1, 3, 4, 9} {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			path := withUserObjects(t, version, `
				create table my_log (what);
				create index "my ""runs""" on runs (store, threads) where state = 'complete';
				create index my_environments on environments (cpu);
				create index my_experiments on experiments (seed);
				create index my_workloads on workloads (version);
				create index my_node_seconds on node_seconds (node);
				create index my_events on events (kind);
				create trigger my_insert after insert on runs begin insert into my_log values (new.id); end;
				create trigger my_update after update on summaries begin insert into my_log values ('update'); end;
				create view my_view as select id, median(threads) from runs;
				create view my_broken as select * from gone`)
			const objects = "select type, name, tbl_name, sql from sqlite_schema where name like 'my%' order by name"
			before := plainResult(t, path, objects)
			if _, err := prepare(t.Context(), path); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(before, plainResult(t, path, objects)); diff != "" {
				t.Error(diff)
			}
			a := openAt(t, path)
			if n := one[int64](t, a, "select count(*) from my_log"); n != 0 {
				t.Errorf("the upgrade fired triggers %d times", n)
			}
			if version == 3 { // in later fixtures, a different workload has the name that [finished] uses
				run, _ := finished(t, a, 1, 1, 10)
				if logged := one[int64](t, a, "select what from my_log"); logged != run {
					t.Errorf("the trigger logged run %d, want %d", logged, run)
				}
			}
		})
	}
}

func TestUpgradeKeepsViewsAndTriggersWorking(t *testing.T) {
	views := map[string]string{
		"seconds":    "select seconds from summaries join node_seconds using (run_id)",
		"own column": "select origin from notes join runs on runs.id = run",
		"nested":     "select fsync_ns from all_runs join environments e on e.id = environment",
	}
	maps.Copy(views, schema3Queries)
	statements := `
		create table notes (run, origin);
		insert into notes values (1, 'mine');
		create view all_runs as select * from runs;
		create table fsyncs (ns);
		create trigger log_fsync after insert on notes begin
			insert into fsyncs select fsync_ns` + runsAndEnvironments + ` where runs.id = new.run;
		end;`
	for name, query := range views {
		statements += "create view " + quoteName(name) + " as " + query + ";"
	}
	statements += "create trigger through_view instead of insert on documented begin insert into notes values (new.id, null); end"
	old, upgraded := withUserObjects(t, 3, statements), withUserObjects(t, 3, statements)
	if _, err := prepare(t.Context(), upgraded); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{old, upgraded} {
		db := plainly(t, path)
		if _, err := db.Exec("insert into documented (id) values (2)"); err != nil {
			t.Error(err)
		}
		db.Close()
	}
	views["fsyncs"] = "" // filled by the triggers
	for name := range views {
		query := "select * from " + quoteName(name)
		if diff := cmp.Diff(plainResult(t, old, query), plainResult(t, upgraded, query)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestUpgradeThatWouldBreakAUserObjectIsRolledBack(t *testing.T) {
	for want, statements := range map[string]string{
		`view "both"`: "create table copy as select * from runs; create view both as select * from runs union select * from copy",
		`trigger "backup"`: `create table copy as select * from runs;
			create trigger backup after insert on runs begin insert into copy select * from runs where id = new.id; end`,
		`index "runs_uid"`:         "create index runs_uid on runs (store)",
		`table "leads_experiment"`: "create table leads_experiment (x)",
		`column "note"`:            "alter table runs add column note text",
	} {
		t.Run(want, func(t *testing.T) {
			path := withUserObjects(t, 3, statements)
			before := files(t, path)
			_, err := Open(t.Context(), path)
			if !errors.Is(err, ErrArchive) || !strings.Contains(err.Error(), "was not upgraded: your "+want) {
				t.Error(err)
			}
			if diff := cmp.Diff(before, files(t, path)); diff != "" {
				t.Error("the archive changed:", diff)
			}
		})
	}
}

// rigs has a column that the view results gained after schema 18.
const rigs = "create table rigs (machine integer, controller text); insert into rigs values (1, 'raid');"

func TestANewColumnOfResultsKeepsViewsWorking(t *testing.T) {
	views := map[string]string{
		"ambiguous":                "select store, controller from results join rigs using (machine) order by 1",
		"qualified":                "select store, rigs.controller from results join rigs using (machine) order by 1",
		"inner column":             "select store from results where machine in (select machine from rigs where controller = 'raid') order by 1",
		"outer column":             "select controller from rigs where machine in (select machine from results)",
		"alias":                    "select store as controller from results order by controller",
		"subquery":                 "select * from (select store as controller from results) where controller = 'etcd'",
		"natural join":             "select store from results natural join (select 1 as machine) order by 1",
		"nested star":              "select controller from everything join rigs using (machine)",
		"star":                     "select * from results",
		"natural join on the name": "select store from results natural join rigs",
		"using":                    "select store from results join rigs using (machine) join rigs other using (controller)",
		"correlated":               "select machine from rigs where exists (select 1 from results where controller = 'raid')",
		"grouped alias":            "select op as Controller, count(*) from RESULTS group by controller",
		"string":                   `select store from results where "geometric" = 'geometric'`,
		"repeated name":            "select * from results join rigs using (machine)",
		"alias after a star":       "with x as (select r.*, op as controller from results as r) select x.controller from x",
		"union":                    "select * from results union select * from saved",
		"schema name":              `select main.results.store, controller from rigs, main."results"`,
		"names as strings":         "select r.store, controller from ('results' 'r' join rigs using (machine))",
		"headings":                 "select controller, (select count(*) from results), case when exists (select * from results) then 1 end from rigs",
		"own results":              "with results as (select op as controller from main.results group by controller) select controller from results",
		"inner results":            "select controller from (with results as (select 7 as controller) select * from results), results",
		"column named results":     "select controller, results from (select count(*) as results from results), rigs",
	}
	statements := rigs + `create view early as select * from everything join rigs using (machine);
		create view everything as select * from results;
		create view unaffected as select count(*) from results;
		create view waiting as select r.geometric from results r;
		create view foreign_function as select unknown(controller) from results, (select * from rigs);
		create table saved as select * from results;
		create table results_before_controller (mine);
		create trigger note instead of insert on results begin insert into rigs values (2, new.store); end;`
	for name, query := range views {
		statements += "create view " + quoteName(name) + " as " + query + ";"
	}
	old := withUserObjects(t, 18, statements)
	upgraded := withUserObjects(t, 18, statements)
	closeNow(t, openAt(t, upgraded))
	views["early"] = "" // created before the view that it reads
	for name := range views {
		query := "select * from " + quoteName(name)
		if diff := cmp.Diff(plainResult(t, old, query), plainResult(t, upgraded, query)); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
	plainResult(t, upgraded, "select geometric from waiting")
	plainResult(t, upgraded, "select name from sqlite_schema where name = 'unaffected' and sql like '% from results'")
	plainResult(t, upgraded, "select name from sqlite_schema where type = 'trigger' and name = 'note'")
}

// The table runs gained the column origin after schema 3.
func TestUpgradeThatWouldChangeAViewIsRolledBack(t *testing.T) {
	for name, query := range map[string]string{
		"natural join":     "select store from runs natural join rigs",
		"using":            "select store from runs join rigs using (threads) join rigs other using (origin)",
		"outer column":     "select threads from rigs where exists (select 1 from runs where origin = 'raid')",
		"through a star":   "select threads from rigs where exists (select 1 from (select * from runs) where origin = 'raid')",
		"alias":            "select store as origin, count(*) from runs group by origin",
		"string":           `select store from runs where "origin" = 'origin'`,
		"repeated name":    "select * from runs join rigs using (threads)",
		"subquery":         "select origin from runs join (select * from rigs) using (threads)",
		"another function": "select unknown(origin) from runs join (select * from rigs) using (threads)",
		"union":            "select * from runs union select * from saved",
	} {
		t.Run(name, func(t *testing.T) {
			path := withUserObjects(t, 3, "create table rigs (threads, origin); create table saved as select * from runs; create view mine as "+query)
			const objects = "select name, sql from sqlite_schema"
			before := plainResult(t, path, objects)
			_, err := Open(t.Context(), path)
			if !errors.Is(err, ErrArchive) || !strings.Contains(err.Error(), `view "mine"`) {
				t.Error(err)
			}
			if diff := cmp.Diff(before, plainResult(t, path, objects)); diff != "" {
				t.Error("the archive changed:", diff)
			}
		})
	}
}

func TestRenewingResultsWithoutAMigrationKeepsViewsWorking(t *testing.T) {
	a := open(t)
	finished(t, a, 1, 1, 10)
	mustExec(t, a, "drop view results; "+createView+resultsHeader+"select 1 as machine;"+rigs+
		"create view mine as select distinct controller from results join rigs using (machine)")
	closeNow(t, a)
	if got := one[string](t, openAt(t, a.Path()), "select controller from mine"); got != "raid" {
		t.Errorf("the view has %q", got)
	}
}
