package terminal

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/analysis/verdict"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// BriefSizing returns the answer of a sizing for one screen. `more` says how to see the rest.
func BriefSizing(v *verdict.Verdict, more string) document.Block {
	s := v.Sizing
	brief := *v
	belowTable := finding.FailuresOf(s.FailoverExamples()).Warnings()
	brief.Findings = Without(v.Findings, func(text string) bool { return slices.Contains(belowTable, text) })
	lines := brief.Lines()
	if v.Status == verdict.Pass && len(v.Obstacles) == 0 && len(brief.Findings) > 0 { // the headline would repeat them
		lines = brief.Findings
	}
	panel := PanelOf(v)
	panel.Lines = nil
	var conditions []string
	if s.RaisedWrites+s.RaisedReads > 0 {
		conditions = append(conditions, finding.StateRaised(s.RaisedWrites, s.RaisedReads))
	}
	if !s.LikeForLike() {
		conditions = append(conditions, s.Guarantees)
	}
	if s.Remote() {
		conditions = append(conditions, "Test bed: "+s.Machines+".")
	}
	var advice document.Block
	unjudged := func(c *sizing.Candidate) bool { return c.MachineLimited && c.Result != sizing.StepPass }
	if s.LoadTooFar() || slices.ContainsFunc(s.Candidates, unjudged) { // more headroom alone decides nothing
		advice = tables.RemoteHostsAdvice(s)
	}
	withFailover := slices.ContainsFunc(s.Measures, tables.IsOfFault) || len(s.FailoverExamples()) == 0 // otherwise the second table has it
	caption := "The load is " + finding.StateLoad(s.Writes, s.Reads) + ". " + tables.BusiestNodeCaption + "." + format.If(withFailover, " "+tables.DescribeFailoverColumn(s)+".")
	table := tables.CandidatesWith(s, withFailover)
	return document.Document{
		document.Sentences(lines),
		panel.Document(),
		document.Compact{table.KeyedBlock(2), document.Paragraph(caption)},
		tables.FailoverBlock(s, s.FailoverExamples(), false),
		document.Compact{
			document.Paragraph(s.Recommendation),
			document.Notes(slices.Concat(conditions, v.Notes), tables.ShortList(s.Details)),
			advice,
			document.Facts(more),
		},
	}
}
