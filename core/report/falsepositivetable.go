package report

import (
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/views/document"
)

// SelfTable returns the table of false positive rates from A/A tests.
func SelfTable(all []comparison.Alarms) Table {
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

// PrintSelf prints the false positive rates from A/A tests.
func PrintSelf(w io.Writer, all []comparison.Alarms, c *comparison.Comparison) error {
	title := fmt.Sprintf("false positive rate (A/A test): how often two halves of one series differ at significance level %s, with the 95 %% interval",
		format.Exact(comparison.Significance))
	facts := slices.Concat([]string{
		`"in blocks" imitates a single experiment: consecutive runs are randomly assigned to the two groups`,
		`"apart in time" imitates two separate experiments: six runs are compared with the next six`,
	}, c.Machines)
	return writeText(w, document.Paragraph(title), SelfTable(all).block(), document.Notes(facts, slices.Concat(c.Absent, c.RunWarnings)))
}
