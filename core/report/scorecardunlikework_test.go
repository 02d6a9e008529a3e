package report_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
)

func TestEveryScorecardMarksUnlikeWork(t *testing.T) {
	card := report.Scorecard{Scorecard: &comparison.Scorecard{
		Columns: []scorecard.Column{{Name: "a"}, {Name: "b"}},
		Rows: []comparison.ScorecardRow{{Name: "Lock rate", Workload: &comparison.Workload{Name: "w"}, Cells: []scorecard.Cell{
			{State: scorecard.Measured, Text: "5/s", Caution: "native-lock"}, {State: scorecard.Measured, Text: "6/s"},
		}}},
	}}
	var text strings.Builder
	if err := card.WriteText(&text); err != nil {
		t.Fatal(err)
	}
	if got := text.String(); !strings.Contains(got, "5/s ¹") || !strings.Contains(got, "¹ native-lock") || strings.Count(got, "¹") != 2 {
		t.Error(got)
	}
}
