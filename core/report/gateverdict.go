package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/views/document"
)

// mostFindings limits a list of findings in a verdict. The tables have all of them.
const mostFindings = 6

// findingsOf returns the lists that explain a verdict, each with its heading. The regressions
// have the verdict's summary instead. The cause of the verdict comes first.
func findingsOf(v *comparison.FinalVerdict) (groups []Group) {
	stated := func(target string) bool { return slices.Contains(v.Required, target) }
	all := []Group{
		{"Missing or unreliable results:", v.Obstacles},
		{v.Summary, v.Regressions},
		{"Significantly worse, but possibly within the threshold:", v.Suspects},
		{"Significantly worse, but without a threshold:", shortList(v.Ungated)},
		{"Failed operations, which throughput and latency exclude:", shortList(v.Failures)},
		{"Targets that did not pass:", slices.DeleteFunc(slices.Clone(v.Missed), stated)},
		{"What changed on the servers (evidence, not proof):", v.Evidence},
	}
	if v.Status == comparison.StatusRegression {
		all[0], all[1] = all[1], all[0]
	}
	for _, g := range all {
		if len(g.Notes) > 0 || g.Name == v.Summary && v.Summary != "" {
			groups = append(groups, g)
		}
	}
	return append(groups, capacityFindings(v.Capacities)...)
}

func shortList(items []string) []string {
	if more := len(items) - mostFindings; more > 1 {
		return append(slices.Clone(items[:mostFindings]), fmt.Sprintf("and %d more", more))
	}
	return items
}

// verdictBlock returns a verdict's headline and findings.
func verdictBlock(v *comparison.FinalVerdict) document.Block {
	title, _ := titleAndLines(v)
	panel := panelOf(v)
	whole := document.Document{document.Headline(title), panel.document()}
	if len(v.Findings) == 0 {
		return whole
	}
	panel.Lines = nil
	return document.Alternative{Text: document.Document{document.Sentences(v.Lines()), panel.document()}, Markdown: whole}
}

// titleAndLines splits the lines of a verdict for a page. Of a long finding, only the first sentence
// is the title.
func titleAndLines(v *comparison.FinalVerdict) (title string, lines []string) {
	const longest = 100
	lines = v.Lines()
	sentences := v.SentencesOf(lines[0])
	if len(sentences) == 1 || len(lines[0]) <= longest {
		return lines[0], lines[1:]
	}
	lines[0] = strings.Join(sentences[1:], " ")
	return sentences[0], lines
}

// verdictWithNotes returns the verdict that precedes results, or nil if there is none.
func verdictWithNotes(v *comparison.FinalVerdict) document.Block {
	if v == nil {
		return nil
	}
	if v.Sizing != nil {
		return document.Document{verdictBlock(v), sizingDocument(v.Sizing, v.Notes)}
	}
	return document.Document{verdictBlock(v), document.Facts(v.Notes...).Titled("Notes:")}
}

const toBisect = "To find the commit, replace the words in capitals and run:"

const verdictID = "verdict"

// toneOf returns the CSS class that colours a verdict. A pass with reservations is not green.
func toneOf(v *comparison.FinalVerdict) string {
	switch {
	case v.Status == comparison.StatusNotJudged, v.Status == comparison.StatusInconclusive:
		return "doubtful"
	case v.Status != comparison.StatusPass:
		return "bad"
	case len(v.Suspects)+len(v.Ungated)+len(v.Failures) > 0, v.Gate != nil && len(v.Gate.Accepted) > 0:
		return "doubtful"
	}
	return "good"
}

// verdictPanel is the highlighted part of a verdict's section.
type verdictPanel struct {
	Tone     string
	Lines    []string // those of the verdict, after its title
	Findings []Group
	Bisect   string
}

func panelOf(v *comparison.FinalVerdict) *verdictPanel {
	_, lines := titleAndLines(v)
	return &verdictPanel{Tone: toneOf(v), Lines: lines, Findings: findingsOf(v), Bisect: v.Bisect}
}

func (p verdictPanel) document() (doc document.Document) {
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
func (verdictPanel) BisectHeading() string { return toBisect }

// VerdictSection returns the section with which a page opens if thresholds or targets apply.
func VerdictSection(v *comparison.FinalVerdict) Section {
	title, _ := titleAndLines(v)
	s := Section{ID: verdictID, Title: title, verdict: panelOf(v)}
	if len(v.Notes) > 0 {
		s.Groups = []Group{{"Notes", v.Notes}}
	}
	if v.Gate != nil && len(v.Gate.Results) > 0 {
		s.Collapsed = "All gated results, and notes"
		for _, own := range gatedResults(v) {
			s.Tables = append(s.Tables, pageTables(own)...)
		}
	}
	if v.Sizing != nil {
		if v.Sizing.Recommendation != "" {
			s.verdict.Lines = append(s.verdict.Lines, v.Sizing.Recommendation)
		}
		s.Tables = []Named{{Name: describeCandidatesTable(v.Sizing), Table: candidatesTable(v.Sizing)}}
		s.Tables = append(s.Tables, failoverTables(v.Sizing, v.Sizing.Candidates, true)...)
		s.Groups = []Group{{"Notes", slices.Concat(sizingConditions(v.Sizing), v.Sizing.Details, v.Notes)}}
		if v.Sizing.Command != "" {
			s.Groups[0].Notes = append(s.Groups[0].Notes, introduceCommand(v.Sizing))
			s.Code = []string{v.Sizing.Command}
		}
	}
	if tables := capacityTables(v.Capacities); len(tables) > 0 {
		s.Collapsed, s.Tables, s.Text = "All steps", tables, []string{ofCapacityTables}
	}
	return s
}
