package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Proven returns the run counts and verification results of each plugin binary, ordered by
// store and then by most recent run.
func (a *Archive) Proven(ctx context.Context) ([]record.Proof, error) {
	const doing = "read plugin statistics"
	rows, err := a.reader.QueryContext(ctx, `
		select store, plugin_version, plugin_sha256, count(*), sum(state = 'complete'), sum(state = 'failed'), max(started_at),
			coalesce(sum(held), 0), coalesce(sum(violated), 0), coalesce(sum(undecided), 0)
		from runs left join (
			select run_id, sum(result = 'held') as held, sum(result = 'violated') as violated, sum(result = 'undecided') as undecided
			from verdicts group by run_id) on run_id = id
		where origin is null
		group by 1, 2, 3 order by store, 7 desc`)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := collect(rows, func(p *record.Proof) error {
		return readRow(rows, &p.Store, &p.PluginVersion, &p.PluginSHA256, &p.Runs, &p.Complete, &p.Failed, moment{&p.Last}, &p.Held, &p.Violated, &p.Undecided)
	})
	return found, explain(a.path, doing, err)
}

// Uses returns the number of runs for each workload and store.
func (a *Archive) Uses(ctx context.Context) ([]record.Use, error) {
	const doing = "read workload usage"
	rows, err := a.reader.QueryContext(ctx, "select workload_sha256, store, count(*) from runs group by 1, 2 order by 1, 2")
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	found, err := collect(rows, func(u *record.Use) error { return readRow(rows, &u.WorkloadSHA256, &u.Store, &u.Runs) })
	return found, explain(a.path, doing, err)
}
