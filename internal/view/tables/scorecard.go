package tables

import (
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/analysis/summary"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
)

// WithCodeSpans escapes a sentence for HTML and marks up its benchctl commands as code.
func WithCodeSpans(text string) template.HTML {
	var b strings.Builder
	text, command := document.CutCommand(text)
	for i, part := range escape.Commands(text) {
		part = template.HTMLEscapeString(part)
		if i%2 == 1 {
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
	if s.Review != nil {
		return condition.ReviewNames(s.Review)
	}
	var runs []*comparison.Run
	for _, row := range s.Rows {
		if row.Workload != nil {
			runs = append(runs, row.Workload.Runs...)
		}
	}
	return storename.Of(runs)
}

// This file prints the table with which a report begins.

const toAddRows = "To add the other rows, run:"

// NextSteps returns the commands that would sharpen or complete a review.
func NextSteps(r *conclusion.Review) (steps []summary.Suggestion) {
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
	sentences = s.Marks().Legend()
	for _, note := range others {
		sentences = append(sentences, format.Capitalize(note)+".")
	}
	return conditions, sentences
}

// Scorecard prints a scorecard as HTML, Markdown or text.
type Scorecard struct {
	*scorecard.Scorecard
	// Link returns the address of a cell's evidence. If Link is nil or returns "", the cell
	// has no link.
	Link func(row scorecard.Row, cell scorecard.Cell) string

	Cautions bool               // mark the cells' cautions, because no workload's section follows
	Review   *conclusion.Review // set if the scorecard is that of a review
}

// lead states the conditions that all rows share.
func (s Scorecard) lead() string {
	var averages stats.AverageKinds
	for _, c := range s.cells() {
		averages.Add(c.Estimate)
	}
	lead := format.Capitalize(averages.Plural()) + " of the runs"
	if s.singleRuns() {
		lead = "One run each"
	}
	if s.Conditions != "" {
		lead += ", with " + strings.Replace(s.Conditions, ", ", " and ", 1)
	}
	if s.singleRuns() {
		lead += ", so no result is marked as best, and a single stall can dominate a p99"
	}
	if s.Swept {
		lead += ". Of swept settings, each row shows the middle one that the most columns share"
	}
	return lead + "."
}

// warnings returns the caveats, except for those that the summaries above the scorecard show.
func (s Scorecard) warnings() (lines []string) {
	for _, c := range s.Caveats {
		same := func(shown comparison.Caveat) bool { return shown.Code == c.Code && shown.Message == c.Message }
		if slices.ContainsFunc(s.Rows, func(r scorecard.Row) bool {
			return r.Summary != nil && slices.ContainsFunc(r.Summary.Invalid, same)
		}) {
			continue
		}
		line := c.String()
		if c.Workload != "" {
			line = c.Workload + ": " + line
		}
		lines = append(lines, line)
	}
	return lines
}

// source names a row's workload and conditions.
func (s Scorecard) source(r scorecard.Row) string {
	if r.Workload == nil {
		return r.Conditions
	}
	name := r.Workload.Name
	if slices.ContainsFunc(s.Rows, func(o scorecard.Row) bool {
		return o.Workload != nil && o.Workload.Name == name && o.Ref != r.Ref
	}) {
		name = r.Ref
	}
	return strings.TrimSuffix(name+", "+r.Conditions, ", ")
}

func (s Scorecard) address(r scorecard.Row, c scorecard.Cell) string {
	if s.Link == nil || c.State == scorecard.NotMeasured && len(c.Runs) == 0 {
		return ""
	}
	return s.Link(r, c)
}

// Starts reports whether row i is the first of its group.
func (s Scorecard) Starts(i int) bool { return i == 0 || s.Rows[i-1].Group != s.Rows[i].Group }

// Document returns the scorecard with its introduction, legend and warnings.
func (s Scorecard) Document() document.Document {
	table, sources := s.table()
	notes := document.Compact{document.Sentences(s.Marks().Legend())}
	for _, text := range s.warnings() {
		notes = append(notes, document.Alert{Text: text})
	}
	lead := document.Alternative{Text: document.Literal("Scorecard. " + s.lead()), Markdown: document.Literal(s.lead())}
	return document.Document{lead, table, append(notes, document.Alternative{Text: sources})}
}

// table returns the scorecard's table. In a terminal, cells wrap, so that a long guarantee does not
// widen its column. With many columns, they wrap sooner, and the workloads become footnotes.
func (s Scorecard) table() (t document.GroupedTable, sources document.Sentences) {
	for _, c := range s.Columns {
		t.Columns = append(t.Columns, s.Names().Side(c.Name, c.Version))
	}
	t.Columns = append(t.Columns, "workload")
	width, crowded := 21, len(s.Columns) > 3
	if crowded {
		width = 12
	}
	marks := s.Marks()
	for _, r := range s.Rows {
		var cells []document.Cell
		for _, c := range r.Cells {
			span := document.Span{Text: c.Text, Address: s.address(r, c), Style: scoreStyle(c)}
			cells = append(cells, document.Cell{Span: span, Narrow: document.Wrap(c.Text, width), Marks: marks.Of(c).Symbols()})
		}
		source := document.Cell{Span: document.Span{Text: s.source(r)}}
		if crowded && source.Text != "" {
			if !slices.Contains(sources, source.Text) {
				sources = append(sources, source.Text)
			}
			source.Narrow = fmt.Sprintf("[%d]", 1+slices.Index(sources, source.Text))
		}
		t.Rows = append(t.Rows, document.GroupedRow{Group: r.Group, Name: r.Name, Cells: append(cells, source)})
	}
	for i, source := range sources {
		sources[i] = fmt.Sprintf("[%d] %s", i+1, source)
	}
	return t, sources
}

func scoreStyle(c scorecard.Cell) document.Style {
	switch {
	case c.Invalid:
		return document.Struck
	case c.Best && !c.Tied:
		return document.Bold
	case c.State == scorecard.NotMeasured:
		return document.Italic
	}
	return ""
}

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
		Name string
		Rows []scoreRowView
	}
	scoreRowView struct {
		Name, Source string
		Cells        []scoreCellView
	}
	scoreCellView struct {
		Column, Text, Spread, Address, Class string
		Marks                                []scoreMark
	}
)

