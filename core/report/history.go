package report

import (
	"io"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/internal/document"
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
	return h.document().Write(w, document.Text)
}

// PrintHistory is like [History.WriteText], and says how to see what did not fit the screen.
func (t Terminal) PrintHistory(w io.Writer, h History) error {
	return writeText(w, h.document(), t.shortenedNotice())
}

// WriteMarkdown prints the history as Markdown.
func (h History) WriteMarkdown(w io.Writer) error {
	return h.document().Write(w, document.Markdown)
}

func (h History) document() (doc document.Document) {
	if h.Verdict != nil {
		v := *h.Verdict
		v.Regressions, v.Suspects, v.Obstacles = shortList(v.Regressions), shortList(v.Suspects), shortList(v.Obstacles)
		doc.Add(verdictWithNotes(&v))
	}
	if h.AcceptCommand != "" {
		doc.Add(document.Paragraph("If the change is intended, replace REASON and run:"), document.Command(h.AcceptCommand))
	}
	if h.RetireCommand != "" {
		doc.Add(document.Paragraph("If the missing series are no longer measured on purpose, replace REASON and run:"), document.Command(h.RetireCommand))
	}
	doc.Add(document.Heading(2, h.Headline))
	for _, c := range h.Changes {
		title := document.Heading(3, c.Sentence)
		full := document.Compact{title, document.Bullets("  ·", detailsOfChange(c)...), document.Command(c.Command)}
		doc.Add(document.Optional{Rank: rankMainTable, Full: full, Short: optional(rankHeadline, title)})
	}
	values := h.Values
	if len(h.Changes) > 0 || h.Verdict != nil {
		values = shortList(values)
	}
	doc.Add(
		optionalList(rankTable, "Results so far:", values),
		optionalList(rankFindings, "Bad results that recur:", shortList(h.Recurring)),
		optionalList(rankFindings, "Too recent to tell from an outlier:", shortList(h.Unconfirmed)),
		optionalList(rankFurtherFindings, "Notes:", h.Notes),
	)
	return doc
}

// optionalList returns a list that a page can reduce to its first items.
func optionalList(rank int, title string, items []string) document.Block {
	first := optional(rank, document.Facts(shortList(items)...).Titled(title))
	return document.Optional{Rank: rank, Full: document.Facts(items...).Titled(title), Short: first}
}

// detailsOfChange lists the most important effects of a change, and its notes.
func detailsOfChange(c *comparison.HistoryChange) []string {
	effects := make([]string, len(c.Effects))
	for i, e := range c.Effects {
		effects[i] = e.Text
	}
	return append(shortList(effects), c.Notes...)
}
