package archive

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// Nothing in SQLite ties a log to its file. It replays any write-ahead log or rollback journal that has the
// right name, even one that a synced folder has kept from another time, and a writable connection makes that
// permanent. An archive with a log therefore has two readings: the file alone, and the file with the log
// replayed. Neither is always right, because a kill during a checkpoint leaves the file alone corrupt.

// ErrStaleLog is returned if replaying an archive's log would corrupt the archive or lose runs. It also matches
// ErrDamaged. Repair resolves it.
var ErrStaleLog = errors.New("the log does not match the archive")

// checkLog returns an error unless the archive's log, if it has one, is safe to replay. It changes neither file.
// It must precede every first connection to an archive.
func checkLog(ctx context.Context, path string) error {
	file := resolveLinks(path)
	const attempts = 3
	for range attempts {
		before := stampsOf(file)
		if !hasLog(file) || stampOf(file).size == 0 || hasWriter(file) {
			return nil
		}
		err := compareReadings(ctx, path)
		if err == nil || stampsOf(file) == before { // otherwise a writer may have started during the check
			return err
		}
	}
	return archiveErrorf(ErrBusy, "archive %s keeps changing, so its log cannot be checked; try again when no program is writing or syncing it", path)
}

func stampsOf(file string) [3]fileStamp {
	return [3]fileStamp{stampOf(file), stampOf(file + "-wal"), stampOf(file + "-journal")}
}

func hasLog(file string) bool { return hasLoggedCommits(file) || hasHotJournal(file) }

// hasHotJournal reports whether SQLite may roll back a journal. It clears the header of one that it has finished with.
func hasHotJournal(file string) bool {
	journal, err := os.Open(file + "-journal")
	if err != nil {
		return beside(file, "-journal")
	}
	defer journal.Close()
	var first [1]byte
	_, err = journal.Read(first[:])
	return !errors.Is(err, io.EOF) && (err != nil || first[0] != 0)
}

// compareReadings returns an error if replaying the log adds corruption, or loses a finished run that is intact
// in the file alone. A run that the log has removed on purpose is not lost.
func compareReadings(ctx context.Context, path string) error {
	alone, err := readAlone(ctx, path)
	if err != nil {
		return err
	}
	defer alone.close()
	replayed, err := readReplayed(ctx, path)
	if err != nil {
		return err
	}
	defer replayed.close()
	if replayed.Archive == nil {
		if alone.Archive != nil {
			return staleLog(path, "corrupt the archive")
		}
		if errors.Is(replayed.unusable, ErrMissing) { // its creation was interrupted
			return nil
		}
		return replayed.unusable
	}
	err = replayed.verify(ctx, nil)
	if err != nil {
		return err
	}
	lacking, err := replayed.lacks(ctx, alone)
	if err != nil || len(replayed.problems) == 0 && len(lacking) == 0 {
		return err
	}
	err = alone.verify(ctx, nil)
	if err != nil {
		return err
	}
	for _, p := range replayed.problems {
		if !slices.Contains(alone.problems, p) {
			return staleLog(path, "corrupt the archive")
		}
	}
	for _, id := range lacking {
		if !slices.ContainsFunc(alone.problems, func(p Problem) bool { return p.RunID == id && p.shared == "" }) {
			return staleLog(path, fmt.Sprint("lose run ", id))
		}
	}
	return nil
}

func staleLog(path, effect string) error {
	file := resolveLinks(path)
	log := file + "-wal"
	if hasHotJournal(file) {
		log = file + "-journal"
	}
	remedy := fmt.Sprintf("run `%s` to keep the intact runs of both files", nextcommand.Repair(path))
	if checkWritable(file) != nil {
		remedy = "copy both files to a directory where you can write them, and repair that copy"
	}
	return &archiveError{
		text:  fmt.Sprintf("the log %s does not match archive %s, and replaying it would %s; nothing was changed: %s", log, path, effect, remedy),
		kinds: []error{ErrArchive, ErrDamaged, ErrStaleLog},
	}
}

// lacks returns the ids of another reading's finished runs that this reading has neither finished nor removed.
func (r *logReading) lacks(ctx context.Context, other *logReading) ([]int64, error) {
	var ids []int64
	for uid, run := range other.runs {
		ours, present := r.runs[uid]
		// A merge can replace a killed run by a more complete copy.
		completed := present && run.State == record.Interrupted && ours.State != record.Running
		if run.State != record.Running && ours.State != run.State && !completed {
			ids = append(ids, run.ID)
		}
	}
	if len(ids) == 0 {
		return nil, nil
	}
	// A removal must match by number and by digest. Another archive uses the same numbers, and a run that a
	// merge has restored has the same digest.
	numbers, err := readIDs(ctx, r.reader, `select value from json_each(?) where exists
		(select 1 from removed_numbers where table_name = 'runs' and value between first and last)`, values(ids)...)
	removals := removalTimes{}
	err = errors.Join(r.unlessCorrupt(err), r.unlessCorrupt(removals.read(ctx, r.reader)))
	if err != nil {
		return nil, err
	}
	digests, err := readIdentities(ctx, other.reader)
	ids = slices.DeleteFunc(ids, func(id int64) bool {
		_, removed := removals.find(digests.runs[id])
		return removed && slices.Contains(numbers, id)
	})
	slices.Sort(ids)
	return ids, other.unlessCorrupt(err)
}
