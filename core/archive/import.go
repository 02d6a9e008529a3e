package archive

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/provenance"
	"github.com/benchctl/benchctl/internal/values/secret"
)

// External is a run to import, with its origin, machine, phases and summaries but no
// samples.
type External struct {
	record.Account
	Load   record.Workload
	Copied string // UID of the original run, if benchctl measured it and it was exported from an archive
	// Aliases lists the UIDs that earlier releases gave to the same input. It is not encoded,
	// because the encoding determines the UID.
	Aliases []string `json:"-"`
	// Spellings holds a parameter's number as the file wrote it and in its plain form, such as 0.50 and 0.5, if they differ.
	Spellings map[string][2]string `json:"-"`
}

// importPlan is the plan of every imported experiment.
const importPlan = `{"version":1,"runs":[]}`

// Import atomically stores external runs as one experiment and returns their ids. It skips
// a run if the archive already has the run's UID, a UID in External.Copied or External.Aliases,
// or the same bundled published result. `command` is the command line of the import.
func (a *Archive) Import(ctx context.Context, command string, runs []External) (ids []int64, err error) {
	const doing = "import runs"
	_, identity, err := self(ctx)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	for _, r := range runs {
		if err := r.check(); err != nil {
			return nil, fmt.Errorf("%s: %w", doing, err)
		}
	}
	uid, err := newUID()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	experiment := archivedExperiment{
		Experiment: record.Experiment{
			UID:       uid,
			CreatedAt: time.Now(),
			Plan:      json.RawMessage(importPlan),
			Command:   secret.Input.Command(command),
		},
		owner: identity,
	}
	err = a.commitDurably(ctx, doing, func(tx *sql.Tx) error {
		ids, experiment.ID = nil, 0
		shared, err := readShared(ctx, tx)
		if err != nil {
			return err
		}
		results := resultSet{}
		if err := results.read(ctx, tx); err != nil {
			return err
		}
		for _, r := range runs {
			known, err := r.isIn(ctx, tx, results)
			if err != nil {
				return err
			}
			if known {
				continue
			}
			if experiment.ID == 0 {
				id, err := experimentTable.insert(ctx, tx, experiment)
				if err != nil {
					return err
				}
				experiment.ID = id
			}
			r.Experiment = experiment.ID
			if r.Run.Environment, err = shared.add(ctx, a, tx, r); err != nil {
				return err
			}
			id, err := r.insert(ctx, tx, identity)
			if err != nil {
				return err
			}
			ids = append(ids, id)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return ids, nil
}

// isIn reports whether an archive, which holds the given bundled results, already has the run.
func (r External) isIn(ctx context.Context, tx *sql.Tx, results resultSet) (known bool, err error) {
	if result, ok := provenance.ResultOf(&r.Run); ok && results[result] {
		return true, nil
	}
	uids := r.uids()
	err = tx.QueryRowContext(ctx, "select exists (select 1 from runs where uid in (?"+strings.Repeat(", ?", len(uids)-1)+"))", uids...).Scan(&known)
	return known, err
}

// uids returns the UIDs under which an archive may have the run, as the arguments of a query.
func (r External) uids() []any {
	uids := []any{r.UID, r.Copied}
	for _, uid := range r.Aliases {
		uids = append(uids, uid)
	}
	return uids
}

// ExperimentsHolding returns the experiments that hold the runs that Import would skip, in ascending order.
func (a *Archive) ExperimentsHolding(ctx context.Context, runs []External) ([]int64, error) {
	const doing = "look for imported runs"
	var uids []any
	wanted := resultSet{}
	for _, r := range runs {
		uids = append(uids, r.uids()...)
		if result, ok := provenance.ResultOf(&r.Run); ok {
			wanted[result] = true
		}
	}
	archived, err := bundledResults(ctx, a.reader)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	maps.DeleteFunc(archived, func(_ int64, result provenance.Result) bool { return !wanted[result] })
	uidList, uidErr := json.Marshal(uids)
	idList, idErr := json.Marshal(slices.Collect(maps.Keys(archived)))
	err = errors.Join(uidErr, idErr)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	experiments, err := readIDs(ctx, a.reader, `select experiment from runs where uid in (select value from json_each(?))
		union select experiment from runs where id in (select value from json_each(?)) order by 1`, string(uidList), string(idList))
	return experiments, explain(a.path, doing, err)
}

// check rejects a run that could be written but not read back.
func (r External) check() error {
	if r.Environment == nil {
		return fmt.Errorf("run %s has no environment", r.UID)
	}
	for _, t := range []time.Time{r.StartedAt, r.EndedAt} {
		if _, err := time.Parse(timeLayout, stamp(t)); err != nil {
			return fmt.Errorf("run %s has the time %s, which an archive cannot store", r.UID, stamp(t))
		}
	}
	var total float64 // readers sum the counts as 64-bit integers
	for _, s := range r.Summaries {
		if err := plausible(&s); err != nil {
			return errors.New(err.Error()) // the input is at fault, so the error must not mean a corrupt archive
		}
		total += float64(s.Ops) + float64(s.Errors)
	}
	if total > math.MaxInt64/2 {
		return fmt.Errorf("run %s has more operations than an archive can count", r.UID)
	}
	return nil
}

// sharedRows indexes the rows that imported runs refer to.
type sharedRows struct {
	environments map[record.Environment]int64
	workloads    map[string]bool // by SHA-256
}

func readShared(ctx context.Context, tx *sql.Tx) (sharedRows, error) {
	shared := sharedRows{map[record.Environment]int64{}, map[string]bool{}}
	return shared, environmentTable.each(ctx, tx, "order by id desc", nil, func(e *record.Environment) error {
		key := *e
		key.ID = 0
		shared.environments[key] = e.ID
		return nil
	})
}

// add inserts a run's workload and environment if they are new, and returns the
// environment's id.
func (s sharedRows) add(ctx context.Context, a *Archive, tx *sql.Tx, r External) (id int64, err error) {
	if !s.workloads[r.Load.SHA256] {
		if err := a.addWorkload(ctx, tx, r.Load); err != nil {
			return 0, err
		}
		s.workloads[r.Load.SHA256] = true
	}
	e := *r.Environment
	e.ID = 0
	if s.environments[e] == 0 {
		s.environments[e], err = environmentTable.insert(ctx, tx, e)
	}
	return s.environments[e], err
}

// Names calls `take` with each distinct name in the archive and the kind of that name. The
// kinds are:
//
//   - "store", "store_version", "workload", "cpu", "kernel", "filesystem", "phase", "op"
//   - "label" or "param" for the key of a label or parameter
//   - "label.KEY" or "param.KEY" for a value of that key
func (a *Archive) Names(ctx context.Context, take func(kind, name string)) error {
	const doing = "read names"
	rows, err := a.reader.QueryContext(ctx, `
		with pairs as (
			select 'label' as kind, key, value from (select distinct labels from runs), json_each(labels)
			union select 'param', key, value from (select distinct params from runs), json_each(params))
		select 'store', store from runs union select 'store_version', store_version from runs
		union select 'workload', workload from runs union select 'cpu', cpu from environments
		union select 'kernel', kernel from environments union select 'filesystem', filesystem from environments
		union select 'phase', phase from summaries union select 'op', op from summaries
		union select kind, key from pairs where key is not null
		union select kind || '.' || key, value from pairs where key is not null and value is not null`)
	if err != nil {
		return explain(a.path, doing, err)
	}
	defer rows.Close()
	for rows.Next() {
		var kind, name string
		if err := readRow(rows, &kind, &name); err != nil {
			return explain(a.path, doing, err)
		}
		if label, ok := strings.CutPrefix(kind, "label."); ok {
			name = secret.Label(label, name)
		}
		take(kind, name)
	}
	return explain(a.path, doing, rows.Err())
}

// insert adds the rows of a run and returns its id.
func (r External) insert(ctx context.Context, tx *sql.Tx, identity string) (int64, error) {
	run := r.Run
	run.ID, run.Position, run.State = 0, -1, record.Complete
	newMasker(nil).run(&run)
	id, err := runTable.insert(ctx, tx, archivedRun{Run: run, owner: identity})
	if err != nil {
		return 0, err
	}
	for i, p := range r.Phases {
		if _, err := phaseTable.insert(ctx, tx, record.Phase{RunID: id, Index: i, Name: p.Name, Warmup: p.Warmup}); err != nil {
			return 0, err
		}
	}
	for _, s := range r.Summaries {
		s.RunID = id
		if _, err := summaryTable.insert(ctx, tx, s); err != nil {
			return 0, err
		}
	}
	if _, err := tx.ExecContext(ctx, "update summaries set "+silences+" where run_id = ?", id); err != nil {
		return 0, err
	}
	err = r.recordSpellings(ctx, tx, id)
	if err != nil {
		return 0, err
	}
	return id, seal(ctx, tx, id, nil)
}

// silences is an SQL SET clause that turns zero latencies into null. A zero means that the
// source did not report the latency.
var silences = func() string {
	var all []string
	for _, c := range summaryTable.columns {
		if strings.HasSuffix(c.name, "_ns") {
			all = append(all, fmt.Sprintf("%[1]s = nullif(%[1]s, 0)", c.name))
		}
	}
	return strings.Join(all, ", ")
}()
