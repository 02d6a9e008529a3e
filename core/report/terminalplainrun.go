package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
)

// plainScreen is the short answer to one experiment: its conditions, its results, and then its doubts.
type plainScreen struct {
	Terminal
	measurements
	all     *comparison.Comparison
	summary *comparison.Summary
}

// isPlain reports whether benchctl measured the runs in one experiment that has no answer of its own kind, as a
// gate, a scorecard and a suite's comparison of stores have. Stores from separate experiments get the same answer
// if their runs are too few for a verdict.
func isPlain(c *comparison.Comparison) bool {
	if len(c.Workloads) == 1 && c.Workloads[0].Summary != nil && finding.Of(c.Workloads[0].Summary).Omitted != nil {
		return !hasVerdict(c.Workloads[0].Summary) && !hasImports(c.Workloads[0])
	}
	if len(c.Workloads) == 0 || len(c.SelectedOf()) != 1 || c.Verdict != nil && c.Verdict.Gate != nil {
		return false
	}
	first := c.Workloads[0]
	if len(c.Workloads) > 1 && (c.Verdict != nil || len(c.Targets) > 0 || c.Scorecard() != nil) {
		return false
	}
	return first.Runs[0].Origin == nil && (!isOfSuite(first) || len(c.Stores()) == 1)
}

// plainWorkloads gives each workload its own answer.
func (t Terminal) plainWorkloads(c *comparison.Comparison, withTargets bool) (doc document.Document) {
	if len(c.Workloads) == 1 {
		return document.Document{t.plain(c, withTargets)}
	}
	for _, l := range c.Workloads {
		own := *c
		own.Workloads = []*comparison.Workload{l}
		own.Verified = l.Verified
		own.Caveats = slices.Concat(l.Caveats, without(c.Caveats, func(caveat comparison.Caveat) bool {
			ofOneWorkload := caveat.Workload != "" || caveat.Runs > 0
			return ofOneWorkload && caveat.Code != warning.WorkloadNotCompared.Code && caveat.Code != warning.RunCorrupt.Code
		}))
		section := document.Compact{document.Heading(2, l.Ref()), t.plain(&own, false)}
		doc.Add(workloadSection(withoutContest(l.Summarize()), true, section))
	}
	return doc
}

// ranksAxis reports whether the sides of a summary are the steps of a sweep.
func ranksAxis(s *comparison.Summary) bool {
	return s.Differences != nil && slices.ContainsFunc(s.Differences.By, condition.IsAxis)
}

// hasVerdict reports whether stores or settings were repeated often enough for a test.
func hasVerdict(s *comparison.Summary) bool {
	bySetup := comparison.Summary{Ranking: slices.Concat(s.Ranking, s.Setups)}
	return finding.Of(s).Stopping != nil || !ranksAxis(s) && len(confidenceLevels(&bySetup)) > 0
}

func (t Terminal) plain(c *comparison.Comparison, withTargets bool) document.Block {
	l := c.Workloads[0]
	s := l.Summarize()
	p := plainScreen{Terminal: t, measurements: measurementsOf(l, nil), all: c, summary: s}
	p.requested = t.requestedFigures()
	invalid, cautions := p.chooseWarnings()
	var findings document.Sentences
	results := document.Document{p.faultImpact(), p.table(t.Bars, true)}
	if hasVerdict(s) {
		above, _ := splitFindings(s, withoutReplication)
		findings = slices.Concat(findings, above, stateLatencyOfVersions(s))
		results = document.Document{supportingBlock(s, p.notes), resultsBlock(l, s, p.notes)}
		changes := p.optionChanges()
		if changes != nil {
			findings = finding.Of(s).StateAnomalies()
			results = document.Document{p.faultImpact(), changes}
		}
	} else {
		findings = append(findings, finding.Of(s).StateAnomalies()...)
	}
	findings = append(findings, stateFailover(s), phrase.If(!s.LikeForLike(), s.Guarantees))
	if finding.Of(s).Omitted == nil || len(s.Changes) > 0 { // otherwise the heading and the last line name the runs
		findings = append(findings, s.Basis)
	}
	findings = append(findings, s.OtherFindings()...)
	var targets document.Block
	if withTargets && len(c.Targets) > 0 {
		targets = optionalTable(rankNextStep, briefTargets(c, t.More))
	}
	stated := document.Compact{invalid, document.Sentences(without(findings, func(text string) bool { return text == "" }))}
	heading := document.Paragraph(condition.Heading(l))
	var opening document.Block = document.Document{heading, stated}
	if hasVerdict(s) { // many setups need every line of the screen
		opening = document.Compact{heading, stated}
	}
	return document.Document{
		verdictWithNotes(c.Verdict),
		document.Paragraph(phrase.If(!slices.Contains(targetsInVerdict(c), s.Targets), s.Targets)),
		opening,
		optionalTable(rankMainTable, results),
		targets,
		document.Compact{cautions, document.Paragraph(pipeliningNote(l)), p.closing(), p.nextStep()},
	}
}

