package report

import (
	"io"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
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
