package report

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/benchctl/benchctl/core/comparison"
)

// mostFindings limits a list of findings in a verdict. The tables have all of them.
const mostFindings = 6

// findingsOf returns the lists that explain a verdict, each with its heading. The regressions
// have the verdict's summary instead. The cause of the verdict comes first.
func findingsOf(v *comparison.FinalVerdict) (groups []Group) {
	all := []Group{
		{"Missing or unreliable results:", v.Obstacles},
		{v.Summary, v.Regressions},
		{"Inconclusive, but the estimate is far beyond the threshold:", shortList(v.FarBeyond)},
		{"Significantly worse, but possibly within the threshold:", v.Suspects},
		{"Significantly worse, but without a threshold:", shortList(v.Ungated)},
		{"Failed operations, which throughput and latency exclude:", shortList(v.Failures)},
		{"Targets that did not pass:", v.Missed},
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

// writeVerdict writes a verdict's headline and findings.
func (l layout) writeVerdict(w io.Writer, v *comparison.FinalVerdict) {
	fmt.Fprintln(w, l.verdict(v.Headline))
	for _, g := range findingsOf(v) {
		l.writeGroup(w, g)
	}
	l.writeBisect(w, v.Bisect)
}

const toBisect = "To find the commit, replace the words in capitals and run:"

// writeBisect writes a verdict's bisect command, if it has one.
func (l layout) writeBisect(w io.Writer, command string) {
	if command != "" {
		fmt.Fprintf(w, "\n%s\n\n%s", toBisect, l.command(command))
	}
}

// openWithVerdict writes the verdict of a comparison, if it has one, ahead of its results.
func (l layout) openWithVerdict(w io.Writer, c *comparison.Comparison) {
	if c.Verdict != nil {
		l.writeVerdict(w, c.Verdict)
		if len(c.Verdict.Notes) > 0 {
			l.writeGroup(w, Group{"Notes:", c.Verdict.Notes})
		}
		fmt.Fprintln(w)
	}
}

// underlined sets a verdict's headline apart in a terminal.
func underlined(text string) string {
	const widest = 100
	text = plainCell(text)
	return text + "\n" + strings.Repeat("=", min(utf8.RuneCountInString(text), widest))
}

const verdictID = "verdict"

// toneOf returns the CSS class that colours a verdict. A pass with reservations is not green.
func toneOf(v *comparison.FinalVerdict) string {
	switch {
	case v.Status == comparison.StatusNotJudged:
		return "doubtful"
	case v.Status != comparison.StatusPass:
		return "bad"
	case len(v.Suspects)+len(v.FarBeyond)+len(v.Ungated)+len(v.Failures) > 0, v.Gate != nil && len(v.Gate.Accepted) > 0:
		return "doubtful"
	}
	return "good"
}

// verdictPanel is the highlighted part of a verdict's section.
type verdictPanel struct {
	Tone     string
	Findings []Group
	Bisect   string
}

// BisectHeading introduces the bisect command.
func (verdictPanel) BisectHeading() string { return toBisect }

// VerdictSection returns the section with which a page opens if thresholds or targets apply.
func VerdictSection(v *comparison.FinalVerdict) Section {
	s := Section{ID: verdictID, Title: v.Headline, verdict: &verdictPanel{Tone: toneOf(v), Findings: findingsOf(v), Bisect: v.Bisect}}
	if len(v.Notes) > 0 {
		s.Groups = []Group{{"Notes", v.Notes}}
	}
	if v.Gate != nil && len(v.Gate.Results) > 0 {
		s.Collapsed, s.Tables = "All gated results, and notes", []Named{{Name: ofGateTable, Table: gateTable(v), Folds: true}}
	}
	if tables := capacityTables(v.Capacities); len(tables) > 0 {
		s.Collapsed, s.Tables, s.Text = "All steps", tables, []string{ofCapacityTables}
	}
	return s
}
