package report

import (
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
)

// Terminal prints results as text: the conclusion, the tables, and then the notes.
type Terminal struct {
	// More names the option that shows all tables and notes. If it is set, only the main tables and
	// the most severe notes are printed, and the cells that the notes affect are marked.
	More string
	// Bars adds bars to the table of a sweep.
	Bars bool
	// Plot is a command that draws the results. The short answer to a sweep or a fault ends with it.
	Plot string
	// Metrics is a comma-separated list of further metrics to show. See [comparison.Needs] for reading them.
	Metrics string
}

// Print is like [Terminal.Print], with all notes.
func Print(w io.Writer, c *comparison.Comparison) error { return Terminal{}.Print(w, c) }

// Print prints the conclusion and the tables of each workload, followed by the notes.
func (t Terminal) Print(w io.Writer, c *comparison.Comparison) error {
	return t.print(w, c, false)
}

// PrintWithTargets is like [Terminal.Print], followed by [PrintTargets]. If the findings state all
// targets, it omits their table rather than overflow the screen.
func (t Terminal) PrintWithTargets(w io.Writer, c *comparison.Comparison) error {
	return t.print(w, c, true)
}

func (t Terminal) print(w io.Writer, c *comparison.Comparison, withTargets bool) error {
	c = withOneVerdict(c)
	answers := renamerOf(c).Document(overTimeOpening(c), t.results(c, withTargets), sincePrevious(c), t.shortenedNotice())
	if c.Review != nil {
		return writeText(w, t.withReview(c, answers), t.requestedTables(c), t.experimentNotes(c))
	}
	return writeText(w, append(answers, t.requestedTables(c), t.experimentNotes(c))...)
}

// results returns the verdicts of searches, and then the results of the other workloads.
func (t Terminal) results(c *comparison.Comparison, withTargets bool) document.Block {
	d := divide(c)
	if len(d.sized) > 0 {
		return t.withSizing(c, d.sized, d.unsized, withTargets)
	}
	var targets document.Block
	if withTargets && len(c.Targets) > 0 {
		targets = optionalTable(rankNextStep, targetsBlock(c.Targets))
	}
	if len(d.searched) > 0 {
		return document.Document{verdictWithNotes(c.Verdict), t.workloadsWithSearches(c, d), targets}
	}
	if t.More != "" && isPlain(c) {
		return t.plainWorkloads(c, withTargets)
	}
	summaries, notes := t.summarize(c)
	if onOneScreen(summaries, notes) && withTargets && statesAllTargets(c) {
		for _, table := range []document.Block{targetsBlock(c.Targets), omittedTargets(c.Targets, t.More)} {
			whole := func(n *footnotes) document.Block {
				return document.Document{verdictWithNotes(c.Verdict), t.workloads(c, summaries, n), table}
			}
			if fewer, fits := fitNotes(notes, whole); fits {
				return whole(fewer)
			}
		}
	}
	if onOneScreen(summaries, notes) {
		notes, _ = fitNotes(notes, func(n *footnotes) document.Block { return t.workloads(c, summaries, n) })
	}
	return document.Document{verdictWithNotes(c.Verdict), t.workloads(c, summaries, notes), targets}
}

func onOneScreen(summaries []*comparison.Summary, notes *footnotes) bool {
	return notes != nil && len(summaries) == 1 && belongsOnOneScreen(summaries[0])
}

// summarize returns the summary of each workload, and the notes on all of them.
func (t Terminal) summarize(c *comparison.Comparison) ([]*comparison.Summary, *footnotes) {
	caveats := slices.Clone(c.Caveats)
	summaries := make([]*comparison.Summary, len(c.Workloads))
	for i, l := range c.Workloads {
		summaries[i] = l.Summarize()
		if t.More != "" {
			summaries[i] = withoutContest(summaries[i])
		}
		caveats = append(caveats, sideCaveats(l, summaries[i])...)
	}
	notes := t.footnotes(c, caveats, 0, mostNotes)
	if onOneScreen(summaries, notes) {
		notes.setAside(setupsOf(summaries[0]).MainSetup().Series)
	}
	if notes != nil && len(summaries) == 1 && isOfSuite(c.Workloads[0]) && len(setupsOf(summaries[0]).Stores) > 1 && len(summaries[0].Invalid) == 0 {
		notes.keepOnly(summaries[0].Caveat)
	}
	return summaries, notes
}

func isOfSuite(l *comparison.Workload) bool {
	return !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool {
		return !strings.HasPrefix(r.Labels["suite"], nextcommand.ComparisonSuite+"@")
	})
}

// fitNotes returns as many of the notes as let a result fit on one screen. If the table is too
// long for that anyway, it returns all of them. The operations behind a mean do not count.
func fitNotes(notes *footnotes, result func(*footnotes) document.Block) (_ *footnotes, fits bool) {
	fewer := *notes
	fewer.onlyMeans = true
	for document.Lines(result(&fewer), screenColumns) > screenLines {
		if !fewer.shorten() {
			return notes, false
		}
	}
	fewer.onlyMeans = false
	return &fewer, true
}

