package compose

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// findingsOf returns the lists that explain a verdict, each with its heading. The regressions
// have the verdict's summary instead. The cause of the verdict comes first.
func findingsOf(v *verdict.Verdict) (groups []tables.Group) {
	isUnstated := func(target string) bool { return !slices.Contains(v.Required, target) }
	all := []tables.Group{
		{Name: "Missing or unreliable results:", Notes: v.Obstacles},
		{Name: v.Summary, Notes: v.Regressions},
		{Name: "Significantly worse, but possibly within the threshold:", Notes: v.Suspects},
		{Name: "Significantly worse, but without a threshold:", Notes: tables.ShortList(v.Ungated)},
		{Name: "Failed operations, which throughput and latency exclude:", Notes: tables.ShortList(v.Failures)},
		{Name: "Targets that were missed, or could not be judged:", Notes: moreslices.Filter(v.Missed, isUnstated)},
		{Name: "What changed on the servers (evidence, not proof):", Notes: v.Evidence},
	}
	if v.Status == verdict.Regression {
		all[0], all[1] = all[1], all[0]
	}
	for _, g := range all {
		if len(g.Notes) > 0 || g.Name == v.Summary && v.Summary != "" {
			groups = append(groups, g)
		}
	}
	return append(groups, tables.CapacityFindings(v.Capacities)...)
}

// VerdictBlock returns a verdict's headline and findings.
func VerdictBlock(v *verdict.Verdict) document.Block {
	title, _ := TitleAndLines(v)
	panel := PanelOf(v)
	whole := document.Document{document.Headline(title), panel.Document()}
	if len(v.Findings) == 0 {
		return whole
	}
	panel.Lines = nil
	return document.Alternative{Text: document.Document{document.Sentences(v.Lines()), panel.Document()}, Markdown: whole}
}

// TitleAndLines splits the lines of a verdict for a page. Of a long finding, only the first sentence
// is the title.
func TitleAndLines(v *verdict.Verdict) (title string, lines []string) {
	const longest = 100
	lines = v.Lines()
	sentences := v.SentencesOf(lines[0])
	if len(sentences) == 1 || len(lines[0]) <= longest {
		return lines[0], lines[1:]
	}
	lines[0] = strings.Join(sentences[1:], " ")
	return sentences[0], lines
}

// VerdictWithNotes returns the verdict that precedes results, or nil if there is none.
func VerdictWithNotes(v *verdict.Verdict) document.Block {
	if v == nil {
		return nil
	}
	if v.Sizing != nil {
		return document.Document{VerdictBlock(v), tables.SizingDocument(v.Sizing, v.Notes)}
	}
	return document.Document{VerdictBlock(v), document.Facts(v.Notes...).Titled("Notes:")}
}

const toBisect = "To find the commit, replace the words in capitals and run:"

// toneOf returns the CSS class that colours a verdict. A pass with reservations is not green.
func toneOf(v *verdict.Verdict) string {
	switch {
	case v.Status == verdict.NotJudged, v.Status == verdict.Inconclusive:
		return "doubtful"
	case v.Status != verdict.Pass:
		return "bad"
	case len(v.Suspects)+len(v.Ungated)+len(v.Failures) > 0, v.Gate != nil && len(v.Gate.Accepted) > 0:
		return "doubtful"
	}
	return "good"
}

// VerdictPanel is the highlighted part of a verdict's section.
type VerdictPanel struct {
	Tone     string
	Lines    []string // those of the verdict, after its title
	Findings []tables.Group
	Bisect   string
}

// PanelOf returns all that explains a verdict, apart from its title.
func PanelOf(v *verdict.Verdict) *VerdictPanel {
	_, lines := TitleAndLines(v)
	return &VerdictPanel{Tone: toneOf(v), Lines: lines, Findings: findingsOf(v), Bisect: v.Bisect}
}

// Document returns the panel for text and Markdown.
func (p VerdictPanel) Document() (doc document.Document) {
	for _, line := range p.Lines {
		doc.Add(document.Paragraph(line))
	}
	for _, g := range p.Findings {
		doc.Add(document.Paragraph(g.Name), document.Facts(g.Notes...))
	}
	if p.Bisect != "" {
		doc.Add(document.Paragraph(toBisect), document.Command(p.Bisect))
	}
	return doc
}

// BisectHeading introduces the bisect command.
func (VerdictPanel) BisectHeading() string { return toBisect }
