package report

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/views/document"
)

const (
	explanationTitle = "Changes in the servers"
	notProof         = "evidence, not proof"
)

// explanationHeading returns the title of an explanation. It names the side if there are
// several.
func explanationHeading(d *comparison.Differences, x comparison.Explanation) string {
	if len(d.Explanations) == 1 {
		return explanationTitle
	}
	return explanationTitle + " of " + x.Side
}

// explanations returns the evidence about each side, if any.
func explanations(d *comparison.Differences) (doc document.Document) {
	for _, x := range d.Explanations {
		title := explanationHeading(d, x)
		if len(x.Evidence) == 0 {
			doc.Add(document.Caption{Title: title, Rest: ": " + x.Note + "."})
			continue
		}
		var evidence document.Numbered
		for _, e := range x.Evidence {
			evidence = append(evidence, e.String())
		}
		doc.Add(document.Caption{Title: title, Rest: " (" + notProof + "):"}, evidence)
		if x.Note != "" {
			doc.Add(document.Paragraph(sentence(x.Note) + "."))
		}
	}
	return doc
}

// addExplanations adds the section of a workload's explanations. If nothing could be
// compared, it adds the reason to the page's last section instead.
func (p *Page) addExplanations(d *comparison.Differences) {
	if !slices.ContainsFunc(d.Explanations, func(x comparison.Explanation) bool { return x.Compared > 0 }) {
		last := &p.Sections[len(p.Sections)-1]
		for _, x := range d.Explanations {
			if line := explanationTitle + ": " + x.Note + "."; !slices.Contains(last.Text, line) {
				last.Text = append(last.Text, line)
			}
		}
		return
	}
	s := Section{Title: explanationTitle, Under: true, Text: []string{
		"The server metrics and functions that changed most from the baseline, as medians over the repeats. They are " + notProof + " of a cause."}}
	for i, x := range d.Explanations {
		g := Group{Name: d.Label(i+1) + " against " + d.Label(0)}
		for _, e := range x.Evidence {
			g.Notes = append(g.Notes, e.String())
		}
		if x.Note != "" {
			g.Notes = append(g.Notes, x.Note)
		}
		s.Groups = append(s.Groups, g)
	}
	p.add(s)
}
