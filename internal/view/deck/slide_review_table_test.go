package deck

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestTheHeadOfAColumnHasTheMarkOfAllItsCells(t *testing.T) {
	plain := scorecard.Cell{State: scorecard.Measured, Text: "1"}
	unlike := plain.With(comparison.Unlike)
	for second, inHead := range map[scorecard.Cell]bool{plain: false, unlike: true} {
		r := &concluded.Review{Columns: []scorecard.Column{{Name: "a"}, {Name: "b"}}}
		f := tableFigure(r, []scorecard.Row{{Cells: []scorecard.Cell{plain, unlike}}, {Cells: []scorecard.Cell{plain, second}}})
		isMarked := func(row int) bool { return strings.Contains(f.Table[row][2], comparison.Unlike.String()) }
		if isMarked(0) != inHead || isMarked(1) == inHead || isMarked(2) {
			t.Errorf("the table is %q", f.Table)
		}
	}
}

func TestTheSlideHasTheMarksOfEveryRow(t *testing.T) {
	plain := scorecard.Cell{State: scorecard.Measured, Text: "1"}
	absent := scorecard.Cell{State: scorecard.NotMeasured, Text: "–"}
	unlike := plain
	unlike = unlike.With(comparison.Unlike)
	built := plain
	built.Lead = "2×"
	built.Caution = warning.BuiltByDriver.Code
	for want, cells := range map[string][]scorecard.Cell{
		"row|1|1|–":                     {plain, plain, absent},
		"row (not like for like)|1|1|–": {unlike, unlike, absent},
		"row|1|1|1 (not like for like)": {plain, plain, unlike},
		"row|1|1* (2×)|–":               {plain, built, absent},
	} {
		f := tableFigure(&concluded.Review{}, []scorecard.Row{{Name: "row", Cells: cells}})
		got := strings.Join(f.Table[1], "|")
		if got != want || strings.Contains(got, "*") != slices.Contains(f.Notes, "* Built by the driver") {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestAShortenedTableSaysSoAndKeepsTheReasonsOfItsDoubts(t *testing.T) {
	for rows, shortened := range map[int]bool{2: false, 2 * maxRows: true} {
		r := &concluded.Review{Columns: []scorecard.Column{{Name: "a"}}, Doubts: []string{"The guarantees differ.", "The timeouts differ."}}
		for i := range rows {
			cells := []scorecard.Cell{{State: scorecard.Measured, Text: "1"}}
			r.Rows = append(r.Rows, scorecard.Row{Experiment: 1, Name: "row", Metric: "outage", Detail: i, Cells: cells})
		}
		f, omitted := fitResults(r)
		if (omitted != nil) != shortened || (len(f.Notes) > 2) != shortened || !slices.Equal(f.Notes[:2], r.Doubts) {
			t.Errorf("%d rows: %d are omitted, and the notes are %q", rows, len(omitted), f.Notes)
		}
	}
}
