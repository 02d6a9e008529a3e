package tables_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestEveryScorecardMarksUnlikeWork(t *testing.T) {
	card := tables.Scorecard{Scorecard: &scorecard.Scorecard{
		Columns: []scorecard.Column{{Name: "a"}, {Name: "b"}},
		Rows: []scorecard.Row{{Name: "Lock rate", Workload: &comparison.Workload{Name: "w"}, Cells: []scorecard.Cell{
			{State: scorecard.Measured, Text: "5/s", Caution: "native-lock"}, {State: scorecard.Measured, Text: "6/s"},
		}}},
	}}
	var text strings.Builder
	if err := writeText(card, &text); err != nil {
		t.Fatal(err)
	}
	if got := text.String(); !strings.Contains(got, "5/s ¹") || !strings.Contains(got, "¹ native-lock") || strings.Count(got, "¹") != 2 {
		t.Error(got)
	}
}
