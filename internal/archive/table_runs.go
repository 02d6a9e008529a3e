package archive

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// archivedRun is a run plus the columns that are internal to the archive.
type archivedRun struct {
	record.Run
	owner string // JSON identity of the process that writes the run
	seal  string // checksums of the run's rows, set when it ends
}

// runColumn describes one column of the runs table. A new column needs a migration, a
// field of record.Run and an entry in runColumns.
type runColumn struct {
	name     string
	field    func(*archivedRun) any // see column.field
	compared bool                   // comparisons read this column

	key      string // the selection key for this column, if any
	keyValue string // the key's SQL expression on the table r; defaults to the column

	schema int64  // the version that added the column; 0 if it has always existed
	before string // the column's SQL expression in an older archive; defaults to null
}

var runColumns = []runColumn{
	{name: "id", compared: true, key: "run", field: func(r *archivedRun) any { return optional[int64]{at: &r.ID} }},
	{name: "uid", compared: true, schema: 4,
		before: uidOf("b", "started_at", "coalesce(zero_unix_ns, (owner ->> 'started') * 4194304 + (owner ->> 'pid'), seed)"),
		field:  func(r *archivedRun) any { return optional[string]{at: &r.UID} }},
	{name: "experiment", compared: true, key: "experiment", field: func(r *archivedRun) any { return &r.Experiment }},
	{name: "position", compared: true, schema: 2, field: func(r *archivedRun) any { return optional[int]{&r.Position, -1} }},
	{name: "state", compared: true, key: "state", field: func(r *archivedRun) any { return &r.State }},
	{name: "error", field: func(r *archivedRun) any { return optional[string]{at: &r.Error} }},
	{name: "started_at", compared: true, key: "started", field: func(r *archivedRun) any { return moment{&r.StartedAt} }},
	{name: "ended_at", compared: true, field: func(r *archivedRun) any { return moment{&r.EndedAt} }},
	{name: "zero_unix_ns", field: func(r *archivedRun) any { return nanoseconds{&r.Zero} }},
	{name: "store", compared: true, key: "store", field: func(r *archivedRun) any { return &r.Store }},
	{name: "store_version", compared: true, key: "store-version", field: func(r *archivedRun) any { return &r.StoreVersion }},
	{name: "plugin_version", compared: true, key: "plugin-version",
		field: func(r *archivedRun) any { return &r.PluginVersion }},
	{name: "plugin_sha256", compared: true, key: "plugin", keyValue: "substr(r.plugin_sha256, 1, 12)",
		field: func(r *archivedRun) any { return &r.PluginSHA256 }},
	{name: "nodes", compared: true, key: "nodes", keyValue: "nullif(r.nodes, 0)",
		field: func(r *archivedRun) any { return &r.Nodes }},
	{name: "threads", compared: true, key: "threads", keyValue: knownThreads, field: func(r *archivedRun) any { return &r.Threads }},
	{name: "generators", compared: true, key: "generators", keyValue: "coalesce(r.generators, 1)", schema: 9,
		field: func(r *archivedRun) any { return optional[int]{at: &r.Generators} }},
	{name: "watchers", compared: true, schema: 3, before: "0", field: func(r *archivedRun) any { return &r.Watchers }},
	{name: "setup", compared: true, field: func(r *archivedRun) any { return documentIn(&r.Setup) }},
	{name: "guarantees", compared: true, field: func(r *archivedRun) any { return documentIn(&r.Guarantees) }},
	{name: "capabilities", compared: true, schema: 13, field: func(r *archivedRun) any { return sharedIn(&r.Capabilities) }},
	{name: "workload", compared: true, key: "workload", field: func(r *archivedRun) any { return &r.Workload }},
	{name: "workload_version", compared: true, key: "workload-version",
		field: func(r *archivedRun) any { return &r.WorkloadVersion }},
	{name: "workload_sha256", compared: true, field: func(r *archivedRun) any { return &r.WorkloadSHA256 }},
	{name: "params", compared: true, field: func(r *archivedRun) any { return encodedIn(&r.Params, map[string]string{}) }},
	{name: "repeat", compared: true, field: func(r *archivedRun) any { return &r.Repeat }},
	{name: "seed", field: func(r *archivedRun) any { return unsigned{&r.Seed} }},
	{name: "environment", compared: true, field: func(r *archivedRun) any { return &r.Environment }},
	{name: "fsync_ns", compared: true, schema: 5, before: "(select e.fsync_ns from main.environments e where e.id = environment)",
		field: func(r *archivedRun) any { return optional[time.Duration]{at: &r.Fsync} }},
	{name: "lost_nodes", compared: true, key: "lost", schema: 5,
		before: "(select count(distinct node) from main.events where run_id = runs.id and kind = 'node-exited' and at_ns >= 0)",
		field:  func(r *archivedRun) any { return &r.LostNodes }},
	{name: "labels", compared: true, field: func(r *archivedRun) any { return encodedIn(&r.Labels, map[string]string{}) }},
	{name: "warnings", compared: true, field: func(r *archivedRun) any { return encodedIn(&r.Warnings, []string{}) }},
	{name: "warning_details", compared: true, schema: 11, field: func(r *archivedRun) any { return sharedIn(&r.WarningDetails) }},
	{name: "client_cpu_seconds", schema: 4, field: func(r *archivedRun) any {
		return within[record.Client, float64]{&r.Client, func(c *record.Client) *float64 { return &c.CPUSeconds }}
	}},
	{name: "client_stalls", schema: 4, field: func(r *archivedRun) any {
		return within[record.Client, int64]{&r.Client, func(c *record.Client) *int64 { return &c.Stalls }}
	}},
	{name: "client_stalled_ns", schema: 4, field: func(r *archivedRun) any {
		return within[record.Client, time.Duration]{&r.Client, func(c *record.Client) *time.Duration { return &c.Stalled }}
	}},
	{name: "client_spilled_bytes", schema: 4, field: func(r *archivedRun) any {
		return within[record.Client, int64]{&r.Client, func(c *record.Client) *int64 { return &c.SpilledBytes }}
	}},
	{name: "client_hop_ns", compared: true, schema: 6, field: func(r *archivedRun) any {
		return within[record.Client, time.Duration]{&r.Client, func(c *record.Client) *time.Duration { return &c.Hop }}
	}},
	{name: "seal", schema: 7, field: func(r *archivedRun) any { return optional[string]{at: &r.seal} }},
	{name: "origin", compared: true, key: "origin", keyValue: "coalesce(r.origin ->> '$.kind', 'measured')", schema: 7,
		field: func(r *archivedRun) any { return encodedIf[*record.Origin]{&r.Origin} }},
	{name: "pruned_at", schema: 7, field: func(r *archivedRun) any { return moment{&r.PrunedAt} }},
	{name: "owner", field: func(r *archivedRun) any { return &r.owner }},
}

