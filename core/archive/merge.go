package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// Merged describes the result of a merge, or of a dry run.
type Merged struct {
	From         string    `json:"from"`
	Runs         int       `json:"runs"`    // runs added
	Samples      int64     `json:"samples"` // samples in the added runs
	Present      int       `json:"present"` // runs that the destination already had
	Experiments  int       `json:"experiments"`
	Workloads    int       `json:"workloads"`
	Environments int       `json:"environments"`
	LeftOut      []LeftOut `json:"left_out"`

	// Restored and Skipped list the experiments that had been removed from the destination.
	Restored []RemovedExperiment `json:"restored"`
	Skipped  []RemovedExperiment `json:"skipped"`
	// PossiblyRestored lists the source's experiments whose added runs are older than a removal by benchctl
	// 0.11.0, which did not record what it removed.
	PossiblyRestored []int64 `json:"possibly_restored"`
	// Notes lists the texts of the source's notes that the destination lacked.
	Notes []MergedNote `json:"notes"`
}

// LeftOut is a run that a merge skipped.
type LeftOut struct {
	RunID   int64  `json:"run"` // id in the source archive
	Why     string `json:"why"`
	damaged bool
}

// Err returns an error that matches ErrDamaged if any run was skipped as corrupt, and
// otherwise nil.
func (m Merged) Err() error {
	n := 0
	for _, l := range m.LeftOut {
		if l.damaged {
			n++
		}
	}
	if n == 0 {
		return nil
	}
	return archiveErrorf(ErrDamaged, "archive %s is corrupt, and %d of its runs could not be merged; run `%s` for details",
		m.From, n, nextcommand.Verify(m.From))
}

// Merge copies the runs that this archive lacks from another archive, along with all rows
// that the runs refer to. The source is not modified. Runs and experiments are matched by
// UID, bundled published results also by their source and setup, imported results also by their content, and workloads by SHA-256.
// Each run is copied atomically, so an interrupted merge can be resumed by calling Merge
// again. The progress callback receives the number of runs copied and the total.
func (a *Archive) Merge(ctx context.Context, from *Archive, progress func(done, total int)) (Merged, error) {
	return a.MergeWith(ctx, from, MergeOptions{}, progress)
}

// MergeWith is like Merge, with options.
func (a *Archive) MergeWith(ctx context.Context, from *Archive, options MergeOptions, progress func(done, total int)) (Merged, error) {
	m := newMerger(from, options)
	err := a.commitDurably(ctx, "merge "+from.path, func(tx *sql.Tx) error {
		here := newIndex()
		if err := here.read(ctx, tx); err != nil {
			return err
		}
		if err := m.compare(ctx, here, tx); err != nil {
			return err
		}
		return m.mergeAcceptances(ctx, here, tx)
	})
	if err != nil {
		return newMerger(from, options).Merged, err // nothing was copied
	}
	for i, id := range m.lacking {
		began := time.Now()
		if err := m.bring(ctx, a, id); err != nil {
			return m.result(), err
		}
		progress(i+1, len(m.lacking))
		if err := yieldLock(ctx, began); err != nil {
			return m.result(), err
		}
	}
	return m.result(), a.addEvidence(ctx)
}

// Lacking performs a dry run of merging each source archive in turn. `into` is nil if the
// destination does not exist yet.
func Lacking(ctx context.Context, into *Archive, from ...*Archive) ([]Merged, error) {
	return LackingWith(ctx, into, MergeOptions{}, from...)
}

