package archive

import "context"

// Required returns the targets that the plans of the given experiments, or of all experiments,
// require. It omits gates, capacity searches and scorecards, which have conclusions of their own.
func (a *Archive) Required(ctx context.Context, experiments ...int64) (map[int64][]string, error) {
	const doing = "read the targets of experiments"
	// The text search spares SQLite from parsing the other plans.
	const requiring = ` case when instr(plan, '"require"') and json_valid(cast(plan as text))
		then plan ->> '$.gate' is null and plan ->> '$.capacity' is null and plan ->> '$.scorecard' is not true end`
	query := `select e.id, t.value from (select id, plan from experiments` + whereInAnd("id", experiments) + requiring + `) e,
		json_each(cast(e.plan as text), '$.require') t where t.type = 'text' order by e.id, t.key`
	rows, err := a.reader.QueryContext(ctx, query, values(experiments)...)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	defer rows.Close()
	required := map[int64][]string{}
	for rows.Next() {
		var id int64
		var target string
		if err := rows.Scan(&id, &target); err != nil {
			return nil, explain(a.path, doing, err)
		}
		required[id] = append(required[id], target)
	}
	return required, explain(a.path, doing, rows.Err())
}
