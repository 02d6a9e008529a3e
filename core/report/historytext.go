package report

import (
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/values/display"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// History is the JSON document of a history.
type History struct {
	Version int `json:"version"`
	*comparison.History
}

// NewHistory returns the document of a history.
func NewHistory(h *comparison.History) History { return History{DocumentVersion, h} }

// PrintHistory is like [History.WriteText], and says how to see what did not fit the screen. A page
// without a height gets every item of each list. If More is set, only the first change gets a table.
func (t Terminal) PrintHistory(w io.Writer, h History) error {
	limit := shortList
	if page, isPage := w.(document.Page); isPage && page.Height() == 0 {
		limit = slices.Clone
	}
	return writeText(w, h.renamer().Document(h.document(limit, t)), t.shortenedNotice())
}

// MarkdownHistory is like [Terminal.PrintHistory], in Markdown.
func (t Terminal) MarkdownHistory(w io.Writer, h History) error {
	doc := h.renamer().Document(h.document(shortList, t))
	if len(h.Series) > 0 { // a job's summary is read in other time zones
		doc.Add(document.Paragraph("Dates are in " + calendar.Zones(h.From, h.Until) + "."))
	}
	return doc.Write(w, document.Markdown)
}

// document returns the history. `limit` chooses the items of a list that may be long.
func (h History) document(limit func([]string) []string, t Terminal) (doc document.Document) {
	if h.Verdict != nil {
		v := *h.Verdict
		v.Regressions = limit(v.Regressions)
		v.Suspects = limit(v.Suspects)
		v.Obstacles = limit(v.Obstacles)
		doc.Add(verdictWithNotes(&v))
	}
	if h.AcceptCommand != "" {
		doc.Add(document.Paragraph("If the change is intended, replace REASON and run:"), document.Command(h.AcceptCommand))
	}
	if h.RetireCommand != "" {
		doc.Add(document.Paragraph("If the missing series are no longer measured on purpose, replace REASON and run:"), document.Command(h.RetireCommand))
	}
	tables := h.OverTime.ByFirstChange()
	if h.OnlySizings() {
		return append(doc, sizingsDocument(tables), optionalList(answer.RankFurtherFindings, "Notes:", h.Notes))
	}
	list := changeList{h.List(nil), h.History, t.detailed()}
	doc.Add(document.Paragraph(h.Headline + "."))
	if h.Violation != "" {
		doc.Add(document.Warnings(h.Violation + "."))
	}
	doc.Add(list.document())
	if command := list.command(); command != "" && !t.detailed() {
		doc.Add(optional(answer.RankNextStep, document.Command(command)))
	}
	first := h.firstResults()
	if len(first) > 0 && h.Verdict == nil {
		doc.Add(first)
	} else if t.detailed() || len(list.Entries)+len(list.Ends) == 0 {
		doc.Add(optionalList(answer.RankTable, "Results so far:", limit(h.Values)))
	}
	measured := without(tables, (*overtime.Table).OfSizings)
	for i := 0; t.detailed() && i < len(measured); i++ {
		doc.Add(columnsBlock(timeline(measured[i], display.Sides{})), document.Paragraph(overTimeCaption(measured[i])+"."))
	}
	doc.Add(
		optionalList(answer.RankFindings, "Bad results that recur:", limit(h.Recurring)),
		optionalList(answer.RankFindings, "Too recent to tell from an outlier:", limit(h.Unconfirmed)),
		optionalList(answer.RankFindings, "", append(list.notes(measured...), without(h.Notes, among(h.Alerts()))...)),
		document.Paragraph(list.footer()),
		sizingsDocument(tables),
	)
	if t.Plot != "" && list.Period != "" && h.Verdict == nil {
		doc.Add(optional(answer.RankNextStep, suggestionsDocument([]comparison.Suggestion{{Text: "To draw it:", Command: t.Plot}})))
	}
	return doc
}

// optionalList returns a list that a page can reduce to its first items.
func optionalList(rank int, title string, items []string) document.Block {
	first := optional(rank, document.Facts(shortList(items)...).Titled(title))
	return document.Optional{Rank: rank, Full: document.Facts(items...).Titled(title), Short: first}
}
