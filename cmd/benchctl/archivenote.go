package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/limits"
)

func (a *app) noteCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "note EXPERIMENT TEXT",
		Short: "Add, replace or clear an experiment's note",
		Long: `Store TEXT as the note of the experiment with the number EXPERIMENT, in place of
any earlier note. An empty TEXT clears the note. A note is one line of plain
text with at most ` + limits.NoteLength.String() + ` characters, and changes no result or verdict. Write --
before a TEXT that begins with a hyphen.`,
		Example: `  benchctl archive note 1 'Rejected: halves the throughput'
  benchctl archive note 1 ''`,
		Args: cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			id, err := strconv.ParseInt(strings.TrimPrefix(args[0], "experiment:"), 10, 64)
			if err != nil || id < 1 {
				return usagef("invalid experiment %s: give its number, which `benchctl experiments` lists", input.Quote(args[0]))
			}
			text, err := input.Note(args[1])
			if err != nil {
				return usagef("%w", err)
			}
			return a.setNote(cmd.Context(), id, text)
		},
	}
}

// setNote prints the note that it replaces, because the archive does not keep it.
func (a *app) setNote(ctx context.Context, id int64, text string) error {
	earlier, err := a.readNote(ctx, id) // opening for writing would create or upgrade the archive
	if err != nil || earlier == text {
		return err
	}
	into, err := a.writeArchive(ctx, nil)
	if err != nil {
		return err
	}
	defer into.Close()
	into.OnLock(a.lockReporter(newConsole(a.stderr)))
	err = into.SetNote(ctx, id, text)
	if err == nil && earlier != "" {
		fmt.Fprintf(a.stdout, "the note of experiment %d was: %s\n", id, earlier)
	}
	return err
}

func (a *app) readNote(ctx context.Context, id int64) (string, error) {
	from, err := a.openQuietly(ctx)
	if err != nil {
		return "", err
	}
	defer from.Close()
	e, err := from.Experiment(ctx, id)
	if errors.Is(err, archive.ErrNoExperiment) {
		return "", usagef("%w", err)
	}
	return e.Note, err
}

// printMergedNotes reports the notes on which a merge's source and destination disagree.
func (a *app) printMergedNotes(all []archive.Merged, dryRun bool) {
	added, skipped := "added", "skipped"
	if dryRun {
		added, skipped = "would add", "would skip"
	}
	var lines []string
	for _, m := range all {
		for _, n := range m.Notes {
			var action string
			switch n.Outcome {
			case archive.NoteAdded:
				continue
			case archive.NoteJoined:
				action = added + " its note to a different one"
			case archive.NoteOutdated:
				action = skipped + " a note that you had replaced or cleared"
			case archive.NoteOrphaned:
				action = skipped + " its note, because other experiments already hold its runs"
			}
			if n.Into != 0 {
				action += fmt.Sprintf(" in experiment %d", n.Into)
			}
			lines = append(lines, fmt.Sprintf("%s, experiment %d: %s: %s", m.From, n.Experiment, action, n.Text))
		}
	}
	report.Notes(a.stderr, "!", lines)
}