// scoreSpread explains the two forms of [spread].
const scoreSpread = "± and [low, high] both give the value's confidence interval, or for a median the range of fewer than 6 runs."

// HTML returns the scorecard as a fragment of a page, without a heading.
func (s Scorecard) HTML() (template.HTML, error) {
	names := s.Names()
	rename := names.ProseRenamer()
	var groups []scoreGroupView
	lead, marks, intervals := s.lead(), s.Marks(), false
	for i, r := range s.Rows {
		if s.Starts(i) {
			groups = append(groups, scoreGroupView{Name: rename(r.Group)})
		}
		row := scoreRowView{Name: r.Name, Source: s.source(r)}
		for column, c := range r.Cells {
			cell := scoreCellView{
				Column:  names.Side(s.Columns[column].Name, s.Columns[column].Version),
				Text:    c.Text,
				Address: s.address(r, c),
				Class:   scoreClass(c),
				Marks:   marks.Of(c),
			}
			cell.Spread = rename(c.Lead)
			if s.Review == nil && c.Estimate.N > 0 && c.Estimate.Known() && c.Estimate.Value > 0 && !c.Estimate.AtLeast {
				_, cell.Spread = answer.Estimate(r.Unit, c.Estimate)
				intervals = true
			}
			row.Cells = append(row.Cells, cell)
		}
		group := &groups[len(groups)-1]
		group.Rows = append(group.Rows, row)
	}
	if intervals {
		lead += " " + scoreSpread
	}
	legend := marks.Legend()
	var notes []string
	if s.Review != nil {
		lead = ""
		legend = nil
		conditions, others := s.ReviewNotes()
		for _, text := range conditions {
			notes = append(notes, text+".")
		}
		notes = append(notes, strings.Join(others, " "))
	}
	columns := slices.Clone(s.Columns)
	notes = document.Map(notes, rename)
	if s.Review != nil {
		for _, next := range NextSteps(s.Review) {
			notes = append(notes, next.Text+" "+next.Command)
		}
	}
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
		Lead                    string
		Columns                 []scorecard.Column
		Span                    int
		Groups                  []scoreGroupView
		Legend, Warnings, Notes []string
	}{lead, columns, len(s.Columns) + 1, groups, legend, s.warnings(), notes})
	return template.HTML(b.String()), err
}

func scoreClass(c scorecard.Cell) string {
	switch {
	case c.Invalid:
		return "is-invalid"
	case c.Tied && !c.Inconclusive:
		return "is-tied"
	case c.Best && !c.Tied:
		return "is-best"
	}
	return "is-" + strings.ReplaceAll(string(c.State), " ", "-")
}
