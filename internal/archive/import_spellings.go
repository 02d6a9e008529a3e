package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/model/record"
)

// spelledOrigin holds the members that runs.origin has in addition to those of record.Origin, if the file of a run
// had numbers that were not spelled plainly. imported/spelling.go explains their use.
type spelledOrigin struct {
	Spellings map[string]imported.SpellNumber `json:"spellings,omitempty"` // by parameter
	Aliases   []string                        `json:"aliases,omitempty"`   // the run's UIDs with other spellings, or those that 0.13.0 gave to a skipped row
}

const hasSpellings = `origin is not null and instr(origin, '"spellings":')`

// recordSpellings must be called before the run is sealed.
func (r External) recordSpellings(ctx context.Context, tx *sql.Tx, id int64) error {
	if len(r.Spellings) == 0 {
		return nil
	}
	origin := spelledOrigin{Spellings: map[string]imported.SpellNumber{}, Aliases: r.Aliases}
	for name, pair := range r.Spellings {
		origin.Spellings[name] = imported.SpellNumber{Written: pair[0], Plain: pair[1]}
	}
	patch, err := json.Marshal(origin)
	if err != nil {
		return err
	}
	_, err = tx.ExecContext(ctx, "update runs set origin = json_patch(origin, ?) where id = ?", string(patch), id)
	return err
}

type importedUID struct {
	id          int64
	uid, origin string
}

var importedUIDTable = table[importedUID]{runTable.name, []column[importedUID]{
	{"id", func(u *importedUID) any { return &u.id }},
	{"uid", func(u *importedUID) any { return &u.uid }},
	{"origin", func(u *importedUID) any { return &u.origin }},
}}

// readImportUIDs returns the UID and the recorded aliases of each imported run, by id.
func readImportUIDs(ctx context.Context, from queryer) (map[int64][]string, error) {
	all := map[int64][]string{}
	err := importedUIDTable.each(ctx, from, "where origin is not null", nil, func(u *importedUID) error {
		var origin spelledOrigin
		err := json.Unmarshal([]byte(u.origin), &origin)
		if err == nil { // a corrupt run is reported when it is read
			all[u.id] = append(origin.Aliases, u.uid)
		}
		return nil
	})
	return all, err
}

// readRespelled returns the parameters of the runs that selections and comparisons read in another spelling, by run.
func (a *Archive) readRespelled(ctx context.Context) (map[int64]map[string]string, error) {
	const query = `select id, experiment, store, workload, started_at, params, origin from runs
		where origin is not null and workload in (select workload from runs where ` + hasSpellings + ")"
	var runs []imported.SpelledRun
	var row imported.SpelledRun
	var params, document string
	fields := []any{&row.ID, &row.Experiment, &row.Store, &row.Workload, &row.Started, &params, &document}
	err := eachRow(ctx, a.reader, query, nil, fields, func() error {
		run := row
		var origin spelledOrigin
		err := errors.Join(json.Unmarshal([]byte(params), &run.Params), json.Unmarshal([]byte(document), &origin))
		if err == nil { // a corrupt run is reported when it is read
			run.Numbers = origin.Spellings
			runs = append(runs, run)
		}
		return nil
	})
	err = explain(a.path, "read the parameters of imported runs", err)
	if errors.Is(err, ErrDamaged) { // the intact runs stay readable, as they are stored
		return nil, nil
	}
	return imported.ReconcileSpellings(runs), err
}

// respell gives imported runs the spellings of their histories.
func (a *Archive) respell(ctx context.Context, runs []record.Run) error {
	if !slices.ContainsFunc(runs, func(r record.Run) bool { return r.Origin != nil && len(r.Params) > 0 }) {
		return nil
	}
	respelled, err := a.readRespelled(ctx)
	for i := range runs {
		if params, changed := respelled[runs[i].ID]; changed {
			runs[i].Params = params
		}
	}
	return err
}

// withRespelled is like respell for the values of selection keys.
func (a *Archive) withRespelled(ctx context.Context, keys []string, take func(int64, []string)) (func(int64, []string), error) {
	names := map[int]string{}
	for i, key := range keys {
		if name, isParam := strings.CutPrefix(key, "param."); isParam {
			names[i] = name
		}
	}
	if len(names) == 0 {
		return take, nil
	}
	respelled, err := a.readRespelled(ctx)
	return func(run int64, values []string) {
		if params, changed := respelled[run]; changed {
			for i, name := range names {
				values[i] = params[name]
			}
		}
		take(run, values)
	}, err
}
