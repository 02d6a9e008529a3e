package page

import (
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestIntervalsStayWithTheirValues(t *testing.T) {
	table := tables.Table{
		Columns: []tables.Column{{Name: "set/s", Right: true}, tables.IntervalColumn, {Name: "get/s", Right: true}, tables.IntervalColumn, {Name: "runs", Right: true}, {Name: "", Right: false}},
		Rows:    [][]string{{"1,000", "± 2 %", "30", "[10, 90]", "6", "note"}, {"20", "± 12 %", "–", "", "6", ""}},
	}
	page := Page{Sections: []Section{{Tables: []tables.Named{{Table: table}}}}}
	var text, markdown, html strings.Builder
	if err := errors.Join(table.Write(&text), table.WriteMarkdown(&markdown), page.WriteHTML(&html)); err != nil {
		t.Fatal(err)
	}
	for got, wanted := range map[string][]string{
		text.String():     {"\n1,000 ± 2 %      30 [10, 90]     6  note\n", "\n   20 ± 12 %      –              6\n"},
		markdown.String(): {"| set/s | get/s | runs |  |\n", "| 1,000 ± 2 % | 30 \\[10, 90\\] | 6 | note |\n", "| 20 ± 12 % | – | 6 |  |\n"},
		html.String():     {`<td class="right estimate">1,000</td><td class="interval">± 2 %</td>`, `<td class="right">6</td><td>note</td>`},
	} {
		for _, want := range wanted {
			if !strings.Contains(got, want) {
				t.Errorf("no %q in\n%s", want, got)
			}
		}
	}
}
