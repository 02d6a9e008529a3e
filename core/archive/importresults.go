package archive

import (
	"context"
	"encoding/json"

	"github.com/benchctl/benchctl/core/record"
)

// EachImportedResult calls `take` for each result of the imports whose command or origin contains one of the texts.
// It reads only the import's command and time, the run's identity and settings, and the operation with its throughput.
// The arguments of `take` are valid until it returns.
func (a *Archive) EachImportedResult(ctx context.Context, texts []string, take func(*record.Experiment, *record.Run, *record.Summary)) error {
	const query = `select e.id, e.command, e.created_at, r.uid, r.started_at, r.store, r.store_version, r.nodes, r.threads, r.workload,
			r.params, r.labels, r.origin, r.warning_details, s.op, coalesce(s.throughput, 0)
		from experiments e join runs r on r.experiment = e.id join summaries s on s.run_id = r.id
		where r.origin is not null and exists (select 1 from json_each(?) where instr(e.command, value) or instr(r.origin, value))`
	list, err := json.Marshal(texts)
	if err != nil {
		return err
	}
	var e record.Experiment
	var r record.Run
	var s record.Summary
	fields := []any{
		&e.ID, &e.Command, moment{&e.CreatedAt}, &r.UID, moment{&r.StartedAt}, &r.Store, &r.StoreVersion, &r.Nodes, &r.Threads, &r.Workload,
		encodedIn(&r.Params, map[string]string{}), encodedIn(&r.Labels, map[string]string{}), encodedIf[*record.Origin]{&r.Origin},
		sharedIn(&r.WarningDetails), &s.Op, &s.Throughput,
	}
	err = eachRow(ctx, a.reader, query, []any{string(list)}, fields, func() error {
		take(&e, &r, &s)
		r = record.Run{}
		return nil
	})
	return explain(a.path, "read earlier imports", err)
}