// showMeasurements gives the summary of a plain experiment the terminal's tables, unless it has a verdict to support.
func (s *Section) showMeasurements(c *comparison.Comparison) {
	l := c.Workloads[0]
	if !isPlain(c) || l.SearchVerdict() != nil || hasVerdict(l.Summarize()) {
		return
	}
	p := plainScreen{measurements: measurementsOf(l, nil), all: c, summary: l.Summarize()}
	figures, _, _ := p.figures()
	caption := append([]string{p.describeRuns()}, document.Map(p.legends(figures), fullSentence)...)
	s.Conclusion.Ranking = Named{}
	if len(l.Faults) > 0 {
		s.Tables = append(s.Tables, Named{Table: p.impactTable(), Folds: true})
	}
	s.Tables = append(s.Tables, Named{Name: strings.Join(caption, " "), Table: p.stacked(figures, true), Folds: true})
	main := p.summary.Caveat
	if len(p.summary.Invalid) == 0 && main != nil && main.Code == warning.FewRepeats.Code { // the caption counts the runs
		s.Conclusion.Alerts = nil
	}
}

func fullSentence(text string) string { return sentence(text) + "." }

// essentialCautions explain a missing result, or contradict the heading.
var essentialCautions = []string{
	warning.RunsIncomplete.Code,
	warning.RunsLostNodes.Code,
	warning.RunCorrupt.Code,
	warning.WorkloadNotCompared.Code,
	warning.OperationsFailed.Code,
	warning.DurabilityContradicted.Code,
	warning.ReplicationContradicted.Code,
}

// chooseWarnings returns all warnings that invalidate a result, and the main cautions. It sets their marks.
func (p *plainScreen) chooseWarnings() (invalid document.Sentences, cautions document.List) {
	caveats := without(slices.Concat(p.all.Caveats, sideCaveats(p.Workload, p.summary)), p.isStated)
	var shown []comparison.Caveat
	var others []note
	for _, n := range merged(caveats) {
		switch worst := n.caveats[0]; {
		case worst.Severity == record.SeverityInvalid, slices.Contains(essentialCautions, worst.Code):
			shown = append(shown, n.caveats...)
		case worst.Severity != record.SeverityNote:
			others = append(others, n)
		}
	}
	var further []string
	main := p.mainCaution(others)
	for i, n := range others {
		if i == main {
			shown = append(shown, n.caveats...)
		} else {
			further = append(further, n.caveats[0].Code)
		}
	}
	p.notes = newFootnotes(p.all, shown, nil, 0, len(shown))
	for _, n := range p.notes.warnings {
		if n.caveats[0].Severity == record.SeverityInvalid {
			mark := phrase.If(n.mark != "", " "+n.mark)
			n.mark = ""
			invalid = append(invalid, "Invalid result: "+n.line(false)+mark+"."+n.remedy())
		} else {
			cautions = append(cautions, document.Warnings(n.line(false))...)
		}
	}
	if len(further) > 0 {
		more := format.Count(len(further), "more warning") + ": add " + p.More + " to see " + finding.List(slices.Compact(further))
		cautions = append(cautions, document.Facts(more)...)
	}
	if len(p.summary.Invalid) > 0 {
		invalid = append(invalid, "For reference only:")
	}
	return invalid, cautions
}

// mainCaution returns the index of the summary's main caveat, or else of the first caution about its main setup.
func (p plainScreen) mainCaution(all []note) int {
	s := p.summary
	i := slices.IndexFunc(all, func(n note) bool { return s.Caveat != nil && n.caveats[0].Code == s.Caveat.Code })
	if i < 0 && bySetup(s) {
		i = slices.IndexFunc(all, func(n note) bool { return n.concerns(setupsOf(s).MainSetup().Series) })
	}
	return max(i, 0)
}

