package compose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// ReviewDocument returns the table and its notes.
func ReviewDocument(r *concluded.Review) document.Document {
	s := tables.ScorecardOf(r)
	var grouped document.GroupedTable
	for _, c := range s.Columns {
		grouped.Columns = append(grouped.Columns, s.Names().Versioned(c.Name, c.Version))
	}
	for _, row := range s.Rows {
		group := row.Group + format.If(row.Conditions != "", " ("+row.Conditions+")")
		line := document.GroupedRow{Group: group, Name: row.Name + tables.MarksOfRow(row).Symbols()}
		for _, c := range row.Cells {
			line.Cells = append(line.Cells, strings.TrimSpace(c.Remarked()+s.MarksOfCell(row, c).Symbols()+" "+c.Lead))
		}
		grouped.Rows = append(grouped.Rows, line)
	}
	table := optionalTable(answer.RankMainTable, grouped)
	conditions, others := s.ReviewNotes()
	notes := document.Optional{
		Rank:  answer.RankFurtherFindings,
		Full:  document.Paragraph(strings.Join(others, " ")),
		Short: document.Sentences(s.Legend()),
	}
	// On a short screen, the table matters more than the details of its conditions.
	details := optional(answer.RankFurtherFindings, document.Facts(conditions...))
	doc := document.Document{document.Paragraph(condition.ReviewLoad(r)), table, details, notes}
	for _, next := range tables.NextSteps(s.Review) {
		doc.Add(document.Compact{document.Paragraph(next.Text), document.Command(escape.ShellLine(next.Command))})
	}
	return doc
}

// StateLeftOut names the selected experiments that a review does not show, or returns "".
func StateLeftOut(r *concluded.Review) string {
	const maxCommands = 4
	var commands []string
	for _, id := range r.LeftOut[:min(len(r.LeftOut), maxCommands)] {
		commands = append(commands, fmt.Sprintf("`benchctl report %d`", id))
	}
	if len(commands) == 0 {
		return ""
	}
	text := "The table leaves out " + format.Count(len(r.LeftOut), "other experiment") + ": see " + strings.Join(commands, ", ")
	return text + format.If(len(r.LeftOut) > maxCommands, ", and `benchctl experiments` for the rest") + "."
}

// LeadsReview reports whether a verdict precedes the review, because no row has it.
func LeadsReview(v *verdict.Verdict, r *concluded.Review) bool {
	return v != nil && v.Sizing == nil && (r.Listed || !slices.Contains(r.LeftOut, v.Experiment))
}

// EndsInReview reports whether the newest result of a table over time is one of a review's.
func EndsInReview(t *history.ResultTable, r *concluded.Review) bool {
	return slices.Contains(r.Experiments, t.Newest().Experiment)
}

// review returns the review, which replaces the experiments' own answers, or precedes them in the full output.
func (p Printer) review(c *concluded.Comparison) document.Block {
	r := c.Review
	doubts := tables.ShortList(condition.ReviewDoubts(r, r.Finding))
	failover := document.Paragraph(condition.StateFailoverOfReview(r))
	var headline document.Sentences
	if r.Finding != "" {
		headline = document.Sentences{r.Finding}
	}
	opening := document.Compact{
		document.Paragraph(r.Recommendation),
		headline,
		failover,
		document.Paragraph(r.Caveat),
		document.Warnings(doubts...),
	}
	doc := document.Document{document.Headline(r.Title), opening, ReviewDocument(r), document.Paragraph(StateLeftOut(r))}
	if p.detailed() {
		return doc
	}
	if r.Unfinished != nil {
		doc.Add(tables.SuggestionsDocument([]summary.Suggestion{{Text: r.Unfinished.Advice(), Command: r.Unfinished.Command}}))
	}
	if LeadsReview(c.Verdict, r) {
		doc = append(document.Document{VerdictWithNotes(c.Verdict)}, doc...)
	}
	for _, table := range tables.OpeningOverTime(c) {
		doc.Add(optional(answer.RankFurtherFindings, document.Paragraph(format.If(table.Changed() && EndsInReview(table, r), table.Headline+"."))))
	}
	var commands []string
	for _, id := range r.Experiments {
		commands = append(commands, fmt.Sprintf("`benchctl report %d`", id))
	}
	others := len(r.LeftOut) > 0 || len(c.OverTime) > 0
	details := "details: " + strings.Join(commands, ", ") + format.If(others, ", or "+p.askForMore()+" for all experiments")
	return append(doc, optional(answer.RankNextStep, document.Facts(details)))
}
