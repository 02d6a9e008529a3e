package tables_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	prettytable "github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/tables"
)

func TestIntervalsStayWithTheirValues(t *testing.T) {
	table := tables.Table{
		Columns: []tables.Column{{Name: "set/s", Right: true}, tables.IntervalColumn, {Name: "get/s", Right: true}, tables.IntervalColumn, {Name: "runs", Right: true}, {Name: "", Right: false}},
		Rows:    [][]string{{"1,000", "± 2 %", "30", "[10, 90]", "6", "note"}, {"20", "± 12 %", "–", "", "6", ""}},
	}
	p := page.Page{Sections: []page.Section{{Tables: []tables.Named{{Table: table}}}}}
	var text, markdown, html strings.Builder
	if err := errors.Join(table.Write(&text), table.WriteMarkdown(&markdown), p.WriteHTML(&html)); err != nil {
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

func TestColumnsAlignAroundEscapes(t *testing.T) {
	table := tables.Table{Columns: make([]tables.Column, 2), Rows: [][]string{{"\xe9\x1b", "a"}, {"x", "b"}}}
	if got, want := viewtest.Printed(t, table.Write), "\\xe9\\x1b  a\nx         b\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestTableLayoutMatchesGoPretty compares Write with the library's layout.
func TestTableLayoutMatchesGoPretty(t *testing.T) {
	cells := []string{"", "a", "1,234", "≈ 2 %", "two\nlines of text", "a\ttab", "wide 世界", "back\r\nto\r\nback", "end  ", "\nsecond", "–"}
	rng := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var table tables.Table
		for range 1 + rng.IntN(5) {
			name := []string{"", "n", "a longer name"}[rng.IntN(3)]
			table.Columns = append(table.Columns, tables.Column{Name: name, Right: rng.IntN(2) == 0})
		}
		for range rng.IntN(5) {
			var row []string
			for range table.Columns {
				row = append(row, cells[rng.IntN(len(cells))])
			}
			table.Rows = append(table.Rows, row)
		}
		pretty := pretty(table)
		style := pretty.Style()
		style.Options = prettytable.Options{SeparateHeader: true}
		style.Box.PaddingLeft, style.Box.PaddingRight = "", "  "
		style.Box.MiddleSeparator = style.Box.MiddleHorizontal
		pretty.SuppressTrailingSpaces()
		want := pretty.Render()
		if want != "" {
			want += "\n"
		}
		var b bytes.Buffer
		if err := table.Write(&b); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, b.String()); diff != "" {
			t.Fatalf("%v: %s", table, diff)
		}
	}
}

// pretty converts a table to its go-pretty equivalent.
func pretty(t tables.Table) prettytable.Writer {
	w := prettytable.NewWriter()
	style := prettytable.StyleLight
	style.Format.Header = text.FormatDefault
	w.SetStyle(style)
	header := prettytable.Row{}
	var configs []prettytable.ColumnConfig
	named := false
	for i, c := range t.Columns {
		named = named || c.Name != ""
		header = append(header, c.Name)
		config := prettytable.ColumnConfig{Number: i + 1}
		if c.Right {
			config.Align, config.AlignHeader = text.AlignRight, text.AlignRight
		}
		configs = append(configs, config)
	}
	if named {
		w.AppendHeader(header)
	}
	w.SetColumnConfigs(configs)
	for _, cells := range t.Rows {
		row := prettytable.Row{}
		for _, cell := range cells {
			row = append(row, cell)
		}
		w.AppendRow(row)
	}
	return w
}
