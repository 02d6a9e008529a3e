package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Merged describes the result of a merge, or of a dry run.
type Merged struct {
	From         string    `json:"from"`
	Runs         int       `json:"runs"`    // runs added
	Samples      int64     `json:"samples"` // samples copied
	Present      int       `json:"present"` // runs that the destination already had
	Experiments  int       `json:"experiments"`
	Workloads    int       `json:"workloads"`
	Environments int       `json:"environments"`
	LeftOut      []LeftOut `json:"left_out"`

	// Replaced lists the source's runs that replaced a less complete copy in the destination, such as a killed one.
	Replaced []int64 `json:"replaced"`
	// RestoredSamples and SkippedSamples list the source's runs whose samples had been pruned in the destination.
	RestoredSamples []int64 `json:"restored_samples"`
	SkippedSamples  []int64 `json:"skipped_samples"`

	// Restored and Skipped list the experiments that had been removed from the destination.
	Restored []RemovedExperiment `json:"restored"`
	Skipped  []RemovedExperiment `json:"skipped"`
	// PossiblyRestored lists the source's experiments whose added runs are older than a removal by benchctl
	// 0.11.0, which did not record what it removed.
	PossiblyRestored []int64 `json:"possibly_restored"`
	// Notes lists the texts of the source's notes that the destination lacked.
	Notes []MergedNote `json:"notes"`
}

