package report

import (
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
	"github.com/benchctl/benchctl/internal/views/document"
)

// History is the JSON document of a history.
type History struct {
	Version int `json:"version"`
	*comparison.History
}

// NewHistory returns the document of a history.
func NewHistory(h *comparison.History) History { return History{DocumentVersion, h} }

// WriteText prints the history for a terminal.
func (h History) WriteText(w io.Writer) error {
	return h.renamer().Document(h.document(shortList)).Write(w, document.Text)
}

// PrintHistory is like [History.WriteText], and says how to see what did not fit the screen. A page
// without a height gets every item of each list.
func (t Terminal) PrintHistory(w io.Writer, h History) error {
	limit := shortList
	if page, isPage := w.(document.Page); isPage && page.Height() == 0 {
		limit = slices.Clone
	}
	return writeText(w, h.renamer().Document(h.document(limit)), t.shortenedNotice())
}

// WriteMarkdown prints the history as Markdown.
func (h History) WriteMarkdown(w io.Writer) error {
	doc := h.renamer().Document(h.document(shortList))
	if len(h.Series) > 0 { // a job's summary is read in other time zones
		doc.Add(document.Paragraph("Dates are in " + calendar.Zones(h.From, h.Until) + "."))
	}
	return doc.Write(w, document.Markdown)
}

// document returns the history. `limit` chooses the items of a list that may be long.
func (h History) document(limit func([]string) []string) (doc document.Document) {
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
	tables := overtime.TablesOf(h.OverTime)
	doc.Add(overTimeDocument(tables, true))
	if h.isAnsweredBy(tables) {
		return append(doc, optionalList(rankFurtherFindings, "Notes:", h.Notes))
	}
	doc.Add(document.Heading(2, h.headlineBelow(tables)))
	for _, c := range h.Changes {
		title := document.Heading(3, c.Sentence)
		full := document.Compact{title, document.Bullets("  ·", detailsOfChange(c, limit)...), document.Command(c.Command)}
		doc.Add(document.Optional{Rank: rankMainTable, Full: full, Short: optional(rankHeadline, title)})
	}
	values := h.Values
	if len(h.Changes) > 0 || h.Verdict != nil {
		values = limit(values)
	}
	first := h.firstResults()
	if len(first) > 0 && h.Verdict == nil {
		doc.Add(first)
	} else {
		doc.Add(optionalList(rankTable, "Results so far:", values))
	}
	doc.Add(
		optionalList(rankFindings, "Bad results that recur:", limit(h.Recurring)),
		optionalList(rankFindings, "Too recent to tell from an outlier:", limit(h.Unconfirmed)),
		optionalList(rankFurtherFindings, "Notes:", h.Notes),
	)
	return doc
}

// headlineBelow returns the headline of the series, in words that do not deny a mark of some tables.
func (h History) headlineBelow(tables []*overtime.Table) string {
	moved := slices.ContainsFunc(tables, (*overtime.Table).Marked)
	searched := slices.ContainsFunc(h.Series, isSearched)
	if moved && searched && len(h.Changes) == 0 {
		return "The gate's stricter search in each series has not confirmed this yet"
	}
	return h.Headline
}

func isSearched(s *comparison.HistorySeries) bool {
	return slices.ContainsFunc(s.Lines, func(l *comparison.HistoryLine) bool { return l.Searched })
}

// isAnsweredBy reports whether some tables leave nothing to list: they have the primary metrics of all
// workloads, and no series is long enough for a search.
func (h History) isAnsweredBy(tables []*overtime.Table) bool {
	for _, s := range h.Series {
		covers := func(t *overtime.Table) bool { return strings.HasPrefix(t.Workload, s.Workload+"@") }
		if !slices.ContainsFunc(tables, covers) || isSearched(s) {
			return false
		}
	}
	return len(tables) > 0
}

// optionalList returns a list that a page can reduce to its first items.
func optionalList(rank int, title string, items []string) document.Block {
	first := optional(rank, document.Facts(shortList(items)...).Titled(title))
	return document.Optional{Rank: rank, Full: document.Facts(items...).Titled(title), Short: first}
}

// detailsOfChange lists the most important effects of a change, and its notes.
func detailsOfChange(c *comparison.HistoryChange, limit func([]string) []string) []string {
	effects := make([]string, len(c.Effects))
	for i, e := range c.Effects {
		effects[i] = e.Text
	}
	return append(limit(effects), c.Notes...)
}
