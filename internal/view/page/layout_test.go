package page

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

func TestVerdictTitleIsNotCutInsideASentence(t *testing.T) {
	sentence := "The build of Acme Inc. meets " + strings.Repeat("one more target, ", 8) + "and the last."
	title, lines := terminal.TitleAndLines(&verdict.Verdict{Headline: "Pass", Findings: []string{sentence}})
	if title != sentence || !slices.Equal(lines, []string{"Pass"}) {
		t.Errorf("the title is %q, followed by %q", title, lines)
	}
}

func TestIntervalsAreKnownWithoutReadingCells(t *testing.T) {
	for repeats, want := range map[int]bool{1: false, 6: true} {
		l := comparisontest.Workload(t, measured(repeats, side{"get[0] ± 1", 1, driver.DurableFsync, []int{1}}))
		table := terminal.DetailedGrid(terminal.Subject{Workload: l}).ResultsTable()
		if strings.Contains(table.Name, l.Interval) != want {
			t.Errorf("the table of %d repeats is described as %q: %v", repeats, table.Name, table.Table)
		}
	}
}
