package document

import (
	"strings"
	"testing"
)

type testPage struct {
	strings.Builder
	height int
}

func (*testPage) Width() int                          { return 80 }
func (p *testPage) Height() int                       { return p.height }
func (*testPage) CompleteCommands(text string) string { return text }

func TestAPageKeepsTheMostImportantBlocks(t *testing.T) {
	lines := func(text string, n int) Block { return rendered(strings.Repeat(text+"\n", n)) }
	doc := Document{
		Optional{Rank: 2, Full: lines("row", 30), Cut: true},
		Paragraph("verdict"),
		Optional{Rank: 1, Full: lines("finding", 5), Short: Paragraph("headline")},
		IfShortened{Paragraph("shortened")},
	}
	const minimum, withFindings, whole = 5, 9, 38
	for height := 1; height <= whole+1; height++ {
		page := &testPage{height: height}
		if err := doc.Write(page, Text); err != nil {
			t.Fatal(err)
		}
		text := page.String()
		rows := strings.Count(text, "row")
		if strings.Count(text, "\n") > max(height, minimum) {
			t.Errorf("more than %d lines:\n%s", height, text)
		}
		for word, want := range map[string]bool{
			"verdict":    true,
			"headline":   height < withFindings,
			"finding":    height >= withFindings,
			"shortened":  height < whole,
			"more lines": rows > 0 && rows < 30,
		} {
			if strings.Contains(text, word) != want {
				t.Errorf("%d lines: has %q is not %t:\n%s", height, word, want, text)
			}
		}
	}
	page := &testPage{height: 1}
	if err := doc.Write(page, Markdown); err != nil || strings.Count(page.String(), "\n") != whole {
		t.Errorf("Markdown was shortened (%v):\n%s", err, page)
	}
}
