package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gives a chart the leads, the title and the doubts of the judged cases that it shows.

// shownCase is a case of the summary that has a drawn series.
type shownCase struct {
	summary.JudgedRow
	sides   []*comparison.Series // nil for a side that is not drawn
	results []panelValues        // empty unless one place has all values of the case
	place   int                  // of the results
	isMain  bool
	doubted bool // a disturbance could erase the lead
}

// leadPlace identifies the values of one place in one panel.
type leadPlace struct {
	place  int
	figure workload.MetricName
	part   comparison.Part
}

// mayConclude reports whether a chart may state a finding of its own. It may not if the workload has a
// verdict that is not a pass, because a finding about one metric would hide the reason.
func mayConclude(w *concluded.Workload) bool {
	return w.Verdict == nil || w.Verdict.Status == verdict.Pass
}

// mayClaim reports whether the results allow a claim or a lead.
func (b *builder) mayClaim() bool {
	return len(b.workload.Summary.Invalid) == 0 && mayConclude(b.workload) && !b.unpooled.HasRange()
}

// findCases finds the cases of the first of the form's metrics that has any.
func (b *builder) findCases() {
	b.judged = cmp.Or(b.judged, b.workload.Summary)
	b.leads = map[leadPlace]*shownCase{}
	figures, _ := b.drawn()
	for _, ranked := range b.ranks {
		i := slices.IndexFunc(figures, func(of workload.MetricName) bool { return comparison.MetricOf(of).Name == string(ranked) })
		if i >= 0 && len(b.leads) == 0 {
			b.about = figures[i]
			b.placeCases(b.judged.Results(string(ranked)))
		}
	}
	if len(b.leads) == 0 && len(b.ranks) > 1 {
		b.about = b.ranks[0]
	}
}

// placeCases keeps the cases that have a drawn series, and finds the values of those that can be read at one place.
func (b *builder) placeCases(all []summary.JudgedRow) {
	series := map[string]*comparison.Series{}
	places := map[*comparison.Series]int{}
	for place := range b.table.names {
		for _, s := range b.table.at(place) {
			if s != nil {
				series[s.Name] = s
				places[s] = place
			}
		}
	}
	main := map[string]bool{}
	for _, s := range mainSeries(b.workload) {
		main[s.Name] = true
	}
	b.cases = nil
	for _, r := range all {
		c := &shownCase{JudgedRow: r, sides: make([]*comparison.Series, len(r.Series))}
		drawn := map[*comparison.Series]bool{}
		for side, names := range r.Series {
			if len(names) == 1 && series[names[0]] != nil {
				c.sides[side] = series[names[0]]
				drawn[c.sides[side]] = true
				c.isMain = c.isMain || main[names[0]]
			}
		}
		if len(drawn) == 0 {
			continue
		}
		b.cases = append(b.cases, c)
		first := cmp.Or(c.sides...)
		// A lead is printed at one place, so all its sides must be there. Per thread, they also need the same thread count.
		isApart := func(s *comparison.Series) bool {
			return s != nil && (places[s] != places[first] || b.about == workload.FigurePerThread && s.Rows[0].Threads != first.Rows[0].Threads)
		}
		allDrawn := len(drawn) >= len(slices.Concat(r.Series...))
		if len(c.Rivals) == 0 || !allDrawn || slices.ContainsFunc(c.sides, isApart) {
			continue
		}
		c.results = b.resultsOfCase(r)
		c.place = places[first]
		c.doubted = !c.isMain && c.Outcome() == finding.Differs && slices.ContainsFunc(b.shown.Caveats, c.couldBeErasedBy)
		for _, v := range c.results {
			b.leads[leadPlace{c.place, v.figure, v.part}] = c
		}
	}
}

// resultsOfCase returns the drawn results that a case covers, or nil unless it has all of them.
func (b *builder) resultsOfCase(r summary.JudgedRow) (results []panelValues) {
	covered := map[comparison.Part]bool{}
	for _, v := range b.results {
		part := v.part.Key()
		if v.figure.OfPhase() || isThroughput(v.figure) {
			part.Op = ""
		}
		if v.figure == b.about && slices.Contains(r.Parts, part) {
			covered[part] = true
			results = append(results, v)
		}
	}
	if len(covered) < len(r.Parts) {
		return nil
	}
	return results
}

func (c *shownCase) couldBeErasedBy(caveat comparison.Caveat) bool {
	w := caveat.Warning
	w.Severity = claim{series: slices.Concat(c.Series...)}.severityOf(caveat)
	return w.Severity != "" && warning.Threatens(w, leadOfCase(c.Case)) && !warning.Threatens(w, math.Inf(1))
}

// values returns what one result shows for the leader and the runner-up.
func (c *shownCase) values(v panelValues) (leader, next stats.Estimate) {
	return v.of(c.sides[c.Leader]), v.of(c.sides[c.Rivals[0].Side])
}

