package document

import (
	"strings"
	"testing"
)

func TestBlocksInBothFormats(t *testing.T) {
	grouped := GroupedTable{Columns: []string{"a"}, Rows: []GroupedRow{
		{"G", "x", []string{"1"}},
		{"H", "y", []string{"2"}},
	}}
	for name, c := range map[string]struct {
		block          Block
		text, markdown string
	}{
		"headline":     {Headline("µs"), "µs\n==\n", "## µs\n"},
		"empty blocks": {Document{nil, Paragraph("a"), Command(""), Facts().Titled("t"), Caption{}, Paragraph("b")}, "a\n\nb\n", "a\n\nb\n"},
		"margins":      {Document{Margin{}, Paragraph("a"), Margin{}}, "\na\n\n", "\na\n\n"},
		"compact":      {Compact{Sentences{"A.", "B."}, Command("ls")}, "A.\nB.\n  ls\n", "A. B.\n\n```sh\nls\n```\n"},
		"notes":        {Notes([]string{"a\nb"}, []string{"c"}), "· a\n  b\n! c\n", "- a<br>b\n- c\n"},
		"command":      {LabeledCommand{"See:", "benchctl runs"}, "See:\n  benchctl runs\n", "See: `benchctl runs`\n"},
		"table":        {Table{Columns: []Column{{"n", true}}, Rows: [][]string{{"10"}}}, " n\n────\n10\n", "| n |\n| ---:|\n| 10 |\n"},
		"grouped table": {grouped, "     a\n────────\nG\n  x  1\nH\n  y  2\n",
			"| | a |\n| --- | --- |\n| **G** | |\n| x | 1 |\n| **H** | |\n| y | 2 |\n"},
	} {
		t.Run(name, func(t *testing.T) {
			for f, want := range map[Format]string{Text: c.text, Markdown: c.markdown} {
				if got := c.block.render(f); got != want {
					t.Errorf("format %d: got %q, want %q", f, got, want)
				}
			}
		})
	}
}

func TestBlocksEscapeTheirText(t *testing.T) {
	const s = "<b>\x1b"
	for _, b := range []Block{
		Heading(1, s), Headline(s), Paragraph(s), Literal(s), Sentences{s}, Caption{s, s}, Alert{s}, LabeledCommand{s, s}, Numbered{s},
		List{{Text: s}, {Text: s, Literal: true}}, Table{Columns: []Column{{Name: s}}, Rows: [][]string{{s}}},
		GroupedTable{[]string{s}, []GroupedRow{{s, s, []string{s}}}},
	} {
		text, markdown := b.render(Text), b.render(Markdown)
		if strings.Contains(text+markdown, "\x1b") || !strings.Contains(text, "<b>") || strings.Contains(markdown, "<b>") {
			t.Errorf("%T: text %q, Markdown %q", b, text, markdown)
		}
	}
}