// Merge copies the runs that this archive lacks from another archive, along with all rows
// that the runs refer to. The source is not modified. Runs and experiments are matched by
// UID, bundled published results also by their source and setup, imported results also by their content, and workloads by SHA-256.
// It also copies killed runs, restores pruned samples, and replaces a killed run by a more complete copy. Whatever
// it cannot copy is in Merged.LeftOut, so check [Merged.Err] before deleting the source.
// Each run is copied atomically, so an interrupted merge can be resumed by calling Merge
// again. The progress callback receives the number of runs copied and the total.
func (a *Archive) Merge(ctx context.Context, from *Archive, options MergeOptions, progress func(done, total int)) (Merged, error) {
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
	runs := slices.Concat(m.lacking, m.outdated)
	for i, id := range runs {
		began := time.Now()
		if err := m.bring(ctx, a, id); err != nil {
			return m.result(), err
		}
		progress(i+1, len(runs))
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
		m.dryRun = true
		if err := m.compare(ctx, here, nil); err != nil {
			return nil, err
		}
		m.Runs = len(m.lacking)
		runs := slices.Concat(m.lacking, m.outdated)
		if len(runs) > 0 {
			query := "select coalesce(sum(count), 0) from chunks" + whereIn("run_id", runs)
			err := other.reader.QueryRowContext(ctx, query, values(runs)...).Scan(&m.Samples)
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

// merger holds the state of a merge from one source archive.
type merger struct {
	Merged
	from         *Archive
	dryRun       bool
	lacking      []int64         // runs to copy
	outdated     []int64         // runs whose copies in the destination lack something
	killed       map[int64]bool  // runs that are marked as running, but whose process has died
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
		From:             from.path,
		LeftOut:          []LeftOut{},
		Replaced:         []int64{},
		RestoredSamples:  []int64{},
		SkippedSamples:   []int64{},
		Restored:         []RemovedExperiment{},
		Skipped:          []RemovedExperiment{},
		PossiblyRestored: []int64{},
		Notes:            []MergedNote{},
		from:             from,
		experiments:      map[int64]int64{},
		environments:     map[int64]int64{},
		killed:           map[int64]bool{},
		options:          options,
		skippedUIDs:      map[string]bool{},
		omitted:          map[int64]bool{},
	}
}

// compare finds the runs that are missing from the destination, and copies the shared rows
// that runs refer to. It adds the runs and the rows to the index `here`. If tx is nil,
// compare counts the rows without copying them.
func (m *merger) compare(ctx context.Context, here *index, tx *sql.Tx) (err error) {
	unfinished, err := m.readUnfinished(ctx) // before the runs, so that an experiment that has ended gains no more
	if err != nil {
		return m.theirs(err)
	}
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
	for _, r := range readings {
		r.stated.failuresKnown = r.stated.failuresKnown && m.from.schema >= unknownFailuresSchema
	}
	isImported := func(run int64) bool {
		_, found := here.findImport(imports[run])
		return found
	}
	reread := here.readings.match(readings, func(r *reading) bool { return isImported(r.id) })
	for _, r := range readings {
		own, found := here.findImport(imports[r.id])
		hasAllValues := func(other *reading) bool { return !r.addsTo(other) }
		if found && !slices.ContainsFunc(own, hasAllValues) {
			reread[r.id] = addsValues
		}
	}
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
	var runs []archivedRun
	err = foreignRunTable.each(ctx, m.from.reader, "order by id", nil, func(r *archivedRun) error {
		runs = append(runs, *r)
		return nil
	})
	if err != nil {
		return m.theirs(err)
	}
	needed := map[int64]bool{} // by experiment; false if all its runs are duplicates
	for i := range runs {
		r := &runs[i]
		_, present := here.runs[r.UID]
		duplicate := isDuplicate(r)
		needed[r.Experiment] = needed[r.Experiment] || !duplicate && !present
		if r.State == record.Running {
			m.killed[r.ID], err = m.from.gone(ctx, r.owner)
			if err != nil {
				return m.theirs(err)
			}
		}
		switch {
		case reread[r.ID] == addsValues:
			m.leave(r.ID, whyFewerValues)
		case duplicate:
			m.Present++
		case m.skipsRun(r.ID):
			m.removed.count(r.ID)
			m.skippedUIDs[r.UID] = true
		case r.State == record.Running && !m.killed[r.ID]:
			m.leave(r.ID, whyRunning)
			delete(unfinished, r.Experiment)
		case present:
			err = m.compareCopies(ctx, here, r)
			if err != nil {
				return err
			}
		case diverged[r.Experiment] > 0 && r.Position >= diverged[r.Experiment]:
			m.leave(r.ID, whyDiverged)
		default:
			m.lacking = append(m.lacking, r.ID)
			here.runs[r.UID] = runPlace{m.from.reader, r.ID}
			if result, isBundled := results[r.ID]; isBundled {
				here.results[result] = true
			}
		}
	}
	m.leaveUnfinished(unfinished)
	m.leaveLostLog()
	err = errors.Join(m.leaveUserTables(ctx, here), m.omitExperiments(ctx, here, needed), m.findPossiblyRestored(ctx, here))
	if err != nil {
		return m.theirs(err)
	}
	byID := readingsByID(readings)
	for _, id := range m.lacking {
		here.addImport(imports[id], byID[id])
	}
	for _, r := range readings {
		if _, isCopied := slices.BinarySearch(m.lacking, r.id); isCopied {
			here.readings.add(r)
		}
	}
	return m.copyShared(ctx, here, tx)
}

// copyShared copies the experiments, notes, workloads and environments that the destination lacks.
func (m *merger) copyShared(ctx context.Context, here *index, tx *sql.Tx) (err error) {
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

// omitExperiments keeps experiments from being copied without their runs, by marking them as present in `here`.
// It omits the empty imports, and the experiments whose entry in `needed` is false.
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

// bringShared copies the missing rows of a shared table, such as experiments, and returns
// the number of rows copied. `where` restricts the source's rows. `idAndKey` returns a pointer to
// a row's id, and the row's key. `numbers` receives the mapping from source ids to destination ids.
func bringShared[T any, K comparable](ctx context.Context, m *merger, tx *sql.Tx, from table[T], where string,
	here map[K]int64, numbers map[int64]int64, idAndKey func(*T) (*int64, K),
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
		id, key := idAndKey(&rows[i])
		sourceID := *id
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
		numbers[sourceID] = number
	}
	return lacking, nil
}
