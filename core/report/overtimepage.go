package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/display"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// OverTimeSections returns a section for each table of an answer, in the same order. It has the
// sentences, the table and the notes, but no slide. `h` is the history that describes the tables, or nil.
func OverTimeSections(a overtime.Answer, h *comparison.History) (sections []Section) {
	const mostInFull, mostRows = 2, 24
	tables := a.ByFirstChange()
	for i, t := range tables {
		s := Section{
			ID:         overTimeID(i),
			Title:      "What changed" + phrase.If(len(tables) > 1, " in "+t.Title()),
			Conclusion: &Conclusion{Findings: []Finding{{Text: t.Headline + "."}}},
		}
		list := changesIn(h, t)
		if t.OfSizings() {
			s.Conclusion.Findings[0].Aside = strings.Join(t.Sentences[1:], " ")
			s.Tables = []Named{{Name: overTimeCaption(t), Table: sizingsOverTime(t), Folds: true}}
		} else {
			s.Tables = append(list.named(), Named{Name: overTimeCaption(t), Table: flatTable(timeline(t, sidesOverTime(h)).Flat()), Folds: true})
		}
		ignored := phrase.If(list.Ignored != "", list.Ignored+".")
		notes := without(slices.Concat([]string{ignored}, list.notes(t), []string{list.footer()}), is(""))
		if len(notes) > 0 {
			s.Groups = []Group{{Notes: notes}}
		}
		if len(t.Rows) > mostRows || i >= mostInFull && !t.Changed() {
			s.Collapsed = "Show " + format.Count(len(t.Rows), "experiment")
		}
		sections = append(sections, s)
	}
	return sections
}

// named returns the tables of a list for a page.
func (y changeList) named() (tables []Named) {
	if all := y.overview(); len(all.Rows) > 0 {
		tables = append(tables, Named{Name: "All changes", Table: flatTable(all.Flat()), Folds: true})
	}
	for _, t := range y.tables() {
		tables = append(tables, Named{Name: y.Title, Table: flatTable(t.Flat()), Folds: true})
	}
	return tables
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
	if r.OverTimeOfSuite {
		at = opening
	}
	page.Sections = slices.Insert(page.Sections, at, r.Changes...)
	for i := range opening + len(r.Changes) {
		page.Sections[i].opens = true
	}
}

// OnlySizings reports whether the history has no change, and all its tables are about sizings. They then replace its list of changes.
func (h History) OnlySizings() bool {
	return len(h.Changes) == 0 && len(h.OverTime) > 0 && len(without(h.OverTime, (*overtime.Table).OfSizings)) == 0
}

// SincePrevious returns the sentence that compares a suite's execution with the previous one, or "".
func SincePrevious(c *conclusion.Comparison) string {
	sentence, _ := sincePrevious(c).(document.Paragraph)
	return string(sentence)
}

// sidesOverTime returns the choices with which the runs of a history were read.
func sidesOverTime(h *comparison.History) display.Sides {
	if h == nil || len(h.Series) == 0 {
		return display.Sides{}
	}
	return display.Of(comparison.RunsAt(h.Series[0].Points[0]))
}
