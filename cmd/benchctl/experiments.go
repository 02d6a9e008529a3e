package main

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/values/calendar"
)

// listedExperiments is the number of experiments that a terminal shows without last:N.
const listedExperiments = 20

// experimentsDocument is the JSON output of `experiments`.
type experimentsDocument struct {
	Version int    `json:"version"`
	Archive string `json:"archive"`
	*results.Listing
}

func (a *app) experimentsCommand() *cobra.Command {
	var all, asJSON bool
	cmd := &cobra.Command{
		Use:   "experiments [SELECT]",
		Short: "List experiments with their findings",
		Long: `List experiments with their start time, state, number of complete runs, what
they compared, and their finding.
An experiment holds the runs of one benchmark, suite, gate, capacity search,
bisection step or import. Its state is complete, failed, interrupted, running or
imported, or unknown if it cannot be read.

SELECT is a selection, as in ` + "`benchctl runs`" + `. An experiment is listed if any of its
runs matches, and its finding is about all of its runs. The oldest comes first.
A terminal shows as many of the 20 newest experiments as fit, unless you pass
--all. With the term last:N, the list has the N newest.`,
		Example: `  benchctl experiments
  benchctl experiments raftembed since:30d
  benchctl experiments last:100`,
		Args:        cobra.ArbitraryArgs,
		Annotations: map[string]string{selects: "yes"},
		RunE: func(cmd *cobra.Command, args []string) error {
			defer collectRarely()()
			from, err := a.readArchive(cmd.Context())
			if err != nil {
				return err
			}
			defer from.Close()
			expression, err := selected(cmd.Context(), from, args)
			if err != nil {
				return err
			}
			most := listedExperiments
			if all || asJSON || !a.onTerminal() {
				most = math.MaxInt32
			}
			list, err := results.List(cmd.Context(), from, expression, most)
			if err != nil {
				return a.explainNoRuns(cmd.Context(), from, err)
			}
			a.warnOfUnmatched(cmd.Context(), from, list.Missing)
			if asJSON {
				err = report.WriteJSON(a.json, experimentsDocument{report.DocumentVersion, a.archivePath, list})
			} else {
				list.Experiments, err = printExperiments(a.page(all || expression.Last() > 0), list.Experiments)
			}
			if shown := len(list.Experiments); shown < list.Total && expression.Last() == 0 {
				report.Notes(a.stderr, "·", []string{fmt.Sprintf("these are the newest %d of %s; add last:%d to list all", shown, format.Count(list.Total, "experiment"), list.Total)})
			}
			return err
		},
	}
	allFlag(cmd, &all)
	jsonFlag(cmd, &asJSON)
	return cmd
}

// printExperiments prints the newest experiments that fit a page, and returns them.
func printExperiments(page screenOutput, list []results.Listed) ([]results.Listed, error) {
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

// experimentTable returns the list as a table whose last column wraps to fit. If that column would be
// too narrow, its text goes below the other cells. `complete` is applied to that text.
func experimentTable(list []results.Listed, width int, complete func(string) string) report.Table {
	t := report.Table{Columns: []report.Column{{Name: "id", Right: true}, {Name: "started"}, {Name: "state"}, {Name: "runs", Right: true}, {Name: "subject and finding"}}}
	for _, e := range list {
		started := "–"
		if !e.StartedAt.IsZero() {
			started = calendar.Local(e.StartedAt).Format("2006-01-02 15:04")
		}
		t.Rows = append(t.Rows, []string{strconv.FormatInt(e.ID, 10), started, e.State, e.Progress(), ""})
	}
	const gap, narrowest = 2, 56
	last := len(t.Columns) - 1
	room := width - gap
	for i, column := range t.Columns[:last] {
		widest := len(column.Name)
		for _, row := range t.Rows {
			widest = max(widest, len(row[i]))
		}
		room -= widest + gap
	}
	stacked := room < narrowest
	if stacked {
		t.Columns = []report.Column{t.Columns[0], {Name: "experiment and finding"}}
		idWidth := len(t.Columns[0].Name)
		for _, row := range t.Rows {
			idWidth = max(idWidth, len(row[0]))
		}
		room = width - idWidth - 2*gap
	}
	for i, e := range list {
		var lines []string
		for _, text := range describeExperiment(e) {
			lines = append(lines, wrapHanging(complete(text), room)...)
		}
		row := t.Rows[i]
		row[last] = strings.Join(lines, "\n")
		if stacked {
			t.Rows[i] = []string{row[0], fmt.Sprintf("%s  %s  runs: %s\n%s", row[1], row[2], row[3], row[last])}
		}
	}
	return t
}

// describeExperiment returns the subject of an experiment, followed by its findings and its error.
func describeExperiment(e results.Listed) (lines []string) {
	if subject := e.Subject(); subject != "" {
		lines = append(lines, subject)
	}
	for _, headline := range e.Headlines() {
		lines = append(lines, "→ "+headline)
	}
	if e.Error != "" {
		lines = append(lines, "! "+e.ShortError())
	}
	return lines
}

// wrapHanging wraps text at spaces, and indents the lines after the first.
func wrapHanging(text string, width int) (lines []string) {
	line := ""
	for word := range strings.FieldsSeq(text) {
		switch {
		case line == "":
			line = word
		case len([]rune(line+" "+word)) > width:
			lines, line = append(lines, line), "  "+word
		default:
			line += " " + word
		}
	}
	return append(lines, line)
}
