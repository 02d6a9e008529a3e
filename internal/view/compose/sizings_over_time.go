package compose

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file prints several sizings in one table, over time or as the sides of a comparison.

// sizingsDocument returns what moved between sizings, for an answer that goes on with their candidates. Only the full
// output has each sizing's own results too.
func (p Printer) sizingsDocument(all history.Tables) (doc document.Document) {
	for _, of := range all.Sizings() {
		sentences := withTitle(of, of.Sentences, len(all) > 1)
		if p.detailed() {
			doc.Add(sizingsTable(of, sentences))
		} else {
			doc.Add(document.Compact{sentences, optional(answer.RankFindings, document.Facts(of.Limits...))})
		}
	}
	return doc
}

// withTitle puts the table's title before some sentences, if it is needed.
func withTitle(t *history.ResultTable, sentences []string, needed bool) document.Block {
	titled := document.Sentences(slices.Clone(sentences))
	titled[0] = format.If(needed, t.Title()+": ") + titled[0]
	return optional(answer.RankHeadline, titled)
}

func sizingsTable(t *history.ResultTable, opening document.Block) document.Document {
	table := document.Compact{tables.SizingsOverTime(t).KeyedBlock(2), document.Paragraph(tables.DescribeSizings(t))}
	notes := document.Facts(slices.Concat(tables.DatesOfSizings(t), t.Limits)...)
	return document.Document{opening, optionalTable(answer.RankMainTable, table), optional(answer.RankFindings, notes)}
}

// sizingsAnswer adds the alerts and the doubts to a table, for an answer that lacks the sizings' own verdicts.
func (p Printer) sizingsAnswer(of *history.ResultTable, sentences []string, titled bool) document.Block {
	var doubts []string
	for _, row := range slices.Backward(of.Rows) {
		for _, doubt := range row.Doubts {
			doubts = append(doubts, format.If(len(of.Rows) > 1, "Experiment "+row.Name()+": ")+doubt)
		}
	}
	if !p.detailed() {
		doubts = tables.ShortList(doubts)
	}
	opening := document.Compact{withTitle(of, sentences, titled), document.Warnings(of.SizingAlerts()...)}
	return append(sizingsTable(of, opening), optional(answer.RankFurtherFindings, document.Warnings(doubts...)))
}

// comparedSizings returns the answer for the workloads whose sides are sizings.
func (p Printer) comparedSizings(c *concluded.Comparison) (doc document.Document) {
	for _, s := range c.ComparedSizings {
		doc.Add(p.sizingsAnswer(s.ResultTable, s.BeforeAndAfter(), len(c.Workloads) > 1))
	}
	advice := "To compare other metrics, add a step to each side, such as phase:" + c.ComparedSizings[0].Step + "."
	next := document.Compact{document.Paragraph(advice + format.If(p.Plot != "", " To draw it:"))}
	if p.Plot != "" {
		next = append(next, document.Command(p.Plot))
	}
	return append(doc, optional(answer.RankNextStep, next))
}
