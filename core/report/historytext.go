package report

import (
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/history"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/calendar"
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

// WriteText prints the history for a terminal.
func (h History) WriteText(w io.Writer) error {
	return h.renamer().Document(h.document(shortList, "")).Write(w, document.Text)
}

// PrintHistory is like [History.WriteText], and says how to see what did not fit the screen. A page
// without a height gets every item of each list. If More is set, each change is stated once, and unchanged rows are folded.
func (t Terminal) PrintHistory(w io.Writer, h History) error {
	limit := shortList
	if page, isPage := w.(document.Page); isPage && page.Height() == 0 {
		limit = slices.Clone
	}
	return writeText(w, h.renamer().Document(h.document(limit, t.More)), t.shortenedNotice())
}

// WriteMarkdown prints the history as Markdown.
func (h History) WriteMarkdown(w io.Writer) error { return Terminal{}.MarkdownHistory(w, h) }

// MarkdownHistory is like [Terminal.PrintHistory], in Markdown.
func (t Terminal) MarkdownHistory(w io.Writer, h History) error {
	doc := h.renamer().Document(h.document(shortList, t.More))
	if len(h.Series) > 0 { // a job's summary is read in other time zones
		doc.Add(document.Paragraph("Dates are in " + calendar.Zones(h.From, h.Until) + "."))
	}
	return doc.Write(w, document.Markdown)
}

// document returns the history. `limit` chooses the items of a list that may be long. `more` is [Terminal.More].
func (h History) document(limit func([]string) []string, more string) (doc document.Document) {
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
	digest := h.digest()
	if more == "" {
		digest = digest.Unabridged()
	}
	doc.Add(overTimeDocument(overtime.TablesOf(h.OverTime), true, func(y oldAndNew) document.Block { return h.confirmed(y, digest, limit, more) }))
	if digest.IsComplete() {
		return append(doc, optionalList(answer.RankFurtherFindings, "Notes:", h.Notes))
	}
	if headline := digest.Headline(h.Headline); headline != "" {
		doc.Add(document.Heading(2, headline))
	}
	for _, c := range overtime.Without(h.Changes, digest.StatedChanges) {
		title := document.Heading(3, c.Sentence)
		full := document.Compact{title, document.Bullets("  ·", detailsOfChange(c, nil, limit)...), document.Command(c.Command)}
		doc.Add(document.Optional{Rank: answer.RankMainTable, Full: full, Short: optional(answer.RankHeadline, title)})
	}
	values := h.Values
	if len(h.Changes) > 0 || h.Verdict != nil {
		values = limit(values)
	}
	first := h.firstResults()
	if len(first) > 0 && h.Verdict == nil {
		doc.Add(first)
	} else {
		doc.Add(optionalList(answer.RankTable, "Results so far:", values))
	}
	doc.Add(
		optionalList(answer.RankFindings, "Bad results that recur:", limit(h.Recurring)),
		optionalList(answer.RankFindings, "Too recent to tell from an outlier:", limit(overtime.Without(h.Unconfirmed, digest.StatedRecent))),
		optionalList(answer.RankFurtherFindings, "Notes:", h.Notes),
	)
	return doc
}

func (h History) digest() overtime.Digest {
	return overtime.DigestOf(overtime.TablesOf(h.OverTime), history.FindingsIn(h.History))
}

// confirmed returns the changed rows of a comparison, and what the search in each series adds to them.
func (h History) confirmed(y oldAndNew, digest overtime.Digest, limit func([]string) []string, more string) document.Block {
	folded, others := digest.Fold(y.OldAndNew, more)
	blocks := document.Compact{oldAndNew{folded, y.of}.block()}
	if others != "" {
		blocks = append(blocks, document.Paragraph(others))
	}
	for _, confirmation := range digest.Confirmed[y.OldAndNew] {
		c := h.Changes[confirmation.Change]
		blocks = append(blocks, document.Bullets("  ·", detailsOfChange(c, confirmation.Stated, limit)...), document.Command(c.Command))
	}
	return blocks
}

// optionalList returns a list that a page can reduce to its first items.
func optionalList(rank int, title string, items []string) document.Block {
	first := optional(rank, document.Facts(shortList(items)...).Titled(title))
	return document.Optional{Rank: rank, Full: document.Facts(items...).Titled(title), Short: first}
}

// detailsOfChange lists the most important effects of a change that are not yet stated, and its notes.
func detailsOfChange(c *comparison.HistoryChange, stated []int, limit func([]string) []string) []string {
	effects := make([]string, len(c.Effects))
	for i, e := range c.Effects {
		effects[i] = e.Text
	}
	return append(limit(overtime.Without(effects, stated)), c.Notes...)
}
