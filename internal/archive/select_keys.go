package archive

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// keyColumns maps selection keys to SQL expressions. Keys for a single column of the runs
// table are defined in runColumns. Keys for parameters, options, variables and labels are
// defined in keyDocuments.
var keyColumns = withRunKeys(withDimensions(map[string]string{
	"durability": `case when ` + warned(warning.DurabilityContradicted) + ` or instr(r.guarantees, '` + unchecked + `') ` +
		`and r.guarantees ->> '$.durability' = 'fsync' then 'not-known'
		else coalesce(r.guarantees ->> '$.durability', 'not-known') end`,
	"held-by": `case when ` + warned(warning.ReplicationContradicted) + ` then 'not-known'
		else coalesce(r.guarantees ->> '$.held_by', iif(r.guarantees ->> '$.durability' is null, 'not-known', 'majority')) end`,
	"hosts": "(select group_concat(value, ',') from json_each(r.setup, '$.hosts'))",
	"endpoints": "(select group_concat(value, ',') from (select value from json_each(r.setup, '$.endpoints') " +
		"where r.setup ->> '$.external' order by value))",
	"paired":     "iif(r.setup ->> '$.paired', 'true', 'false')",
	"profile":    "coalesce((select group_concat(value, '+') from json_each(r.setup, '$.profile')), 'none')",
	"without":    "(select group_concat(value, '+') from json_each(r.setup, '$.without'))",
	"promised":   "coalesce(nullif(r.guarantees ->> '$.reads', ''), r.setup ->> '$.reads')",
	"machine":    controllerNumber, // see withTestbeds
	"controller": controllerNumber,
	"filesystem": "case when r.fsync_ns > 0 or r.origin is not null " +
		"then (select nullif(e.filesystem, '') from environments e where e.id = r.environment) end",
	"mount":              "(r.guarantees ->> '$.data_mount') || coalesce('+' || (r.guarantees ->> '$.log_mount'), '')",
	dimension.SharingKey: "coalesce(nullif(" + givenConnections + ", ''), '" + dimension.NoSharing + "')",
	"phase":              orSkipped("phase", "phase"),
	"op":                 orSkipped("op", "ops[0]"),
	"group":              "g.client_group",
	"invalid":            cleanups(nil).invalidKey(),
	"invalid-run":        cleanups(nil).invalidRunKey(),
	"fault": `(select group_concat(kind, ' ') from
		(select distinct coalesce(action || ':' || target, action) as kind from faults where run_id = r.id order by kind))`,

	"stored-phase": "s.phase", // unlike "phase", it is never renamed
}))

// keysWithCleanups has the expressions that replace those of keyColumns, once the cleanups have been read.
var keysWithCleanups = map[string]func(cleanups) string{"invalid": cleanups.invalidKey, "invalid-run": cleanups.invalidRunKey}

const givenConnections = "r.setup ->> '$.options." + driver.OptionConnections + "'"

// controllerNumber is the SQL expression for the number of the machine that ran benchctl.
const controllerNumber = `(select min(same.id) from environments e join environments same
	using (cpu, cores, memory_bytes, kernel, os, virtualization, clock_source, cpu_limit, memory_limit_bytes) where e.id = r.environment)`

// withDimensions adds the expressions that read each dimension from a run's setup.
func withDimensions(columns map[string]string) map[string]string {
	for _, d := range dimension.All {
		path := "'$." + d.Field() + "'"
		columns[d.Key] = "r.setup ->> " + path
		if d.Implied {
			columns[d.Key] = "coalesce(" + columns[d.Key] + ", '" + d.Default + "')"
		}
		if d.Arity == dimension.Joined {
			columns[d.Key] = "(select group_concat(value, ',') from json_each(r.setup, " + path + "))"
		}
	}
	return columns
}

// warned returns the SQL condition that a run has a warning of a kind.
func warned(k *warning.Kind) string {
	return "exists (select 1 from json_each(r.warning_details) where value ->> '$.code' = '" + k.Code + "')"
}

// unchecked is a note that older releases added to the guarantees of an external cluster.
// The note means that the durability came from the setup's options. core/driver interprets
// the note in the same way.
const unchecked = "whether the servers sync their logs is as they were started, not checked"

// keyDocuments maps each key prefix to the JSON column and path that hold its values.
var keyDocuments = map[string]struct{ column, path string }{
	"param":  {"r.params", "$."},
	"option": {"r.setup", "$.options."},
	"env":    {"r.setup", "$.env."},
	"label":  {"r.labels", "$."},
}

// keyColumn returns the SQL expression for a key, and the JSON path argument if the
// expression needs one.
func keyColumn(key string) (expression string, path []any, err error) {
	if column, ok := keyColumns[key]; ok {
		return column, nil, nil
	}
	prefix, name, _ := strings.Cut(strings.TrimPrefix(key, storeoption.StoredPrefix), ".")
	document, ok := keyDocuments[prefix]
	if !ok {
		return "", nil, fmt.Errorf("the archive has no key %q", key)
	}
	return document.column + " ->> ?", []any{document.path + `"` + name + `"`}, nil
}
