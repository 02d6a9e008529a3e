package tables_test

import (
	"io"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestScorecardForms(t *testing.T) {
	const measured = scorecard.Measured
	w := &comparison.Workload{Name: "w"}
	card := tables.Scorecard{
		Scorecard: &scorecard.Scorecard{
			Columns: []scorecard.Column{{Name: "a"}, {Name: "<b>|"}}, Conditions: "3 nodes",
			Rows: []scorecard.Row{
				{Group: "Performance", Name: "Throughput", Workload: w, Conditions: "reads=90", Cells: []scorecard.Cell{
					{State: measured, Text: "20/s", Best: true}, {State: scorecard.NotMeasured, Text: "not measured"}}},
				{Group: "Performance", Name: "Lock rate", Workload: w, Cells: []scorecard.Cell{
					{State: measured, Text: "5/s", Invalid: true}, {State: measured, Text: "6/s", Best: true, Tied: true}}},
			},
		},
		Link: func(r scorecard.Row, _ scorecard.Cell) string { return "#" + r.Workload.Name },
	}
	var markdown, text strings.Builder
	if err := writeMarkdown(card, &markdown); err != nil {
		t.Fatal(err)
	}
	if err := writeText(card, &text); err != nil {
		t.Fatal(err)
	}
	html, err := card.HTML()
	if err != nil {
		t.Fatal(err)
	}
	for got, wants := range map[string][]string{
		markdown.String(): {"| Throughput | **[20/s](#w)** ★ | *not measured* | w, reads=90 |\n| Lock rate | ~~[5/s](#w)~~ ! | [6/s](#w) ≈ | w |\n", `\|`},
		text.String():     {"Throughput  20/s ★  not measured  w, reads=90\nLock rate   5/s !   6/s ≈         w\n"},
		string(html):      {`href="#w">20/s</a>&nbsp;<span role="img" aria-label="best"`, `<span class="result">not measured</span>`, `<th scope="col">&lt;b&gt;|</th>`},
	} {
		for _, want := range append(wants, "with 3 nodes", "★ best", "≈ tied", "! invalid") {
			if !strings.Contains(got, want) {
				t.Errorf("%q is missing from:\n%s", want, got)
			}
		}
		if strings.Contains(got, "†") {
			t.Errorf("the legend explains a mark that no cell has:\n%s", got)
		}
	}
}

func TestOnePagerOfSingleRunsAndManyStores(t *testing.T) {
	card := &scorecard.Scorecard{Rows: []scorecard.Row{
		{Name: "Throughput", Workload: &comparison.Workload{Name: "w"}, Conditions: "reads=90"}, {Name: "Writes"},
	}}
	for _, store := range strings.Fields("a b c d e f") {
		card.Columns = append(card.Columns, scorecard.Column{Name: store, Store: store})
		card.Rows[0].Cells = append(card.Rows[0].Cells, scorecard.Cell{State: scorecard.Measured, Text: "20/s",
			Estimate: stats.Estimate{N: 1, Value: 20}, Best: true, Tied: true, Inconclusive: true})
		card.Rows[1].Cells = append(card.Rows[1].Cells, scorecard.Cell{State: scorecard.Declared, Text: "after fsync on a majority"})
	}
	card.Rows[0].Cells[1].Caution, card.Columns[0].Version = "not-steady", "A 1.0"
	var text strings.Builder
	if err := (page.OnePager{Scorecard: card}).WriteText(&text); err != nil {
		t.Fatal(err)
	}
	got := text.String()
	for _, want := range []string{"One run each, so no result", "20/s ¹", "¹ not-steady: a store that is still warming up", "[1]\n", "[1] w, reads=90\n", "versions: a 1.0, b"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from:\n%s", want, got)
		}
	}
	if strings.ContainsAny(got, "?★≈") || strings.Count(got, "¹") != 2 {
		t.Errorf("unexpected marks in:\n%s", got)
	}
	for line := range strings.Lines(got) {
		if len([]rune(line)) > 110 {
			t.Errorf("too wide: %s", line)
		}
	}
}

// writeText prints the scorecard for a terminal.
func writeText(s tables.Scorecard, w io.Writer) error {
	return s.Document().Write(w, document.Text)
}

// writeMarkdown prints the scorecard as a table and its legend, without a heading.
func writeMarkdown(s tables.Scorecard, w io.Writer) error {
	return s.Document().Write(w, document.Markdown)
}
