package archive

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// orSkipped is the SQL for a column of the summaries. The run of a row that an import skipped has no summary, so
// the value comes from a member of its only warning.
func orSkipped(column, member string) string {
	return "coalesce(s." + column + ", (select warning_details ->> '$[0]." + member + "' from runs " +
		"where id = r.id and state = 'failed' and origin is not null))"
}

// namesColumns is the SQL condition that the experiment e may be an import that read a setting from a named column.
const namesColumns = `(instr(e.command, '=param.') or instr(e.command, '=label.'))`

// unsetNames reports the parameters and labels that imports read from a column, that some of their runs lack, and that never
// have the value "none". Up to 0.12.0, that value was read as missing.
func (a *Archive) unsetNames(ctx context.Context, take func(kind, name string)) error {
	const query = `select distinct e.command, r.params, r.labels from experiments e join runs r on r.experiment = e.id
		where ` + namesColumns + ` and r.origin is not null and r.state = 'complete'`
	var command, params, labels string
	unset, hasNone := map[string]bool{}, map[string]bool{}
	err := eachRow(ctx, a.reader, query, nil, []any{&command, &params, &labels}, func() error {
		var r record.Run
		err := errors.Join(json.Unmarshal([]byte(params), &r.Params), json.Unmarshal([]byte(labels), &r.Labels))
		if err == nil { // a corrupt run is reported when it is read
			for _, key := range nextcommand.NamedSettings(command) {
				value := imported.NoneValue(&r, key)
				unset[key] = unset[key] || value == ""
				hasNone[key] = hasNone[key] || imported.IsNone(value)
			}
		}
		return nil
	})
	for name := range unset {
		if unset[name] && !hasNone[name] {
			take("unset", name)
		}
	}
	return err
}

// readNones returns the settings "none" that imports omitted.
func (a *Archive) readNones(ctx context.Context) (imported.OmittedNones, error) {
	const query = `with named as materialized (select id, command, created_at from experiments e where ` + namesColumns + `)
		select r.id, e.created_at, e.command, r.store, r.workload, r.environment, r.started_at, r.params, r.labels
		from named e cross join runs r on r.experiment = e.id
		where r.origin is not null and exists (select 1 from runs where experiment in (select id from named) and params || labels like '%"none"%')`
	var runs []imported.NoneRun
	var r record.Run
	var command string
	var isImported time.Time
	fields := []any{
		&r.ID, moment{&isImported}, &command, &r.Store, &r.Workload, &r.Environment, moment{&r.StartedAt},
		sharedIn(&r.Params), sharedIn(&r.Labels),
	}
	named := map[string][]string{}
	err := eachRow(ctx, a.reader, query, nil, fields, func() error {
		if _, known := named[command]; !known {
			named[command] = nextcommand.NamedSettings(command)
		}
		runs = append(runs, imported.NoneRunOf(&r, imported.NoneImport{Keys: named[command], At: isImported}))
		return nil
	})
	if err != nil {
		return nil, a.unlessCorrupt(err) // the intact runs stay readable, as they are stored
	}
	return imported.FindNones(runs), nil
}

// restoreNones gives imported runs the settings "none" that their imports omitted.
func (a *Archive) restoreNones(ctx context.Context, runs []record.Run) error {
	if !slices.ContainsFunc(runs, func(r record.Run) bool { return r.Origin != nil }) {
		return nil
	}
	omitted, err := a.readNones(ctx)
	omitted.Restore(runs)
	return err
}

// RestoredSettings returns the parameters and labels, such as param.KEY, whose empty values are read as "none".
func (a *Archive) RestoredSettings(ctx context.Context) (map[string]bool, error) {
	omitted, err := a.readNones(ctx)
	names := map[string]bool{}
	for _, values := range omitted {
		for name := range values {
			names[name] = true
		}
	}
	return names, explain(a.path, "read the settings of imported runs", err)
}
