package archive

import (
	"context"
	"database/sql"
	"fmt"
	"math"

	"github.com/benchctl/benchctl/internal/model/record"
)

var phaseValueTable = table[record.PhaseValue]{"phase_values", []column[record.PhaseValue]{
	{"run_id", func(v *record.PhaseValue) any { return &v.RunID }},
	{"phase", func(v *record.PhaseValue) any { return &v.Phase }},
	{"name", func(v *record.PhaseValue) any { return &v.Name }},
	{"value", func(v *record.PhaseValue) any { return &v.Value }},
}}

// PhaseValue records a value of a phase, replacing any earlier value of the same name. It
// rejects a value that is not finite, which does not affect the rest of the run.
func (w *RunWriter) PhaseValue(v record.PhaseValue) error {
	if !finite(v.Value) {
		return fmt.Errorf("archive %s of phase %s: invalid value %v", v.Name, v.Phase, v.Value)
	}
	v.RunID = w.id
	return w.put(entry{bytes: entryBytes, change: func(ctx context.Context, tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, phaseValueTable.insertion("insert or replace"), phaseValueTable.fields(&v)...)
		return err
	}})
}

// PhaseValues returns the per-phase values of the given runs, or of all runs, ordered by run,
// phase name and name.
func (a *Archive) PhaseValues(ctx context.Context, ids ...int64) ([]record.PhaseValue, error) {
	return readIntact(ctx, a, ids, a.readPhaseValues)
}

func (a *Archive) readPhaseValues(ctx context.Context, ids ...int64) ([]record.PhaseValue, error) {
	const doing = "read phase values"
	values, err := readOf(ctx, a, doing, phaseValueTable, "phase, name", ids)
	if err != nil {
		return nil, err
	}
	for _, v := range values {
		if !finite(v.Value) {
			return nil, a.disagree(doing, "%s of phase %s of run %d is %v", v.Name, v.Phase, v.RunID, v.Value)
		}
	}
	return a.convertValues(ctx, ids, values)
}

func finite(x float64) bool { return !math.IsNaN(x) && !math.IsInf(x, 0) }
