package archive

import (
	"context"
	"database/sql"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// MergeOptions changes what a merge copies.
type MergeOptions struct {
	// SkipRemoved skips the experiments, runs, samples and notes that were deleted from the destination.
	SkipRemoved bool
	// Shorten, if set, takes the results of the source's skipped experiments out of the accepted levels that are
	// new to the destination, by lowering their Results as for [Removal.Kept].
	Shorten func(ctx context.Context, from *Archive, kept []record.Acceptance, skipped []int64) error
}

// RemovedExperiment is an experiment of a merge's source that was removed from the destination. Of an import,
// only some runs may have been removed, because the destination had them from another import.
type RemovedExperiment struct {
	Experiment int64     `json:"experiment"` // id in the source archive
	Runs       int       `json:"runs"`       // runs restored or skipped
	RemovedAt  time.Time `json:"removed_at"`
	RestoredAs int64     `json:"restored_as,omitempty"` // id in the destination; 0 if it was skipped, and in a dry run
}

// removedInSource is the part of a merge's source that was removed from the destination. Its ids are the source's.
type removedInSource struct {
	experiments map[int64]*RemovedExperiment // the experiments that were removed, or that have removed runs
	runs        map[int64]int64              // maps a run to its experiment
	whole       map[int64]bool               // the experiments that the destination lacks, and needs for no other run
}

// findRemoved recognizes the removed experiments and runs. `isPresent` reports whether the destination has a run.
func (m *merger) findRemoved(ctx context.Context, here *index, isPresent func(*archivedRun) bool) error {
	found := removedInSource{experiments: map[int64]*RemovedExperiment{}, runs: map[int64]int64{}, whole: map[int64]bool{}}
	m.removed = found
	if len(here.removals) == 0 {
		return nil
	}
	source, err := readIdentities(ctx, m.from.reader)
	if err != nil && !errors.Is(m.theirs(err), ErrDamaged) { // a corrupt run is reported when it is copied
		return err
	}
	note := func(experiment int64, removedAt time.Time) {
		known := found.experiments[experiment]
		if known == nil || known.RemovedAt.Before(removedAt) {
			found.experiments[experiment] = &RemovedExperiment{Experiment: experiment, RemovedAt: removedAt}
		}
	}
	absent := map[int64]bool{}
	err = experimentTable.only("id", "uid").each(ctx, m.from.reader, "", nil, func(e *archivedExperiment) error {
		if _, present := here.experiments[e.UID]; present {
			return nil
		}
		absent[e.ID] = true
		if removedAt, removed := here.removals.find(source.experiments[e.ID]); removed {
			note(e.ID, removedAt)
			found.whole[e.ID] = true
		}
		return nil
	})
	if err != nil {
		return err
	}
	hasNewRuns := map[int64]bool{}
	err = foreignRunTable.each(ctx, m.from.reader, "", nil, func(r *archivedRun) error {
		removedAt, removed := here.removals.find(source.runs[r.ID])
		switch {
		case isPresent(r):
		case removed, found.whole[r.Experiment]: // the experiment may have gained the run after its removal
			note(r.Experiment, removedAt)
			found.runs[r.ID] = r.Experiment
		default:
			hasNewRuns[r.Experiment] = true
		}
		return nil
	})
	for id := range found.experiments {
		if absent[id] && !hasNewRuns[id] {
			found.whole[id] = true
		}
	}
	return err
}

// count adds a run to its experiment's restored or skipped runs, if it was removed.
func (r removedInSource) count(run int64) {
	if experiment, removed := r.runs[run]; removed {
		r.experiments[experiment].Runs++
	}
}

func (m *merger) skipsRun(id int64) bool {
	_, removed := m.removed.runs[id]
	return removed && m.options.SkipRemoved
}

// sharedToCopy returns the WHERE clauses for the source's shared rows. They exclude the rows that only skipped
// experiments and runs need, as a removal deletes those too.
func (m *merger) sharedToCopy() (experiments, workloads, environments string) {
	if !m.options.SkipRemoved || len(m.removed.experiments) == 0 {
		return "", "", ""
	}
	skipped := idList(m.removed.whole)
	skippedRuns := idList(m.removed.runs)
	others := "(select id from experiments where id not in " + skipped + ")"
	usedBy := func(column, condition string) string {
		return " in (select " + column + " from runs where id " + condition + skippedRuns + ")"
	}
	experiments = "where id not in " + skipped
	workloads = "where sha256" + usedBy("workload_sha256", "not in ") + " or " + workloadAwaitedBy(others) +
		" or not (sha256" + usedBy("workload_sha256", "in ") + " or " + workloadAwaitedBy(skipped) + ")"
	environments = "where id" + usedBy("environment", "not in ") + " or not id" + usedBy("environment", "in ")
	return experiments, workloads, environments
}

// idList returns the keys of a map as an SQL list.
func idList[T any](byID map[int64]T) string {
	var texts []string
	for id := range byID {
		texts = append(texts, strconv.FormatInt(id, 10))
	}
	return "(" + strings.Join(texts, ", ") + ")"
}

// mergeAcceptances copies the source's acceptances, except for those of skipped runs.
func (m *merger) mergeAcceptances(ctx context.Context, here *index, tx *sql.Tx) error {
	rows, err := readAcceptances(ctx, m.from.reader)
	if err != nil {
		return m.theirs(err)
	}
	if m.options.SkipRemoved {
		rows = slices.DeleteFunc(rows, func(row archivedAcceptance) bool {
			_, present := here.runs[row.runUID]
			_, removed := here.removals.find(digestKey(runTable.name, row.runUID)) // the source may lack the run too
			return m.skippedUIDs[row.runUID] || removed && !present
		})
		err = m.shortenLevels(ctx, tx, rows)
		if err != nil {
			return err
		}
	}
	return addAcceptances(ctx, tx, rows)
}

// shortenLevels keeps the accepted levels that are new to the destination from reaching back, past the skipped
// results, to results that nobody accepted.
func (m *merger) shortenLevels(ctx context.Context, tx *sql.Tx, rows []archivedAcceptance) error {
	if m.options.Shorten == nil || len(m.removed.runs) == 0 {
		return nil
	}
	known, err := readTexts(ctx, tx, "select distinct id from acceptances")
	if err != nil {
		return err
	}
	var added []archivedAcceptance
	var indexes []int
	for i, row := range rows {
		if row.WithdrawnAt.IsZero() && !slices.Contains(known, row.ID) {
			added = append(added, row)
			indexes = append(indexes, i)
		}
	}
	kept, err := m.from.resolveAcceptances(ctx, added)
	if err != nil {
		return m.theirs(err)
	}
	err = m.options.Shorten(ctx, m.from, kept, slices.Sorted(maps.Keys(m.removed.experiments)))
	if err != nil {
		return m.theirs(err)
	}
	for i, one := range kept {
		rows[indexes[i]].Results = one.Results
	}
	return nil
}

// findPossiblyRestored lists the experiments to add that are older than a removal which left no digests.
func (m *merger) findPossiblyRestored(ctx context.Context, here *index) error {
	removedAt, happened := here.removals[unrecognizable]
	if !happened || len(m.lacking) == 0 {
		return nil
	}
	// An import can be newer than the removal of the same rows.
	older, err := readIDs(ctx, m.from.reader, `select distinct e.id from runs r join experiments e on e.id = r.experiment
		where r.id in (select value from json_each(?)) and min(r.started_at, e.created_at) <= ? order by e.id`,
		values(m.lacking)[0], stamp(removedAt))
	for _, id := range older {
		if m.removed.experiments[id] == nil {
			m.PossiblyRestored = append(m.PossiblyRestored, id)
		}
	}
	return err
}

// result completes the description of the merge with the removed experiments.
func (m *merger) result() Merged {
	merged := m.Merged
	for _, id := range slices.Sorted(maps.Keys(m.removed.experiments)) {
		e := *m.removed.experiments[id]
		switch {
		case e.Runs == 0 && !m.removed.whole[id]: // none of its removed runs could be copied
		case m.options.SkipRemoved:
			merged.Skipped = append(merged.Skipped, e)
		default:
			e.RestoredAs = m.experiments[id]
			merged.Restored = append(merged.Restored, e)
		}
	}
	return merged
}
