package cmdenv

import (
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// MinuteLayout is the start time in a list. Selections accept it.
const MinuteLayout = "2006-01-02 15:04"

// ExperimentTable lists experiments in the given width. `describe` gives the lines of the last column.
func ExperimentTable(list []listing.Listed, width int, complete func(string) string, describe func(listing.Listed) []string) tables.Table {
	const gaps = 6
	t := tables.Table{Columns: []tables.Column{{Name: "id", Right: true}, {Name: "started"}, {Name: "what"}}}
	idWidth := len("id")
	for _, e := range list {
		idWidth = max(idWidth, len(strconv.FormatInt(e.ID, 10)))
	}
	for _, e := range list {
		started := "–"
		if !e.StartedAt.IsZero() {
			started = format.LocalTime(e.StartedAt).Format(MinuteLayout)
		}
		var lines []string
		for _, text := range describe(e) {
			lines = append(lines, wrapHanging(complete(text), width-idWidth-len(MinuteLayout)-gaps)...)
		}
		if e.Note != "" {
			lines = append(lines, wrapHanging("Note: "+e.Note, width-idWidth-len(MinuteLayout)-gaps)...)
		}
		t.Rows = append(t.Rows, []string{strconv.FormatInt(e.ID, 10), started, strings.Join(lines, "\n")})
	}
	return t
}

// DescribeExperiment returns the subject of an experiment, followed by its error and its findings.
func DescribeExperiment(e listing.Listed) (lines []string) {
	subject := e.Subject()
	if e.State != string(record.Complete) {
		state := e.State + format.If(e.Complete < e.Planned, ", "+e.Progress()+" runs")
		subject = state + format.If(subject != "", ": "+subject)
	}
	lines = append(lines, subject)
	if e.Error != "" {
		lines = append(lines, "! "+e.ShortError())
	}
	return append(lines, e.Headlines()...)
}
