package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file chooses what a terminal shows of a summary. Without footnotes, it shows everything.

// The size of the screen that the result of one workload should fit.
const (
	screenColumns = 80
	screenLines   = 30
)

// compactConclusion returns a summary's findings around their table. It omits the targets, the
// background and the basis if they are in `said`.
func compactConclusion(s *comparison.Summary, table document.Block, notes *footnotes, said []string) document.Block {
	unsaid := func(texts ...string) document.Sentences {
		return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" || slices.Contains(said, text) })
	}
	var invalid document.Sentences
	if len(s.Invalid) > 0 {
		worst := merged(s.Invalid)[0]
		invalid = document.Sentences{fmt.Sprintf("Invalid result: %s.%s", shortened(worst.text(false)), worst.remedy()), "For reference only:"}
	}
	above, below := splitFindings(s)
	if notes != nil && notes.minimal {
		above = unsaid(s.Brief, phrase.If(!s.LikeForLike(), s.Guarantees))
		above = append(above, finding.Of(s).Qualifiers()...)
		below = nil
	}
	findings := document.Compact{unsaid(s.Targets), invalid, above, unsaid(s.Basis), optional(rankFurtherFindings, unsaid(s.OtherFindings()...))}
	if notes != nil {
		further := document.Compact{below, unsaid(phrase.If(!notes.brief, finding.Of(s).Limits))}
		return document.Document{findings, optionalTable(rankMainTable, table), optional(rankFurtherFindings, further)}
	}
	return document.Document{findings, table, below, tablesDocument(slices.Concat(setupDetails(s), waitsTables(s))), unsaid(s.Notes...)}
}

// splitFindings returns the sentences above and below the table. Only a comparison of stores by setup
// has any below it: those on replication and threads, and on guarantees that are equal.
func splitFindings(s *comparison.Summary) (above, below document.Sentences) {
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	if len(claim.Stores) < 2 {
		return append(slices.Clone(s.Sentences), s.Guarantees), nil
	}
	for _, st := range finding.Of(s).Statements() {
		if st.Topic == finding.Nodes.Topic() || st.Topic == finding.Threads.Topic() {
			below = append(below, st.Text)
		} else {
			above = append(above, st.Text)
		}
	}
	if !s.LikeForLike() {
		return append(above, s.Guarantees), below
	}
	return above, append(below, s.Guarantees)
}

// supportingBlock returns the table below a summary's findings, or nil.
func supportingBlock(s *comparison.Summary, notes *footnotes) document.Block {
	if values := setupValuesOf(s, notes); values != nil {
		return values.block()
	}
	t := supportingTable(s)
	// Without intervals, a ranking of two sides would only repeat the findings.
	if len(t.Rows) == 0 || len(confidenceLevels(s)) == 0 && len(finding.Of(s).Sides) == 2 {
		return nil
	}
	return document.Document{document.Paragraph(t.Name), t.block()}
}

// resultsBlock returns a workload's result tables, unless the table of setups has shown them.
func resultsBlock(l *comparison.Workload, s *comparison.Summary, notes *footnotes) (doc document.Document) {
	if notes != nil {
		l = withTotalsAndLatency(l)
		further := func(f workload.Figure) bool {
			return f != workload.FigureThroughput && f != workload.FigureOffered && !f.OfLatency()
		}
		if bySetup(s) && len(s.Differences.Workload.Series) == len(l.Series) && !slices.ContainsFunc(l.Answers.Figures, further) {
			return nil
		}
	}
	for _, of := range tablesOf(l) {
		t := of.table(l, notes)
		doc.Add(optionalTable(rankTable, document.Document{document.Paragraph(of.lead + t.describeAverages(l)), t.keyedBlock(len(l.Keys))}))
	}
	return doc
}

// belongsOnOneScreen reports whether a summary compares few setups and stores. An invalid result keeps
// all its notes, because they may explain it.
func belongsOnOneScreen(s *comparison.Summary) bool {
	const mostSetups = 6
	claim, is := finding.Of(s).Claim.(finding.Setups)
	return is && len(claim.All) <= mostSetups && len(claim.Stores) <= mostSideBySide && len(s.Invalid) == 0
}

func bySetup(s *comparison.Summary) bool {
	_, is := finding.Of(s).Claim.(finding.Setups)
	return is
}

// withTotalsAndLatency returns a workload whose table has the total throughput, in place of that per
// thread, and some latency. A workload that is about neither stays as it is.
func withTotalsAndLatency(l *comparison.Workload) *comparison.Workload {
	own := l.Answers
	latency := slices.ContainsFunc(own.Figures, workload.Figure.OfLatency)
	if own.Has(workload.FigureRate) || !latency && !own.Has(workload.FigurePerThread) && !own.Has(workload.FigureThroughput) {
		return l
	}
	figures := slices.DeleteFunc(slices.Clone(own.Figures), func(f workload.Figure) bool { return f == workload.FigurePerThread })
	if !own.Has(workload.FigureThroughput) {
		figures = append(figures, workload.FigureThroughput)
	}
	parts := l.Answering()
	for _, f := range []workload.Figure{workload.FigureP50, workload.FigureP99} {
		measured := func(s *comparison.Series) bool {
			return slices.ContainsFunc(parts, func(p comparison.Part) bool { return s.Answer(f, p).N > 0 })
		}
		if !latency && slices.ContainsFunc(l.Series, measured) {
			figures = append(figures, f)
		}
	}
	shown := *l
	shown.Answers.Figures = figures
	return &shown
}

// nextSteps returns the advice that ends the output. With footnotes, that is at most one command:
// more repeats if they would decide a headline, or else the first further experiment. Only the command
// for more threads may follow it.
func nextSteps(summaries []*comparison.Summary, notes *footnotes) document.Block {
	var advice, suggestions []comparison.Suggestion
	// The advice with the most repeats also settles the other workloads of its experiment.
	for _, s := range slices.SortedStableFunc(slices.Values(summaries), func(a, b *comparison.Summary) int {
		return cmp.Or(min(len(b.Command), 1)-min(len(a.Command), 1), b.RepeatsNeeded-a.RepeatsNeeded)
	}) {
		if s.Advice() != "" {
			advice = append(advice, comparison.Suggestion{Text: phrase.If(len(summaries) > 1, s.Workload+": ") + s.Advice(), Command: s.Command})
		}
		if notes == nil || !notes.brief {
			suggestions = append(suggestions, s.Suggestions...)
		}
	}
	all := slices.Compact(append(advice, suggestions...))
	if notes != nil {
		all = slices.Compact(append(all[:min(len(all), 1)], moreThreads(summaries)...))
	}
	return suggestionsDocument(all)
}

// moreThreads returns the first suggestion that goes on with more threads, if there is one.
func moreThreads(summaries []*comparison.Summary) []comparison.Suggestion {
	for _, s := range summaries {
		for _, suggestion := range s.Suggestions {
			if suggestion.Command == finding.Of(s).MoreThreads {
				return []comparison.Suggestion{suggestion}
			}
		}
	}
	return nil
}
