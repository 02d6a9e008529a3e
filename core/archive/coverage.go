package archive

import (
	"context"

	"github.com/benchctl/benchctl/core/record"
)

// Sampled returns the read-back coverage of runs in which only a sample of the values was
// checked, summed over the sampled phases. With no ids, it considers all runs.
func (a *Archive) Sampled(ctx context.Context, ids ...int64) (map[int64]record.Coverage, error) {
	const doing = "read verdicts"
	// The SQL condition is only a cheap filter for full passes. Verdict.Sample decides.
	query := "select run_id, property, result, detail from verdicts" + amongAnd("run_id", ids) +
		" property = 'read-back' and (result = 'undecided' or detail not like 'checked %')"
	rows, err := a.reader.QueryContext(ctx, query, values(ids)...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	defer rows.Close()
	found := map[int64]record.Coverage{}
	for rows.Next() {
		var v record.Verdict
		if err := readRow(rows, &v.RunID, &v.Property, &v.Result, &v.Detail); err != nil {
			return nil, explain(a.path, doing, err)
		}
		if c, ok := v.Sample(); ok {
			sum := found[v.RunID]
			found[v.RunID] = record.Coverage{Checked: sum.Checked + c.Checked, Of: sum.Of + c.Of}
		}
	}
	if err := rows.Err(); err != nil {
		return nil, explain(a.path, doing, err)
	}
	return found, nil
}