// PrintDecided prints the results of an experiment that ran until it was decided, followed by
// its interim analyses.
func (t Terminal) PrintDecided(w io.Writer, c *comparison.Comparison, d *Decisions) error {
	if err := t.Print(w, c); err != nil {
		return err
	}
	return d.Print(w)
}

// workloads returns the results of workloads that are not about a search. `summaries` has one entry per workload.
func (t Terminal) workloads(c *comparison.Comparison, summaries []*comparison.Summary, notes *footnotes) document.Block {
	if len(c.Workloads) == 0 {
		return exclusions(c)
	}
	several := len(c.Workloads) > 1
	var doc document.Document
	said := targetsInVerdict(c)
	warnings := slices.Concat(c.Absent, c.RunWarnings)
	for i, l := range c.Workloads {
		var section document.Document
		if several {
			section.Add(document.Heading(2, l.Ref()))
		}
		section.Add(compactConclusion(summaries[i], supportingBlock(summaries[i], notes), notes, said), document.Paragraph(pipeliningNote(l)))
		section.Add(document.Facts(condition.Of(l).Texts(condition.Members)...))
		said = append(said, summaries[i].Basis)
		section.Add(resultsBlock(l, summaries[i], notes))
		doc.Add(workloadSection(summaries[i], several, section))
		if notes == nil {
			doc.Add(tablesDocument(limitsTable(summaries[i])))
		}
		own := slices.Clone(l.Warnings)
		for _, caveat := range sideCaveats(l, summaries[i]) {
			own = append(own, caveat.String())
		}
		if !several {
			warnings = slices.Concat(own, warnings)
		} else if notes == nil {
			doc.Add(document.Warnings(own...))
		}
	}
	if card := c.Scorecard(); card != nil {
		card.Caveats = nil // the notes already show the caveats
		doc.Add(optional(rankBackground, Scorecard{Scorecard: card}.document()))
	}
	if notes != nil {
		return append(doc, t.ending(c, summaries, notes))
	}
	return append(doc, document.Notes(slices.Concat(guaranteesOf(c), c.Verified, c.Machines), warnings), nextSteps(summaries, nil))
}

// ending returns the notes, the workloads that are not shown, and the next step. A conclusion names its own omitted runs.
func (t Terminal) ending(c *comparison.Comparison, summaries []*comparison.Summary, notes *footnotes) document.Block {
	var hidden finding.Omitted
	for _, s := range summaries {
		if omitted := finding.Of(s).Omitted; omitted != nil {
			hidden = *omitted
			hidden.Runs = finding.ExperimentRuns{}
		}
	}
	return document.Compact{notes.block(t.More), document.Paragraph(hidden.Sentence(t.More)), nextStep(c, summaries, notes)}
}

// exclusions explains why a comparison has no workloads.
func exclusions(c *comparison.Comparison) document.List {
	if c.LeftOut == "" {
		return nil
	}
	var lost []string
	for _, caveat := range c.Caveats {
		if caveat.Code == warning.RunsLostNodes.Code {
			lost = append(lost, caveat.String())
		}
	}
	return document.Warnings(append(lost, c.RunWarnings...)...)
}

// sideCaveats returns the warnings about a summary's sides, except for run warnings and
// the workload's own warnings.
func sideCaveats(l *comparison.Workload, s *comparison.Summary) []comparison.Caveat {
	if s.Differences == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.Differences.Caveats), func(c comparison.Caveat) bool {
		return c.Runs > 0 || slices.Contains(l.Warnings, c.String())
	})
}

// footnotes chooses the notes that fit in the given number of lines. It returns nil if all
// notes are to be printed. `details` is the number of the caller's own notes that appear
// only in the full output.
func (t Terminal) footnotes(c *comparison.Comparison, caveats []comparison.Caveat, details, lines int) *footnotes {
	if t.More == "" {
		return nil
	}
	concluded := !slices.ContainsFunc(c.Workloads, func(l *comparison.Workload) bool { return l.Summary == nil || len(l.Summary.Ranking) == 0 })
	shown := slices.DeleteFunc(slices.Clone(caveats), func(caveat comparison.Caveat) bool {
		return concluded && caveat.Code == warning.UnequalGuarantees.Code || caveat.Code == warning.FewRepeats.Code && hasIntervals(c, caveat.Workload)
	})
	return newFootnotes(c, shown, slices.Concat(c.Verified, c.Machines), details+len(c.Guarantees)+min(1, len(caveats)-len(shown)), lines-1)
}

// PrintDifferences is like [Terminal.PrintDifferences], with all notes.
func PrintDifferences(w io.Writer, all []*comparison.Differences, c *comparison.Comparison) error {
	return Terminal{}.PrintDifferences(w, all, c)
}

// PrintDifferences prints the conclusion and the tables of judged differences, followed by
// the notes.
func (t Terminal) PrintDifferences(w io.Writer, all []*comparison.Differences, c *comparison.Comparison) error {
	return writeText(w, t.differencesOverTime(all, c), t.shortenedNotice(), t.experimentNotes(c))
}

