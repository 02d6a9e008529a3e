package archive

import (
	"context"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Sampled returns the read-back coverage of each run whose verification checked only a
// sample of the values. The coverage is summed over the sampled phases. With no ids,
// Sampled considers all runs.
func (a *Archive) Sampled(ctx context.Context, ids ...int64) (map[int64]record.Coverage, error) {
	const doing = "read verdicts"
	// The SQL condition only filters out full read-backs cheaply. Verdict.Sample makes the
	// actual decision.
	query := "select run_id, result, detail from verdicts" + whereInAnd("run_id", ids) +
		" property = 'read-back' and (result = 'undecided' or detail not like 'checked %')"
	type parsed struct {
		record.Coverage
		sampled bool
	}
	found, known := map[int64]record.Coverage{}, map[[2]string]parsed{}
	v := record.Verdict{Property: "read-back"}
	err := eachRow(ctx, a.reader, query, values(ids), []any{&v.RunID, &v.Result, &v.Detail}, func() error {
		key := [2]string{string(v.Result), v.Detail}
		p, ok := known[key]
		if !ok {
			p.Coverage, p.sampled = v.Sample()
			known[key] = p
		}
		if p.sampled {
			sum := found[v.RunID]
			found[v.RunID] = record.Coverage{Checked: sum.Checked + p.Checked, Of: sum.Of + p.Of}
		}
		return nil
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	return found, nil
}

// Violations returns the guarantees that each of some runs violated, such as read-back. Without ids, it covers all runs.
func (a *Archive) Violations(ctx context.Context, ids ...int64) (map[int64][]string, error) {
	query := "select distinct run_id, property from verdicts" + whereInAnd("run_id", ids) + " result = 'violated' order by property"
	found := map[int64][]string{}
	var run int64
	var property string
	err := eachRow(ctx, a.reader, query, values(ids), []any{&run, &property}, func() error {
		found[run] = append(found[run], property)
		return nil
	})
	if err != nil {
		return nil, explain(a.path, "read verdicts", err)
	}
	return found, nil
}
