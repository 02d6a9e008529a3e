package archive

import (
	"context"
	"maps"

	"github.com/benchctl/benchctl/internal/model/record"
)

// WorkloadTexts returns each workload's text in the newest of the given experiments, or of all, that has one.
// Imports and the experiments of 0.15.0 and earlier have none.
func (a *Archive) WorkloadTexts(ctx context.Context, experiments ...int64) (record.WorkloadTexts, error) {
	// The text search spares SQLite from parsing the other plans. `archive verify` reports a corrupt one.
	query := "select plan -> '$.workload_texts' from experiments" + whereInAnd("id", experiments) +
		` instr(plan, '"workload_texts":{') and json_valid(plan) order by created_at, id`
	newest := record.WorkloadTexts{}
	var own record.WorkloadTexts
	err := eachRow(ctx, a.reader, query, values(experiments), []any{sharedIn(&own)}, func() error {
		maps.Copy(newest, own)
		return nil
	})
	return newest, explain(a.path, "read the workloads of experiments", err)
}

// WorkloadsAsRun is like [Archive.Workloads], with the [Archive.WorkloadTexts] of some experiments, or of all.
func (a *Archive) WorkloadsAsRun(ctx context.Context, experiments ...int64) ([]record.Workload, error) {
	workloads, err := a.Workloads(ctx)
	if err != nil {
		return nil, err
	}
	texts, err := a.WorkloadTexts(ctx, experiments...)
	return texts.Apply(workloads), err
}
