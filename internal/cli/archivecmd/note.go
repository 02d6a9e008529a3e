package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func noteCommand(a *cmdenv.App) *cobra.Command {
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
				return cmdenv.Usagef("invalid experiment %s: give its number, which `benchctl experiments` lists", input.Quote(args[0]))
			}
			text, err := input.Note(args[1])
			if err != nil {
				return cmdenv.Usagef("%w", err)
			}
			return setNote(cmd.Context(), a, id, text)
		},
	}
}

// setNote prints the note that it replaces, because the archive does not keep it.
func setNote(ctx context.Context, a *cmdenv.App, id int64, text string) error {
	earlier, err := readNote(ctx, a, id) // opening for writing would create or upgrade the archive
	if err != nil || earlier == text {
		return err
	}
	into, err := a.WriteArchive(ctx, nil)
	if err != nil {
		return err
	}
	defer into.Close()
	into.OnLock(lockReporter(a, cmdenv.NewConsole(a.Stderr)))
	err = into.SetNote(ctx, id, text)
	if err == nil && earlier != "" {
		fmt.Fprintf(a.Stdout, "the note of experiment %d was: %s\n", id, earlier)
	}
	return err
}

func readNote(ctx context.Context, a *cmdenv.App, id int64) (string, error) {
	from, err := a.OpenQuietly(ctx)
	if err != nil {
		return "", err
	}
	defer from.Close()
	e, err := from.Experiment(ctx, id)
	if errors.Is(err, archive.ErrNoExperiment) {
		return "", cmdenv.Usagef("%w", err)
	}
	return e.Note, err
}

// printMergedNotes reports the notes on which a merge's source and destination disagree.
func printMergedNotes(a *cmdenv.App, all []archive.Merged, dryRun bool) {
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
	tables.WriteNotes(a.Stderr, "!", lines)
}
