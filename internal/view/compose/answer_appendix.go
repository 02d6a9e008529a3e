package compose

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file adds the tables of other questions to an answer.

// otherTables returns what follows the results of a workload: its targets, and the changes in its servers.
func (b *Builder) otherTables(g *Grid) (doc document.Document) {
	if b.targets {
		doc.Add(tables.TargetsBlock(moreslices.Filter(b.Targets, func(r comparison.TargetResult) bool { return r.Workload == g.Whole.Ref() })))
	}
	if g.Asked != nil {
		doc.Add(tables.Explanations(g.Asked))
	}
	if !b.detailed() {
		return doc
	}
	doc.Add(tables.NamedDocument(slices.Concat(tables.Replication(g.Concluded), tables.Waits(g.Concluded))))
	if len(g.Whole.Runs) > len(g.Runs) {
		doc.Add(document.Paragraph("All current results of "+g.Ref()+":"), resultsBlock(g.Whole))
		stated := g.caveats(g.Series)
		var further []string
		for _, c := range g.Whole.Caveats {
			if !slices.ContainsFunc(stated, func(other comparison.Caveat) bool { return other.Text == c.Text }) {
				further = append(further, c.String())
			}
		}
		doc.Add(document.Warnings(further...))
	}
	return append(doc, document.Sentences(moreslices.Filter(append([]string{g.Concluded.Basis}, g.Concluded.Notes...), isNotEmpty)))
}

// appendix returns the targets and warnings that no section has.
func (b *Builder) appendix(grids []*Grid) (doc document.Document) {
	if b.targets {
		doc.Add(tables.TargetsBlock(moreslices.Filter(b.Targets, func(r comparison.TargetResult) bool { return !b.hasResults(r.Workload) })))
	}
	warnings := b.warningsOfNoSection()
	if !b.detailed() || len(grids) == 0 {
		return append(doc, document.Warnings(tables.ShortList(warnings)...))
	}
	var compared []*difference.Differences
	for _, g := range grids {
		if g.shown.tested {
			compared = append(compared, g.Sides)
		}
	}
	facts := slices.Concat([]string{format.If(compared != nil, tables.DescribeTests(compared))}, b.Guarantees, b.Verified, b.Machines)
	overTime := moreslices.Filter(tables.OpeningOverTime(b.Comparison), func(t *history.ResultTable) bool { return !t.OfSizings() })
	return append(doc, changesDocument(b.Comparison, overTime), document.Notes(moreslices.Filter(facts, isNotEmpty), warnings))
}

// warningsOfNoSection returns the warnings that belong to no section of the answer.
func (b *Builder) warningsOfNoSection() []string {
	var warnings []string
	for _, c := range b.Caveats {
		ofNoSection := c.Workload == "" && c.Runs == 0 || len(b.selected.Workloads) == 0 && b.LeftOut != ""
		lacksSide := c.Code == warning.WorkloadNotCompared.Code && b.hasResults(c.Strings["workload"]) // the sentence on omitted results says so too
		if ofNoSection && (!lacksSide || b.detailed() || len(b.scope.Hidden) == 0) {
			warnings = append(warnings, c.String())
		}
	}
	return warnings
}

func (b *Builder) hasResults(ref string) bool {
	return slices.ContainsFunc(b.selected.Workloads, func(w *concluded.Workload) bool { return w.Ref() == ref })
}
