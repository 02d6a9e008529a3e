package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/escape"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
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
	return "Main caveat"
}

// SummarySection returns a section with the conclusion about a comparison. For one
// workload, the section has the ranking. For several workloads, it has one line per
// workload and the scorecard. Call SummarySection after [comparison.Comparison.Summarize],
// and render the section with the "sections" template.
func SummarySection(c *comparison.Comparison) Section { return summarySection(c).renamed(renamerOf(c)) }

func summarySection(c *comparison.Comparison) Section {
	s := Section{ID: "summary", Title: "Summary"}
	if len(c.Workloads) == 1 {
		s.Conclusion = workloadConclusion(c.Workloads[0], targetsInVerdict(c))
		s.showMeasurements(c)
		return s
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
			summary = withoutContest(summary)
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
	s.Conclusion.Alerts = alerts(invalid, main, true)
	if card := ranked.Scorecard(); card != nil {
		alerted := func(c comparison.Caveat) bool {
			return slices.ContainsFunc(invalid, func(other comparison.Caveat) bool { return other.Code == c.Code })
		}
		card.Caveats = slices.DeleteFunc(card.Caveats, alerted)
		s.scorecard = &Scorecard{Scorecard: card}
	}
	return s
}

// mostRanked is the number of ranking rows that fit on the first screen.
const mostRanked = 12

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
	var main []comparison.Caveat
	if s.Caveat != nil {
		main = append(main, *s.Caveat)
	}
	c.Alerts = alerts(s.Invalid, main, false)
	c.Ranking = supportingTable(s)
	if claim, _ := finding.Of(s).Claim.(finding.Setups); len(claim.All) > 1 && len(s.Ranking) > 0 {
		c.addTopics(s)
	}
	c.Findings[0].Text = withFailover(c.Findings[0].Text, s)
	if s.Targets != "" && !slices.Contains(said, s.Targets) {
		c.Findings = slices.Insert(c.Findings, 0, Finding{Topic: phrase.If(c.Findings[0].Topic != "", "Targets"), Text: s.Targets})
	}
	return c
}

// supportingTable returns the table below the findings, which has their confidence intervals and
// the pairs that they do not name.
func supportingTable(s *comparison.Summary) Named {
	// The page has each operation in its next table, so the chart keeps its place on the first screen.
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	values := setupValuesOf(s, &footnotes{onlyMeans: !claim.PerThread})
	if values != nil {
		return values.named()
	}
	cases := casesShown(s)
	t := rankingTable(s, s.Ranking[:cases])
	if cases < len(s.Ranking) {
		t.Name += fmt.Sprintf(". Showing %s of %s (the report has all under Statistical details)", format.Integer(cases), format.Count(len(s.Ranking), "case"))
	}
	return t
}

// asInvalid prefixes a finding with a notice that it is invalid, so that the reader sees
// the notice before the numbers.
func asInvalid(text string) string {
	return "Invalid result (see the warning below). For reference only: " + text
}

// casesShown returns the number of cases whose rankings are shown with the conclusion.
func casesShown(s *comparison.Summary) int {
	rows, most := 0, mostRanked
	if len(s.Ranking) > 0 && s.Ranking[0].Group != "" {
		most *= 2 // a client group must not be left out for being listed last
	}
	for i, r := range s.Ranking {
		if rows += len(r.Entries); rows > most && i > 0 {
			return i
		}
	}
	return len(s.Ranking)
}

// alerts returns one alert for each kind of invalidating warning. If there is none, it
// returns the most frequent kind of main caveat.
func alerts(invalid, main []comparison.Caveat, nameWorkload bool) []Alert {
	notes := merged(invalid)
	if len(notes) == 0 && len(main) > 0 {
		notes = []note{slices.MaxFunc(merged(main), func(a, b note) int { return len(a.caveats) - len(b.caveats) })}
	}
	var all []Alert
	for _, n := range notes {
		if len(invalid) == 0 {
			all = append(all, Alert{Text: n.standalone(nameWorkload) + "."})
			continue
		}
		a := Alert{Invalid: true}
		for _, c := range n.caveats {
			if nameWorkload && c.Workload != "" && !slices.Contains(a.workloads, c.Workload) {
				a.workloads = append(a.workloads, c.Workload)
			}
		}
		a.Text = n.text(len(a.workloads) > 1) + "." + n.remedy()
		all = append(all, a)
	}
	return all
}

// standalone is like [note.text], for a place where no footnote mark shows which series is meant.
func (n note) standalone(nameWorkload bool) string {
	if len(n.caveats) == 1 && !nameWorkload {
		return n.caveats[0].Text
	}
	return n.text(nameWorkload)
}

// remedy returns the suggested remedy for the note's warning, preceded by a space, or "".
func (n note) remedy() string {
	if kind := warning.Lookup(n.caveats[0].Code); kind != nil && kind.Remedy != "" {
		return " " + kind.Remedy
	}
	return ""
}

