package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
)

// Conclusion is the opening of a section: findings, the warnings about them, and a ranking.
type Conclusion struct {
	Overall  string // one sentence on several workloads
	Findings []Finding
	Basis    string   // the runs that the findings rest on, unless they are all selected runs
	Others   []string // the findings of other selected experiments
	Notes    string   // background on the findings
	Alerts   []Alert
	Advice   string // how to settle an inconclusive result
	Command  string // the command that the advice refers to
	Ranking  Named  // shown next to the section's figure; may have no rows

	Suggestions []comparison.Suggestion // further experiments
	Slides      []Slide
}

// Finding is the conclusion about one workload.
type Finding struct {
	Workload Link   // empty if the section is about one workload
	Topic    string // the subject of a finding about several setups, such as "Stores"
	Text     string
	Aside    string // qualifies the text
}

// Alert is a warning that is shown with a conclusion.
type Alert struct {
	Invalid bool // the warning invalidates the conclusion
	Text    string

	workloads []string // the workloads that the warning invalidates, if the section covers several
}

// Label returns the words that introduce the alert.
func (a Alert) Label() string {
	if len(a.workloads) > 0 {
		return "Do not rely on " + strings.Join(a.workloads, " or ")
	}
	if a.Invalid {
		return "Do not rely on this result"
	}
	return "Caveat"
}

// SummarySection returns a section with the conclusion about a comparison. For one
// workload, the section has the ranking. For several workloads, it has one line per
// workload and the scorecard. Call SummarySection after [conclusion.Comparison.Summarize],
// and render the section with the "sections" template.
func SummarySection(c *conclusion.Comparison) Section { return summarySection(c).renamed(renamerOf(c)) }

func summarySection(c *conclusion.Comparison) Section {
	s := Section{ID: "summary", Title: "Summary"}
	if len(c.Workloads) == 1 {
		return s.withAnswer(c, c.Workloads[0], targetsInVerdict(c))
	}
	s.Conclusion = &Conclusion{}
	ranked := divide(c).ranked
	var invalid, main []comparison.Caveat
	said := targetsInVerdict(c)
	for _, l := range c.Workloads {
		summary := l.Conclusion()
		if l.SearchVerdict() != nil { // the verdict's own section names the steps that were not judged
			summary.Invalid = nil
			summary.Caveat = nil
		} else {
			summary = withoutContest(l, summary)
		}
		if l.Unfinished != nil {
			s.Conclusion.Advice = l.Unfinished.Advice()
			s.Conclusion.Command = l.Unfinished.Command
		}
		f := Finding{Workload: Link{Name: l.Ref()}, Text: withFailover(summary.Brief, summary)}
		switch {
		case len(summary.Invalid) > 0:
			f.Text = asInvalid(f.Text)
		case !summary.LikeForLike():
			f.Aside = summary.Guarantees
		}
		if !slices.Contains(said, summary.Targets) {
			f.Text = strings.TrimSpace(summary.Targets + " " + f.Text)
		}
		s.Conclusion.Findings, invalid = append(s.Conclusion.Findings, f), append(invalid, summary.Invalid...)
		if summary.Caveat != nil {
			main = append(main, *summary.Caveat)
		}
	}
	s.Conclusion.Alerts = alerts(invalid, main)
	if card := ranked.Scorecard(); card != nil {
		alerted := func(c comparison.Caveat) bool {
			return slices.ContainsFunc(invalid, func(other comparison.Caveat) bool { return other.Code == c.Code })
		}
		card.Caveats = slices.DeleteFunc(card.Caveats, alerted)
		s.scorecard = &Scorecard{Scorecard: card}
	}
	return s
}

// conclusionOf omits the finding about the targets if it is in `said`.
func conclusionOf(s *comparison.Summary, said []string) *Conclusion {
	c := &Conclusion{
		Findings:    []Finding{{Text: strings.Join(s.Sentences, " "), Aside: s.Guarantees}},
		Basis:       s.Basis,
		Advice:      s.Advice(),
		Command:     s.Command,
		Suggestions: s.Suggestions,
	}
	c.Others = s.OtherFindings()
	if len(s.Invalid) > 0 {
		c.Findings[0].Text = asInvalid(c.Findings[0].Text)
	}
	if claim, _ := s.Findings.Claim.(finding.Setups); len(claim.All) > 1 && len(s.Ranking) > 0 {
		c.addTopics(s)
	}
	c.Findings[0].Text = withFailover(c.Findings[0].Text, s)
	if s.Targets != "" && !slices.Contains(said, s.Targets) {
		c.Findings = slices.Insert(c.Findings, 0, Finding{Topic: phrase.If(c.Findings[0].Topic != "", "Targets"), Text: s.Targets})
	}
	return c
}

// asInvalid prefixes a finding with a notice that it is invalid, so that the reader sees
// the notice before the numbers.
func asInvalid(text string) string {
	return "Invalid result (see the warning below). For reference only: " + text
}

// alerts returns one alert for each kind of invalidating warning. If there is none, it
// returns the most frequent kind of main caveat.
func alerts(invalid, main []comparison.Caveat) []Alert {
	notes := merged(invalid)
	if len(notes) == 0 && len(main) > 0 {
		notes = []note{slices.MaxFunc(merged(main), func(a, b note) int { return len(a.caveats) - len(b.caveats) })}
	}
	var all []Alert
	for _, n := range notes {
		if len(invalid) == 0 {
			all = append(all, Alert{Text: n.text(true) + "."})
			continue
		}
		a := Alert{Invalid: true}
		for _, c := range n.caveats {
			if c.Workload != "" && !slices.Contains(a.workloads, c.Workload) {
				a.workloads = append(a.workloads, c.Workload)
			}
		}
		a.Text = n.text(len(a.workloads) > 1) + "." + n.remedy()
		all = append(all, a)
	}
	return all
}

