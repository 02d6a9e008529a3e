package tables

import (
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// falsePositives returns the table of false positive rates from A/A tests.
func falsePositives(all []difference.Alarms) Table {
	t := Table{Columns: []Column{
		{"series", false},
		{"op", false},
		{"metric", false},
		{"runs", true},
		{"in blocks", true},
		intervalColumn,
		{"apart in time", true},
		intervalColumn,
	}}
	for _, a := range all {
		row := []string{a.Series, a.Name, a.Metric, format.Integer(a.Runs)}
		t.Rows = append(t.Rows, slices.Concat(row, rate(a.Interleaved), rate(a.Apart)))
	}
	return t
}

func rate(r stats.Rate) []string {
	if r.Of == 0 {
		return []string{"–", ""}
	}
	return []string{format.Share(r.Share), fmt.Sprintf("[%s, %s]", format.Share(r.Low), format.Share(r.High))}
}

// PrintFalsePositives prints the false positive rates from A/A tests.
func PrintFalsePositives(w io.Writer, all []difference.Alarms, c *comparison.Comparison) error {
	title := fmt.Sprintf("false positive rate (A/A test): how often two halves of one series differ at significance level %s, with the 95 %% interval",
		format.Exact(comparison.Significance))
	facts := slices.Concat([]string{
		`"in blocks" imitates a single experiment: consecutive runs are randomly assigned to the two groups`,
		`"apart in time" imitates two separate experiments: six runs are compared with the next six`,
	}, c.Machines)
	return WriteText(w, document.Paragraph(title), falsePositives(all).Block(), document.Notes(facts, slices.Concat(c.Absent, c.RunWarnings)))
}
