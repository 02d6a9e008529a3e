package report

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/average"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file has the short answer to before against after: what differs, the table of changes, and then the doubts.

// isChange reports whether a gate has judged the sides, or all of them run the same stores.
func isChange(all []*comparison.Differences, c *comparison.Comparison) bool {
	other := func(d *comparison.Differences) bool { return len(d.Compared()) == 0 || comparesStores(d) }
	return len(all) > 0 && len(divide(c).searched) == 0 && (gateOf(all, c) != nil || !slices.ContainsFunc(all, other))
}

func comparesStores(d *comparison.Differences) bool {
	return !slices.Contains(d.Keys, "store") && selection.Varies(d.Workload.Runs, "store")
}

// gateOf returns the verdict if its gate is about these differences. That of a selected experiment may have other sides.
func gateOf(all []*comparison.Differences, c *comparison.Comparison) *comparison.FinalVerdict {
	v := c.Verdict
	if v == nil || v.Gate == nil {
		return nil
	}
	for _, r := range v.Gate.Results {
		if !slices.ContainsFunc(all, func(d *comparison.Differences) bool { return r.Of == d || isDefaultResult(r, d) }) {
			return nil
		}
	}
	return v
}

// isDefaultResult reports whether a result is an error rate of the sides of d, which a gate judges in a table of its own.
func isDefaultResult(r comparison.GateResult, d *comparison.Differences) bool {
	sameName := func(a, b *comparison.Side) bool { return a.Name == b.Name }
	return r.Of != d && r.Table.Name == metric.ErrorRate && r.Of.Workload == d.Workload && slices.EqualFunc(r.Of.Sides, d.Sides, sameName)
}

// changes returns the short answer to a comparison for which [isChange] holds.
func (t Terminal) changes(all []*comparison.Differences, c *comparison.Comparison) document.Document {
	gate := gateOf(all, c)
	doc := document.Document{verdictWithNotes(c.Verdict)}
	var facts []string
	if gate != nil {
		inTable := *gate
		inTable.Regressions = nil
		inTable.Suspects = nil
		inTable.FarBeyond = nil
		inTable.Ungated = nil
		counted := *gate.Gate
		counted.Checked = document.Map(counted.Checked, countExceeded)
		inTable.Gate = &counted
		doc = document.Document{verdictBlock(&inTable), markdownThresholds(&inTable)}
		facts = gate.Notes
	}
	doc.Add(omittedSearches(c))
	stated := []string{warning.Confounded.Code, warning.NotInterleaved.Code, warning.FewRepeats.Code, warning.UnequalGuarantees.Code}
	caveats := without(caveatsOfSides(all, c), func(caveat comparison.Caveat) bool {
		return caveat.Severity == record.SeverityNote || caveat.Severity != record.SeverityInvalid && slices.Contains(stated, caveat.Code)
	})
	notes := newFootnotes(c, caveats, nil, 0, mostNotes-1)
	said := targetsInVerdict(c)
	var summaries []*comparison.Summary
	for _, d := range all {
		s := summaryOf(d)
		summaries = append(summaries, s)
		table := changeTableOf(d, notes)
		table.verdict = gate
		table.asLeads = false
		doc.Add(workloadSection(s, len(all) > 1, table.section(s, strings.Split(t.Metrics, ","), said)))
		said = append(said, s.Basis)
	}
	next := t.plotCommand()
	if slices.ContainsFunc(summaries, func(s *comparison.Summary) bool { return s.Advice() != "" }) {
		next = nextStep(c, summaries, notes)
	}
	doc[len(doc)-1] = document.Compact{doc[len(doc)-1], document.Facts(facts...), notes.block(t.More), document.Alternative{Text: next}}
	return doc
}

func countExceeded(c comparison.Checked) comparison.Checked {
	if len(c.Exceeded) > 0 {
		c.Exceeded = []string{format.Count(len(c.Exceeded), "result")}
	}
	return c
}

// section returns the answer about one workload. It omits the findings that are in `said`.
func (t changeTable) section(s *comparison.Summary, named, said []string) document.Block {
	differs := t.differs()
	title := document.Compact{document.Paragraph(condition.HeadingOfSides(t.Workload))}
	if t.HasLongNames() || storeSuffix(t.Differences, 0) != "" {
		title = append(title, document.Alternative{Text: document.Paragraph(heading(t.Differences))})
	}
	opening := document.Document{document.Alternative{Markdown: document.Heading(2, heading(t.Differences))}, title, differsTable(differs, t.sides)}
	t.sides = t.shortNames(differs)
	findings := slices.Concat([]string{s.Targets, s.Basis}, s.OtherFindings(), finding.Of(s).StateAnomalies())
	if !s.LikeForLike() {
		findings = append(findings, s.Guarantees)
	}
	findings = without(findings, func(text string) bool { return text == "" || slices.Contains(said, text) })
	rows, omitted := t.mainRows(named)
	t.untested = t.verdict == nil && !slices.ContainsFunc(t.Compared(), func(c comparison.Compared) bool { return c.Verdict != comparison.TooFew })
	return document.Document{
		opening,
		document.Compact{document.Sentences(findings), stateInvalid(s)},
		optionalTable(rankMainTable, t.build(rows, "", t.nameResult).unsplit()),
		explanations(t.Differences),
		document.Compact{t.describeRows(rows, finding.Of(s)), document.Paragraph(t.alsoWorse(omitted)), document.Paragraph(pipeliningNote(t.Workload))},
	}
}

