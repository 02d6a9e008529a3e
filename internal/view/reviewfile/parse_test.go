package reviewfile

import (
	"errors"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/slide"
)

const example = `# Use *etcd* <!-- slide:review -->

Forty nodes,
two lines.

> It lost a write.

| | etcd | Consul |
| --- | --- | --- |
| **Speed** at our load | | |
| p99 | 11 ms ★ | **70 ms** <!-- red --> |
| **No rows left** | | |

† Not comparable.

## The chart

![](./charts/my%20target.svg)

## Only text

One with ` + "`code`" + ` and a [link](https://example.com).

<b>Two</b><br>lines.

## Only text

3. first
   - inner

## Notes

    anything

![](charts/other.png)
`

func parsed(t *testing.T, text string) *Review {
	t.Helper()
	review, err := Parse([]byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return review
}

func TestEachSectionIsASlide(t *testing.T) {
	plain := slide.Plain
	bold := func(text string) slide.Span { return slide.Span{Text: text, Bold: true} }
	want := []Section{{
		Line:     1,
		Name:     "review",
		Heading:  slide.Text{{Text: "Use "}, {Text: "etcd", Italic: true}},
		Subtitle: []slide.Text{plain("Forty nodes, two lines.")},
		Warnings: []slide.Text{plain("It lost a write.")},
		Rows: &slide.Slide{Table: &slide.Table{
			Columns: []slide.Column{{Label: plain("etcd")}, {Label: plain("Consul")}},
			Rows: []slide.Row{
				{Group: plain("Speed"), Load: plain("at our load"), Name: plain("p99"), Cells: []slide.Cell{
					{Text: plain("11 ms ★")}, {Text: slide.Text{bold("70 ms")}, Distrusted: true},
				}},
				{Group: plain("No rows left"), Cells: []slide.Cell{{}, {}}},
			},
		}},
		Footer: []slide.Text{plain("† Not comparable.")},
	}, {
		Line: 16, Name: "my-target", Heading: plain("The chart"), Image: &Image{Line: 18, Path: "charts/my target.svg"},
	}, {
		Line: 20, Name: "only-text", Heading: plain("Only text"), Rows: &slide.Slide{List: slide.List{
			{Text: slide.Text{{Text: "One with "}, {Text: "code", Code: true}, {Text: " and a "}, {Text: "link", Link: "https://example.com"}, {Text: "."}}},
			{Text: plain("<b>Two</b>\nlines.")},
		}},
	}, {
		Line: 26, Name: "only-text-2", Heading: plain("Only text"), Rows: &slide.Slide{List: slide.List{
			{Marker: "3.", Depth: 1, Text: plain("first")}, {Marker: "•", Depth: 2, Text: plain("inner")},
		}},
	}}
	for name, text := range map[string]string{"LF": example, "CRLF and a BOM": "\ufeff" + strings.ReplaceAll(example, "\n", "\r\n")} {
		review := parsed(t, text)
		if len(review.Sections) != len(want) || len(review.Notes) != 3 || len(review.Images()) != 2 {
			t.Fatalf("%s: %d sections, %d notes and %d images", name, len(review.Sections), len(review.Notes), len(review.Images()))
		}
		for i, got := range review.Sections {
			got.HeadingHTML = ""
			got.Blocks = nil
			if !reflect.DeepEqual(got, want[i]) {
				t.Errorf("%s: section %d is\n%+v %+v, want\n%+v %+v", name, i+1, got, got.Rows, want[i], want[i].Rows)
			}
		}
	}
}

func TestFrontMatterIsNoSlide(t *testing.T) {
	for text, want := range map[string][]int{
		"---\ntitle: Mine\nauthor: me\n---\n\n# A\n\n---\n\n# B\n": {6, 10},
		"---\r\ntitle: Mine\r\n...\r\n# A\r\n":                     {4},
		"---\n# A\n\n---\n# B\n":                                   {2, 5},
	} {
		var lines []int
		for _, s := range parsed(t, text).Sections {
			lines = append(lines, s.Line)
		}
		if !slices.Equal(lines, want) {
			t.Errorf("%q has slides in the lines %v, want %v", text, lines, want)
		}
	}
}

func TestWhatCannotBeDrawnHasItsLine(t *testing.T) {
	for name, c := range map[string]struct {
		text string
		line int
	}{
		"text before a heading":    {"\nHello\n\n# A\n", 2},
		"two bodies":               {"# A\n\n- a\n\n![](a.png)\n", 5},
		"a block of code":          {"# A\n\n```\nx\n```\n", 3},
		"code in a list":           {"# A\n\n- a\n\n      x\n", 5},
		"an image in a sentence":   {"# A\n\nSee\n![](a.png)\n", 4},
		"a parent directory":       {"# A\n\n![](charts/../../a.png)\n", 3},
		"an absolute path":         {"# A\n\n![](/a.png)\n", 3},
		"a URL":                    {"# A\n\n![](https://example.com/a.png)\n", 3},
		"a URL in the notes":       {"# A\n\n# Notes\n\n![](//example.com/a.png)\n", 5},
		"a mistyped table":         {"# A\n\n| a | b |\n| --- |\n", 3},
		"a mistyped heading":       {"# A\n\ntext\n##\u00a0B\n", 4},
		"an excess cell":           {"# A\n\n| a | b |\n| --- | --- |\n| 1 | 2 |\n| 1 | 2 | 3 |\n", 6},
		"an open comment":          {"# A\n\n<!-- later\n\n# B\n", 3},
		"a comment in a comment":   {"# A\n\n<!-- later\n\n# B <!-- slide:b -->\n", 3},
		"a changed origin":         {"# A\n\n" + originStart + "{ -->\n", 3},
		"two origins":              {"# A\n\n" + originStart + "{} -->\n\n" + originStart + "{} -->\n", 5},
		"more rows than a limit":   {"# A\n\n" + strings.Repeat("- a\n", limits.SectionRows.Int()+1), 3},
		"more slides than allowed": {strings.Repeat("# A\n", limits.ReviewSections.Int()+1), limits.ReviewSections.Int() + 1},
	} {
		_, err := Parse([]byte(c.text))
		if got, ok := errors.AsType[*Error](err); !ok || got.Line != c.line {
			t.Errorf("%s: got %v, want an error in line %d", name, err, c.line)
		}
	}
}

func TestOnlyAnUneditedFileIsADraft(t *testing.T) {
	origin := Origin{Selection: "label.x:-->", Experiments: []Experiment{{Number: 2, LastRun: "a-1"}}, Runs: 3}
	draft := string(origin.Sign("## A\n\ntext\n"))
	for name, c := range map[string]struct {
		text    string
		isDraft bool
	}{
		"as written":       {draft, true},
		"with CRLF":        {strings.ReplaceAll(draft, "\n", "\r\n"), true},
		"no final newline": {strings.TrimSpace(draft), true},
		"another word":     {strings.Replace(draft, "text", "test", 1), false},
		"text at the end":  {draft + "\n## B\n", false},
		"text at the top":  {"## B\n" + draft, false},
	} {
		if IsDraft([]byte(c.text)) != c.isDraft {
			t.Errorf("%s: IsDraft is %t", name, !c.isDraft)
		}
		if got := parsed(t, c.text).Origin; got == nil || !reflect.DeepEqual(*got, origin) {
			t.Errorf("%s: the origin is %+v", name, got)
		}
	}
}

// FuzzParse checks that an author's text stays text in the page, and that no image is outside the review's directory.
func FuzzParse(f *testing.F) {
	f.Add(example)
	f.Add("# <script>a</script>\n\n<img src=x onerror=a>\n\n[a](javascript:b) <javascript:c>\n\n| <i> |\n| - |\n| <style> |\n")
	f.Add("# A\n\n# Notes\n\n<script>\na\n</script>\n\n> <iframe>\n\n- <form>\n")
	f.Fuzz(func(t *testing.T, text string) {
		review, err := Parse([]byte(text))
		if err != nil {
			return
		}
		blocks := slices.Clone(review.Notes)
		for _, s := range review.Sections {
			blocks = append(append(blocks, Block{HTML: s.HeadingHTML}), s.Blocks...)
		}
		for _, b := range blocks {
			for _, markup := range []string{"<script", "<img", "<style", "<iframe", "<form", "<i>", `href="javascript`, "<!--"} {
				if strings.Contains(strings.ToLower(b.HTML), markup) {
					t.Errorf("the page has %s in %s", markup, b.HTML)
				}
			}
			if b.Image != nil && (strings.HasPrefix(b.Image.Path, "/") || slices.Contains(strings.Split(b.Image.Path, "/"), "..")) {
				t.Errorf("the image %s is outside the directory", b.Image.Path)
			}
		}
	})
}

func TestOnlyAnUnchangedDraftIsNotEdited(t *testing.T) {
	draft := string(Origin{}.Sign("## One\n"))
	if parsed(t, draft).Edited || !parsed(t, "## Mine\n"+draft).Edited || !parsed(t, "## Mine\n").Edited {
		t.Error("a draft and an author's file are confused")
	}
}
