package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file prints the table with which a report begins.

const toAddRows = "To add the other rows, run:"

// reviewTable prints a review as the scorecard that it is.
func reviewTable(r *comparison.Review) *Scorecard {
	return &Scorecard{Scorecard: &r.Scorecard, review: r}
}

// ReviewCells returns the lines of a review's table as a terminal and a slide show them. The first has the names
// of the columns. A line with one cell names the group of the next lines.
func ReviewCells(r *comparison.Review) (lines [][]string) {
	s := reviewTable(r)
	names := []string{""}
	for _, c := range r.Columns {
		names = append(names, strings.TrimSpace(c.Name+" "+c.Version))
	}
	lines = append(lines, names)
	marks := s.marks()
	for i, row := range r.Rows {
		if s.starts(i) {
			lines = append(lines, []string{row.Group})
		}
		cells := []string{row.Name}
		for _, c := range row.Cells {
			cells = append(cells, strings.TrimSpace(c.Text+marks.of(c).symbols()+" "+c.Lead))
		}
		lines = append(lines, cells)
	}
	return lines
}

// reviewDocument returns the table and its notes.
func (s Scorecard) reviewDocument() document.Document {
	lines := ReviewCells(s.review)
	text := document.Table{Titles: map[int]string{}}
	markdown := document.GroupedTable{Columns: lines[0][1:]}
	for _, name := range lines[0] {
		text.Columns = append(text.Columns, document.Column{Name: name})
	}
	group := ""
	for _, cells := range lines[1:] {
		if len(cells) == 1 {
			group = cells[0]
			text.Titles[len(text.Rows)] = group
			continue
		}
		text.Rows = append(text.Rows, slices.Concat([]string{"  " + cells[0]}, cells[1:]))
		row := document.GroupedRow{Group: group, Name: cells[0]}
		for _, cell := range cells[1:] {
			row.Cells = append(row.Cells, document.Cell{Span: document.Span{Text: cell}})
		}
		markdown.Rows = append(markdown.Rows, row)
	}
	table := optionalTable(rankMainTable, document.Alternative{Text: text, Markdown: markdown})
	notes := document.Optional{
		Rank:  rankFurtherFindings,
		Full:  document.Paragraph(strings.Join(s.reviewNotes(), " ")),
		Short: document.Sentences(s.marks().legend()),
	}
	doc := document.Document{table, notes}
	if s.review.Command != "" {
		doc.Add(document.Compact{document.Paragraph(toAddRows), document.Command(escape.ShellLine(s.review.Command))})
	}
	return doc
}

func (s Scorecard) reviewNotes() []string {
	notes := s.marks().legend()
	for _, note := range s.review.Notes {
		notes = append(notes, finding.Capitalize(note)+".")
	}
	return notes
}

// reviewConclusion returns what precedes the table.
func reviewConclusion(r *comparison.Review) *Conclusion {
	c := &Conclusion{Findings: []Finding{{Text: r.Finding}}}
	for _, doubt := range shortList(r.Doubts) {
		c.Alerts = append(c.Alerts, Alert{Text: doubt})
	}
	if r.Unfinished != nil {
		c.Advice = r.Unfinished.Advice()
		c.Command = r.Unfinished.Command
	}
	if r.Caveat != "" {
		c.Alerts = append(c.Alerts, Alert{Text: r.Caveat})
	}
	return c
}

// withReview returns the review in place of the experiments' own answers, or before them in the full output.
func (t Terminal) withReview(c *comparison.Comparison, answers document.Block) document.Block {
	r := c.Review
	opening := document.Compact{document.Sentences{r.Finding}, document.Sentences{r.Caveat}, document.Warnings(shortList(r.Doubts)...)}
	doc := document.Document{document.Headline(r.Title), opening, reviewTable(r).reviewDocument()}
	if t.More == "" {
		return append(doc, answers)
	}
	if r.Unfinished != nil {
		doc.Add(suggestionsDocument([]comparison.Suggestion{{Text: r.Unfinished.Advice(), Command: r.Unfinished.Command}}))
	}
	if c.Verdict != nil && c.Verdict.Sizing == nil { // no row has the verdict of a gate or of other targets
		doc = slices.Insert(doc, 0, verdictWithNotes(c.Verdict))
	}
	for _, table := range openingTables(c) {
		doc.Add(optional(rankFurtherFindings, document.Paragraph(phrase.If(table.Marked(), table.Sentences[0]))))
	}
	var commands []string
	for _, id := range r.Experiments {
		commands = append(commands, fmt.Sprintf("`benchctl report %d`", id))
	}
	others := len(c.SelectedOf()) > len(r.Experiments) || len(overtime.TablesOf(c.OverTime)) > 0
	details := "details: " + strings.Join(commands, ", ") + phrase.If(others, ", or add "+t.More+" for all experiments")
	return append(doc, document.Compact{optional(rankNextStep, document.Facts(details)), t.shortenedNotice()})
}

// addReview makes the review and the slides the page, and everything else its appendix.
func (r Review) addReview(page *Page) {
	page.Title = cmp.Or(r.Title, r.Review.Title)
	page.appendix = true
	slides := Section{ID: "slides", Title: "Slides", Conclusion: &Conclusion{Slides: r.FirstSlides}, opens: true}
	var first, charts, changes, appendix []Section
	for _, s := range page.Sections {
		opened := s.opens
		s.opens = false
		switch {
		case s.ID == verdictID && r.Verdict != nil && r.Verdict.Sizing == nil:
			s.opens = true
			first = append(first, s)
			continue
		case opened && s.Figure != nil && s.Conclusion == nil: // a sizing's slide
			s.opens = true
			s.Under = true
			charts = append(charts, s)
			continue
		case s.Conclusion != nil && strings.HasPrefix(s.ID, "over-time") && len(s.Conclusion.Slides) > 0:
			changes = append(changes, Section{ID: s.ID + "-slide", Title: s.Title, Under: true, Conclusion: &Conclusion{Slides: s.Conclusion.Slides}, opens: true})
			s.Conclusion.Slides = nil
		case s.Conclusion != nil:
			slides.Conclusion.Slides = append(slides.Conclusion.Slides, s.Conclusion.Slides...)
			s.Conclusion.Slides = nil
		}
		appendix = append(appendix, s)
	}
	table := Section{ID: "review", Title: "The stores side by side", Conclusion: reviewConclusion(r.Review), scorecard: reviewTable(r.Review), opens: true}
	first = append(first, table)
	if len(slides.Conclusion.Slides)+len(charts)+len(changes) > 0 {
		first = append(first, slides)
	}
	page.Sections = slices.Concat(first, charts, changes, appendix)
}
