package page

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// sizingTopics has the heading for each kind of slide. The slide's own title states the finding.
var sizingTopics = map[string]string{
	"target":   "At the required load",
	"headroom": "Headroom",
	"failover": "When the leader fails",
}

// pageWithSizing builds a page that opens with the answers of sizing experiments.
func (r Review) pageWithSizing(sized []compose.SizedWorkload, rest *concluded.Comparison) (Page, error) {
	page := r.Heading()
	var steps []Section
	for _, w := range sized {
		answer, err := r.sizingAnswer(w)
		if err != nil {
			return page, err
		}
		page.Sections = append(page.Sections, answer...)
		v := w.Judged
		table := tables.SizingSteps(v.Sizing)
		title := "All steps"
		heading := compose.SizingHeading(r.Comparison, w)
		if heading != "" {
			title += ": " + heading
		}
		steps = append(steps, Section{
			ID:        fmt.Sprintf("steps-%d", v.Experiment),
			Title:     title,
			Text:      []string{tables.DescribeSizingSteps(v.Sizing)},
			Tables:    []tables.Named{{Table: table}},
			Collapsed: format.If(r.Review != nil, "Show "+format.Count(len(table.Rows), "step")),
		})
	}
	page.Sections = append(page.Sections, steps...)
	if len(rest.Workloads) > 0 {
		others := r
		others.Comparison = rest
		others.Draw = func(w *concluded.Workload, _ string) ([]Chart, error) {
			return r.Draw(w, FileSuffix(r.Comparison, w))
		}
		following, err := others.page()
		for i, s := range following.Sections {
			if s.ID == "summary" {
				following.Sections[i].Title = "Summary of " + rest.Refs()
			}
		}
		page.Sections = append(page.Sections, following.Sections...)
		return page, err
	}
	method := slices.Concat([]string{compose.SizingRunsNote, r.where()}, r.Guarantees, r.Verified)
	page.add(Section{Title: "Method", Groups: []tables.Group{{Notes: method}}})
	warnings := slices.Concat(r.Absent, r.RunWarnings)
	if len(warnings) > 0 {
		page.add(Section{Title: "Warnings", Text: []string{compose.SizingWarningsNote}, Groups: []tables.Group{{Notes: warnings}}})
	}
	page.add(r.environmentSection())
	page.add(r.reproduceSection())
	return page, nil
}

// sizingAnswer returns the sections with the verdict of a workload's newest sizing experiment and its charts.
func (r Review) sizingAnswer(w compose.SizedWorkload) ([]Section, error) {
	v := w.Judged
	figures, err := r.Draw(w.Workload, FileSuffix(r.Comparison, w.Workload))
	if err != nil {
		return nil, err
	}
	verdict := VerdictSection(v)
	verdict.opens = true
	if heading := compose.SizingHeading(r.Comparison, w); heading != "" {
		verdict.ID = fmt.Sprintf("sizing-%d", v.Experiment)
		verdict.Text = slices.Concat([]string{"This is " + heading + "."}, compose.OtherExperiments(w.Workload, v))
	}
	return append([]Section{verdict}, sizingSections(v.Experiment, figures)...), nil
}

func sizingSections(experiment int64, figures []Chart) (sections []Section) {
	for i, f := range figures {
		sections = append(sections, Section{
			ID:     fmt.Sprintf("chart-%d-%d", experiment, i+1),
			Title:  cmp.Or(sizingTopics[f.Kind], f.Title),
			Figure: &figures[i],
			opens:  true,
		})
	}
	return sections
}
