package archive

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/benchctl/benchctl/internal/deploy/tempdir"
)

// joinReadings replaces an archive and its stale log by one archive with the intact runs of both readings.
// The runs of the file alone keep their numbers, unless only the replayed reading is intact.
func (done *Repaired) joinReadings(ctx context.Context, path string, progress func(done, total int64)) error {
	file := resolveLinks(path)
	unlock, err := lockDir(ctx, filepath.Dir(file))
	if err != nil {
		return err
	}
	defer unlock()
	before := stampsOf(file)
	if !hasLog(file) {
		return archiveErrorf(ErrBusy, "another program has removed the log: verify the archive again")
	}
	tempdir.Sweep(filepath.Dir(file)) // remove the leftovers of killed repairs
	directory, err := tempdir.Make(filepath.Dir(file), "repair")
	if err != nil {
		return err
	}
	defer func() { _ = directory.Remove() }() // a later repair sweeps it
	made, err := done.join(ctx, file, directory.Path, progress)
	if err != nil {
		return err
	}
	info, err := os.Stat(file)
	if err != nil {
		return err
	}
	_ = os.Chown(made, fileOwner(info), fileGroup(info)) // only root can give a file away
	err = errors.Join(os.Chmod(made, info.Mode().Perm()), synced(made), synced(filepath.Dir(done.Kept)))
	if err != nil {
		return err
	}
	if stampsOf(file) != before || hasWriter(file) {
		return archiveErrorf(ErrBusy, "another program wrote to the archive during the repair: close that program and try again")
	}
	// The log goes last, so that checkLog keeps other commands out until then, and after a kill.
	err = os.Rename(made, file)
	if err != nil {
		return err
	}
	err = errors.Join(synced(filepath.Dir(file)), removeFiles(file, fileSuffixes[1:]))
	if err != nil {
		return fmt.Errorf("%w: %w", errLogRemains, err)
	}
	return nil
}

// errLogRemains is the error of a repair that has already replaced the archive.
var errLogRemains = errors.New("the archive was repaired, but its old log must still be removed")

// join writes the joined archive to a directory, and returns its path.
func (done *Repaired) join(ctx context.Context, file, directory string, progress func(done, total int64)) (string, error) {
	var salvaged []salvage
	for i, read := range []func(context.Context, string) (*logReading, error){readAlone, readReplayed} {
		r, err := read(ctx, file)
		if err != nil {
			return "", err
		}
		defer r.close()
		s := salvage{logReading: r, path: filepath.Join(directory, fmt.Sprint(i, ".db"))}
		err = s.write(ctx, i == 0, progress)
		if err == nil {
			salvaged = append(salvaged, s)
		} else if !isUnusable(err) || r.Archive != nil && len(r.problems) == 0 {
			return "", err
		}
	}
	if len(salvaged) == 0 {
		return "", archiveErrorf(ErrDamaged, "it is too corrupt, with or without its log; restore a backup")
	}
	if len(salvaged[0].problems) > 0 && len(salvaged[len(salvaged)-1].problems) == 0 {
		slices.Reverse(salvaged)
	}
	base := salvaged[0]
	done.From = base.schema
	done.Warned = base.warned
	into, err := Open(ctx, base.path)
	if err != nil {
		return "", err
	}
	return base.path, errors.Join(done.mergeInto(ctx, into, salvaged, progress), into.Close())
}

// mergeInto adds the other salvaged runs to those of the first, and lists the runs that are still missing.
func (done *Repaired) mergeInto(ctx context.Context, into *Archive, salvaged []salvage, progress func(done, total int64)) error {
	for _, s := range salvaged[1:] {
		from, err := OpenReadOnly(ctx, s.path)
		if err != nil {
			return err
		}
		// The remains of a corrupt reading must not undo a removal.
		_, err = into.Merge(ctx, from, MergeOptions{SkipRemoved: len(s.problems) > 0}, func(int, int) {})
		err = errors.Join(err, from.Close())
		if err != nil {
			return err
		}
	}
	for _, s := range salvaged {
		_, missing, err := into.Identified(ctx, slices.Collect(maps.Keys(s.runs)))
		if err != nil {
			return err
		}
		for _, uid := range missing {
			done.SetAside = append(done.SetAside, s.runs[uid].ID)
		}
	}
	slices.Sort(done.SetAside)
	done.SetAside = slices.Compact(done.SetAside)
	var err error
	done.Runs, err = countIntact(ctx, into.path, progress)
	if err == nil { // Close would not report that commits are left in the log
		_, err = into.writer.ExecContext(ctx, "pragma wal_checkpoint(truncate)")
	}
	return err
}

// salvage is an archive with the intact runs of a reading.
type salvage struct {
	*logReading
	path   string
	warned []int64
}

// write creates the archive. An intact file is copied whole, with the user's own tables.
func (s *salvage) write(ctx context.Context, isFileAlone bool, progress func(done, total int64)) error {
	if s.Archive == nil {
		return s.unusable
	}
	err := s.verify(ctx, progress)
	if err != nil {
		return err
	}
	if isFileAlone && len(s.problems) == 0 {
		return copyFile(s.Path(), s.path)
	}
	var copied Repaired
	err = copied.copySound(ctx, s.Archive, s.path, s.problems)
	if err != nil {
		return err
	}
	s.warned = copied.Warned
	_, err = countIntact(ctx, s.path, progress)
	return err
}
