package tables

import (
	_ "embed"
	"html/template"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// WithCodeSpans escapes a sentence for HTML and marks up its benchctl commands as code.
func WithCodeSpans(text string) template.HTML {
	var b strings.Builder
	text, command := document.CutCommand(text)
	for i, part := range escape.Commands(text) {
		part = template.HTMLEscapeString(part)
		if i%2 == 1 { // text and commands alternate
			part = "<code>" + part + "</code>"
		}
		b.WriteString(part)
	}
	if command != "" {
		words := strings.ReplaceAll(template.HTMLEscapeString(string(command)), " ", "</span> <span>")
		b.WriteString(` <code class="command"><span>` + words + "</span></code>")
	}
	return template.HTML(b.String())
}

// Names returns the names of the scorecard's stores.
func (s Scorecard) Names() storename.Names {
	return condition.ReviewNames(s.Review)
}

// This file prints the table with which a report begins.

const toAddRows = "To add the other rows, run:"

// NextSteps returns the commands that would sharpen or complete a review.
func NextSteps(r *concluded.Review) (steps []summary.Suggestion) {
	for _, source := range r.Sources {
		if source.Sizing || source.Workload == nil || source.Workload.Summary == nil {
			continue
		}
		command := source.Workload.Summary.Findings.SharpeningCommand()
		if command != "" {
			steps = append(steps, summary.Suggestion{Text: finding.ToSharpen, Command: command})
		}
	}
	if r.Command != "" {
		steps = append(steps, summary.Suggestion{Text: toAddRows, Command: r.Command})
	}
	return steps
}

// ReviewNotes returns the conditions of the rows, and then the legend and the other notes as sentences.
func (s Scorecard) ReviewNotes() (conditions, sentences []string) {
	conditions, others := condition.ReviewNotes(s.Review)
	sentences = s.Legend()
	for _, note := range others {
		sentences = append(sentences, format.Capitalize(note)+".")
	}
	return conditions, sentences
}

// Scorecard prints the table of a review.
type Scorecard struct {
	*concluded.Review
	Rows []scorecard.Row // those that are printed
}

// ScorecardOf returns the printed table of a review.
func ScorecardOf(r *concluded.Review) *Scorecard {
	return &Scorecard{Review: r, Rows: condition.ReviewRows(r)}
}

// Starts reports whether row i is the first of its group.
func (s Scorecard) Starts(i int) bool { return i == 0 || !s.Rows[i].SharesHeading(s.Rows[i-1]) }

var (
	//go:embed scorecard.html
	scorecardHTML string
	// ScorecardStyle is the style sheet of a scorecard.
	//
	//go:embed scorecard.css
	ScorecardStyle string

	scorecardTemplate = template.Must(template.New("scorecard").Funcs(template.FuncMap{"coded": WithCodeSpans}).Parse(scorecardHTML))
)

// The data of the HTML template.
type (
	scoreGroupView struct {
		Name, Load string
		Rows       []scoreRowView
	}
	scoreRowView struct {
		Name  string
		Marks CellMarks
		Cells []scoreCellView
	}
	scoreCellView struct {
		Column, Text, Lead, Class string
		Marks                     CellMarks
	}
)

// HTML returns the scorecard as a fragment of a page, without a heading.
func (s Scorecard) HTML() (template.HTML, error) {
	names := s.Names()
	var groups []scoreGroupView
	for i, r := range s.Rows {
		if s.Starts(i) {
			groups = append(groups, scoreGroupView{Name: r.Group, Load: r.Conditions})
		}
		row := scoreRowView{Name: r.Name, Marks: MarksOfRow(r)}
		for column, c := range r.Cells {
			row.Cells = append(row.Cells, scoreCellView{
				Column: names.Side(s.Columns[column].Name, s.Columns[column].Version),
				Text:   c.Remarked(),
				Lead:   c.Lead,
				Class:  scoreClass(c),
				Marks:  s.MarksOfCell(r, c),
			})
		}
		group := &groups[len(groups)-1]
		group.Rows = append(group.Rows, row)
	}
	conditions, others := s.ReviewNotes()
	var notes []string
	for _, text := range conditions {
		notes = append(notes, text+".")
	}
	notes = append(notes, strings.Join(others, " "))
	for _, next := range NextSteps(s.Review) {
		notes = append(notes, next.Text+" "+next.Command)
	}
	columns := slices.Clone(s.Columns)
	for i, c := range columns {
		short := names.Side(c.Name, c.Version)
		full := names.Versioned(c.Name, c.Version)
		version, follows := strings.CutPrefix(full, short+" ")
		columns[i] = scorecard.Column{Name: full}
		if follows {
			columns[i] = scorecard.Column{Name: short, Version: version}
		}
	}
	var b strings.Builder
	err := scorecardTemplate.Execute(&b, struct {
		Load    string
		Columns []scorecard.Column
		Span    int
		Groups  []scoreGroupView
		Notes   []string
	}{condition.ReviewLoad(s.Review), columns, len(s.Columns) + 1, groups, notes})
	return template.HTML(b.String()), err
}

func scoreClass(c scorecard.Cell) string {
	switch {
	case c.Invalid:
		return "is-invalid"
	case c.Best:
		return "is-best"
	}
	return "is-" + strings.ReplaceAll(string(c.State), " ", "-")
}