// optionChanges returns the table of changes if the experiment has swept an option of one store, or else nil.
func (p plainScreen) optionChanges() document.Block {
	d := p.summary.Differences
	if len(d.By) != 1 || !strings.HasPrefix(d.By[0], selection.OptionPrefix) || bySetup(p.summary) || comparesStores(d) {
		return nil
	}
	// The summary has compared only the primary metric.
	own := comparison.Comparison{Workloads: []*comparison.Workload{d.Workload}}
	all, err := comparison.Criteria{Margin: d.Margin}.Split(&own, d.By, d.Sides[0].Name)
	if err != nil || len(all) != 1 {
		return nil
	}
	t := changeTableOf(all[0], p.notes)
	rows, _ := t.mainRows(strings.Split(p.Metrics, ","))
	t.sides = document.Map(t.sides, func(side string) string { return phrase.If(len(t.sides) == 2, sideKeys(d)+" ") + side })
	return document.Compact{t.build(rows, "", t.nameResult).unsplit(), t.describeRows(rows, &finding.Summary{})}
}

const pairsRuns = "A change pairs the runs of each repeat, so it can differ from the values' ratio."

func isPaired(c comparison.Compared) bool { return c.Difference.Paired && c.Difference.A > 1 }

// unsplit is like [Table.whole], in both formats.
func (t Table) unsplit() document.Block {
	return document.Alternative{Text: t.whole(), Markdown: t.withIntervalsJoined(false)}
}

// describeRows says what the values and the intervals of some rows are.
func (t changeTable) describeRows(rows []metricRow, found *finding.Summary) document.Sentences {
	var runs []int
	var levels []float64
	var kinds average.Kinds
	paired := false
	for _, r := range rows {
		for side := range t.Sides {
			c, _ := t.compared(r, side)
			kinds.Add(c.Estimate)
			if c.Estimate.N > 0 {
				runs = append(runs, c.Estimate.N)
			}
			if c.Difference == nil {
				continue
			}
			paired = paired || c.Difference.Paired && c.Difference.A > 1
			_, interval := c.Change()
			if interval != "" && c.Confidence > 0 {
				levels = append(levels, c.Confidence)
			}
		}
	}
	if len(runs) == 0 {
		return nil
	}
	text := "One run" + condition.RunLength(t.Workload) + " each"
	if slices.Max(runs) > 1 {
		text = phrase.Capitalize(kinds.Plural()) + " of " + finding.CountRange(runs) + " runs" + condition.RunLength(t.Workload)
	}
	limits := found.Limits
	if cores := found.SharedCores; cores > 0 {
		text += " on " + format.Count(cores, "shared core")
		limits = ""
	}
	if t.untested {
		text += ", which is too few for a verdict"
	}
	text += "."
	if len(levels) > 0 {
		low, high := format.Confidence(slices.Min(levels)), format.Confidence(slices.Max(levels))
		text += " Parentheses hold " + strings.Join(slices.Compact([]string{low, high}), " to ") + " intervals."
	}
	order := ""
	switch {
	case slices.ContainsFunc(t.Sides[1:], func(side *comparison.Side) bool { return side.Blocks == 0 }):
		order = "The sides ran one after the other, so the machine may have drifted."
	case paired:
		order = pairsRuns
	}
	lines := document.Sentences{text, limits, order}
	if stopping := found.Stopping; stopping != nil {
		lines = append(lines, stopping.Sentence()+".")
	}
	return without(lines, func(line string) bool { return line == "" })
}

// alsoWorse names the metrics that are worse in a gate's omitted rows, or returns "".
func (t changeTable) alsoWorse(omitted []metricRow) string {
	var names []string
	for _, r := range omitted {
		if slices.ContainsFunc(r.Cells.Cells, func(c comparison.Cell) bool { return c.Verdict == comparison.Worse }) {
			names = append(names, r.table.Name)
		}
	}
	if t.verdict == nil || len(names) == 0 {
		return ""
	}
	return "Also worse, without a threshold: " + finding.List(slices.Compact(names)) + "."
}
