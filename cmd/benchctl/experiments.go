package main

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// listedExperiments is the number of experiments that a terminal shows without last:N.
const listedExperiments = 20

// minuteLayout is the start time in a list. Selections accept it.
const minuteLayout = "2006-01-02 15:04"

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
		Long: `List experiments with their start time, what they measured, and their finding.
An experiment holds the runs of one benchmark, suite, gate, capacity search,
bisection step or import. Unless it is complete, the list gives its state:
failed, interrupted, running, imported, or unknown if it cannot be read.
Each entry has the endpoints, labels and options that you gave. If experiments
of one workload differ in a version or a parameter, their entries name it.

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
				page := a.page(all || expression.Last() > 0)
				page.defaultWidth = usualWidth // an entry has several lines anyway
				list.Experiments, err = printExperiments(page, list.Experiments)
			}
			if shown := len(list.Experiments); shown < list.Total && expression.Last() == 0 {
				note := fmt.Sprintf("these are the newest %d of %s; add last:%d to list all", shown, format.Count(list.Total, "experiment"), list.Total)
				report.Notes(a.stderr, "·", []string{note})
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

// experimentTable returns the list as a table whose last column wraps to fit. `complete` is applied to its text.
func experimentTable(list []results.Listed, width int, complete func(string) string) report.Table {
	return describedExperiments(list, width, complete, describeExperiment)
}

// describedExperiments is like experimentTable, but takes the lines of the last column from `describe`.
func describedExperiments(list []results.Listed, width int, complete func(string) string, describe func(results.Listed) []string) report.Table {
	const gaps = 6
	t := report.Table{Columns: []report.Column{{Name: "id", Right: true}, {Name: "started"}, {Name: "what"}}}
	idWidth := len("id")
	for _, e := range list {
		idWidth = max(idWidth, len(strconv.FormatInt(e.ID, 10)))
	}
	for _, e := range list {
		started := "–"
		if !e.StartedAt.IsZero() {
			started = calendar.Local(e.StartedAt).Format(minuteLayout)
		}
		var lines []string
		for _, text := range describe(e) {
			lines = append(lines, wrapHanging(complete(text), width-idWidth-len(minuteLayout)-gaps)...)
		}
		if e.Note != "" {
			lines = append(lines, wrapHanging("Note: "+e.Note, width-idWidth-len(minuteLayout)-gaps)...)
		}
		t.Rows = append(t.Rows, []string{strconv.FormatInt(e.ID, 10), started, strings.Join(lines, "\n")})
	}
	return t
}

// describeExperiment returns the subject of an experiment, followed by its error and its findings.
func describeExperiment(e results.Listed) (lines []string) {
	subject := e.Subject()
	if e.State != string(record.Complete) {
		state := e.State + phrase.If(e.Complete < e.Planned, ", "+e.Progress()+" runs")
		subject = state + phrase.If(subject != "", ": "+subject)
	}
	lines = append(lines, subject)
	if e.Error != "" {
		lines = append(lines, "! "+e.ShortError())
	}
	return append(lines, e.Headlines()...)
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
