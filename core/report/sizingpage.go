package report

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file presents the workloads whose conclusion is the verdict of a sizing experiment.

const (
	ofSizingWarnings = "The steps above a candidate's headroom overload it on purpose, and operations fail while its leader is down. " +
		"Warnings about those phases are expected."
	ofSizingRuns = "Each run deploys a fresh cluster and warms it up. " +
		"It then measures multiples of the load in ascending order, and may end with a failure of the leader. " +
		"Steps are repeated where that can change the answer."
)

// sizingTopics has the heading for each kind of slide. The slide's own title states the finding.
var sizingTopics = map[string]string{
	"target":   "At the required load",
	"headroom": "Headroom",
	"failover": "When the leader fails",
}

// otherExperiments returns a line for each selected experiment of a workload, apart from its newest
// sizing experiment.
func otherExperiments(l *conclusion.Workload) (lines []string) {
	covered := map[int64]bool{}
	if v := l.SearchVerdict(); v != nil {
		covered[v.Experiment] = true
	}
	for i, v := range l.Sizings() {
		covered[v.Experiment] = true
		if i > 0 {
			lines = append(lines, fmt.Sprintf("Experiment %d: %s", v.Experiment, strings.Join(v.Lines(), " ")))
		}
	}
	others := *l.Summarize()
	others.Experiments = slices.DeleteFunc(slices.Clone(others.Experiments), func(e comparison.ExperimentFinding) bool { return covered[e.Experiment] })
	for _, e := range others.Experiments {
		covered[e.Experiment] = true
	}
	lines = append(lines, others.OtherFindings()...)
	var unshown []string
	for _, r := range l.Selected().Runs {
		if !covered[r.Experiment] {
			covered[r.Experiment] = true
			unshown = append(unshown, strconv.FormatInt(r.Experiment, 10))
		}
	}
	if len(unshown) > 0 {
		lines = append(lines, "For the other runs of this workload, select experiment:"+strings.Join(unshown, ",")+".")
	}
	return lines
}

// sizingHeading names a sizing experiment, unless nothing else is selected.
func sizingHeading(c *conclusion.Comparison, l sizedWorkload) string {
	if len(c.SelectedOf()) == 1 {
		return ""
	}
	return fmt.Sprintf("%s, sizing experiment %d", l.Ref(), l.verdict.Experiment)
}

// sizings returns the verdicts of sizing experiments, and the heading of any other workloads.
func (t Terminal) sizings(c *conclusion.Comparison, sized []sizedWorkload, rest *conclusion.Comparison) document.Block {
	var doc document.Document
	for _, l := range sized {
		v := l.verdict
		own := searchSection(c, sizingHeading(c, l), v)
		if t.More != "" && sizingHeading(c, l) == "" {
			own = briefSizing(v, "add "+t.More+" to see all steps, clients and conditions")
		}
		doc.Add(own, optional(answer.RankFurtherFindings, document.Sentences(otherExperiments(l.Workload))))
		if t.More == "" {
			doc.Add(failoverBlock(v.Sizing, v.Sizing.Candidates, true))
			doc.Add(document.Paragraph(describeSizingSteps(v.Sizing)), sizingStepsTable(v.Sizing).keyedBlock(2), resultsBlock(l.Workload))
		}
	}
	if len(rest.Workloads) == 0 {
		if t.More == "" {
			notes := document.Notes(slices.Concat(guaranteesOf(c), c.Verified, c.Machines), slices.Concat(c.Absent, c.RunWarnings))
			doc.Add(document.Paragraph(ofSizingWarnings), notes)
		}
		return doc
	}
	return append(doc, document.Heading(2, "Other workloads: "+rest.Refs()))
}

// pageWithSizing builds a page that opens with the answers of sizing experiments.
func (r Review) pageWithSizing(sized []sizedWorkload, rest *conclusion.Comparison) (Page, error) {
	page := Page{Title: r.title(), Lead: r.lead()}
	var steps []Section
	for _, l := range sized {
		answer, err := r.sizingAnswer(l)
		if err != nil {
			return page, err
		}
		page.Sections = append(page.Sections, answer...)
		v := l.verdict
		table := sizingStepsTable(v.Sizing)
		steps = append(steps, Section{
			ID:        fmt.Sprintf("steps-%d", v.Experiment),
			Title:     strings.TrimSuffix("All steps: "+sizingHeading(r.Comparison, l), ": "),
			Text:      []string{describeSizingSteps(v.Sizing)},
			Tables:    []Named{{Table: table}},
			Collapsed: phrase.If(r.Review != nil, "Show "+format.Count(len(table.Rows), "step")),
		})
	}
	page.Sections = append(page.Sections, steps...)
	if len(rest.Workloads) > 0 {
		others := r
		others.Comparison = rest
		others.Draw = func(l *conclusion.Workload, _ string) ([]Figure, error) {
			return r.Draw(l, FileSuffix(r.Comparison, l))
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
	page.add(Section{Title: "Method", Groups: []Group{{Notes: slices.Concat([]string{ofSizingRuns, r.where()}, guaranteesOf(r.Comparison), r.Verified)}}})
	warnings := slices.Concat(r.Absent, r.RunWarnings)
	if len(warnings) > 0 {
		page.add(Section{Title: "Warnings", Text: []string{ofSizingWarnings}, Groups: []Group{{Notes: warnings}}})
	}
	page.add(r.environmentSection())
	page.add(r.reproduceSection())
	return page, nil
}

// sizingAnswer returns the sections with the verdict of a workload's newest sizing experiment and its charts.
func (r Review) sizingAnswer(l sizedWorkload) ([]Section, error) {
	v := l.verdict
	figures, err := r.Draw(l.Workload, FileSuffix(r.Comparison, l.Workload))
	if err != nil {
		return nil, err
	}
	verdict := VerdictSection(v)
	verdict.opens = true
	if heading := sizingHeading(r.Comparison, l); heading != "" {
		verdict.ID = fmt.Sprintf("sizing-%d", v.Experiment)
		verdict.Text = slices.Concat([]string{"This is " + heading + "."}, otherExperiments(l.Workload))
	}
	return append([]Section{verdict}, sizingSections(v.Experiment, figures)...), nil
}

func sizingSections(experiment int64, figures []Figure) (sections []Section) {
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
