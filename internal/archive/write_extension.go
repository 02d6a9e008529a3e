package archive

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"

	"github.com/benchctl/benchctl/internal/plan/design"
)

// plannedRunSQL selects the entry of a run in its experiment's extension, or null.
const plannedRunSQL = `(select extension -> ('$.runs[' || (runs.position - (extension ->> 'first')) || ']') from experiments
	where experiments.id = runs.experiment and extension is not null and runs.position >= extension ->> 'first')`

func parseExtension(document string) (design.Extension, error) {
	e, err := design.DecodeExtension([]byte(document))
	if err != nil {
		return e, unreadablef("read the planned runs of an experiment: %w", err)
	}
	return e, nil
}

// includeExtension adds the extension's runs to the plan.
func (e *archivedExperiment) includeExtension() error {
	if e.extension == "" {
		return nil
	}
	added, err := parseExtension(e.extension)
	if err != nil {
		return err
	}
	longer, err := added.AppendTo(e.Plan)
	if err != nil {
		return unreadablef("the extension of experiment %d does not fit its plan", e.ID)
	}
	e.Plan = longer
	return nil
}

// ExtendExperiment archives the runs of a longer plan that follow the `planned` runs of the
// experiment's current plan. Readers then get the longer plan. The plan may instead end an earlier
// extension, after its last run with a result. The caller must own the
// experiment: see [Archive.ResumeExperiment].
func (a *Archive) ExtendExperiment(ctx context.Context, id int64, planned int, plan json.RawMessage) error {
	return a.commitDurably(ctx, fmt.Sprintf("extend experiment %d", id), func(tx *sql.Tx) error {
		var original int
		var document string
		const query = "select json_array_length(plan, '$.runs'), coalesce(extension, '') from experiments where id = ?"
		err := tx.QueryRowContext(ctx, query, id).Scan(&original, &document)
		if err != nil {
			return err
		}
		current, err := parseExtension(document)
		if err != nil {
			return err
		}
		longer, err := parseExtension(string(plan))
		if err != nil {
			return err
		}
		current.First = original
		listed := original + len(current.Runs)
		if current.Len() != planned || len(longer.Runs) < listed || longer.Len() == planned {
			return archiveErrorf(ErrUnderWay, "the plan of experiment %d has changed in the meantime: run the command again", id)
		}
		if err := checkNoResultFrom(ctx, tx, id, longer.Len()); err != nil {
			return err
		}
		extended := design.Extension{
			First:   original,
			Runs:    append(current.Runs, longer.Runs[listed:]...),
			Secrets: longer.Secrets,
			End:     longer.End,
		}
		text, err := json.Marshal(extended)
		if err != nil {
			return err
		}
		return setExtension(ctx, tx, id, string(text))
	})
}

// checkNoResultFrom fails if a run at or after a position has completed or failed.
func checkNoResultFrom(ctx context.Context, tx *sql.Tx, experiment int64, position int) error {
	const query = "select coalesce(max(repeat) + 1, 0) from runs where experiment = ? and position >= ? and state in ('complete', 'failed')"
	var repeats int
	if err := tx.QueryRowContext(ctx, query, experiment, position).Scan(&repeats); err != nil || repeats == 0 {
		return err
	}
	return archiveErrorf(ErrArchive, "experiment %d has a complete or failed run in repeat %d, so its extension cannot end earlier", experiment, repeats)
}

func setExtension(ctx context.Context, tx *sql.Tx, id int64, document string) error {
	_, err := tx.ExecContext(ctx, "update experiments set extension = ? where id = ?", document, id)
	return err
}

// mergeExtensions gives each experiment that both archives have the longer of its two extensions.
// If neither extension continues the other, the destination keeps its own. The result then has the
// first position at which they differ, by the experiment's id in the source.
func (m *merger) mergeExtensions(ctx context.Context, here *index, tx *sql.Tx) (diverged map[int64]int, err error) {
	var extended []archivedExperiment
	err = experimentTable.only("id", "uid", "extension").each(ctx, m.from.reader, "where extension is not null", nil, func(e *archivedExperiment) error {
		extended = append(extended, *e)
		return nil
	})
	if err != nil {
		return nil, m.theirs(err)
	}
	diverged = map[int64]int{}
	for _, e := range extended {
		source, err := parseExtension(e.extension)
		if err != nil {
			return nil, m.theirs(err)
		}
		own, err := parseExtension(here.extensions[e.UID])
		if err != nil {
			return nil, err
		}
		shared := 0
		for shared < min(len(own.Runs), len(source.Runs)) && bytes.Equal(own.Runs[shared], source.Runs[shared]) {
			shared++
		}
		switch {
		case shared == len(source.Runs) && source.Len() <= own.Len(): // the source adds nothing
		case shared == len(source.Runs), shared == len(own.Runs): // one continues the other
			if e.extension, err = joinExtensions(own, source); err != nil {
				return nil, err
			}
			here.extensions[e.UID] = e.extension
			if id, present := here.experiments[e.UID]; present && tx != nil {
				if err := setExtension(ctx, tx, id, e.extension); err != nil {
					return nil, err
				}
			}
		default:
			diverged[e.ID] = source.First + shared
		}
	}
	return diverged, nil
}

// joinExtensions returns the longer of two extensions with the later of their ends, because the
// runs up to either end may have results.
func joinExtensions(a, b design.Extension) (string, error) {
	if len(a.Runs) < len(b.Runs) {
		a, b = b, a
	}
	if a.End > 0 {
		a.End = max(a.End, b.Len())
	}
	text, err := json.Marshal(a)
	return string(text), err
}
