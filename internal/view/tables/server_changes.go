package tables

import (
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

// Sentence capitalizes the first letter.
func Sentence(text string) string {
	if text == "" || text[0] >= utf8.RuneSelf {
		return text // leave a non-ASCII name unchanged
	}
	return strings.ToUpper(text[:1]) + text[1:]
}

// The title of the changes in the servers, and the reservation that accompanies them.
const (
	ExplanationTitle = "Changes in the servers"
	NotProof         = "evidence, not proof"
)

// Explanations returns the evidence about each side, if any.
func Explanations(d *difference.Differences) (doc document.Document) {
	for i, explanation := range d.Explanations {
		title := ExplanationTitle + format.If(len(d.Explanations) > 1, " of "+d.Label(i+1))
		if len(explanation.Evidence) == 0 {
			doc.Add(document.Caption{Title: title, Rest: ": " + explanation.Note + "."})
			continue
		}
		var evidence document.Numbered
		for _, e := range explanation.Evidence {
			evidence = append(evidence, e.String())
		}
		doc.Add(document.Caption{Title: title, Rest: " (" + NotProof + "):"}, evidence)
		if explanation.Note != "" {
			doc.Add(document.Paragraph(Sentence(explanation.Note) + "."))
		}
	}
	return doc
}