// isClaimable reports whether the case is drawn, beyond doubt, and borne out by each of its panels.
func (c *shownCase) isClaimable(better string) bool {
	contradicts := func(v panelValues) bool {
		leader, next := c.values(v)
		return c.Outcome() == finding.Differs && metric.Order(better, leader.Value, next.Value) > 0
	}
	return len(c.results) > 0 && !c.doubted && !slices.ContainsFunc(c.results, contradicts)
}

// addLeads prints the lead of each row, whose case may be nil. If one of two stores has all leads, their heading names it.
func (b *builder) addLeads(bars *chart.Bars, cases []*shownCase) {
	var leaders []string
	for _, c := range cases {
		if c != nil && c.Outcome() == finding.Differs {
			leaders = appendOnce(leaders, format.If(!c.Incomparable && c.Rivals[0].Ratio.Known(), b.judged.Differences.Label(c.Leader)))
		}
	}
	if !b.o.Brief && len(b.table.stores) == 2 && len(leaders) == 1 && leaders[0] != "" {
		bars.LeadsTitle = leaders[0] + "'s lead"
	}
	bars.Leads = make([]string, len(cases))
	for row, c := range cases {
		if c == nil {
			continue
		}
		bars.Leads[row] = c.StateLead(format.If(bars.LeadsTitle == "", b.judged.Differences.Label(c.Leader)))
		b.explainLead(c)
	}
}

// noteSharedLeads states the leads that cover several panels of bars, and so belong to none of them.
func (b *builder) noteSharedLeads() {
	if !b.mayClaim() {
		return
	}
	shared := moreslices.Filter(b.cases, func(c *shownCase) bool { return len(c.results) > 1 })
	const maxStated = 8 // more would displace the drawing
	if len(shared) > maxStated {
		shared = moreslices.Filter(shared, func(c *shownCase) bool { return c.isMain })
		b.f.Missing = append(b.f.Missing, "only the report has the leads of the other setups")
	}
	scopeOf := func(c *shownCase) string {
		if len(c.Parts) > 1 {
			return "phases"
		}
		if len(selection.Partition(b.results, func(v panelValues) string { return v.part.Phase })) > 1 {
			return "operations of " + c.results[0].part.Phase
		}
		return "operations"
	}
	for _, cases := range selection.Partition(shared, scopeOf) {
		leads := moreslices.Map(cases, func(c *shownCase) string { return c.StateLead(b.judged.Differences.Label(c.Leader)) })
		if len(cases) == len(b.table.names) && len(slices.Compact(slices.Clone(leads))) == 1 { // it holds in every setup
			leads = leads[:1]
		} else {
			for i, c := range cases {
				leads[i] += " with " + cmp.Or(b.table.names[c.place], "the default settings")
			}
		}
		b.note(leadOverAll + scopeOf(cases[0]) + ": " + strings.Join(leads, "; "))
	}
	for _, c := range shared {
		b.explainLead(c)
	}
}

const (
	leadOverAll      = "Lead over all "
	leadsCompareRuns = "Leads compare paired runs"
)

var unlikeBars = asSentence(finding.UnlikeValues)

// explainLead names a lead's interval. It adds a note if a clear lead is not the ratio of the drawn values, or if their whiskers
// overlap. Drift between the rounds widens the ranges, but it affects both stores of a round alike.
func (b *builder) explainLead(c *shownCase) {
	ratio := c.Rivals[0].Ratio
	if c.Outcome() == finding.Differs && ratio.HasInterval() {
		b.note("the leads have " + format.Confidence(ratio.Confidence) + " confidence intervals")
	}
	leader, next := c.values(c.results[0])
	switch {
	case !ratio.Behind() || len(c.results) > 1:
	case !ratio.Follows(leader.Value, next.Value, comparison.MetricOf(b.about).Better):
		b.note(unlikeBars)
	case leader.Geometric && leader.Min < next.Max && next.Min < leader.Max && condition.ArePaired(b.shown.Runs):
		b.note(leadsCompareRuns)
	}
}

// setTitle uses the first claim about the drawn cases that fits one line, or else a question. `general` is the question
// of last resort. If the figure is split into parts, only a part with all the evidence keeps the claim.
func (b *builder) setTitle(general string) {
	f := &b.f
	question := slide.Title(append(slices.Clone(b.questions), general)...)
	f.Title = question
	if b.mayClaim() {
		f.Title = slide.Title(append(b.claims(), question)...)
		b.qualify(f.Title != question)
	}
	if b.o.Brief {
		return
	}
	for i, own := range b.table.series { // the first part compares the stores of the main setup
		isMain := func(s *comparison.Series) bool { return s != nil && slices.Contains(b.brief.Series, s) }
		if len(b.leads) > 0 && len(f.Series) == len(b.table.series) {
			f.Series[i].Titled = slices.ContainsFunc(own, isMain)
		}
	}
	if f.Title != question {
		whole := *f
		f.Finding = func(part chart.Figure) string {
			if len(part.Series) < len(whole.Series) || countPanels(part, b.about) < countPanels(whole, b.about) {
				return question
			}
			return whole.Title
		}
	}
	stateTargets(f, b.workload, true)
	f.Title = slide.Title(f.Title, question)
}