// differencesOverTime is like differences, after the table of the experiments. That table replaces a
// comparison of two experiments' runs if it has a control, which those would lack, or if the runs are too few.
func (t Terminal) differencesOverTime(all []*comparison.Differences, c *comparison.Comparison) document.Document {
	opening := overTimeOpening(c)
	tables := openingTables(c)
	needed := func(d *comparison.Differences) bool {
		i := slices.IndexFunc(tables, func(t *overtime.Table) bool { return t.Workload == d.Ref })
		if i < 0 || len(tables[i].Rows) > 2 || !slices.Contains(d.By, "experiment") {
			return true
		}
		return tables[i].Reference == "" && hasTestedResult(d)
	}
	addsNothing := func(table *overtime.Table) bool { return len(table.Rows) <= 2 && table.Reference == "" }
	if isChange(all, c) && len(without(tables, addsNothing)) == 0 && slices.ContainsFunc(all, needed) {
		opening = nil
	}
	if opening == nil || t.More == "" || slices.ContainsFunc(all, needed) {
		return renamerOf(c).Document(opening, t.differences(all, c))
	}
	return renamerOf(c).Document(opening, document.Facts("add "+t.More+" to compare the single runs too"))
}

// hasTestedResult reports whether any primary result has enough repeats for a test.
func hasTestedResult(d *comparison.Differences) bool {
	tested := func(c comparison.Compared) bool { return c.Primary && c.Verdict != comparison.TooFew }
	return slices.ContainsFunc(d.Compared(), tested)
}

// differences returns the document of a comparison of sides.
func (t Terminal) differences(all []*comparison.Differences, c *comparison.Comparison) document.Document {
	divided := divide(c)
	if len(divided.searched) > 0 {
		return t.differencesWithSearches(all, c, divided.searched, divided.ranked)
	}
	if t.More != "" && isChange(all, c) {
		return t.changes(all, c)
	}
	doc := document.Document{verdictWithNotes(c.Verdict), omittedSearches(c), markdownThresholds(c.Verdict)}
	caveats := caveatsOfSides(all, c)
	details := len(methodNotes(all))
	if !slices.ContainsFunc(all, hasTestedResult) { // the tables already say how many repeats are needed
		before := len(caveats)
		caveats = slices.DeleteFunc(caveats, func(c comparison.Caveat) bool { return c.Code == warning.FewRepeats.Code })
		details += min(1, before-len(caveats))
	}
	notes := t.footnotes(c, caveats, details, mostNotes)
	said := targetsInVerdict(c)
	var summaries []*comparison.Summary
	for _, d := range all {
		summary := summaryOf(d)
		summaries = append(summaries, summary)
		var table document.Block
		if len(d.Sides) > 2 || bySetup(summary) { // otherwise the tables below have the same ratios
			table = supportingBlock(summary, notes)
		}
		var section document.Document
		changes := changeTableOf(d, notes)
		section.Add(document.Heading(2, heading(d)))
		if isChange(all, c) {
			changes.asLeads = false
			section.Add(differsTable(changes.differs(), changes.sides))
		}
		section.Add(document.Alternative{
			Text:     compactConclusion(summary, table, notes, said),
			Markdown: document.Document{conclusionOf(summary, said).document(), table, tablesDocument(waitsTables(summary))},
		})
		said = append(append(said, summary.Notes...), summary.Basis)
		section.Add(document.Paragraph(pipeliningNote(d.Workload)), explanations(d))
		for _, table := range d.Tables {
			keys := len(d.Keys) + 1
			if len(d.Sides) > 2 {
				keys++ // each side has a row
			}
			block := changes.ofMetric(table).keyedBlock(keys)
			section.Add(optionalTable(rankTable, document.Document{document.Caption{Title: table.Name, Rest: ": " + table.Help}, block}))
		}
		if slices.ContainsFunc(d.Compared(), isPaired) {
			section.Add(optionalTable(rankTable, document.Paragraph(pairsRuns)))
		}
		doc.Add(workloadSection(summary, len(all) > 1, section))
	}
	if notes != nil {
		return append(doc, t.ending(c, summaries, notes))
	}
	return append(doc, document.Notes(allNotes(all, c)), document.Alternative{Text: nextSteps(summaries, nil)})
}

// hasIntervals reports whether all ratios in a workload's conclusion have confidence intervals.
func hasIntervals(c *comparison.Comparison, ref string) bool {
	unbounded := func(r comparison.Ranking) bool {
		return slices.ContainsFunc(r.Entries, func(e comparison.Entry) bool { return e.Ratio != nil && !e.Ratio.Bounded() })
	}
	return slices.ContainsFunc(c.Workloads, func(l *comparison.Workload) bool {
		return l.Ref() == ref && l.Summary != nil && len(l.Summary.Ranking) > 0 && !slices.ContainsFunc(l.Summary.Ranking, unbounded)
	})
}
