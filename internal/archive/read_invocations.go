package archive

import (
	"context"
	"encoding/json"
	"maps"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// Invocations returns how each experiment was requested, the oldest first. A rerun whose origin the archive lacks
// has itself as its origin.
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
		case when instr(command, ' suite ') and json_valid(plan) then plan ->> '$.suite.continues' is not null else 0 end,
		coalesce(case when instr(plan, '"fair_choice"') and json_valid(plan) then plan -> '$.fair_choice' end, ''),
		instr(plan, '"soft_budget":true') and not instr(command, ' suite '),
		case
			when not (instr(plan, '"rerun_of":{') and json_valid(plan)) then 0
			when plan ->> '$.rerun_of.uid' is null then coalesce(cast(plan ->> '$.rerun_of.experiment' as integer), 0)
			else coalesce((select origin.id from experiments as origin where origin.uid = experiments.plan ->> '$.rerun_of.uid'), id) end
		from experiments order by created_at, id`, nextcommand.HardwareFlag)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	all, err := collect(rows, func(i *record.Invocation) error {
		var command, choice string
		err := readRow(rows, &i.Experiment, &command, &i.Suite, &i.Hardware, &i.Continues, &choice, &i.RepeatsByDefault, &i.RerunOf)
		i.FairChoice = decodeFairChoice(choice)
		i.Command = nextcommand.Fingerprint(command)
		i.WithoutOptions = nextcommand.FingerprintWithoutOptions(command)
		return err
	})
	return all, explain(a.path, doing, err)
}

// decodeFairChoice returns nil for an absent or corrupt choice. `archive verify` reports a corrupt plan.
func decodeFairChoice(document string) map[string]string {
	var settings design.Settings
	if document == "" || json.Unmarshal([]byte(document), &settings) != nil {
		return nil
	}
	choice := map[string]string{}
	maps.Copy(choice, settings.Options)
	if settings.Reads != "" {
		choice[record.ReadsSetting] = string(settings.Reads)
	}
	return choice
}
