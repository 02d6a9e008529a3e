package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// findOverlap must be called before the runs are stored.
func findOverlap(ctx context.Context, a *cmdenv.App, from *archive.Archive, files []string, runs []archive.External) (exchange.Overlap, error) {
	overlap, err := exchange.Reimport{Command: a.Command(), Files: files, Runs: runs}.Overlap(ctx, from)
	if errors.Is(err, archive.ErrDamaged) {
		tables.WriteNotes(a.Stderr, "!", []string{"cannot tell whether these results were imported before: " + err.Error()})
		return exchange.Overlap{}, nil
	}
	return overlap, err
}

// recognizeStored marks the runs that the archive has with fewer values, so that the import skips them.
func recognizeStored(ctx context.Context, a *cmdenv.App, files []string, runs []archive.External) error {
	from, err := a.ReadArchive(ctx)
	if errors.Is(err, archive.ErrMissing) {
		return nil
	}
	if err != nil {
		return err
	}
	defer from.Close()
	lacking, err := exchange.Reimport{Command: a.Command(), Files: files, Runs: runs}.Recognize(ctx, from)
	if errors.Is(err, archive.ErrDamaged) { // findOverlap warns about it
		return nil
	}
	if len(lacking) > 0 {
		tables.WriteNotes(a.Stderr, "!", []string{"some values were not stored, because their rows are already in " + nameNumbers("experiment", lacking) +
			" without them: to store them, remove those rows from the archive and import again; " +
			"to continue a series that lacks a setting, add " + nextcommand.ColumnFlag("HEADING", "ignore")})
	}
	return err
}

// adviseReplacing prints the commands that replace earlier imports. `added` has the new runs, and is empty in a dry run.
func adviseReplacing(ctx context.Context, a *cmdenv.App, from *archive.Archive, o exchange.Overlap, added []int64) error {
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
		again = "  " + a.Command() + "\n"
	}
	advice := "; to replace the earlier import, run:"
	if len(added) == 0 {
		advice = "; to replace the earlier import, run this before you import:"
	}
	tables.WriteNotes(a.Stderr, "!", []string{problem + advice})
	fmt.Fprintf(a.Stderr, "  benchctl archive remove experiment:%s%s\n%s", strings.Join(decimals(removed), ","), a.ArchiveFlag(), again)
	return nil
}
