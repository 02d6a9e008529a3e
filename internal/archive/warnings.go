package archive

import (
	"context"
	"database/sql"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Warn archives warnings that have only a text. It skips duplicates.
func (w *RunWriter) Warn(texts ...string) error {
	return w.addWarnings(func(run *record.Run) {
		for _, text := range texts {
			text = secret.Input.Hide(text)
			if !slices.Contains(run.Warnings, text) {
				run.Warnings = append(run.Warnings, text)
			}
		}
	})
}

// AddWarnings archives warnings and their texts. It skips a warning if the run already has
// one with the same text.
func (w *RunWriter) AddWarnings(warnings ...record.Warning) error {
	return w.addWarnings(func(run *record.Run) { warning.Add(run, hideInWarnings(secret.Input.Hide, warnings)...) })
}

func (w *RunWriter) addWarnings(add func(*record.Run)) error {
	w.mu.Lock()
	before := len(w.warned.Warnings)
	add(&w.warned)
	run := w.warned
	w.mu.Unlock()
	if len(run.Warnings) == before {
		return nil
	}
	return w.put(entry{change: func(ctx context.Context, tx *sql.Tx) error { return updateWarnings(ctx, tx, run) }})
}

// updateWarnings replaces both the warning texts and the structured warnings of a run.
func updateWarnings(ctx context.Context, tx *sql.Tx, run record.Run) error {
	_, err := tx.ExecContext(ctx, "update runs set warnings = ?, warning_details = ? where id = ?",
		encodedIn(&run.Warnings, []string{}), encodedIf[[]record.Warning]{&run.WarningDetails}, run.ID)
	return err
}
