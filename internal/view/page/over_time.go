package page

import (
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// OverTimeSections returns a section for each table of an answer, in the same order. It has the
// sentences, the table and the notes, but no slide. `h` is the history that describes the tables, or nil.
func OverTimeSections(a history.Tables, h *historygate.History) (sections []Section) {
	const maxInFull, maxRows = 2, 24
	all := a.ByFirstChange()
	for i, t := range all {
		s := Section{
			ID:         overTimeID(i),
			Title:      "What changed" + format.If(len(all) > 1, " in "+t.Title()),
			Conclusion: &Conclusion{Findings: []Finding{{Text: t.Headline + "."}}},
		}
		list := compose.ChangesIn(h, t)
		var dates []string
		if t.OfSizings() {
			s.Conclusion.Findings[0].Aside = strings.Join(t.Sentences[1:], " ")
			s.Tables = []tables.Named{{Name: tables.DescribeSizings(t), Table: tables.SizingsOverTime(t), Folds: true}}
			dates = tables.DatesOfSizings(t)
		} else {
			timeline := compose.FlatTable(tables.Timeline(t, sidesOverTime(h)).Flat())
			s.Tables = append(list.Named(), tables.Named{Name: tables.OverTimeCaption(t), Table: timeline, Folds: true})
		}
		ignored := format.If(list.Ignored != "", list.Ignored+".")
		notes := slices.Concat(dates, []string{ignored}, list.Notes(t), []string{list.Footer()})
		notes = slices.DeleteFunc(notes, func(note string) bool { return note == "" })
		if len(notes) > 0 {
			s.Groups = []tables.Group{{Notes: notes}}
		}
		if len(t.Rows) > maxRows || i >= maxInFull && !t.Changed() {
			s.Collapsed = "Show " + format.Count(len(t.Rows), "experiment")
		}
		sections = append(sections, s)
	}
	return sections
}

func overTimeID(table int) string {
	return "over-time" + format.If(table > 0, "-"+strconv.Itoa(table+1))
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

// sidesOverTime returns the choices with which the runs of a history were read.
func sidesOverTime(h *historygate.History) storename.Sides {
	if h == nil || len(h.Series) == 0 {
		return storename.Sides{}
	}
	return storename.SidesOf(historygate.RunsAt(h.Series[0].Points[0]))
}
