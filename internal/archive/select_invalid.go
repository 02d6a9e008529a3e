package archive

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/model/warning"
)

// This file has the SQL conditions for invalid results, which mirror [warning.Invalidates] and [warning.MostlyFailed].
// They call the run r, its summary s, and the summary of a client group g. They spare the cleanups c.

const joinGroups = "left join group_summaries g on (g.run_id, g.phase, g.op) = (s.run_id, s.phase, s.op)"

// unconfirmedByText is about a run whose warnings have no codes: see [warning.RegradeRun].
const unconfirmedByText = "instr(r.warnings, '" + warning.UnconfirmedText + "') > 0"

// anyInvalidWarning is about a run. It searches the text first, which is faster than parsing it.
func (c cleanups) anyInvalidWarning() string {
	var mentions strings.Builder
	mentions.WriteString(`instr(r.warning_details, '"severity":"invalid"')`)
	for _, code := range warning.Regraded {
		mentions.WriteString(" or instr(r.warning_details, '" + code + "')")
	}
	return unconfirmedByText + " or iif(" + mentions.String() + ", exists (select 1 from json_each(r.warning_details) where " + c.invalidWarning() + "), 0)"
}

// invalidWarning is about an element of r.warning_details.
func (c cleanups) invalidWarning() string {
	return "(value ->> '$.severity' = 'invalid' or value ->> '$.code' in ('" + strings.Join(warning.Regraded, "', '") + "'))" +
		c.unless("r.id", "value ->> '$.phase'", "''", "value ->> '$.ops[0]'")
}

func (c cleanups) invalidPhase() string {
	return "(" + unconfirmedByText + ` or exists (select 1 from json_each(r.warning_details)
               where ` + c.invalidWarning() + ` and (value ->> '$.phase' = s.phase or value ->> '$.scope' = 'node'
                   or coalesce(value ->> '$.phase', '') not in (select phase from summaries where run_id = r.id and warmup = 0))))`
}

func (c cleanups) invalidResult() string {
	return "(" + c.invalidPhase() + "\n           or iif(g.run_id is null, " + c.mostlyFailed("s", "''") +
		",\n           " + c.mostlyFailed("g", "g.client_group") + "))"
}

// invalidKey is the value of the selection key `invalid`. A run is selected if any of its summaries is.
// A warm-up therefore takes a value that one of the run's results has.
func (c cleanups) invalidKey() string {
	anyResult := "(" + c.invalidPhase() + " or exists (select 1 from summaries s " + joinGroups +
		" where s.run_id = r.id and s.warmup = 0 and " + c.invalidResult() + "))"
	return "iif(iif(s.warmup, " + anyResult + ", " + c.invalidResult() + "), 'true', 'false')"
}

// invalidRunKey is the value of the selection key `invalid-run`: whether a list shows the run as invalid.
func (c cleanups) invalidRunKey() string {
	mostlyFailed := "exists (select 1 from summaries where run_id = r.id and warmup = 0 and " + c.anyGroupMostlyFailed() + ")"
	return "iif(r.state = 'complete' and (" + c.anyInvalidWarning() + " or " + mostlyFailed + "), 'true', 'false')"
}

// anyGroupMostlyFailed is about a row of the table summaries, under that name.
func (c cleanups) anyGroupMostlyFailed() string {
	return "iif(errors = 0, 0, " + c.mostlyFailed("summaries", "''") + ` or exists (select 1 from group_summaries g
		where (g.run_id, g.phase, g.op) = (summaries.run_id, summaries.phase, summaries.op) and ` + c.mostlyFailed("g", "g.client_group") + "))"
}

// mostlyFailed returns the condition for a measured row of summaries or group_summaries.
func (c cleanups) mostlyFailed(row, group string) string {
	return fmt.Sprintf(`iif(%[1]s.errors > 0 and %[1]s.errors >= %[2]g * (%[1]s.ops + %[1]s.errors)%[3]s, not exists (select 1 from faults f
               where (f.run_id, f.phase) = (%[1]s.run_id, %[1]s.phase) and (%[1]s.ops > 0 or f.first_ack_ns is not null)
                 and (f.ends_phase or exists (select 1 from phase_values v where (v.run_id, v.phase) = (f.run_id, f.phase) and %[4]s))), 0)`,
		row, warning.OperationsFailed.Grade.Invalid, c.unless(row+".run_id", row+".phase", group, row+".op"), isProbeValue)
}
