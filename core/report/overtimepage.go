package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// OverTimeSections returns a section for each table of an answer, in the same order. It has the
// sentences, the table and the notes, but no slide.
func OverTimeSections(a overtime.Answer) (sections []Section) {
	const mostInFull, mostRows, mostComparisons = 2, 24, 3
	tables := overtime.TablesOf(a)
	for i, t := range tables {
		s := Section{
			ID:         overTimeID(i),
			Title:      "What changed" + phrase.If(len(tables) > 1, " in "+t.Title()),
			Conclusion: &Conclusion{Findings: []Finding{{Text: t.Sentences[0]}}},
		}
		if t.OfSizings() {
			s.Conclusion.Findings[0].Aside = strings.Join(t.Sentences[1:], " ")
		}
		for n, o := range t.Comparisons[:min(len(t.Comparisons), mostComparisons)] {
			table := oldAndNew{o, t}.named()
			table.Name = phrase.If(n > 0, o.Sentence+" ") + table.Name
			s.Tables = append(s.Tables, table)
		}
		if hasTimeline(t) {
			s.Tables = append(s.Tables, namedOverTime(t, t.AllRows()))
		}
		if len(t.Limits) > 0 {
			s.Groups = []Group{{Notes: t.Limits}}
		}
		if len(t.Rows) > mostRows || i >= mostInFull && !t.Marked() {
			s.Collapsed = "Show " + format.Count(len(t.Rows), "experiment")
		}
		sections = append(sections, s)
	}
	return sections
}

func overTimeID(table int) string {
	return "over-time" + phrase.If(table > 0, "-"+strconv.Itoa(table+1))
}

// addChanges puts the sections on what changed before the answer about several experiments, or after
// that about one execution of a suite.
func (r Review) addChanges(page *Page) {
	if len(r.Changes) == 0 {
		return
	}
	opening := len(page.Opening())
	at := 0
	if overtime.IsOfSuite(r.OverTime) {
		at = opening
	}
	page.Sections = slices.Insert(page.Sections, at, r.Changes...)
	for i := range opening + len(r.Changes) {
		page.Sections[i].opens = true
	}
}

// Tables returns the tables that precede the history's list of changes, and reports whether they replace it.
func (h History) Tables() (_ overtime.Answer, replaceList bool) {
	return h.OverTime, h.digest().IsComplete()
}

// SincePrevious returns the sentence that compares a suite's execution with the previous one, or "".
func SincePrevious(c *comparison.Comparison) string {
	sentence, _ := sincePrevious(c).(document.Paragraph)
	return string(sentence)
}
