package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/commands/reimport"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
)

// recognizeStored marks the runs that the archive has with fewer values, so that the import skips them.
func (a *app) recognizeStored(ctx context.Context, files []string, runs []archive.External) error {
	from, err := a.readArchive(ctx)
	if errors.Is(err, archive.ErrMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	defer from.Close()
	lacking, err := reimport.Import{Command: a.command(), Files: files, Runs: runs}.Recognize(ctx, from)
	if errors.Is(err, archive.ErrDamaged) { // findOverlap warns about it
		return nil
	}
	if len(lacking) > 0 {
		report.Notes(a.stderr, "!", []string{"some values were not stored, because their rows are already in " + nameNumbers("experiment", lacking) +
			" without them: to store them, remove those rows from the archive and import again; " +
			"to continue a series that lacks a setting, add " + nextcommand.ColumnFlag("HEADING", "ignore")})
	}
	return err
}

// findOverlap must be called before the runs are stored.
func (a *app) findOverlap(ctx context.Context, from *archive.Archive, files []string, runs []archive.External) (reimport.Overlap, error) {
	overlap, err := reimport.Import{Command: a.command(), Files: files, Runs: runs}.Overlap(ctx, from)
	if errors.Is(err, archive.ErrDamaged) {
		report.Notes(a.stderr, "!", []string{"cannot tell whether these results were imported before: " + err.Error()})
		return reimport.Overlap{}, nil
	}
	return overlap, err
}

// adviseReplacing prints the commands that replace earlier imports. `added` has the new runs, and is empty in a dry run.
func (a *app) adviseReplacing(ctx context.Context, from *archive.Archive, o reimport.Overlap, added []int64) error {
	if o.Doubled == 0 {
		return nil
	}
	problem := fmt.Sprintf("this import doubles %s from the same file in %s", format.Count(o.Doubled, "result"), nameNumbers("experiment", o.Experiments))
	if o.Others > 0 {
		problem += fmt.Sprintf(", whose removal also deletes %s that this import lacks", format.Count(o.Others, "result"))
	}
	removed := slices.Clone(o.Experiments)
	again := ""
	if o.HoldSkipped && len(added) > 0 { // the new experiment has only a part of the file
		run, err := from.Run(ctx, added[0])
		if err != nil {
			return err
		}
		removed = append(removed, run.Experiment)
		again = "  " + a.command() + "\n"
	}
	var numbers []string
	for _, id := range removed {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	advice := "; to replace the earlier import, run:"
	if len(added) == 0 {
		advice = "; to replace the earlier import, run this before you import:"
	}
	report.Notes(a.stderr, "!", []string{problem + advice})
	fmt.Fprintf(a.stderr, "  benchctl archive remove experiment:%s%s\n%s", strings.Join(numbers, ","), a.archiveFlag(), again)
	return nil
}
