package report

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/analysis/reviewfacts"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file prints the table with which a report begins.

const toAddRows = "To add the other rows, run:"

// reviewTable prints a review as the scorecard that it is.
func reviewTable(r *conclusion.Review) *Scorecard {
	printed := r.Scorecard
	printed.Rows = reviewfacts.Rows(r)
	return &Scorecard{Scorecard: &printed, review: r}
}

// ReviewCells returns the lines of a review's table as a terminal shows them. The first has the names
// of the columns. A line with one cell names the group of the next lines.
func ReviewCells(r *conclusion.Review) (lines [][]string) {
	s := reviewTable(r)
	names := []string{""}
	for _, c := range s.Columns {
		names = append(names, s.names().Versioned(c.Name, c.Version))
	}
	lines = append(lines, names)
	marks := s.marks()
	for i, row := range s.Rows {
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
	table := optionalTable(answer.RankMainTable, document.Alternative{Text: text, Markdown: markdown})
	conditions, others := s.reviewNotes()
	notes := document.Optional{
		Rank:  answer.RankFurtherFindings,
		Full:  document.Paragraph(strings.Join(others, " ")),
		Short: document.Sentences(s.marks().legend()),
	}
	doc := document.Document{table, document.Facts(conditions...), notes}
	for _, next := range nextAfter(s.review) {
		doc.Add(document.Compact{document.Paragraph(next.Text), document.Command(escape.ShellLine(next.Command))})
	}
	return doc
}

// nextAfter returns the commands that would sharpen or complete a review.
func nextAfter(r *conclusion.Review) (steps []comparison.Suggestion) {
	for _, source := range r.Sources {
		if source.Sizing || source.Workload == nil || source.Workload.Summary == nil {
			continue
		}
		command := source.Workload.Summary.Findings.SharpeningCommand()
		if command != "" {
			steps = append(steps, comparison.Suggestion{Text: finding.ToSharpen, Command: command})
		}
	}
	if r.Command != "" {
		steps = append(steps, comparison.Suggestion{Text: toAddRows, Command: r.Command})
	}
	return steps
}

// reviewNotes returns the conditions of the rows, and then the legend and the other notes as sentences.
func (s Scorecard) reviewNotes() (conditions, sentences []string) {
	conditions, others := reviewfacts.Notes(s.review)
	sentences = s.marks().legend()
	for _, note := range others {
		sentences = append(sentences, phrase.Capitalize(note)+".")
	}
	return conditions, sentences
}

// stateLeftOut names the selected experiments that a review does not show, or returns "".
func stateLeftOut(r *conclusion.Review) string {
	const most = 4
	var commands []string
	for _, id := range r.LeftOut[:min(len(r.LeftOut), most)] {
		commands = append(commands, fmt.Sprintf("`benchctl report %d`", id))
	}
	if len(commands) == 0 {
		return ""
	}
	text := "The table leaves out " + format.Count(len(r.LeftOut), "other experiment") + ": see " + strings.Join(commands, ", ")
	return text + phrase.If(len(r.LeftOut) > most, ", and `benchctl experiments` for the rest") + "."
}

// leadsReview reports whether a verdict precedes the review, because no row has it.
func leadsReview(v *comparison.FinalVerdict, r *conclusion.Review) bool {
	return v != nil && v.Sizing == nil && (r.Listed || !slices.Contains(r.LeftOut, v.Experiment))
}

// endsInReview reports whether the newest result of a table over time is one of a review's.
func endsInReview(t *overtime.Table, r *conclusion.Review) bool {
	return slices.Contains(r.Experiments, t.Newest().Experiment)
}

// reviewConclusion returns what precedes the table.
func reviewConclusion(r *conclusion.Review) *Conclusion {
	c := &Conclusion{Findings: []Finding{{Text: strings.TrimSpace(r.Finding + " " + condition.StateFailoverOfReview(r))}}, Basis: stateLeftOut(r)}
	for _, doubt := range shortList(reviewfacts.Doubts(r, r.Finding)) {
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

// review returns the review, which replaces the experiments' own answers, or precedes them in the full output.
func (t Terminal) review(c *conclusion.Comparison) document.Block {
	r := c.Review
	doubts := shortList(reviewfacts.Doubts(r, r.Finding))
	failover := document.Paragraph(condition.StateFailoverOfReview(r))
	opening := document.Compact{document.Sentences{r.Finding}, failover, document.Paragraph(r.Caveat), document.Warnings(doubts...)}
	doc := document.Document{document.Headline(r.Title), opening, reviewTable(r).reviewDocument(), document.Paragraph(stateLeftOut(r))}
	doc = renamerOfReview(r).Document(doc...)
	if t.More == "" {
		return doc
	}
	if r.Unfinished != nil {
		doc.Add(suggestionsDocument([]comparison.Suggestion{{Text: r.Unfinished.Advice(), Command: r.Unfinished.Command}}))
	}
	if leadsReview(c.Verdict, r) {
		doc = append(renamerOf(c).Document(verdictWithNotes(c.Verdict)), doc...)
	}
	for _, table := range openingTables(c) {
		doc.Add(optional(answer.RankFurtherFindings, document.Paragraph(phrase.If(table.Changed() && endsInReview(table, r), table.Headline+"."))))
	}
	var commands []string
	for _, id := range r.Experiments {
		commands = append(commands, fmt.Sprintf("`benchctl report %d`", id))
	}
	others := len(r.LeftOut) > 0 || len(c.OverTime) > 0
	details := "details: " + strings.Join(commands, ", ") + phrase.If(others, ", or add "+t.More+" for all experiments")
	return append(doc, optional(answer.RankNextStep, document.Facts(details)))
}

// addReview makes the review and the slides of its sources the page, and everything else its appendix.
func (r Review) addReview(page *Page) {
	var ids []string
	for _, id := range r.Review.Experiments {
		ids = append(ids, strconv.FormatInt(id, 10))
	}
	page.Title = cmp.Or(r.Title, r.Review.Title)
	page.Lead = "From experiment" + phrase.If(len(ids) > 1, "s") + " " + finding.List(ids) + " in " + filepath.Base(r.Archive) +
		phrase.If(r.Selection != "", ", selected by "+r.Selection) + "."
	page.appendix = true
	changed := map[string]bool{} // the sections on what changed up to one of the review's experiments
	for i, t := range r.OverTime.ByFirstChange() {
		changed[overTimeID(i)] = endsInReview(t, r.Review)
	}
	isFirst := func(slide Slide) bool {
		return slices.ContainsFunc(r.FirstSlides, func(first Slide) bool { return first.PNG == slide.PNG })
	}
	var first, changes, appendix []Section
	for _, s := range page.Sections {
		s.opens = false
		switch {
		case s.ID == verdictID && leadsReview(r.Verdict, r.Review):
			s.opens = true
			first = append(first, s)
			continue
		case changed[s.ID] && len(s.Conclusion.Slides) > 0:
			slides := &Conclusion{Slides: s.Conclusion.Slides}
			changes = append(changes, Section{ID: s.ID + "-slide", Title: s.Title, Under: true, Conclusion: slides, opens: true})
			s.Conclusion.Slides = nil
		case s.Conclusion != nil:
			s.Conclusion.Slides = slices.DeleteFunc(slices.Clone(s.Conclusion.Slides), isFirst)
		}
		appendix = append(appendix, s)
	}
	table := Section{ID: "review", Title: "The stores side by side", Conclusion: reviewConclusion(r.Review), scorecard: reviewTable(r.Review), opens: true}
	first = append(first, table)
	if len(r.FirstSlides)+len(changes) > 0 {
		first = append(first, Section{ID: "slides", Title: "Slides", Conclusion: &Conclusion{Slides: r.FirstSlides}, opens: true})
	}
	page.Sections = slices.Concat(first, changes, appendix)
}
