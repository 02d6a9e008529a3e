package report_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
)

func TestEveryScorecardMarksUnlikeWork(t *testing.T) {
	card := report.Scorecard{Scorecard: &comparison.Scorecard{
		Columns: []comparison.ScorecardColumn{{Name: "a"}, {Name: "b"}},
		Rows: []comparison.ScorecardRow{{Name: "Lock rate", Workload: &comparison.Workload{Name: "w"}, Cells: []comparison.ScorecardCell{
			{State: comparison.ScorecardMeasured, Text: "5/s", Caution: "native-lock"}, {State: comparison.ScorecardMeasured, Text: "6/s"},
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