// claims returns the titles for the drawn cases, with factors only if the chart prints its leads. There are none if
// the judged table lacks a drawn value.
func (b *builder) claims() []string {
	if len(b.cases) == 0 && string(b.about) == b.judged.Metric.Name && len(b.shown.Series) == len(b.workload.Series) {
		return []string{stateAnomaly(b.judged)}
	}
	var shown []finding.Case
	judged := map[*comparison.Series]bool{}
	for _, c := range b.cases {
		own := c.Case
		if !c.isClaimable(comparison.MetricOf(b.about).Better) {
			own.Rivals = nil
		}
		shown = append(shown, own)
		for _, s := range c.sides {
			judged[s] = true
		}
	}
	for _, v := range b.results {
		if v.figure == b.about && slices.ContainsFunc(b.shown.Series, func(s *comparison.Series) bool { return !judged[s] && v.of(s).N > 0 }) {
			return nil
		}
	}
	printsLeads := slices.ContainsFunc(b.f.Panels, isBarPanel)
	return b.judged.Findings.Titles(shown, b.nameSubject(), printsLeads)
}

// nameSubject names the ranked operations if none is a plain read or write, which a reader of the title would assume.
func (b *builder) nameSubject() string {
	var nouns []string
	for _, v := range b.results {
		if isThroughput(v.figure) && v.part.Op == "" {
			v.part = b.workload.SoleOperationIn(v.part.Phase)
		}
		if v.figure == b.about {
			nouns = appendOnce(nouns, metric.OpPlural(v.part.Op))
		}
	}
	if nouns == nil || slices.Contains(nouns, "") {
		return ""
	}
	return "for " + finding.List(nouns)
}

func isBarPanel(p chart.Panel) bool {
	_, isBars := p.Marks[0].(chart.Bars)
	return isBars
}

// stateAnomaly returns the headline if the sides clearly differ in an anomaly, which it quotes in place of a ranking. Otherwise it returns "".
func stateAnomaly(s *summary.Summary) string {
	isQuoted := s.Metric.Definition().Anomaly && len(s.Ranking) > 0 && len(s.Findings.Cases) == 0
	if isQuoted && leadOfRankings(s) > 1 {
		return s.Findings.Marked(s.Headline)
	}
	return ""
}

// countPanels counts the panels that show a metric.
func countPanels(f chart.Figure, of workload.MetricName) (n int) {
	for _, p := range f.Panels {
		if p.Set == string(of) || slices.ContainsFunc(p.Results, func(r chart.Quantity) bool { return r.Metric == string(of) }) {
			n++
		}
	}
	return n
}

// qualify adds the summary's reservations about its ranking, if the chart shows the ranked metric. `claimed` means
// that the title is a claim, and not a question.
func (b *builder) qualify(claimed bool) {
	found := b.judged.Findings
	if b.about == "" || comparison.MetricOf(b.about).Name != b.judged.Metric.Name {
		return
	}
	ranksStores := claimed || len(found.BySetup.Stores) > 1
	if ranksStores && (b.o.Brief || targetcheck.Findings(b.workload.Workload) == nil) { // otherwise the title is about the targets
		prependMark(&b.f, found.StateConcerns())
	}
	prependMark(&b.f, found.StateTimer())
	if len(b.shown.Series) < len(b.workload.Series) {
		b.note(found.StateDependence())
	}
	b.f.Notes = append(b.f.Notes, found.Qualifiers()...)
}

// claim returns what a warning could overturn: the leads of the main setup, and those that are in doubt.
func (b *builder) claim() claim {
	title := claim{lead: math.Inf(1), drawn: b.shown, included: b.workload.Summary.Findings.OfOneRun}
	basis := b.brief
	if slices.ContainsFunc(b.f.Panels, hasTarget) { // a target must hold in every run, so any disturbance counts
		title.lead = 1
		basis = b.shown
	}
	for _, s := range basis.Series {
		title.series = append(title.series, s.Name)
	}
	for _, c := range b.cases {
		if len(c.results) == 0 || !c.isMain && !c.doubted {
			continue
		}
		title.series = append(title.series, slices.Concat(c.Series...)...)
		title.lead = min(title.lead, leadOfCase(c.Case))
		if c.doubted || !c.Rivals[0].Ratio.HasInterval() {
			title.included = nil
		}
	}
	return title
}
