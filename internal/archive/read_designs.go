package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Designs returns those of the given experiments, or of all experiments, that can stop early,
// reuse clusters, warm up clusters, skip a workload on a store or were extended.
func (a *Archive) Designs(ctx context.Context, experiments ...int64) ([]record.Design, error) {
	const doing = "read the designs of experiments"
	// The text search spares SQLite from parsing the other plans.
	const designed = ` (extension is not null or instr(plan, '"skipped":[') or instr(plan, '"cluster_warm_up":{') or instr(plan, '"once":true')
		or (instr(plan, '"until_decided"') or instr(plan, '"reuse_clusters"') or instr(plan, '"budget_ns"'))
		and (plan ->> '$.until_decided' > 0 or plan ->> '$.reuse_clusters' or plan ->> '$.gate.budget_ns' > 0 or plan ->> '$.budget_ns' > 0)) order by id`
	var designs []record.Design
	var ids []int64
	at, mask := map[int64]int{}, newMasker(new(secret.Set))
	err := experimentTable.each(ctx, a.reader, whereInAnd("id", experiments)+designed, values(experiments), func(e *archivedExperiment) error {
		if err := e.includeExtension(); err != nil {
			return err
		}
		mask.experiment(&e.Experiment)
		at[e.ID], ids = len(designs), append(ids, e.ID)
		designs = append(designs, record.Design{Experiment: e.ID, Plan: e.Plan})
		return nil
	})
	if err != nil || len(designs) == 0 {
		return nil, explain(a.path, doing, err)
	}
	rows, err := a.reader.QueryContext(ctx, "select id, experiment from runs"+whereIn("experiment", ids)+" order by id", values(ids)...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	defer rows.Close()
	for rows.Next() {
		var run, experiment int64
		if err := rows.Scan(&run, &experiment); err != nil {
			return nil, explain(a.path, doing, err)
		}
		d := &designs[at[experiment]]
		d.Runs = append(d.Runs, run)
	}
	return designs, explain(a.path, doing, rows.Err())
}
