package archive

import (
	"context"

	"github.com/benchctl/benchctl/core/record"
)

// Sampled returns, for those of the given runs (or of all) in which read-back has checked only
// a sample of the values, the coverage summed over the phases in which it did so.
func (a *Archive) Sampled(ctx context.Context, ids ...int64) (map[int64]record.Coverage, error) {
	const doing = "read verdicts"
	// The condition only skips the full passes cheaply: Verdict.Sample decides.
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
