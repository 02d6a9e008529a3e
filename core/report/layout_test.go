package report

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/comparison/comparisontest"
	"github.com/benchctl/benchctl/core/driver"
)

func TestVerdictTitleIsNotCutInsideASentence(t *testing.T) {
	sentence := "The build of Acme Inc. meets " + strings.Repeat("one more target, ", 8) + "and the last."
	title, lines := titleAndLines(&comparison.FinalVerdict{Headline: "Pass", Findings: []string{sentence}})
	if title != sentence || !slices.Equal(lines, []string{"Pass"}) {
		t.Errorf("the title is %q, followed by %q", title, lines)
	}
}

func TestIntervalsAreKnownWithoutReadingCells(t *testing.T) {
	for repeats, want := range map[int]bool{1: false, 6: true} {
		l := comparisontest.Workload(t, measured(repeats, side{"get[0] ± 1", 1, driver.DurableFsync, []int{1}}))
		table := detailedGrid(subject{Workload: l}).resultsTable()
		if strings.Contains(table.Name, l.Interval) != want {
			t.Errorf("the table of %d repeats is described as %q: %v", repeats, table.Name, table.Table)
		}
	}
}
