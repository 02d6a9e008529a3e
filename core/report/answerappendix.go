package report

import (
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/overtime"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/warning"
	"github.com/benchctl/benchctl/internal/views/answer"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file adds the tables of other questions to an answer.

// otherTables returns what follows the results of a workload: its targets, and the changes in its servers.
func (b *builder) otherTables(g *grid) (doc document.Document) {
	if b.targets {
		doc.Add(targetsBlock(without(b.Targets, func(r comparison.TargetResult) bool { return r.Workload != g.selected.Ref() })))
	}
	if g.asked != nil {
		doc.Add(explanations(g.asked))
	}
	if !b.detailed() {
		return doc
	}
	doc.Add(tablesDocument(slices.Concat(replicationTable(g.summary), waitsTables(g.summary))))
	if len(g.selected.Runs) > len(g.Runs) {
		doc.Add(document.Paragraph("All current results of "+g.Ref()+":"), resultsBlock(g.selected))
		stated := g.caveats(g.Series)
		var further []string
		for _, c := range g.selected.Caveats {
			if !slices.ContainsFunc(stated, func(other comparison.Caveat) bool { return other.Text == c.Text }) {
				further = append(further, c.String())
			}
		}
		doc.Add(document.Warnings(further...))
	}
	return append(doc, document.Sentences(without(append([]string{g.summary.Basis}, g.summary.Notes...), is(""))))
}

// appendix returns the scorecard, and the targets and warnings that no section has.
func (b *builder) appendix(grids []*grid) (doc document.Document) {
	if b.targets {
		doc.Add(targetsBlock(without(b.Targets, func(r comparison.TargetResult) bool { return b.hasResults(r.Workload) })))
	}
	if b.asked == nil && len(grids) > 1 {
		card := b.Scorecard()
		if card != nil {
			card.Caveats = nil // the sections have them
			doc.Add(optional(answer.RankBackground, Scorecard{Scorecard: card}.document()))
		}
	}
	warnings := b.warningsOfNoSection()
	if !b.detailed() || len(grids) == 0 {
		return append(doc, document.Warnings(shortList(warnings)...))
	}
	var compared []*comparison.Differences
	for _, g := range grids {
		if g.shown.tested {
			compared = append(compared, g.sides)
		}
	}
	facts := slices.Concat([]string{phrase.If(compared != nil, Judged(compared))}, guaranteesOf(b.Comparison), b.Verified, b.Machines)
	overTime := without(openingTables(b.Comparison), (*overtime.Table).OfSizings)
	return append(doc, changesDocument(b.Comparison, overTime), document.Notes(without(facts, is("")), warnings))
}

func (b *builder) warningsOfNoSection() []string {
	var warnings []string
	for _, c := range b.Caveats {
		ofNoSection := c.Workload == "" && c.Runs == 0 || len(b.selected.Workloads) == 0 && b.LeftOut != ""
		lacksSide := c.Code == warning.WorkloadNotCompared.Code && b.hasResults(c.Strings["workload"]) // which the omissions say
		if ofNoSection && (!lacksSide || b.detailed() || len(b.scope.Hidden) == 0) {
			warnings = append(warnings, c.String())
		}
	}
	return warnings
}

func (b *builder) hasResults(ref string) bool {
	return slices.ContainsFunc(b.selected.Workloads, func(l *conclusion.Workload) bool { return l.Ref() == ref })
}