// LackingWith is like Lacking, with options.
func LackingWith(ctx context.Context, into *Archive, options MergeOptions, from ...*Archive) ([]Merged, error) {
	here := newIndex()
	if into != nil {
		if err := here.read(ctx, into.reader); err != nil {
			return nil, explain(into.path, "read existing runs", err)
		}
	}
	var all []Merged
	for _, other := range from {
		m := newMerger(other, options)
		if err := m.compare(ctx, here, nil); err != nil {
			return nil, err
		}
		if m.Runs = len(m.lacking); m.Runs > 0 {
			query := "select coalesce(sum(count), 0) from chunks" + whereIn("run_id", m.lacking)
			err := other.reader.QueryRowContext(ctx, query, values(m.lacking)...).Scan(&m.Samples)
			if err != nil {
				return nil, m.theirs(err)
			}
		}
		for _, id := range m.lacking {
			m.removed.count(id)
		}
		all = append(all, m.result())
	}
	return all, nil
}

// yieldLock sleeps for a quarter of time.Since(since), so that other writers get the lock.
// SQLite's locks are not fair: a writer that retakes the lock immediately can starve the
// others.
func yieldLock(ctx context.Context, since time.Time) error {
	select {
	case <-time.After(time.Since(since) / 4):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// index identifies an archive's rows by keys that are the same in every archive.
type index struct {
	runs         map[string]archivedRun        // by uid
	experiments  map[string]int64              // ids, by uid
	workloads    map[string]int64              // by SHA-256; workloads have no ids
	environments map[archivedEnvironment]int64 // ids, by all other fields
	results      resultSet
	imports      map[string]bool // the UIDs and aliases of imported runs
	readings     readings
	extensions   map[string]string // by the experiment's uid
	removals     removalTimes
	notes        noteIndex
}

func newIndex() *index {
	return &index{
		runs:         map[string]archivedRun{},
		experiments:  map[string]int64{},
		workloads:    map[string]int64{},
		environments: map[archivedEnvironment]int64{},
		results:      resultSet{},
		imports:      map[string]bool{},
		readings:     readings{},
		extensions:   map[string]string{},
		removals:     removalTimes{},
		notes:        noteIndex{},
	}
}

var foreignRunTable = runTable.only("id", "uid", "experiment", "position", "state", "owner", "seal")

func (x *index) read(ctx context.Context, from queryer) error {
	imports, err := readImportUIDs(ctx, from)
	for _, uids := range imports {
		x.addImport(uids)
	}
	readings, readingsErr := readReadings(ctx, from)
	if errors.Is(explain("", "read", readingsErr), ErrDamaged) { // a corrupt result must not prevent a merge
		readingsErr = nil
	}
	for _, r := range readings {
		x.readings.add(r)
	}
	return errors.Join(
		err,
		readingsErr,
		foreignRunTable.each(ctx, from, "", nil, func(r *archivedRun) error { x.runs[r.UID] = *r; return nil }),
		experimentTable.only("id", "uid", "extension").each(ctx, from, "", nil, func(e *archivedExperiment) error {
			x.experiments[e.UID], x.extensions[e.UID] = e.ID, e.extension
			return nil
		}),
		workloadTable.only("sha256").each(ctx, from, "", nil, func(w *record.Workload) error { x.workloads[w.SHA256] = 0; return nil }),
		wholeEnvironmentTable.each(ctx, from, "", nil, func(e *archivedEnvironment) error { x.environments[e.unnumbered()] = e.ID; return nil }),
		x.results.read(ctx, from),
		x.removals.read(ctx, from),
		x.notes.read(ctx, from),
	)
}

func (x *index) addImport(uids []string) {
	for _, uid := range uids {
		x.imports[uid] = true
	}
}

// merger holds the state of a merge from one source archive.
type merger struct {
	Merged
	from         *Archive
	lacking      []int64         // runs to copy
	experiments  map[int64]int64 // maps source ids to destination ids
	environments map[int64]int64
	options      MergeOptions
	removed      removedInSource
	skippedUIDs  map[string]bool // of runs
	omitted      map[int64]bool  // the experiments whose runs are all duplicates
}

func newMerger(from *Archive, options MergeOptions) *merger {
	return &merger{
		// No list is nil, so that JSON shows empty ones.
		Merged: Merged{
			From:             from.path,
			LeftOut:          []LeftOut{},
			Restored:         []RemovedExperiment{},
			Skipped:          []RemovedExperiment{},
			PossiblyRestored: []int64{},
			Notes:            []MergedNote{},
		},
		from:         from,
		experiments:  map[int64]int64{},
		environments: map[int64]int64{},
		options:      options,
		skippedUIDs:  map[string]bool{},
		omitted:      map[int64]bool{},
	}
}

// compare finds the runs that are missing from the destination, and copies the shared rows
// that runs refer to. It adds the runs and the rows to the index `here`. If tx is nil,
// compare counts the rows without copying them.
func (m *merger) compare(ctx context.Context, here *index, tx *sql.Tx) (err error) {
	results, err := bundledResults(ctx, m.from.reader)
	if err != nil && !errors.Is(m.theirs(err), ErrDamaged) { // a corrupt run is reported when it is copied
		return m.theirs(err)
	}
	imports, err := readImportUIDs(ctx, m.from.reader)
	if err != nil && !errors.Is(m.theirs(err), ErrDamaged) {
		return m.theirs(err)
	}
	readings, err := readReadings(ctx, m.from.reader)
	if err != nil && !errors.Is(m.theirs(err), ErrDamaged) {
		return m.theirs(err)
	}
	isImported := func(run int64) bool {
		return slices.ContainsFunc(imports[run], func(uid string) bool { return here.imports[uid] })
	}
	reread := here.readings.match(readings, func(r *reading) bool { return isImported(r.id) })
	isDuplicate := func(r *archivedRun) bool {
		if isImported(r.ID) || reread[r.ID] != 0 {
			return true // both archives imported the same rows, possibly into different experiments
		}
		result, isBundled := results[r.ID]
		return isBundled && here.results[result] // the UID and the wording may differ
	}
	err = m.findRemoved(ctx, here, func(r *archivedRun) bool {
		_, present := here.runs[r.UID]
		return present || isDuplicate(r)
	})
	if err != nil {
		return m.theirs(err)
	}
	diverged, err := m.mergeExtensions(ctx, here, tx)
	if err != nil {
		return err
	}
	needed := map[int64]bool{} // by experiment; false if all its runs are duplicates
	err = foreignRunTable.each(ctx, m.from.reader, "order by id", nil, func(r *archivedRun) error {
		known, present := here.runs[r.UID]
		result, isBundled := results[r.ID]
		duplicate := isDuplicate(r)
		needed[r.Experiment] = needed[r.Experiment] || !duplicate && !present
		switch {
		case reread[r.ID] == addsValues:
			m.leave(r.ID, "the destination imported the same row of the same file, but lacks latencies or the setting none: "+
				"to keep those values, merge the source and then the destination into a new archive")
		case duplicate:
			m.Present++
		case present && differ(&known, r):
			m.leave(r.ID, "the destination has a different copy of this run, which was kept: "+
				"to use the source's copy instead, merge the source and then the destination into a new archive")
		case present:
			m.Present++
		case m.skipsRun(r.ID):
			m.removed.count(r.ID)
			m.skippedUIDs[r.UID] = true
		case diverged[r.Experiment] > 0 && r.Position >= diverged[r.Experiment]:
			m.leave(r.ID, "its experiment was extended differently in the destination, which keeps its own plan")
		case r.State == record.Running:
			return m.leaveRunning(ctx, r)
		default:
			m.lacking = append(m.lacking, r.ID)
			here.runs[r.UID] = *r
			if isBundled {
				here.results[result] = true
			}
		}
		return nil
	})
	if err == nil {
		err = errors.Join(m.omitExperiments(ctx, here, needed), m.findPossiblyRestored(ctx, here))
	}
	if err != nil {
		return m.theirs(err)
	}
	for _, id := range m.lacking {
		here.addImport(imports[id])
	}
	for _, r := range readings {
		if _, isCopied := slices.BinarySearch(m.lacking, r.id); isCopied {
			here.readings.add(r)
		}
	}
	experiments, workloads, environments := m.sharedToCopy()
	m.Experiments, err = bringShared(ctx, m, tx, experimentTable, experiments, here.experiments, m.experiments,
		func(e *archivedExperiment) (*int64, string) { return &e.ID, e.UID })
	if err != nil {
		return err
	}
	err = m.mergeNotes(ctx, here, tx)
	if err != nil {
		return err
	}
	m.Workloads, err = bringShared(ctx, m, tx, workloadTable, workloads, here.workloads, map[int64]int64{},
		func(w *record.Workload) (*int64, string) { return new(int64), w.SHA256 })
	if err != nil {
		return err
	}
	m.Environments, err = bringShared(ctx, m, tx, wholeEnvironmentTable, environments, here.environments, m.environments,
		func(e *archivedEnvironment) (*int64, archivedEnvironment) { return &e.ID, e.unnumbered() })
	return err
}

// omitExperiments marks empty imports and the experiments that are listed as not needed as present, so that they
// are not copied without their runs.
func (m *merger) omitExperiments(ctx context.Context, here *index, needed map[int64]bool) error {
	empty, err := readEmptyImports(ctx, m.from.reader)
	if err != nil && !errors.Is(m.theirs(err), ErrDamaged) { // a corrupt run is reported when it is copied
		return err
	}
	for _, id := range empty {
		if _, hasRuns := needed[id]; !hasRuns { // a corrupt index can hide runs
			needed[id] = false
		}
	}
	return experimentTable.only("id", "uid").each(ctx, m.from.reader, "", nil, func(e *archivedExperiment) error {
		need, listed := needed[e.ID]
		if _, present := here.experiments[e.UID]; listed && !need && !present {
			here.experiments[e.UID] = 0
			m.omitted[e.ID] = true
			delete(m.removed.experiments, e.ID)
		}
		return nil
	})
}

// differ reports whether two archives disagree about a finished run. This happens if an
// archive was copied while the run was in progress.
func differ(a, b *archivedRun) bool {
	if a.State == record.Running || b.State == record.Running {
		return false // not known until both have finished
	}
	return a.State != b.State || a.seal != "" && b.seal != "" && a.seal != b.seal
}

func (m *merger) leave(run int64, why string) {
	m.LeftOut = append(m.LeftOut, LeftOut{RunID: run, Why: why})
}

// leaveRunning skips a run that is marked as running, even if the run's process has died.
// The file may be a copy that was made during the run, and the original may have the
// remaining data.
func (m *merger) leaveRunning(ctx context.Context, r *archivedRun) error {
	dead, err := m.from.gone(ctx, r.owner)
	if dead {
		m.leave(r.ID, "benchctl exited without finishing this run: run `"+nextcommand.OnArchive("benchctl archive upgrade", m.From)+"`, then merge again")
	} else {
		m.leave(r.ID, "it is still running: merge again when it has ended")
	}
	return err
}

// bringShared copies the missing rows of a shared table, such as experiments, and returns
// the number of rows copied. `where` restricts the source's rows. `tell` returns a pointer to
// a row's id, and the row's key. `numbers` receives the mapping from source ids to destination ids.
func bringShared[T any, K comparable](ctx context.Context, m *merger, tx *sql.Tx, from table[T], where string,
	here map[K]int64, numbers map[int64]int64, tell func(*T) (*int64, K),
) (lacking int, err error) {
	var rows []T
	err = from.each(ctx, m.from.reader, where, nil, func(row *T) error {
		rows = append(rows, *row)
		return nil
	})
	if err != nil {
		return 0, m.theirs(err)
	}
	for i := range rows {
		id, key := tell(&rows[i])
		there := *id
		number, present := here[key]
		if !present {
			lacking++
			if tx != nil {
				*id = 0
				if number, err = from.insert(ctx, tx, rows[i]); err != nil {
					return 0, fmt.Errorf("invalid row in table %s: %w", from.name, err)
				}
			}
			here[key] = number
		}
		numbers[there] = number
	}
	return lacking, nil
}
