package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ErrImportedOtherwise is returned if an import states something about an archived run that cannot be added to that run.
var ErrImportedOtherwise = errors.New("run was imported with other values")

// CountAmendments returns the number of archived runs to which [Archive.Import] would add a statement, or
// ErrImportedOtherwise. It changes nothing.
func (a *Archive) CountAmendments(ctx context.Context, runs []External) (count int, err error) {
	for batch := range slices.Chunk(runs, importBatch) {
		amended, err := findAmendments(ctx, a.reader, batch)
		if err != nil {
			return 0, explain(a.path, "look for imported runs", err)
		}
		count += len(amended)
	}
	return count, nil
}

// findAmendments returns the archived runs that lack a statement of the runs, with that statement, by id.
func findAmendments(ctx context.Context, from queryer, runs []External) (map[int64]*statedRun, error) {
	list, err := json.Marshal(allUIDs(runs))
	if err != nil {
		return nil, err
	}
	archived := map[string]*statedRun{}
	err = eachStatedRun(ctx, from, "uid in (select value from json_each(?))", []any{string(list)}, func(r *statedRun) {
		archived[r.UID] = new(*r)
	})
	if err != nil {
		return nil, err
	}
	amended := map[int64]*statedRun{}
	for i := range runs {
		r := &runs[i]
		uids := r.uids()
		at := slices.IndexFunc(uids, func(uid string) bool { return archived[uid] != nil })
		if at < 0 || r.Recognized {
			continue
		}
		old := archived[uids[at]]
		stated := r.statements()
		if len(stated.missingFrom(old.statements())) == 0 {
			continue
		}
		phases, err := readTexts(ctx, from, "select name from phases where run_id = ?", old.ID)
		if err != nil {
			return nil, err
		}
		old.amend(&r.Run, stated, phases)
		missing := stated.missingFrom(old.statements())
		if len(missing) > 0 {
			return nil, &archiveError{
				text: fmt.Sprintf("run %d has the same results without %s, which cannot be added to it: remove experiment %d, and import again",
					old.ID, strings.Join(missing, " and "), old.Experiment),
				kinds: []error{ErrImportedOtherwise},
			}
		}
		amended[old.ID] = old
	}
	return amended, nil
}

func (r *External) statements() statements {
	var total counts
	for _, s := range r.Summaries {
		if !s.Warmup {
			total.ops += s.Ops
			total.errors += s.Errors
		}
	}
	return statementsOf(&r.Run, r.Environment, total)
}

// amend adds the statements of a later import that an archived run would have had under the same UID.
func (r *statedRun) amend(later *record.Run, stated statements, phases []string) {
	if stated.failuresKnown && stated.counts == r.counts {
		warning.Remove(&r.Run, warning.ErrorsUnknown.New())
	}
	for _, w := range later.WarningDetails {
		if w.Code == warning.ImportedInvalid.Code && slices.Contains(phases, w.Phase) {
			warning.Remove(&r.Run, w)
			warning.Add(&r.Run, w)
		}
	}
	version := later.Labels[SourceVersionLabel]
	if version != "" && r.Labels[SourceVersionLabel] == "" {
		labels := map[string]string{}
		maps.Copy(labels, r.Labels)
		labels[SourceVersionLabel] = version
		r.Labels = labels
	}
}

// amendArchived stores the amendments, and seals their runs again.
func amendArchived(ctx context.Context, tx *sql.Tx, runs []External) error {
	amended, err := findAmendments(ctx, tx, runs)
	if err != nil {
		return err
	}
	columns := runTable.only("labels", "warnings", "warning_details")
	for id, r := range amended {
		modified, err := changed(ctx, tx, id, r.seal, false)
		if err != nil {
			return err
		}
		if modified != nil { // a new seal would hide that
			return unreadablef("the rows of run %d in table %s were modified after its import", id, modified.table)
		}
		_, err = tx.ExecContext(ctx, "update runs set ("+columns.names()+") = (?, ?, ?) where id = ?", append(columns.fields(&r.archivedRun), id)...)
		if err != nil {
			return err
		}
		err = errors.Join(seal(ctx, tx, id, nil), outdateDerived(ctx, tx, id))
		if err != nil {
			return err
		}
	}
	return nil
}
