package report

import (
	"io"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/document"
)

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

// MarkdownDifferences is like PrintDifferences but prints Markdown, for example for a pull
// request.
func MarkdownDifferences(w io.Writer, all []*comparison.Differences, c *comparison.Comparison) error {
	return Terminal{}.MarkdownDifferences(w, all, c)
}

// MarkdownDifferences is like [Terminal.PrintDifferences] but prints Markdown. A comparison of stores has all its notes.
func (t Terminal) MarkdownDifferences(w io.Writer, all []*comparison.Differences, c *comparison.Comparison) error {
	if !isChange(all, c) {
		t.More = ""
	}
	return t.differencesOverTime(all, c).Write(w, document.Markdown)
}
