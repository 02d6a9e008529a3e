package archive

import (
	"context"
	"encoding/json"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// EachImportedResult calls `take` for each result of the imports whose command or origin contains one of the texts,
// and of the imported runs that began at one of the times.
// It reads only the import's command and time, the run's identity and settings, and the operation with its rate, counts and
// latencies. A failed run has only its operation. The arguments of `take` are valid until it returns.
func (a *Archive) EachImportedResult(ctx context.Context, texts []string, times []time.Time,
	take func(*record.Experiment, *record.Run, *record.Summary),
) error {
	query := `select e.id, e.command, e.created_at, r.uid, r.state, r.started_at, r.store, r.store_version, r.nodes, r.threads, r.workload,
			r.params, r.labels, r.origin, r.warning_details, coalesce(` + orSkipped("op", "ops[0]") + `, ''),
			coalesce(s.throughput, 0), coalesce(s.ops, 0), coalesce(s.errors, 0),
			coalesce(s.mean_ns, 0), coalesce(s.p50_ns, 0), coalesce(s.p90_ns, 0), coalesce(s.p95_ns, 0), coalesce(s.p99_ns, 0),
			coalesce(s.p999_ns, 0), coalesce(s.max_ns, 0)
		from experiments e join runs r on r.experiment = e.id left join summaries s on s.run_id = r.id
		where r.origin is not null and (r.started_at in (select value from json_each(?))
			or exists (select 1 from json_each(?) where instr(e.command, value) or instr(r.origin, value)))
		order by r.id`
	list, err := json.Marshal(texts)
	if err != nil {
		return err
	}
	stamps := []string{}
	for _, t := range times {
		stamps = append(stamps, stamp(t))
	}
	stampList, err := json.Marshal(stamps)
	if err != nil {
		return err
	}
	var e record.Experiment
	var r record.Run
	var s record.Summary
	fields := []any{
		&e.ID, &e.Command, moment{&e.CreatedAt}, &r.UID, &r.State, moment{&r.StartedAt}, &r.Store, &r.StoreVersion, &r.Nodes, &r.Threads, &r.Workload,
		encodedIn(&r.Params, map[string]string{}), encodedIn(&r.Labels, map[string]string{}), encodedIf[*record.Origin]{&r.Origin},
		sharedIn(&r.WarningDetails), &s.Op, &s.Throughput, &s.Ops, &s.Errors,
		&s.MeanNS, &s.P50NS, &s.P90NS, &s.P95NS, &s.P99NS, &s.P999NS, &s.MaxNS,
	}
	err = eachRow(ctx, a.reader, query, []any{string(stampList), string(list)}, fields, func() error {
		take(&e, &r, &s)
		r = record.Run{}
		return nil
	})
	return explain(a.path, "read earlier imports", err)
}
