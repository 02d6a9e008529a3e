package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Values calls `take` with each run's values for the given keys, in order of run id. A
// missing value is "". If the keys include "phase", "group", "op" or "invalid", `take` is called once per
// summary, and once for a run that has no summaries. If they include "workload-version", the
// calls for a bundled published result are repeated for each version that it applies to. The
// slice of values is reused between calls.
func (a *Archive) Values(ctx context.Context, keys []string, take func(run int64, values []string)) error {
	usable, err := a.usable(ctx, nil)
	if err != nil {
		return err
	}
	take, err = a.withDerivedValues(ctx, keys, take)
	if err != nil {
		return err
	}
	last := int64(0)
	err = a.valuesOf(ctx, keys, usable, func(run int64, values []string) {
		last = run
		take(run, values)
	})
	if a.onDamage == nil || !errors.Is(err, ErrDamaged) {
		return err
	}
	rest, apart := a.leaveOut(ctx, usable, func(ids ...int64) error { return a.valuesOf(ctx, keys, ids, func(int64, []string) {}) })
	if !apart {
		return err
	}
	// Do not repeat runs that `take` has already received. If any of those runs are
	// corrupt, later reads skip them.
	rest = slices.DeleteFunc(rest, func(id int64) bool { return id <= last })
	if len(rest) == 0 {
		return nil
	}
	return a.valuesOf(ctx, keys, rest, take)
}

func (a *Archive) valuesOf(ctx context.Context, keys []string, ids []int64, take func(run int64, values []string)) error {
	const doing = "read selection keys"
	var run, last, operations int64
	var owner string
	row := make([]string, len(keys))
	columns := []string{"r.id"}
	fields := []any{&run}
	from := "runs r"
	count := "" // the number of operations, if summaries are read
	state := -1
	var args []any
	for i, key := range keys {
		column, path, err := keyColumn(key)
		if err != nil {
			return err
		}
		if columnFor := keysWithCleanups[key]; columnFor != nil {
			c, err := a.readCleanups(ctx, ids)
			if err != nil {
				return err
			}
			column = columnFor(c)
		}
		columns, fields = append(columns, "coalesce("+column+", '')"), append(fields, &row[i])
		args = append(args, path...)
		if strings.HasPrefix(strings.TrimPrefix(column, "coalesce("), "s.") {
			from = "runs r left join summaries s on s.run_id = r.id"
			count = "coalesce(s.ops + s.errors, 0)"
		}
		if key == "state" {
			// The subquery lets the index runs_keys cover the outer query.
			columns, fields = append(columns, "iif(r.state = 'running', (select owner from runs where id = r.id), '')"), append(fields, &owner)
			state = i
		}
	}
	if slices.Contains(keys, "group") || slices.Contains(keys, "invalid") {
		from = "runs r left join summaries s on s.run_id = r.id " + joinGroups
		count = "coalesce(g.ops + g.errors, s.ops + s.errors, 0)"
	}
	_, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return err
	}
	var said map[int64]counted // set only if summaries are read
	if count != "" {
		columns, fields = append(columns, count), append(fields, &operations)
		if said, err = a.counts(ctx, doing, ids); err != nil {
			return err
		}
	}
	var renamed renamings
	var stored imported.Name
	if count != "" {
		renamed, err = a.readRenamings(ctx, ids...)
		if err != nil {
			return err
		}
	}
	if len(renamed) > 0 {
		columns = append(columns, "coalesce(s.phase, '')", "coalesce(s.op, '')")
		fields = append(fields, &stored.Phase, &stored.Op)
	}
	var passing passingMaskers
	if slices.ContainsFunc(keys, isVariableKey) {
		passing, err = a.readPassingMaskers(ctx, ids)
		if err != nil {
			return err
		}
	}
	runs, found := 0, make(map[int64]int64, len(said))
	var mask secret.Cache
	query := "select " + strings.Join(columns, ", ") + " from " + from + whereIn("r.id", ids) + " order by r.id"
	err = eachRow(ctx, a.reader, query, append(args, values(ids)...), fields, func() error {
		if owner != "" {
			if err := a.settled(ctx, run, owner, (*record.State)(&row[state])); err != nil {
				return err
			}
		}
		if run != last {
			runs, last = runs+1, run
		}
		if said != nil {
			found[run] += operations
		}
		for i, key := range keys {
			row[i] = maskSetting(&mask, key, passing.setting(run, key, row[i]))
		}
		renamed.applyToValues(run, stored, keys, row)
		take(run, row)
		return nil
	})
	if err != nil {
		return explain(a.path, doing, err)
	}
	if err := a.agree(ctx, doing, said, found, all); err != nil {
		return err
	}
	return check(runs)
}

// settled sets *state to Interrupted if the run's process has died.
func (a *Archive) settled(ctx context.Context, run int64, owner string, state *record.State) error {
	dead, err := a.gone(ctx, owner)
	if err != nil {
		return fmt.Errorf("run %d: %w", run, err)
	}
	if dead {
		*state = record.Interrupted
	}
	return nil
}
