package web

import (
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Question holds the arguments of the command whose answer a page shows.
type Question struct {
	Command             string // report, compare or history
	Baseline, Selection string
	Options             plot.Options
	Notes               bool // the answer has every workload, metric and warning
	AsFiles             bool // the command writes a report's directory
}

// answerView is the data of the template "answer".
type answerView struct {
	Warnings []string // a command prints them on standard error
	Blocks   []block
	Tone     string // the colour of the verdict, if there is one

	result *results.Result
}

// block is a part of an answer. It has one of a text, items and a table.
type block struct {
	Kind, Text string
	Items      document.List
	Table      *tables.Named
	Grouped    *document.GroupedTable
}

// answerStyle returns the style of an answer, which names the page's control for what it omits.
func answerStyle(notes bool) answering.Style {
	return answering.Style{More: format.If(!notes, `"`+labels["notes"]+`"`)}
}

// answer returns the answer of `compare` if the query has sides, and otherwise that of `report`.
func (s *Server) answer(ctx context.Context, q results.Query, notes bool) (*answerView, error) {
	if !hasSides(q) {
		ctx = storename.WithSides(ctx, answering.TypedOrder(q.Selection))
	}
	a, err := s.resultOf(ctx, q)
	if err != nil {
		return nil, err
	}
	return s.viewOf(ctx, a, notes)
}

func hasSides(q results.Query) bool { return q.Other != nil || len(q.By) > 0 }

// viewOf words an answer.
func (s *Server) viewOf(ctx context.Context, a answering.Answer, notes bool) (*answerView, error) {
	q := a.Query
	otherBuilds, err := compose.OtherBuilds(ctx, s.Archive, q.Selection, q.Other)
	if err != nil {
		return nil, err
	}
	view := &answerView{result: a.Result}
	style := answerStyle(notes)
	style.Warn = func(text string) { view.Warnings = append(view.Warnings, text) }
	build := style.Report
	absent := answering.UnmeasuredMetrics(a.Result, q.Criteria.Metrics)
	if hasSides(q) {
		build = style.Comparison
		absent = answering.AbsentMetrics(a.Result.Differences, q.Criteria.Metrics)
	}
	view.Warnings = slices.Concat(describeUnmatched(a.Result.Missing), otherBuilds, absent)
	doc, err := build(ctx, a)
	view.add(document.Warnings(a.Choice.Missing...), doc)
	if a.Result.Verdict != nil && a.Result.Review == nil && len(a.Result.SelectedOf()) == 1 {
		view.Tone = compose.PanelOf(a.Result.Verdict).Tone
	}
	return view, err
}

// alerts returns the warnings that precede the first table, and the alerts of all sections.
func (v *answerView) alerts() (alerts []block) {
	leads := true
	for _, b := range v.Blocks {
		leads = leads && b.Table == nil && b.Grouped == nil
		isLeadingWarning := leads && b.Kind == "list" && b.Items[0].Bullet == "!"
		if b.Kind == "alert" || isLeadingWarning {
			alerts = append(alerts, b)
		}
	}
	return alerts
}

// add appends the blocks of a document, in the arrangement that Markdown has.
func (v *answerView) add(blocks ...document.Block) {
	for _, b := range blocks {
		switch b := b.(type) {
		case nil, document.IfShortened:
		case document.Document:
			v.add(b...)
		case document.Compact:
			v.add(b...)
		case document.Alternative:
			v.add(b.Markdown)
		case document.Optional:
			v.add(b.Full)
		case document.Layouts:
			v.add(b[0])
		case document.ByWidth:
			v.add(b(0))
		case document.Lazy:
			v.add(b())
		case document.Table:
			v.Blocks = append(v.Blocks, block{Table: &tables.Named{Table: compose.FlatTable(b), Folds: true}})
		case document.GroupedTable:
			v.Blocks = append(v.Blocks, block{Grouped: &b})
		case document.List:
			if len(b) > 0 {
				v.Blocks = append(v.Blocks, block{Kind: "list", Items: b})
			}
		case document.Headline:
			v.addText("heading", string(b))
		case document.Title:
			v.addText("heading", b.Text)
		case document.Caption:
			v.addText("caption", b.Title+b.Rest)
		case document.Alert:
			v.addText("alert", b.Text)
		case document.Paragraph:
			v.addText("prose", string(b))
		case document.Sentences:
			v.add(document.Paragraph(strings.Join(b, " ")))
		case document.Literal:
			v.addText("literal", string(b))
		case document.Command:
			v.addText("command", string(b))
		default: // it is shown as in a terminal, so that a page never omits anything
			var text strings.Builder
			_ = tables.WriteText(&text, b) // a Builder never fails
			v.addText("terminal", text.String())
		}
	}
}

func (v *answerView) addText(kind, text string) {
	if text != "" {
		v.Blocks = append(v.Blocks, block{Kind: kind, Text: text})
	}
}
