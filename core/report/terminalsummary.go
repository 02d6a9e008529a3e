package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// This file chooses what a terminal shows of a summary. Without footnotes, it shows everything.

// compactConclusion returns a summary's findings around their table. It omits the targets, the
// background and the basis if they are in `said`.
func compactConclusion(s *comparison.Summary, table document.Block, notes *footnotes, said []string) document.Block {
	unsaid := func(texts ...string) document.Sentences {
		return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" || slices.Contains(said, text) })
	}
	invalid := stateInvalid(s)
	above, scalings := splitFindings(s, notes.brevityOrNone())
	above = append(above, unsaid(stateFailover(s))...)
	guarantees := document.Sentences{s.Guarantees}
	if !s.LikeForLike() || len(setupsOf(s).Stores) < 2 {
		above = append(above, s.Guarantees)
		guarantees = nil
	}
	above = append(above, stateLatencyOfVersions(s)...)
	findings := document.Compact{unsaid(s.Targets), invalid, above, unsaid(s.Basis), optional(rankFurtherFindings, unsaid(s.OtherFindings()...))}
	if notes != nil {
		qualifications := slices.Concat(guarantees, unsaid(finding.Of(s).Limits))
		if notes.oneCaveat {
			qualifications = unsaid(phrase.If(s.Caveat == nil, finding.Of(s).MainLimit))
		}
		below := document.Compact{optional(rankFurtherFindings, scalings), optional(rankFindings, qualifications)}
		return document.Document{findings, optionalTable(rankMainTable, table), briefReplication(s, notes.brevityOrNone()), below}
	}
	details := tablesDocument(slices.Concat(setupDetails(s), waitsTables(s)))
	return document.Document{findings, table, append(scalings, guarantees...), details, unsaid(s.Notes...)}
}

// stateInvalid returns the warning that precedes the results of an invalid summary.
func stateInvalid(s *comparison.Summary) document.Sentences {
	if len(s.Invalid) == 0 {
		return nil
	}
	worst := merged(s.Invalid)[0]
	return document.Sentences{fmt.Sprintf("Invalid result: %s.%s", shortened(worst.text(false)), worst.remedy()), "For reference only:"}
}

// stateFailover names the compared stores that do not fail over by themselves, or returns "".
func stateFailover(s *comparison.Summary) string {
	if s.Differences == nil {
		return ""
	}
	return condition.StateFailover(s.Differences.Workload.Runs)
}

// withFailover adds [stateFailover] to a finding.
func withFailover(text string, s *comparison.Summary) string {
	return strings.TrimSpace(text + " " + stateFailover(s))
}

// stateLatencyOfVersions ranks the latency of stores that have the same driver. Between versions, it often changes most.
func stateLatencyOfVersions(s *comparison.Summary) []string {
	latency := finding.Of(s).OfLatency()
	if latency == nil || len(s.Invalid) > 0 || !shareADriver(setupsOf(s).Stores) {
		return nil
	}
	return []string{latency.LatencyTitle() + "."}
}

func shareADriver(stores []string) bool {
	return len(stores) > 1 && !slices.ContainsFunc(stores, func(store string) bool { return storename.Driver(store) != storename.Driver(stores[0]) })
}

// splitFindings returns the sentences above and below the table. Only a comparison of stores by setup
// has any below it: those on replication and threads.
func splitFindings(s *comparison.Summary, level brevity) (above, below document.Sentences) {
	if len(setupsOf(s).Stores) < 2 {
		return slices.Clone(s.Sentences), nil
	}
	omittedFrom := map[string]brevity{finding.Threads.Topic(): withoutThreads, finding.Nodes.Topic(): withoutReplication}
	for _, st := range finding.Of(s).Statements() {
		from, isScaling := omittedFrom[st.Topic]
		switch {
		case !isScaling:
			above = append(above, st.Text)
		case st.Topic == finding.Nodes.Topic() && isReplicationACost(s): // the table of costs takes its place
		case level < from:
			below = append(below, st.Text)
		}
	}
	return above, below
}

// supportingBlock returns the table below a summary's findings, or nil.
func supportingBlock(s *comparison.Summary, notes *footnotes) document.Block {
	if values := setupValuesOf(s, notes); values != nil {
		return values.block()
	}
	t := supportingTable(s)
	// Without intervals, a ranking of two sides would only repeat the table of results.
	if len(t.Rows) == 0 || len(confidenceLevels(s)) == 0 && len(finding.Of(s).Sides) == 2 {
		return nil
	}
	return document.Document{document.Paragraph(t.Name), t.block()}
}

// resultsBlock returns a workload's result tables, unless the table of setups has shown them.
func resultsBlock(l *comparison.Workload, s *comparison.Summary, notes *footnotes) (doc document.Document) {
	if notes != nil {
		further := func(f workload.Figure) bool {
			return !comparison.OfGroups(f) && f != workload.FigurePerThread && !f.OfLatency()
		}
		if bySetup(s) && len(s.Differences.Workload.Series) == len(l.Series) && !slices.ContainsFunc(l.Answers.Figures, further) {
			return nil
		}
		m := measurementsOf(l, notes)
		table := document.Compact{m.table(false, false), document.Paragraph(m.countRuns() + m.nameCommon() + ".")}
		return document.Document{optionalTable(rankTable, m.faultImpact()), optionalTable(rankTable, table)}
	}
	for _, of := range tablesOf(l) {
		t := of.table(l)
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

// setupsOf returns a summary's comparison of setups, which is empty if it makes another claim.
func setupsOf(s *comparison.Summary) finding.Setups {
	claim, _ := finding.Of(s).Claim.(finding.Setups)
	return claim
}

func bySetup(s *comparison.Summary) bool {
	_, is := finding.Of(s).Claim.(finding.Setups)
	return is
}

// withoutContest returns a summary that states the range of a sweep, instead of ranking its steps.
func withoutContest(s *comparison.Summary) *comparison.Summary {
	if !ranksAxis(s) || len(s.Differences.Workload.Faults) > 0 || bySetup(s) && finding.Of(s).Decided() {
		return s
	}
	l := s.Differences.Workload
	ranges := measurementsOf(l, nil).ranges()
	if len(ranges) == 0 || slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Threads == 0 }) {
		return s
	}
	found := *finding.Of(s)
	found.Concerns.Regressions = nil
	stated := *s
	stated.Sentences = without(append(ranges, found.StateConcerns()), func(text string) bool { return text == "" })
	stated.Brief = strings.Join(stated.Sentences, " ")
	stated.Ranking = nil
	if l.Unfinished == nil && s.LikeForLike() {
		stated.RepeatsNeeded = 0
		stated.Command = ""
	}
	return &stated
}
