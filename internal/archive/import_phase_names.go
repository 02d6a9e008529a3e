package archive

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
)

// Up to 0.8.0, an imported row without a phase or an operation was stored with the same name for both.
// Selections and comparisons get the names that an import gives it now, so that its history continues.

// renamings holds the renamed summaries, by run.
type renamings map[int64]imported.Renamings

// Renamings returns the names that selections and comparisons give to results that 0.8.0 or earlier
// imported, for the given runs or for all runs.
// For each run, they map a stored phase and operation to the new pair.
func (a *Archive) Renamings(ctx context.Context, ids ...int64) (map[int64]map[[2]string][2]string, error) {
	all, err := a.readRenamings(ctx, ids...)
	pairs := map[int64]map[[2]string][2]string{}
	for run, names := range all {
		pairs[run] = map[[2]string][2]string{}
		for stored, name := range names {
			pairs[run][[2]string{stored.Phase, stored.Op}] = [2]string{name.Phase, name.Op}
		}
	}
	return pairs, err
}

func (r renamings) applyToSummaries(summaries []record.Summary) {
	for i := range summaries {
		r[summaries[i].RunID].Apply(&summaries[i])
	}
}

// applyToValues renames a summary in its values of some selection keys.
func (r renamings) applyToValues(run int64, stored imported.Name, keys, values []string) {
	name, renamed := r[run][stored]
	if !renamed {
		return
	}
	for i, key := range keys {
		switch key {
		case "phase":
			values[i] = name.Phase
		case "op":
			values[i] = name.Op
		}
	}
}

// applyToAcceptance renames the part of an acceptance, which has no operation if it is a whole phase.
func (r renamings) applyToAcceptance(a *record.Acceptance) {
	for old, name := range r[a.Run] {
		group := strings.TrimSuffix(strings.TrimSuffix(old.Op, old.Phase), "/")
		switch a.Part {
		case old.Phase + "/" + group + "/":
			a.Part = name.Phase + "/" + group + "/"
			return
		case old.Phase + "/" + group + "/" + old.Phase, old.Phase + "//" + old.Op:
			a.Part = name.Phase + "/" + group + "/" + strings.TrimPrefix(name.Op, group+"/")
			return
		}
	}
}

// readRenamings returns the renamings of the given runs, or of all runs.
func (a *Archive) readRenamings(ctx context.Context, ids ...int64) (renamings, error) {
	const doing = "read the phases of imported runs"
	type run struct {
		id               int64
		workload, params string
	}
	query := "select r.id, r.workload_sha256, r.params, s.phase, s.op, s.warmup from runs r cross join summaries s on s.run_id = r.id" +
		whereInAnd("r.id", ids) + ` r.origin is not null and r.workload_version > 0
		and exists (select 1 from summaries where run_id = r.id and warmup = 0 and instr(op, phase)) order by r.id, s.rowid`
	var r run
	var name imported.Name
	var warmup int64
	stored := map[run][]record.Summary{}
	err := eachRow(ctx, a.reader, query, values(ids), []any{&r.id, &r.workload, &r.params, &name.Phase, &name.Op, &warmup}, func() error {
		stored[r] = append(stored[r], record.Summary{Phase: name.Phase, Op: name.Op, Warmup: warmup != 0})
		return nil
	})
	if err != nil || len(stored) == 0 {
		return nil, explain(a.path, doing, err)
	}
	workloads, err := a.Workloads(ctx)
	if err != nil {
		return nil, err
	}
	all := renamings{}
	for r, summaries := range stored {
		var params map[string]string
		err := json.Unmarshal([]byte(r.params), &params)
		at := slices.IndexFunc(workloads, func(w record.Workload) bool { return w.SHA256 == r.workload })
		if err != nil || at < 0 { // the run is corrupt, and keeps its names
			continue
		}
		completed := slices.Clone(summaries)
		imported.CompletePhases(workloads[at], params, completed)
		all[r.id] = imported.Renamings{}
		for i, s := range summaries {
			old := imported.Name{Phase: s.Phase, Op: s.Op}
			now := imported.Name{Phase: completed[i].Phase, Op: completed[i].Op}
			if old != now {
				all[r.id][old] = now
			}
		}
	}
	return all, nil
}