// isStated reports whether the screen makes a caution needless.
func (p plainScreen) isStated(c comparison.Caveat) bool {
	if c.Severity == record.SeverityInvalid {
		return false
	}
	switch c.Code {
	case warning.FewRepeats.Code, warning.OutageIsTimeout.Code:
		return true
	case warning.UnequalGuarantees.Code, warning.DifferentTransports.Code:
		return !p.summary.LikeForLike()
	case warning.NotInterleaved.Code:
		return p.isSeparate()
	case warning.ConnectionsLost.Code:
		return len(p.Faults) > 0
	case warning.OperationsFailed.Code:
		return len(p.Faults) > 0 && finding.Of(p.summary).Concerns.Failures == nil
	}
	return false
}

func (p plainScreen) isSeparate() bool { return selection.Varies(p.Runs, "experiment") }

// describeRuns says how often each series ran, and what limited it.
func (p plainScreen) describeRuns() string {
	found := finding.Of(p.summary)
	if hasVerdict(p.summary) { // the caption counts the runs
		return phrase.If(p.summary.LikeForLike(), p.summary.Guarantees+" ") + found.Limits
	}
	var limits []hardware.Limit
	for _, s := range p.Series {
		limits = append(limits, hardware.Limit(p.summary.Limits[s.Name]))
	}
	limit := finding.LimitedBy(limits, found.SharedCores)
	if p.isSeparate() {
		apart := slices.ContainsFunc(sideCaveats(p.Workload, p.summary), func(c comparison.Caveat) bool { return c.Code == warning.NotInterleaved.Code })
		return phrase.JoinNames(p.countRuns(), phrase.If(apart, "not interleaved"), limit) + "."
	}
	return phrase.JoinNames(p.countRuns(), limit) + "." + phrase.If(len(p.sides) > 0, " Differences may be chance.")
}

// countRuns says what the values of the table are.
func (m measurements) countRuns() string {
	var runs []int
	var kinds average.Kinds
	intervals := false
	for _, s := range m.Series {
		runs = append(runs, s.Runs)
		for line := range m.lines {
			e, _ := m.estimate(s, line, m.primary)
			kinds.Add(e)
			intervals = intervals || e.N > 0 && e.Known()
		}
	}
	each := phrase.If(len(runs) > 1, " each")
	if slices.Max(runs) == 1 {
		return "One run" + each
	}
	text := phrase.Capitalize(kinds.Plural()) + " of " + finding.CountRange(runs) + " runs" + each
	return text + phrase.If(intervals, " with the "+m.Interval)
}

// closing states the runs, the failed requests and the result of the verification.
func (p plainScreen) closing() document.Block {
	runs := strings.TrimSpace(p.describeRuns())
	checks := cmp.Or(strings.Join(p.all.Verified, "; "), "nothing was verified")
	complete := p.all.Compared == p.all.Selected
	if complete && finding.Of(p.summary).Verified == p.Compared {
		checks = "verification passed"
	}
	switch {
	case p.failed() > 0:
		runs += " Rates and latencies omit " + format.Count(int(p.failed()), "failed request") + "."
	case complete:
		checks = "no measured request failed; " + checks
	}
	checks = phrase.Capitalize(checks) + "."
	if p.isSeparate() {
		checks = phrase.If(len(p.sides) > 0, "Too few runs for a verdict. ") + checks
	} else {
		checks += fmt.Sprintf(" Archived as experiment %d.", p.Runs[0].Experiment)
	}
	lines := document.Compact{document.Paragraph(strings.TrimSpace(runs)), document.Paragraph(checks)}
	if omitted := finding.Of(p.summary).Omitted; omitted != nil {
		lines = append(lines, document.Paragraph(omitted.Sentence(p.More)))
	}
	return lines
}

func (p plainScreen) nextStep() document.Block {
	s := p.summary
	switch {
	case p.Unfinished != nil, hasVerdict(s), !s.LikeForLike() && !ranksAxis(s):
		return nextStep(p.all, []*comparison.Summary{s}, p.notes)
	case len(p.sides) > 0 && s.Command != "" && !ranksAxis(s):
		return suggestionsDocument([]comparison.Suggestion{{Text: "For a verdict:", Command: s.Command}})
	case len(p.Series) == 1 && len(p.Faults) == 0:
		return nil
	}
	return p.plotCommand()
}

func (t Terminal) plotCommand() document.Block {
	const label = "To draw it:"
	switch {
	case t.Plot == "":
		return nil
	case len(label+t.Plot) >= screenColumns:
		return document.Compact{document.Paragraph(label), document.Command(t.Plot)}
	}
	return document.InlineCommand{Label: label, Command: t.Plot}
}
