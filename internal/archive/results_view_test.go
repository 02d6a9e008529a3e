package archive

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func mustExec(t *testing.T, a *Archive, statement string, args ...any) {
	t.Helper()
	if _, err := a.writer.ExecContext(t.Context(), statement, args...); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

func setupWith(t *testing.T, d *dimension.Dimension, value string) string {
	var setup driver.Setup
	dimension.FieldsOf[driver.Setup]().SetList(&setup, d, strings.Split(value, ","))
	document, err := json.Marshal(setup)
	if err != nil {
		t.Fatal(err)
	}
	return string(document)
}

// variedArchive has two repeats of each configuration, which differs from the first in one setting.
// The repeats of the configuration c are the runs c and c+1. They have 1000c ± 100 creates per second,
// and a p99 of c ± 0.1 ms.
func variedArchive(t *testing.T) (a *Archive, configurations int64) {
	changes := []string{
		"seed = 1",
		"store = 'other'",
		"store_version = '2'",
		"plugin_sha256 = 'rebuilt'",
		"nodes = 1",
		"threads = 16",
		"generators = 2",
		"environment = 100",
		"workload_sha256 = 'edited'",
		`params = '{"size":"200"}'`,
		`labels = '{"branch":"fix"}'`,
		`guarantees = '{"durability":"memory"}'`,
		`origin = '{"kind":"external"}'`,
		"setup = json_set(setup, '$.options.sync', 'false')",
		"setup = json_set(setup, '$.env.GOGC', '400')",
		`setup = '{"external":true,"endpoints":["a:1"]}'`,
		`setup = '{"external":true,"endpoints":["b:1"]}'`,
	}
	for _, d := range dimension.All {
		for _, spellings := range d.Examples {
			changes = append(changes, fmt.Sprintf("setup = '%s'", setupWith(t, d, spellings[0])))
		}
	}
	a = open(t)
	for i, change := range changes {
		for _, offset := range []int{-100, 100} {
			run, _ := finished(t, a, 1, 1, 20)
			mustExec(t, a, `
				insert or ignore into workloads values ('edited', 'create-set-delete', 2, '{}', '');
				insert or ignore into environments select 100, 'other cpu', cores, memory_bytes, kernel, os, filesystem, fsync_ns,
					virtualization, clock_source, cpu_limit, memory_limit_bytes from environments limit 1`)
			mustExec(t, a, "update runs set "+change+" where id = ?", run)
			mustExec(t, a, "delete from summaries where not warmup and (phase, op) != ('create', 'create')")
			rate := 1000*(2*i+1) + offset
			mustExec(t, a, "update summaries set throughput = ?1, throughput_per_thread = ?1, p99_ns = 1000 * ?1 where run_id = ?2", rate, run)
			mustExec(t, a, "insert into faults (run_id, fault, phase, action, target, nodes, injected_ns, outage_ns) values (?, 0, 'create', 'kill', 'leader', '[]', 1, 1000 * ?)", run, rate)
			mustExec(t, a, "delete from node_seconds where run_id = ?", run)
			mustExec(t, a, `insert into node_seconds (run_id, node, second, cpu_seconds, rss_bytes, read_bytes)
				select ?1, 'node-1', 0, sum(ops) * ?2 / 1e6, ?2 << 20, 0 from summaries where run_id = ?1`, run, rate)
		}
	}
	return a, int64(len(changes))
}

func TestResultsViewKeepsConfigurationsApart(t *testing.T) {
	testenv.Slow(t)
	a, configurations := variedArchive(t)
	for _, d := range dimension.All {
		for _, spellings := range d.Examples {
			value := spellings[0]
			column := "setup ->> '$." + d.Field() + "'"
			if hasResultsColumn(d) {
				column = "results." + quoteName(d.Field())
			}
			query := fmt.Sprintf(`select count(*) from results join runs on id = run_id
				where setup = ? and cast(%s as text) = ? and (instr(conditions, ?) > 0) = ?`, column)
			if n := one[int64](t, a, query, setupWith(t, d, value), value, d.Key+":"+value, value != d.Default); n != 2 {
				t.Errorf("%d results have %s %s, want 2", n, d.Key, value)
			}
		}
	}

	// Each documented query of the view has one of these columns, whose value follows from the configuration c.
	expectations := map[string]string{
		"per_second":      "1000 * c",
		"per_thread":      "1000 * c",
		"p99_ms":          "c",
		"p99_of_a_run_ms": "c",
		"outage_ms":       "c",
		"cpu_us":          "1000 * c",
		"peak_mib":        "1000 * c + 100",
	}
	queries := regexp.MustCompile("(?s)```sql\n(.*?)```|benchctl sql \"(.*?)\"")
	mixing := regexp.MustCompile(`(?s)join summaries.*group by`)
	for _, name := range []string{"guides/queries.md", "reference/archive.md"} {
		checked := 0
		for _, match := range queries.FindAllStringSubmatch(page(t, name), -1) {
			query := match[1] + match[2]
			if mixing.MatchString(query) {
				t.Errorf("%s aggregates summaries without the view:\n%s", name, query)
			}
			if !strings.Contains(query, "from results") {
				continue
			}
			checked++
			query = strings.Replace(query, "workload = 'put-then-get'", "true", 1) // the fixture has its own workloads
			query = strings.Replace(query, "op = 'put'", "op = 'create'", 1)
			var right []string
			for column, want := range expectations {
				if strings.Contains(query, " as "+column) {
					right = append(right, column+" = "+want)
				}
			}
			key := "configuration"
			if strings.Contains(query, "by series") {
				key = "cast(series as integer)"
			}
			got := one[string](t, a, fmt.Sprintf("select sum(%s) || ' of ' || count(*) from (select *, %s as c from (%s))", strings.Join(right, " and "), key, query))
			if got != fmt.Sprint(configurations, " of ", configurations) {
				t.Errorf("%s: %s rows are right, want %d:\n%s", name, got, configurations, query)
			}
		}
		if checked == 0 {
			t.Errorf("%s has no query of the view", name)
		}
	}
}

func TestResultsViewInPlainSQLite(t *testing.T) {
	program := testenv.NeedProgram(t, testenv.SQLite, "sqlite3")
	a, _ := variedArchive(t)
	mustExec(t, a, "update runs set experiment = 1, position = id")
	const query = "select group_concat(series || ' ' || conditions || ' ' || p99_ns || ' ' || invalid || ' ' || variant) from (select * from results order by run_id)"
	got, err := exec.CommandContext(t.Context(), program, "-readonly", a.Path(), query).CombinedOutput()
	if want := one[string](t, a, query) + "\n"; err != nil || string(got) != want {
		t.Errorf("sqlite3: %v\n%swant:\n%s", err, got, want)
	}
}

func TestResultsViewHasOnlyTheRunsThatCount(t *testing.T) {
	a := open(t)
	for range 5 {
		finished(t, a, 1, 1, 20)
	}
	mustExec(t, a, `
		update runs set state = 'failed' where id = 1;
		update runs set lost_nodes = 1 where id = 2;
		update runs set experiment = 3 where id = 4; -- a second attempt at run 3
		update runs set warning_details = '[{"severity":"invalid","phase":"mixed"}]' where id = 5`)
	got := one[string](t, a, "select group_concat(run_id || ' ' || series || ' ' || invalid, ', ' order by run_id, phase) from results where op = 'get'")
	if want := "4 4/create/get 0, 4 4/mixed/get 0, 5 4/create/get 0, 5 4/mixed/get 1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestResultsViewIsRenewedButAUsersObjectStays(t *testing.T) {
	for statement, want := range map[string]int64{
		"select 1": 0,
		createView + resultsHeader + "select 1 as outdated": 0,
		"create table Results as select 1 as mine":          1,
		"create view results as select 1 as mine":           1,
	} {
		a := open(t)
		mustExec(t, a, "drop view results; "+statement)
		closeNow(t, a)
		read := one[int64](t, openReadOnly(t, a.Path()), "select count(*) from results")
		stored := one[int64](t, openAt(t, a.Path()), "select count(*) from main.results")
		if read != want || stored != want {
			t.Errorf("after %q: a reader sees %d rows and a writer stores %d, want %d", statement, read, stored, want)
		}
	}
}

func TestVariantsMaskTheSecretsOfOldReleases(t *testing.T) {
	a := open(t)
	for _, password := range []string{"hunter2-one", "hunter2-two"} {
		run, _ := finished(t, a, 1, 1, 20)
		mustExec(t, a, "update runs set experiment = 1, position = id, setup = json_set(setup, '$.options.password', ?) where id = ?", password, run)
	}
	variants, err := a.Variants(t.Context())
	if err != nil || len(variants) != 2 || strings.Contains(fmt.Sprint(variants), "hunter2") {
		t.Error(variants, err)
	}
}