var (
	runTable      = runTableOf(func(runColumn) bool { return true })
	comparedTable = runTableOf(func(c runColumn) bool { return c.compared })
)

func runTableOf(keep func(runColumn) bool) table[archivedRun] {
	t := table[archivedRun]{name: "runs"}
	for _, c := range runColumns {
		if keep(c) {
			t.columns = append(t.columns, column[archivedRun]{c.name, c.field})
		}
	}
	return t
}

// withRunKeys adds the selection keys of runColumns to a map of SQL expressions.
func withRunKeys(keys map[string]string) map[string]string {
	for _, c := range runColumns {
		if c.key != "" {
			keys[c.key] = cmp.Or(c.keyValue, "r."+c.name)
		}
	}
	return keys
}

// withRunColumns adds the columns that the runs table gained in each schema version, and
// sorts the result by version.
func withRunColumns(all []addition) []addition {
	added := map[int64][]string{}
	for _, c := range runColumns {
		if c.schema > 0 {
			added[c.schema] = append(added[c.schema], cmp.Or(c.before, "null")+" as "+c.name)
		}
	}
	for schema, columns := range added {
		all = append(all, addition{schema: schema, columns: map[string][]string{"runs": columns}})
	}
	slices.SortStableFunc(all, func(a, b addition) int { return cmp.Compare(a.schema, b.schema) })
	return all
}