// remedy returns the suggested remedy for the note's warning, preceded by a space, or "".
func (n note) remedy() string {
	if kind := warning.Lookup(n.caveats[0].Code); kind != nil && kind.Remedy != "" {
		return " " + kind.Remedy
	}
	return ""
}

// document returns everything but the ranking, which follows the section's figure.
func (c *Conclusion) document() document.Document {
	doc := document.Document{document.Paragraph(c.Overall)}
	var workloads document.List
	var topics document.Topics
	for _, f := range c.Findings {
		text := strings.TrimSpace(f.Text + " " + f.Aside)
		if f.Topic != "" || len(topics) > 0 {
			topics = append(topics, document.Topic{Name: f.Topic, Text: text})
			continue
		}
		if f.Workload.Name == "" {
			doc.Add(document.Paragraph(text))
			continue
		}
		name := document.Span{Text: f.Workload.Name, Address: f.Workload.Address, Style: document.Bold}
		workloads = append(workloads, document.Item{Term: name, Text: text})
	}
	doc.Add(topics, workloads, document.Paragraph(c.Basis))
	for _, other := range c.Others {
		doc.Add(document.Paragraph(other))
	}
	doc.Add(document.Paragraph(c.Notes))
	for _, a := range c.Alerts {
		doc.Add(document.Alert{Label: a.Label(), Text: a.Text})
	}
	return append(doc, document.Paragraph(c.Advice), document.Command(escape.ShellLine(c.Command)), suggestionsDocument(c.Suggestions))
}

// withAnswer gives a section the conclusion about a workload, with the warnings and the tables of its answer. It does
// not rank the steps of a search.
func (s Section) withAnswer(c *conclusion.Comparison, l *conclusion.Workload, said []string) Section {
	summary := l.Conclusion()
	if l.SearchVerdict() != nil {
		main := Finding{Text: withFailover(summary.Brief, summary), Aside: summary.Guarantees}
		s.Conclusion = &Conclusion{Findings: []Finding{main}, Basis: summary.Basis, Others: summary.OtherFindings()}
		return s
	}
	s.Conclusion = conclusionOf(withoutContest(l, summary), said)
	b := Terminal{More: "the appendix"}.builderOf(c, nil)
	g := b.gridOf(b.subjectOf(l, l.Summarize().AskedSides()))
	own := b.section(g)
	stated := append(stateAnomalies(summary), withFailover("", summary))
	for _, n := range slices.Concat(b.alerts([]*grid{g}), own.Alerts, own.Warnings) {
		if !slices.Contains(b.rename.Each(stated), n.Text) {
			s.Conclusion.Alerts = append(s.Conclusion.Alerts, Alert{Invalid: n.Invalid, Text: strings.TrimSuffix(n.String(), ".") + "."})
		}
	}
	tables := pageTables(own)
	if len(tables) > 0 {
		s.Conclusion.Ranking = tables[0]
		s.Tables = tables[1:]
	}
	return s
}

// addTopics gives each finding about several setups its topic.
func (c *Conclusion) addTopics(s *comparison.Summary) {
	c.Findings = nil
	for _, st := range s.Findings.Statements() {
		last := len(c.Findings) - 1
		if last >= 0 && (st.Topic == "" || st.Topic == c.Findings[last].Topic) {
			c.Findings[last].Text += " " + st.Text
		} else {
			c.Findings = append(c.Findings, Finding{Topic: st.Topic, Text: st.Text})
		}
	}
	c.Findings = append(c.Findings, Finding{Topic: "Guarantees", Text: s.Guarantees})
	if len(s.Invalid) > 0 {
		c.Findings[0].Text = asInvalid(c.Findings[0].Text)
	}
}

// withFailover adds to a finding which of its stores do not fail over by themselves.
func withFailover(text string, s *comparison.Summary) string {
	if s.Differences == nil {
		return text
	}
	return strings.TrimSpace(text + " " + condition.StateFailover(s.Differences.Workload.Runs))
}

// ranksAxis reports whether the sides of a summary are the steps of a sweep.
func ranksAxis(s *comparison.Summary) bool {
	return s.Differences != nil && slices.ContainsFunc(s.Differences.By, condition.IsAxis)
}

// withoutContest returns a summary that names a sweep, instead of ranking its steps.
func withoutContest(l *conclusion.Workload, s *comparison.Summary) *comparison.Summary {
	if !ranksAxis(s) || len(s.Differences.Workload.Faults) > 0 || setupsOf(s).All != nil && s.Findings.Decided() {
		return s
	}
	found := *s.Findings
	found.Concerns.Regressions = nil
	stated := *s
	stated.Sentences = without([]string{"A sweep over " + sideKeys(s.Differences) + ", whose steps are not ranked.", found.StateConcerns()}, is(""))
	stated.Brief = strings.Join(stated.Sentences, " ")
	stated.Ranking = nil
	if l.Part(s.Differences.Workload).Unfinished == nil && s.LikeForLike() {
		stated.RepeatsNeeded = 0
		stated.Command = ""
	}
	return &stated
}
