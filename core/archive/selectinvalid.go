package archive

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/values/warning"
)

// This file has the SQL conditions for invalid results, which mirror [warning.Invalidates] and [warning.MostlyFailed].
// They call the run r, its summary s, and the summary of a client group g.

const (
	joinGroups = "left join group_summaries g on (g.run_id, g.phase, g.op) = (s.run_id, s.phase, s.op)"

	invalidPhase = `exists (select 1 from json_each(r.warning_details)
               where value ->> '$.severity' = 'invalid' and (value ->> '$.phase' = s.phase or value ->> '$.scope' = 'node'
                   or coalesce(value ->> '$.phase', '') not in (select phase from summaries where run_id = r.id and warmup = 0)))`
)

var (
	invalidResult = "(" + invalidPhase + "\n           or iif(g.run_id is null, " + mostlyFailed("s") + ",\n           " + mostlyFailed("g") + "))"

	// A run is selected if any of its summaries is. A warm-up therefore takes a value that one of the run's results has.
	hasInvalidResult = "(" + invalidPhase + " or exists (select 1 from summaries s " + joinGroups +
		" where s.run_id = r.id and s.warmup = 0 and " + invalidResult + "))"

	// anyGroupMostlyFailed is about a row of the table summaries, under that name.
	anyGroupMostlyFailed = "iif(errors = 0, 0, " + mostlyFailed("summaries") + ` or exists (select 1 from group_summaries g
		where (g.run_id, g.phase, g.op) = (summaries.run_id, summaries.phase, summaries.op) and ` + mostlyFailed("g") + "))"
)

// mostlyFailed returns the condition for a measured row of summaries or group_summaries.
func mostlyFailed(row string) string {
	return fmt.Sprintf(`iif(%[1]s.errors > 0 and %[1]s.errors >= %[2]g * (%[1]s.ops + %[1]s.errors), not exists (select 1 from faults f
               where (f.run_id, f.phase) = (%[1]s.run_id, %[1]s.phase) and f.ends_phase and (%[1]s.ops > 0 or f.first_ack_ns is not null)), 0)`,
		row, warning.OperationsFailed.Grade.Invalid)
}
