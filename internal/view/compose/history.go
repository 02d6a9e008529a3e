package compose

import (
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// History prints the changes of a history.
type History struct{ *historygate.History }

// NewHistory returns the printable form of a history.
func NewHistory(h *historygate.History) History { return History{h} }

// PrintHistory prints a history, and says how to see what did not fit the screen. A page
// without a height gets every item of each list. If More is set, only the first change gets a table.
func (p Printer) PrintHistory(w io.Writer, h History) error {
	page, isPage := w.(document.Page)
	return tables.WriteText(w, p.HistoryDocument(h, isPage && page.Height() == 0), p.shortenedNotice())
}

// HistoryDocument returns a history. Its long lists have only their first items, unless `whole` is set.
func (p Printer) HistoryDocument(h History, whole bool) document.Document {
	limit := tables.ShortList
	if whole {
		limit = slices.Clone
	}
	return h.document(limit, p)
}

// ChangeDocument returns the details of the change with a number, or nil if the history has none.
func (h History) ChangeDocument(number int) (doc document.Document) {
	list := ChangeList{h.List(nil), h.History, true}
	if !list.Only(number) {
		return nil
	}
	doc.Add(document.Paragraph(list.Headline + "."))
	if h.Violation != "" {
		doc.Add(document.Warnings(h.Violation + "."))
	}
	doc.Add(list.document(), document.Facts(list.Notes()...), document.Paragraph(list.Footer()))
	return doc
}

// MarkdownHistory is like [Printer.PrintHistory], in Markdown.
func (p Printer) MarkdownHistory(w io.Writer, h History) error {
	doc := p.HistoryDocument(h, false)
	if len(h.Series) > 0 { // a job's summary is read in other time zones
		doc.Add(document.Paragraph("Dates are in " + format.Zones(h.From, h.Until) + "."))
	}
	return doc.Write(w, document.Markdown)
}

// document returns the history. `limit` chooses the items of a list that may be long.
func (h History) document(limit func([]string) []string, p Printer) (doc document.Document) {
	if h.Verdict != nil {
		v := *h.Verdict
		v.Regressions = limit(v.Regressions)
		v.Suspects = limit(v.Suspects)
		v.Obstacles = limit(v.Obstacles)
		doc.Add(VerdictWithNotes(&v))
	}
	if h.AcceptCommand != "" {
		doc.Add(document.Paragraph("If the change is intended, replace REASON and run:"), document.Command(h.AcceptCommand))
	}
	if h.RetireCommand != "" {
		doc.Add(document.Paragraph("If the missing series are no longer measured on purpose, replace REASON and run:"), document.Command(h.RetireCommand))
	}
	topics := h.Topics()
	leading := 0
	for leading < len(topics) && topics[leading].Sizings != nil {
		leading++
	}
	unrepeated, allUnrepeated := unrepeatedWorkloads(topics)
	onlySizings := allUnrepeated && leading > 0
	if onlySizings && len(unrepeated) > 0 { // a short answer about repeated sizings may omit the other workloads
		onlySizings = topics[0].Repeated() && !p.detailed() && h.Violation == ""
	}
	if onlySizings {
		notes := h.Notes
		if len(unrepeated) > 0 {
			notes = append(notes, "Not shown, because nothing was measured twice: "+format.JoinFew(unrepeated, ", ")+" ("+p.More+").")
		}
		doc.Add(p.sizingTopics(topics, len(h.OverTime.Sizings()) > 1), optionalList(answer.RankFurtherFindings, "", notes))
		return append(doc, p.plotAdvice(topics[0].Repeated()))
	}
	doc.Add(p.sizingTopics(topics[:leading], true))
	if leading > 0 {
		doc.Add(document.Heading(2, "Other workloads"))
	}
	all := h.OverTime.ByFirstChange()
	list := ChangeList{h.List(nil), h.History, p.detailed()}
	doc.Add(document.Paragraph(h.Headline + "."))
	if h.Violation != "" {
		doc.Add(document.Warnings(h.Violation + "."))
	}
	doc.Add(list.document())
	if command := list.command(); command != "" && !p.detailed() {
		doc.Add(optional(answer.RankNextStep, document.Command(command)))
	}
	first := h.firstResults()
	if len(first) > 0 && h.Verdict == nil {
		doc.Add(first)
	} else if p.detailed() || len(list.Entries)+len(list.Ends) == 0 {
		doc.Add(optionalList(answer.RankTable, "Results so far:", limit(h.Values)))
	}
	measured := moreslices.Filter(all, func(t *history.ResultTable) bool { return !t.OfSizings() })
	for i := 0; p.detailed() && i < len(measured); i++ {
		doc.Add(columnsBlock(tables.Timeline(measured[i], storename.Sides{})), document.Paragraph(tables.OverTimeCaption(measured[i])+"."))
	}
	isNoAlert := func(note string) bool { return !slices.Contains(h.Alerts(), note) }
	doc.Add(
		optionalList(answer.RankFindings, "Bad results that recur:", limit(h.Recurring)),
		optionalList(answer.RankFindings, "Too recent to tell from an outlier:", limit(h.Unconfirmed)),
		optionalList(answer.RankFindings, "", append(list.Notes(measured...), moreslices.Filter(h.Notes, isNoAlert)...)),
		document.Paragraph(list.Footer()),
		p.sizingTopics(topics[leading:], true),
	)
	return append(doc, p.plotAdvice(list.Period != "" && h.Verdict == nil))
}

func (p Printer) plotAdvice(useful bool) document.Block {
	if p.Plot == "" || !useful {
		return nil
	}
	return optional(answer.RankNextStep, tables.SuggestionsDocument([]summary.Suggestion{{Text: "To draw it:", Command: p.Plot}}))
}

// sizingTopics returns those of some topics that are about sizings.
func (p Printer) sizingTopics(topics []historygate.Topic, titled bool) (doc document.Document) {
	for _, topic := range topics {
		if topic.Sizings != nil {
			doc.Add(p.sizingsAnswer(topic.Sizings, topic.Sizings.Sentences, titled))
		}
	}
	return doc
}

// unrepeatedWorkloads names the workloads that are no sizings. It returns nil and false if any of them was repeated.
func unrepeatedWorkloads(topics []historygate.Topic) (names []string, all bool) {
	for _, topic := range topics {
		if topic.Sizings == nil && topic.Repeated() {
			return nil, false
		}
		if topic.Sizings == nil {
			names = append(names, topic.Workload)
		}
	}
	return names, true
}

// optionalList returns a list that a page can reduce to its first items.
func optionalList(rank int, title string, items []string) document.Block {
	first := optional(rank, document.Facts(tables.ShortList(items)...).Titled(title))
	return document.Optional{Rank: rank, Full: document.Facts(items...).Titled(title), Short: first}
}

// Named returns the tables of a list for a page.
func (l ChangeList) Named() (named []tables.Named) {
	if all := l.overview(); len(all.Rows) > 0 {
		named = append(named, tables.Named{Name: "All changes", Table: FlatTable(all.Flat()), Folds: true})
	}
	for _, c := range l.tables() {
		named = append(named, tables.Named{Name: l.Title, Table: FlatTable(c.Flat()), Folds: true})
	}
	return named
}
