package page

import (
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// OnePager is the short report that ends a suite: a scorecard, or the verdict of a gate or
// a capacity search.
type OnePager struct {
	Title      string
	Comparison *concluded.Comparison // nil if no run is complete
	Review     *concluded.Review
	Missing    int // planned runs that have no result
	Violated   int // runs that failed verification
	Notes      []string
	Details    string // a command that prints more
}

// verdict returns the verdict of the comparison, or nil if there is nothing to judge.
func (p OnePager) verdict() *verdict.Verdict {
	if p.Comparison == nil {
		return nil
	}
	return p.Comparison.Verdict
}

func (p OnePager) notes(v *verdict.Verdict) (notes []string) {
	if v == nil {
		notes = verdict.Attempts{Missing: p.Missing, Violated: p.Violated}.Obstacles()
	} else {
		notes = slices.Concat(v.Notes, p.invalidating())
	}
	notes = append(notes, p.Notes...)
	if p.Comparison != nil {
		notes = append(notes, p.Comparison.Machines...)
	}
	return notes
}

// invalidating returns one example of each kind of warning that invalidates a result.
func (p OnePager) invalidating() (notes []string) {
	if p.Comparison == nil {
		return nil
	}
	seen := map[string]bool{}
	for _, w := range p.Comparison.Workloads {
		for _, c := range w.Caveats {
			if c.Severity == record.SeverityInvalid && !seen[c.Code] {
				seen[c.Code] = true
				notes = append(notes, w.Name+": "+c.String())
			}
		}
	}
	return notes
}

// WriteText prints the report for a terminal.
func (p OnePager) WriteText(w io.Writer) error {
	doc := p.document()
	v := p.verdict()
	if v != nil && v.Sizing != nil {
		doc = document.Document{compose.BriefSizing(v, "`"+nextcommand.LookClosely(v.Experiment)+"` shows all steps, clients and conditions")}
	}
	return document.Document{doc, tables.SincePrevious(p.Comparison)}.Write(w, document.Text)
}

// WriteMarkdown prints the report as Markdown, for example for a pull request.
func (p OnePager) WriteMarkdown(w io.Writer) error {
	return p.document().Write(w, document.Markdown)
}

func (p OnePager) document() (doc document.Document) {
	v := p.verdict()
	if v != nil && v.Sizing != nil {
		return document.Document{compose.VerdictWithNotes(v)}
	}
	if v == nil {
		doc.Add(document.Heading(2, p.Title))
	} else {
		doc.Add(compose.VerdictBlock(v))
	}
	switch {
	case v != nil && v.Gate != nil:
		doc.Add(answer.Answer{Sections: compose.GatedResults(v)}.Document())
	case v != nil && v.Capacities != nil:
		doc.Add(tables.CapacitySteps(v.Capacities))
	case p.Review != nil:
		doc.Add(document.Paragraph(p.Review.Finding), document.Warnings(tables.ShortList(p.Review.Doubts)...), compose.ReviewDocument(p.Review))
	default:
		doc.Add(document.Paragraph("There is no scorecard: it needs results of several workloads."))
	}
	return append(doc, document.Paragraph("Notes:"), document.Facts(p.notes(v)...), document.LabeledCommand{Label: "Details:", Command: p.Details})
}