// rankingTable returns the table of some of a summary's rankings.
func rankingTable(s *comparison.Summary, rankings []comparison.Ranking) Named {
	t := Named{Name: "Ranking by " + rankedBy(s) + rankingLegend(s), Folds: true}
	if len(rankings) == 0 {
		return t
	}
	side := "setup"
	if by := s.Differences.By; len(slices.Compact(slices.Clone(by))) == 1 {
		side = selection.Short(by[0])
	}
	var averages average.Kinds
	for _, r := range rankings {
		for _, e := range r.Entries {
			averages.Add(e.Estimate)
		}
	}
	t.Columns = []Column{{"case", false}, {"rank", false}, {side, false}, {averages.Singular(), true}, {"against those above", false}, {"CI", false}}
	names := storename.Of(s.Differences.Workload.Runs)
	nameSide := sideNamer(s.Differences)
	for _, r := range rankings {
		name := r.Case
		if len(s.Differences.Keys) > 0 && s.Differences.Keys[0] == "store" {
			name = names.Series(name)
		}
		for _, e := range r.Entries {
			others := slices.DeleteFunc(slices.Clone(r.Pairs), func(p comparison.Rivalry) bool { return p.Side != e.Side })
			e.Side = nameSide(e.Side)
			e.Versus = nameSide(e.Versus)
			gap, interval := gapOf(s, s.MetricOf(r), e, len(others) > 0)
			value := e.Estimate
			if e.PerThread.N > 0 {
				value = e.PerThread
			}
			t.Rows = append(t.Rows, []string{name, rankOf(r, e), e.Side, estimateCells(s.MetricOf(r).Unit, value)[0], gap, interval})
			name = "" // do not repeat the case
			for _, other := range others {
				e.Ratio, e.Versus = &other.Ratio, nameSide(other.Versus)
				gap, interval = gapOf(s, s.MetricOf(r), e, true)
				t.Rows = append(t.Rows, []string{"", "", "", "", gap, interval})
			}
		}
	}
	t.dropEmptyIntervals()
	return t
}

// confidenceLevels returns the level of each confidence interval in a summary's rankings.
func confidenceLevels(s *comparison.Summary) (levels []float64) {
	for _, r := range s.Ranking {
		for _, e := range r.Entries {
			if e.Ratio != nil && e.Ratio.Bounded() {
				levels = append(levels, e.Ratio.Confidence)
			}
		}
		for _, p := range r.Pairs {
			if p.Ratio.Bounded() {
				levels = append(levels, p.Ratio.Confidence)
			}
		}
	}
	return levels
}

// rankingLegend continues the name of a ranking with sentences that explain its columns.
func rankingLegend(s *comparison.Summary) (text string) {
	if levels := confidenceLevels(s); len(levels) > 0 {
		text = ". CI is the confidence interval (" + format.Confidence(slices.Min(levels)) + " or higher)"
	}
	if len(s.Ranking) > 0 && s.Ranking[0].Op == sample.OpWatch.String() {
		text += ". " + sentence(watchDelay)
	}
	return text
}

// watchDelay explains a watch latency of zero.
const watchDelay = "watch delay counts from the write's acknowledgement, and is 0 if the event came first"

func rankedBy(s *comparison.Summary) string {
	m := s.Metric
	if len(s.Ranking) > 0 && s.Ranking[0].Entries[0].PerThread.N > 0 {
		return "ops/s per thread"
	}
	if metric.Of(m.Name).Group == metric.Throughput {
		return "total ops/s"
	}
	if slices.ContainsFunc(s.Ranking, func(r comparison.Ranking) bool { return r.Metric != "" }) {
		return metric.Of(m.Name).Label + ", unless the case names another metric"
	}
	return metric.Of(m.Name).Label
}

// rankOf formats a rank. Equivalent sides are tied, and sides whose order is undecided get
// the range of their possible ranks.
func rankOf(r comparison.Ranking, e comparison.Entry) string {
	if e.Rank == 0 {
		return "–"
	}
	sharing, undecided := 0, false
	for _, other := range r.Entries {
		if other.Group == e.Group && other.Rank == e.Rank {
			sharing, undecided = sharing+1, undecided || other.Undecided
		}
	}
	rank := strconv.Itoa(e.Rank)
	switch {
	case undecided:
		rank += "–" + strconv.Itoa(e.Rank+sharing-1)
	case e.Tied:
		rank += " (tie)"
	}
	if e.Group > 0 {
		rank += fmt.Sprintf(" in group %d", e.Group+1)
	}
	return rank
}

// gapOf describes an entry's ratio and its interval. `several` says that the entry has further ratios.
func gapOf(s *comparison.Summary, m comparison.Metric, e comparison.Entry, several bool) (gap, interval string) {
	switch {
	case e.Estimate.N == 0:
		return "no value", ""
	case e.Ratio == nil:
		return "", ""
	}
	gap, r := m.Lead(*e.Ratio, e.Side, e.Versus)
	if e.Ratio.Value < 1 && e.Group > 0 {
		gap = "against " + e.Versus + ", " + gap
	}
	switch r.Outcome {
	case comparison.Equivalent:
		gap = "within " + Margin(s.Margin)
		if e.Group > 0 || several {
			gap += " of " + e.Versus
		}
	case comparison.Inconclusive:
		gap += ", inconclusive"
	case comparison.NotTested:
		return "fixed rate", ""
	}
	if e.Group > 0 && e.Rank == 0 {
		gap += ", not comparable"
	}
	if !r.Bounded() {
		return gap, "–"
	}
	return gap, r.Interval()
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

// workloadConclusion is like conclusionOf, but does not rank the steps of a search.
func workloadConclusion(l *comparison.Workload, said []string) *Conclusion {
	s := l.Conclusion()
	if l.SearchVerdict() == nil {
		return conclusionOf(withoutContest(s), said)
	}
	return &Conclusion{Findings: []Finding{{Text: withFailover(s.Brief, s), Aside: s.Guarantees}}, Basis: s.Basis, Others: s.OtherFindings()}
}
