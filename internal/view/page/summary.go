package page

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Conclusion is the opening of a section: findings, the warnings about them, and a ranking.
type Conclusion struct {
	Findings []Finding
	Basis    string   // the runs that the findings rest on, unless they are all selected runs
	Others   []string // the findings of other selected experiments
	Alerts   []Alert
	Advice   string       // how to settle an inconclusive result
	Command  string       // the command that the advice refers to
	Ranking  tables.Named // shown next to the section's figure; may have no rows

	Suggestions []summary.Suggestion // further experiments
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
// workload. Call SummarySection after [concluded.Comparison.Summarize],
// and render the section with the "sections" template.
func SummarySection(c *concluded.Comparison) Section {
	s := Section{ID: "summary", Title: "Summary"}
	if len(c.Workloads) == 1 {
		return s.withAnswer(c, c.Workloads[0], tables.TargetsInVerdict(c))
	}
	s.Conclusion = &Conclusion{}
	var invalid, main []comparison.Caveat
	said := tables.TargetsInVerdict(c)
	for _, w := range c.Workloads {
		summary := w.Conclusion()
		if w.SearchVerdict() != nil { // the verdict's own section names the steps that were not judged
			summary.Invalid = nil
			summary.Caveat = nil
		} else {
			summary = compose.WithoutContest(w, summary)
		}
		if w.Unfinished != nil {
			s.Conclusion.Advice = w.Unfinished.Advice()
			s.Conclusion.Command = w.Unfinished.Command
		}
		f := Finding{Workload: Link{Name: w.Ref()}, Text: withFailover(summary.Brief, summary)}
		switch {
		case len(summary.Invalid) > 0:
			f.Text = asInvalid(f.Text)
		case !summary.LikeForLike():
			f.Aside = summary.Guarantees
		}
		if !slices.Contains(said, summary.Targets) {
			f.Text = strings.TrimSpace(summary.Targets + " " + f.Text)
		}
		s.Conclusion.Findings = append(s.Conclusion.Findings, f)
		invalid = append(invalid, summary.Invalid...)
		if summary.Caveat != nil {
			main = append(main, *summary.Caveat)
		}
	}
	s.Conclusion.Alerts = alerts(invalid, main)
	return s
}

// conclusionOf converts a summary for a page. It omits the finding about the targets if `said` has it.
func conclusionOf(s *summary.Summary, said []string) *Conclusion {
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
	if claim := s.Findings.BySetup; len(claim.All) > 1 && len(s.Ranking) > 0 {
		c.addTopics(s)
	}
	c.Findings[0].Text = withFailover(c.Findings[0].Text, s)
	if s.Targets != "" && !slices.Contains(said, s.Targets) {
		c.Findings = slices.Insert(c.Findings, 0, Finding{Topic: format.If(c.Findings[0].Topic != "", "Targets"), Text: s.Targets})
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
	notes := tables.MergeCaveats(invalid)
	if len(notes) == 0 && len(main) > 0 {
		notes = []tables.Note{slices.MaxFunc(tables.MergeCaveats(main), func(a, b tables.Note) int { return len(a.Caveats) - len(b.Caveats) })}
	}
	var all []Alert
	for _, n := range notes {
		if len(invalid) == 0 {
			all = append(all, Alert{Text: n.Text(true) + "."})
			continue
		}
		a := Alert{Invalid: true}
		for _, c := range n.Caveats {
			if c.Workload != "" && !slices.Contains(a.workloads, c.Workload) {
				a.workloads = append(a.workloads, c.Workload)
			}
		}
		a.Text = n.Text(len(a.workloads) > 1) + "." + n.Remedy()
		all = append(all, a)
	}
	return all
}

// withAnswer gives a section the conclusion about a workload, with the warnings and the tables of its answer. It does
// not rank the steps of a search.
func (s Section) withAnswer(c *concluded.Comparison, w *concluded.Workload, said []string) Section {
	summary := w.Conclusion()
	if w.SearchVerdict() != nil {
		main := Finding{Text: withFailover(summary.Brief, summary), Aside: summary.Guarantees}
		s.Conclusion = &Conclusion{Findings: []Finding{main}, Basis: summary.Basis, Others: summary.OtherFindings()}
		return s
	}
	s.Conclusion = conclusionOf(compose.WithoutContest(w, withoutShortfalls(summary)), said)
	for _, text := range summary.Findings.StateShortfalls() {
		s.Conclusion.Alerts = append(s.Conclusion.Alerts, Alert{Text: text})
	}
	b := compose.Printer{More: "the appendix"}.NewBuilder(c, nil)
	g := b.GridOf(b.SubjectOf(w, w.Summarize().AskedSides()))
	own := b.Section(g)
	stated := append(compose.StateConcerns(summary), withFailover("", summary))
	for _, n := range slices.Concat(b.Alerts([]*compose.Grid{g}), own.Alerts, own.Warnings) {
		if !slices.Contains(stated, n.Text) {
			s.Conclusion.Alerts = append(s.Conclusion.Alerts, Alert{Invalid: n.Invalid, Text: strings.TrimSuffix(n.String(), ".") + "."})
		}
	}
	tables := compose.PageTables(own)
	if len(tables) > 0 {
		s.Conclusion.Ranking = tables[0]
		s.Tables = tables[1:]
	}
	return s
}

// withoutShortfalls returns a copy of a summary without the missed rates and the failures during faults, which a page shows as alerts.
func withoutShortfalls(s *summary.Summary) *summary.Summary {
	own := *s
	own.Findings = new(*s.Findings)
	own.Findings.Concerns.MissedRates = nil
	own.Findings.Concerns.FaultFailures = nil
	own.Sentences = own.Findings.Sentences()
	return &own
}

// addTopics gives each finding about several setups its topic.
func (c *Conclusion) addTopics(s *summary.Summary) {
	c.Findings = nil
	for _, st := range s.Findings.Statements() {
		last := len(c.Findings) - 1
		if last >= 0 && (st.Topic == "" || st.Topic == finding.TopicConditions || st.Topic == c.Findings[last].Topic) {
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
func withFailover(text string, s *summary.Summary) string {
	if s.Differences == nil {
		return text
	}
	return strings.TrimSpace(text + " " + condition.StateFailover(s.Differences.Workload.Runs))
}
