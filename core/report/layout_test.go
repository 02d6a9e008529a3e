package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
)

func TestVerdictTitleIsNotCutInsideASentence(t *testing.T) {
	sentence := "The build of Acme Inc. meets " + strings.Repeat("one more target, ", 8) + "and the last."
	title, lines := titleAndLines(&comparison.FinalVerdict{Headline: "Pass", Findings: []string{sentence}})
	if title != sentence || !slices.Equal(lines, []string{"Pass"}) {
		t.Errorf("the title is %q, followed by %q", title, lines)
	}
}

func TestIntervalsAreKnownWithoutReadingCells(t *testing.T) {
	l := &comparison.Workload{Interval: "95 % interval"}
	table := estimatesTable{Table: Table{Columns: []Column{{"op", false}, {"p99", true}, intervalColumn}}}
	table.Rows = append(table.Rows, append([]string{"get[0] ± 1"}, table.noteInterval([]string{"1 ms", ""})...))
	if text := table.describeAverages(l); text != "" || table.isInterval(2) {
		t.Errorf("a table without intervals is described as %q", text)
	}
	table.Rows = append(table.Rows, append([]string{"set"}, table.noteInterval([]string{"2 ms", "1 ms to 3 ms"})...))
	if text := table.describeAverages(l); !strings.Contains(text, l.Interval) || !table.isInterval(2) {
		t.Errorf("a table with an interval is described as %q", text)
	}
}
