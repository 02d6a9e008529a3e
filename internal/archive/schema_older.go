package archive

import (
	"database/sql/driver"
	"fmt"
	"strings"

	"github.com/mattn/go-sqlite3"
)

// addition describes the changes in one schema version. It defines each new column as an
// expression that uses the older columns, and each new table by the columns of an empty
// stand-in.
type addition struct {
	schema  int64
	columns map[string][]string
	tables  map[string]string
}

// since lists the additions of every schema version. The additions to the runs table come
// from runColumns.
var since = withRunColumns([]addition{
	{2, map[string][]string{
		"experiments": {"null as owner"},
	}, nil},
	{3, map[string][]string{
		"summaries": {
			"mean_ns as service_mean_ns", "p50_ns as service_p50_ns", "p90_ns as service_p90_ns", "p95_ns as service_p95_ns",
			"p99_ns as service_p99_ns", "p999_ns as service_p999_ns", "max_ns as service_max_ns", "rowid",
		},
		"phases": {"0 as unstarted"},
	}, map[string]string{"verdicts": "run_id, phase, property, result, checked, detail, history"}},
	{4, map[string][]string{
		"experiments": {uidOf("a", "created_at",
			"coalesce((select zero_unix_ns from main.runs where experiment = experiments.id "+
				"and zero_unix_ns is not null order by id limit 1), seed)") + " as uid"},
		"node_seconds": {"1.0 as seconds"},
	}, nil},
	{5, map[string][]string{
		"environments": {"0.0 as cpu_limit", "0 as memory_limit_bytes"},
		"phases": {
			"null as offered_rate", "null as bound", "null as idle_ns",
			"null as foreign_cpu_seconds", "null as stolen_cpu_seconds", "null as throttled_ns", "null as pressure_ns",
		},
		"node_seconds": {"null as handed_bytes"},
	}, map[string]string{"failures": "run_id, phase, warmup, op, status, count, first_ns, error"}},
	{8, nil, map[string]string{"faults": `run_id, fault, phase, action, target, nodes, detail, injected_ns, lifted_ns, undone_ns,
		outage_ns, thread_outage_ns, outage_before_ns, first_ack_ns, recovered_ns, rate_before, ` +
		`lost_ops, failed, unknown, reads, sessions_lost, sessions_expired,
		p99_before_ns, p99_during_ns, p99_after_ns, watches_missed, watches_late, watch_delay_ns, watch_delay_before_ns,
		restart_ns, catch_up_ns, stall_ns, unended, unmeasured, ends_phase`}},
	{9, nil, map[string]string{
		"hosts":  "run_id, process, host, first_thread, threads, environment, round_trips_ns",
		"clocks": "run_id, process, at_ns, least_ns, most_ns, round_trip_ns",
	}},
	{10, map[string][]string{
		"phases":       {"null as hosts"},
		"hosts":        {"null as round_trips_ns"},
		"node_seconds": {"null as sent_bytes", "null as received_bytes"},
		"faults":       {"null as lifted_ns", "null as watches_missed", "null as watches_late", "null as watch_delay_ns", "null as watch_delay_before_ns"},
	}, nil},
	{12, nil, map[string]string{
		"client_groups":   groupTable.names(),
		"group_summaries": groupSummaryTable.names(),
	}},
	{13, nil, map[string]string{
		"server_metrics": serverMetricTable.names(),
		"server_seconds": serverSecondTable.names(),
		"server_phases":  serverPhaseTable.names(),
		"server_scrapes": serverScrapeTable.names(),
		"profiles":       profileTable.names(),
	}},
	{14, map[string][]string{
		"experiments": {"null as extension"},
	}, nil},
	{16, map[string][]string{
		"faults": {"null as restart_ns", "null as catch_up_ns", "null as stall_ns", "null as unended", "null as unmeasured", "null as ends_phase"},
	}, map[string]string{"phase_values": phaseValueTable.names()}},
	{17, nil, map[string]string{"acceptances": acceptanceTable.names()}},
	{19, nil, map[string]string{"evidence": evidenceTable.names()}},
	{21, map[string][]string{"sizings": asNull(sizingClientColumns)}, nil},
	{librariesSchema, map[string][]string{"sizings": asNull(sizingLibraryColumns)}, nil},
	{23, nil, map[string]string{removedTable.name: removedTable.names()}},
	{digestsSchema, nil, map[string]string{digestTable.name: digestTable.names()}},
	{25, nil, map[string]string{noteTable.name: noteTable.names()}},
})

// born maps a table to the schema version that created it. It lists only tables that
// gained columns in a later version.
var born = map[string]int64{"faults": 8, "hosts": 9, "sizings": derivedSchema}

// uidOf returns an SQL expression for the uid that migration 4 assigns to a row, so that
// the row has the same uid before and after the upgrade.
func uidOf(variant, began, told string) string {
	began = "cast(round(unixepoch(" + began + ", 'subsec') * 1000) as integer)"
	return "format('%08x-%04x-8%03x-" + variant + "%03x-%012x', " + began + " >> 16, " + began + " & 0xffff, id >> 12 & 0xfff, id & 0xfff, " +
		told + " & 0xffffffffffff)"
}

// showCurrent creates temporary views and tables that add the columns and tables missing
// from an older schema.
func showCurrent(c *sqlite3.SQLiteConn) error {
	version, err := versionOf(c)
	if err != nil || version == 0 {
		return err // the first query hits the same error and explains it
	}
	added := map[string][]string{}
	for _, a := range since {
		if a.schema <= version {
			continue
		}
		for table, columns := range a.columns {
			if born[table] <= version { // otherwise the table is absent, or is created with all its columns
				added[table] = append(added[table], columns...)
			}
		}
		for table, columns := range a.tables {
			_, err := c.Exec("create temp table "+table+" ("+columns+")", nil)
			if err != nil {
				return err
			}
		}
	}
	for table, columns := range added {
		view := fmt.Sprintf("create temp view %s as select *, %s from main.%s", table, strings.Join(columns, ", "), table)
		if _, err := c.Exec(view, nil); err != nil {
			return err
		}
	}
	return nil
}

// versionOf returns the schema version, or 0 if the database is not an archive.
func versionOf(c *sqlite3.SQLiteConn) (int64, error) {
	rows, err := c.Query("select max(version_id) from goose_db_version where is_applied", nil)
	if err != nil {
		return 0, nil
	}
	defer rows.Close()
	value := make([]driver.Value, 1)
	if err := rows.Next(value); err != nil {
		return 0, err
	}
	version, _ := value[0].(int64)
	return version, nil
}
