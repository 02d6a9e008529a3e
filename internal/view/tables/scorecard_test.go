package tables_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestScorecardForms(t *testing.T) {
	const measured = scorecard.Measured
	r := &concluded.Review{
		Columns:    []scorecard.Column{{Name: "a"}, {Name: "<b>|"}},
		Conditions: "3 nodes",
		Rows: []scorecard.Row{
			{Group: "How fast?", Name: "set/s", Conditions: "4 threads", Cells: []scorecard.Cell{
				{State: measured, Text: "20", Best: true, Lead: "2×"}, {State: measured, Text: "10"}}},
			{Group: "How fast?", Name: "lock/s", Conditions: "8 threads", Cells: []scorecard.Cell{
				scorecard.Cell{State: measured, Text: "5"}.With(comparison.Invalid), {State: measured, Text: "6", Caution: "native-lock"}}},
		}}
	var markdown, text strings.Builder
	html, err := tables.ScorecardOf(r).HTML()
	doc := compose.ReviewDocument(r)
	err = errors.Join(err, doc.Write(&markdown, document.Markdown), doc.Write(&text, document.Text))
	if err != nil {
		t.Fatal(err)
	}
	for got, wants := range map[string][]string{
		markdown.String(): {"| set/s | 20 ★ 2× | 10 |\n| **How fast? (8 threads)** | | |\n| lock/s | 5 ⊘ | 6 ¹ |\n", `\|`},
		text.String():     {"How fast? (4 threads)\n  set/s   20 ★ 2×  10\nHow fast? (8 threads)\n  lock/s  5 ⊘      6 ¹\n"},
		string(html):      {`20</span>&nbsp;<span role="img" aria-label="best"`, `How fast? <small>8 threads</small>`, `<th scope="col">&lt;b&gt;|</th>`},
	} {
		for _, want := range append(wants, "3 nodes", "★ best", "⊘ invalid", "¹ native-lock") {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing from:\n%s", want, got)
			}
		}
		if strings.Contains(got, "†") {
			t.Errorf("the legend explains a mark that no cell has:\n%s", got)
		}
	}
}

type narrowScreen struct{ strings.Builder }

func (*narrowScreen) Width() int { return 110 }

func TestOnePagerOfSingleRunsAndManyStores(t *testing.T) {
	r := &concluded.Review{}
	r.Rows = []scorecard.Row{
		{Group: "How fast?", Name: "set/s", Conditions: "reads=90"},
		{Group: "Features", Name: "sequential keys"},
	}
	for store := range strings.FieldsSeq("a b c d e f") {
		r.Columns = append(r.Columns, scorecard.Column{Name: store, Store: store, Version: "1.0"})
		r.Rows[0].Cells = append(r.Rows[0].Cells, scorecard.Cell{State: scorecard.Measured, Text: "20"})
		r.Rows[1].Cells = append(r.Rows[1].Cells, scorecard.Cell{State: scorecard.Declared, Text: "built by the driver"})
	}
	r.Rows[0].Cells[1] = r.Rows[0].Cells[1].With(comparison.Failing)
	var text narrowScreen
	err := page.OnePager{Review: r}.WriteText(&text)
	if err != nil {
		t.Fatal(err)
	}
	got := text.String()
	for _, want := range []string{"20 §", "§ failing: ", "How fast? (reads=90)", "a 1.0"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from:\n%s", want, got)
		}
	}
	if strings.Contains(got, "★") || strings.Count(got, "§") != 2 {
		t.Errorf("unexpected marks in:\n%s", got)
	}
	for line := range strings.Lines(got) {
		if len([]rune(line)) > 110 {
			t.Errorf("too wide: %s", line)
		}
	}
}
