package reportcmd

import (
	"fmt"
	"math"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// listedExperiments is the number of experiments that a terminal shows without last:N.
const listedExperiments = 20

// Experiments returns the command `benchctl experiments`.
func Experiments(a *cmdenv.App) *cobra.Command {
	var all, asJSON bool
	cmd := &cobra.Command{
		Use:   "experiments [SELECT]",
		Short: "List experiments with their findings",
		Long: `List experiments with their start time, what they measured, and their finding.
An experiment that is not complete also shows its state, such as interrupted.

SELECT is a selection, as in ` + "`benchctl runs`" + `. An experiment is listed
if any of its runs matches, and its finding covers all of its runs. A terminal
shows at most the 20 newest experiments, unless you pass --all or select last:N.`,
		Example: `  benchctl experiments
  benchctl experiments raftembed since:30d
  benchctl experiments last:100`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{cmdenv.Selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			defer cmdenv.CollectRarely()()
			from, err := a.ReadArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := cmdenv.Selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			maxRows := listedExperiments
			if all || asJSON || !a.OnTerminal() {
				maxRows = math.MaxInt32
			}
			list, err := listing.List(cmd.Context(), from, expression, maxRows)
			if err != nil {
				return a.ExplainNoRuns(cmd.Context(), from, err)
			}
			a.WarnOfUnmatched(cmd.Context(), from, list.Missing)
			if asJSON {
				err = jsondoc.Write(a.JSON, jsondoc.NewExperimentList(a.ArchivePath, list))
			} else {
				page := a.Page(all || expression.Last() > 0)
				page.DefaultWidth = cmdenv.UsualWidth // an entry has several lines anyway
				list.Experiments, err = printExperiments(page, list.Experiments)
			}
			if shown := len(list.Experiments); shown < list.Total && expression.Last() == 0 {
				note := fmt.Sprintf("these are the newest %d of %s; add last:%d to list all", shown, format.Count(list.Total, "experiment"), list.Total)
				tables.WriteNotes(a.Stderr, "·", []string{note})
			}
			return err
		},
	}
	cmdenv.AllFlag(cmd, &all)
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

// printExperiments prints the newest experiments that fit a page, and returns them.
func printExperiments(page cmdenv.ScreenOutput, list []listing.Listed) ([]listing.Listed, error) {
	for ; ; list = list[1:] {
		var text strings.Builder
		err := experimentTable(list, page.Width(), page.CompleteCommands).Write(&text)
		if err != nil {
			return nil, err
		}
		if len(list) <= 1 || page.Height() == 0 || strings.Count(text.String(), "\n") <= page.Height() {
			_, err = fmt.Fprint(page, text.String())
			return list, err
		}
	}
}

// experimentTable returns the list as a table whose last column wraps to fit. `complete` is applied to its text.
func experimentTable(list []listing.Listed, width int, complete func(string) string) tables.Table {
	return cmdenv.ExperimentTable(list, width, complete, cmdenv.DescribeExperiment)
}
