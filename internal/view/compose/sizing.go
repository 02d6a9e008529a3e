package compose

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// This file presents the workloads whose conclusion is the verdict of a sizing experiment.

// Notes on the warnings and on the method of a sizing experiment.
const (
	SizingWarningsNote = "The steps above a candidate's headroom overload it on purpose, and operations fail while its leader is down. " +
		"Warnings about those phases are expected."
	SizingRunsNote = "Each run deploys a fresh cluster and warms it up. " +
		"It then measures multiples of the load in ascending order, and may end with a failure of the leader. " +
		"Steps are repeated where that can change the answer."
)

// OtherExperiments returns a line for each selected experiment of a workload, apart from those of the shown verdict.
func OtherExperiments(w *concluded.Workload, shown *verdict.Verdict) (lines []string) {
	covered := map[int64]bool{}
	for _, id := range shown.Experiments() {
		covered[id] = true
	}
	for _, v := range w.Sizings() {
		if !covered[v.Experiment] {
			lines = append(lines, fmt.Sprintf("Experiment %d: %s", v.Experiment, strings.Join(v.Lines(), " ")))
		}
		covered[v.Experiment] = true
	}
	others := *w.Summarize()
	others.Experiments = moreslices.Filter(others.Experiments, func(e summary.ExperimentFinding) bool { return !covered[e.Experiment] })
	for _, e := range others.Experiments {
		covered[e.Experiment] = true
	}
	lines = append(lines, others.OtherFindings()...)
	var unshown []string
	for _, r := range w.Selected().Runs {
		if !covered[r.Experiment] {
			covered[r.Experiment] = true
			unshown = append(unshown, strconv.FormatInt(r.Experiment, 10))
		}
	}
	if len(unshown) > 0 {
		lines = append(lines, "For the other runs of this workload, select experiment:"+strings.Join(unshown, ",")+".")
	}
	return lines
}

// SizingHeading names a sizing experiment, unless nothing else is selected.
func SizingHeading(c *concluded.Comparison, w SizedWorkload) string {
	if len(c.SelectedOf()) == 1 {
		return ""
	}
	return fmt.Sprintf("%s, sizing %s", w.Ref(), finding.NameExperiments(w.Judged.Experiments()))
}

// sizings returns the verdicts of sizing experiments, and the heading of any other workloads.
func (p Printer) sizings(c *concluded.Comparison, sized []SizedWorkload, rest *concluded.Comparison) document.Block {
	var doc document.Document
	for _, w := range sized {
		v := w.Judged
		own := searchSection(c, SizingHeading(c, w), v)
		if !p.detailed() && len(v.Experiments()) == len(c.SelectedOf()) {
			own = BriefSizing(v, p.askForMore()+" to see all steps, clients and conditions")
		}
		doc.Add(own, optional(answer.RankFurtherFindings, document.Sentences(OtherExperiments(w.Workload, v))))
		if p.detailed() {
			doc.Add(tables.FailoverBlock(v.Sizing, v.Sizing.Candidates, true))
			doc.Add(document.Paragraph(tables.DescribeSizingSteps(v.Sizing)), tables.SizingSteps(v.Sizing).KeyedBlock(2), resultsBlock(w.Workload))
		}
	}
	if len(rest.Workloads) == 0 {
		if p.detailed() {
			notes := document.Notes(slices.Concat(c.Guarantees, c.Verified, c.Machines), slices.Concat(c.Absent, c.RunWarnings))
			doc.Add(document.Paragraph(SizingWarningsNote), notes)
		}
		return doc
	}
	return append(doc, document.Heading(2, "Other workloads: "+rest.Refs()))
}

// BriefSizing returns the answer of a sizing for one screen. `more` says how to see the rest.
func BriefSizing(v *verdict.Verdict, more string) document.Block {
	s := v.Sizing
	brief := *v
	belowTable := finding.FailuresOf(s.FailoverExamples()).Warnings()
	brief.Findings = moreslices.Filter(v.Findings, func(text string) bool { return !slices.Contains(belowTable, text) })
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
		conditions = append(conditions, s.BriefGuarantees())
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
	experiments := format.If(s.Experiments != nil, " of "+finding.NameExperiments(s.Experiments))
	caption := "The load" + experiments + " is " + finding.StateLoad(s.Writes, s.Reads) + ". "
	caption += s.DescribeUsage() + "." + format.If(withFailover, " "+tables.DescribeFailoverColumn(s)+".") + s.DescribeCombined()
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
