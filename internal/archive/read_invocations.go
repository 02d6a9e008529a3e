package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// Invocations returns how each experiment was requested, the oldest first.
func (a *Archive) Invocations(ctx context.Context) ([]record.Invocation, error) {
	const doing = "read the commands of experiments"
	// The text searches spare SQLite from parsing most plans.
	rows, err := a.reader.QueryContext(ctx, `select id, command,
		coalesce(case when instr(command, ' suite ') and json_valid(plan) then plan ->> '$.suite.ref' end, ''),
		case
			when not (instr(command, ?) or instr(plan, 'hardware')) then ''
			when instr(plan, '"disk":"') then 'disk'
			when instr(plan, '"fsync":"') then 'fsync'
			else '' end,
		case when instr(command, ' suite ') and json_valid(plan) then plan ->> '$.suite.continues' is not null else 0 end
		from experiments order by created_at, id`, nextcommand.HardwareFlag)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	all, err := collect(rows, func(v *record.Invocation) error {
		var command string
		err := readRow(rows, &v.Experiment, &command, &v.Suite, &v.Hardware, &v.Continues)
		v.Command = nextcommand.Fingerprint(command)
		v.WithoutOptions = nextcommand.FingerprintWithoutOptions(command)
		return err
	})
	return all, explain(a.path, doing, err)
}
