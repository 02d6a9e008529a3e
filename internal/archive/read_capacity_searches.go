package archive

import "context"

// CapacitySearches returns the ids of the experiments that are capacity searches. These include
// sizing experiments, which also overload a store on purpose.
func (a *Archive) CapacitySearches(ctx context.Context) ([]int64, error) {
	const doing = "look for capacity searches"
	rows, err := a.reader.QueryContext(ctx, `select id from experiments
		where case when (instr(plan, '"capacity":') or instr(plan, '"sizing":')) and json_valid(plan)
			then json_type(plan, '$.capacity') = 'object' or json_type(plan, '$.sizing') = 'array' end`)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	ids, err := collect(rows, func(id *int64) error { return readRow(rows, id) })
	return ids, explain(a.path, doing, err)
}
