package archive

import (
	"cmp"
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

	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// External is a run to import, with its origin, machine, phases and summaries but no
// samples.
type External struct {
	record.Account
	Load   record.Workload
	Copied string // UID of the original run, if benchctl measured it and it was exported from an archive
	// Aliases lists other UIDs under which an archive may have the run. Like the fields below, it is not encoded,
	// because the encoding determines the UID.
	Aliases []string `json:"-"`
	// Recognized is set if one of the aliases is a run that is known to have fewer values.
	Recognized bool `json:"-"`
	// Spellings holds a parameter's number as the file wrote it and in its plain form, such as 0.50 and 0.5, if they differ.
	Spellings map[string][2]string `json:"-"`
	// Undated is set if the file states no time, so that the run has the time of the import.
	Undated bool `json:"-"`
	// RunsAbove is the number of runs of the file that begin above the row of a failed run.
	RunsAbove int `json:"-"`
}

// importPlan is the plan of every imported experiment.
const importPlan = `{"version":1,"runs":[]}`

const (
	importBatch    = 500      // runs that are looked up and sealed together
	importCacheKiB = 16 << 10 // for the index of UIDs, which is written in random order
)

func setCacheSize(ctx context.Context, tx *sql.Tx, kiB int) error {
	_, err := tx.ExecContext(ctx, fmt.Sprintf("pragma cache_size = -%d", kiB))
	return err
}

// Import atomically stores external runs as one experiment and returns their ids. It skips
// a run if the archive already has the run's UID, a UID in External.Copied or External.Aliases,
// or the same bundled published result. If the archived run lacks something that the skipped one states, Import adds that,
// or returns ErrImportedOtherwise. `command` is the command line of the import.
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
	uid := newUID()
	experiment := archivedExperiment{
		UID:       uid,
		CreatedAt: time.Now(),
		Plan:      json.RawMessage(importPlan),
		Command:   secret.Input.Command(command),
		owner:     identity,
	}
	err = a.commitDurably(ctx, doing, func(tx *sql.Tx) (err error) {
		// The driver starts a goroutine for each statement that can be cancelled, so only the loop below checks for that.
		cancelled := ctx.Err
		ctx := context.WithoutCancel(ctx)
		err = setCacheSize(ctx, tx, importCacheKiB)
		if err != nil {
			return err
		}
		defer func() { err = cmp.Or(err, setCacheSize(ctx, tx, cacheKiB)) }()
		ids, experiment.ID = nil, 0
		shared, err := readShared(ctx, tx)
		if err != nil {
			return err
		}
		results := resultSet{}
		if err := results.read(ctx, tx); err != nil {
			return err
		}
		for batch := range slices.Chunk(runs, importBatch) {
			batch, err := withoutKnown(ctx, tx, batch, results)
			err = cmp.Or(err, cancelled())
			if err != nil {
				return err
			}
			if len(batch) == 0 {
				continue
			}
			if experiment.ID == 0 {
				id, err := experimentTable.insert(ctx, tx, experiment)
				if err != nil {
					return err
				}
				experiment.ID = id
			}
			for i, r := range batch {
				batch[i].Experiment = experiment.ID
				batch[i].Run.Environment, err = shared.add(ctx, a, tx, r)
				if err != nil {
					return err
				}
			}
			added, err := insertImported(ctx, tx, batch, identity)
			if err != nil {
				return err
			}
			ids = append(ids, added...)
		}
		for batch := range slices.Chunk(runs, importBatch) {
			if len(ids) == len(runs) { // none was skipped
				break
			}
			err = cmp.Or(amendArchived(ctx, tx, batch), cancelled())
			if err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return ids, nil
}

// withoutKnown returns copies of the runs that are neither in the archive nor earlier in the list.
// `results` holds the archive's bundled published results.
func withoutKnown(ctx context.Context, tx *sql.Tx, runs []External, results resultSet) ([]External, error) {
	known, err := holdersOf(ctx, tx, runs)
	return moreslices.Filter(runs, func(r External) bool {
		result, bundled := published.MatchOf(&r.Run)
		if bundled && results[result] || slices.ContainsFunc(r.uids(), func(uid string) bool { return known[uid] != 0 }) {
			return false
		}
		known[r.UID] = -1 // its experiment may have no id yet
		return true
	}), err
}

// holdersOf returns the experiment of each UID under which an archive has one of the runs.
func holdersOf(ctx context.Context, from queryer, runs []External) (map[string]int64, error) {
	holders := map[string]int64{}
	list, err := json.Marshal(allUIDs(runs))
	if err != nil {
		return holders, err
	}
	const where = "where uid in (select value from json_each(?))"
	return holders, runTable.only("uid", "experiment").each(ctx, from, where, []any{string(list)}, func(r *archivedRun) error {
		holders[r.UID] = r.Experiment
		return nil
	})
}

// uids returns the UIDs under which an archive may have the run.
func (r External) uids() []string { return append([]string{r.UID, r.Copied}, r.Aliases...) }

func allUIDs(runs []External) (uids []string) {
	for i := range runs {
		uids = append(uids, runs[i].uids()...)
	}
	return uids
}

// ExperimentsHolding returns the experiments that hold the runs that Import would skip, in ascending order.
func (a *Archive) ExperimentsHolding(ctx context.Context, runs []External) ([]int64, error) {
	const doing = "look for imported runs"
	var experiments []int64
	for batch := range slices.Chunk(runs, importBatch) {
		holders, err := holdersOf(ctx, a.reader, batch)
		if err != nil {
			return nil, explain(a.path, doing, err)
		}
		experiments = slices.AppendSeq(experiments, maps.Values(holders))
	}
	wanted := resultSet{}
	for _, r := range runs {
		if result, ok := published.MatchOf(&r.Run); ok {
			wanted[result] = true
		}
	}
	archived, err := bundledResults(ctx, a.reader)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	maps.DeleteFunc(archived, func(_ int64, result published.Match) bool { return !wanted[result] })
	idList, err := json.Marshal(slices.Collect(maps.Keys(archived)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	bundled, err := readIDs(ctx, a.reader, "select experiment from runs where id in (select value from json_each(?))", string(idList))
	experiments = append(experiments, bundled...)
	slices.Sort(experiments)
	return slices.Compact(experiments), explain(a.path, doing, err)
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
//   - "unset" for a name such as param.KEY whose value "none" earlier imports may have omitted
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
	return explain(a.path, doing, errors.Join(rows.Err(), a.unsetNames(ctx, take)))
}

// insertImported adds and seals at least one run, and returns the ids.
func insertImported(ctx context.Context, tx *sql.Tx, runs []External, identity string) (ids []int64, err error) {
	addRun := runTable.inserter(ctx, tx)
	addPhase := phaseTable.only("run_id", "phase", "name", "warmup").inserter(ctx, tx)
	addSummary := importedSummaryTable.inserter(ctx, tx)
	mask := newMasker(nil)
	blankSeal := strings.Repeat("0", digits*len(parts)) // SQLite updates a row in place if it keeps its size
	for _, r := range runs {
		run := r.Run
		run.ID = 0
		run.Position = -1
		run.State = record.Complete
		if warning.IsSkipped(&run) {
			run.State = record.Failed
		}
		mask.run(&run)
		id, err := addRun(archivedRun{Run: run, owner: identity, seal: blankSeal})
		if err != nil {
			return nil, err
		}
		for i, p := range r.Phases {
			if _, err := addPhase(record.Phase{RunID: id, Index: i, Name: p.Name, Warmup: p.Warmup}); err != nil {
				return nil, err
			}
		}
		for _, s := range r.Summaries {
			s.RunID = id
			if _, err := addSummary(s); err != nil {
				return nil, err
			}
		}
		err = r.recordSpellings(ctx, tx, id)
		if err != nil {
			return nil, err
		}
		ids = append(ids, id)
	}
	return ids, sealFrom(ctx, tx, ids[0])
}

// importedSummaryTable stores zero latencies as null. A zero means that the source did not report the latency.
var importedSummaryTable = func() table[record.Summary] {
	columns := slices.Clone(summaryTable.columns)
	for i, c := range columns {
		columns[i].field = func(s *record.Summary) any {
			if l, isLatency := c.field(s).(latency); isLatency {
				return optional[int64]{at: l.at}
			}
			return c.field(s)
		}
	}
	return table[record.Summary]{summaryTable.name, columns}
}()
