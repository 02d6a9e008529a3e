package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file states the verdict with which the answer about several sides begins.

// TooFewRuns stands for a verdict that needs more repeats.
const TooFewRuns = "too few runs for a verdict"

// StatementsAfterVerdict is like [Summary.Statements], but a ranking by the impact of faults precedes the results that it rests on.
func (s *Summary) StatementsAfterVerdict() []Statement {
	w := s.writer()
	w.rankingFirst = true
	return w.statements()
}

// LacksRepeats reports whether too few runs are all that keeps the sides from getting a verdict.
func (s *Summary) LacksRepeats() bool {
	return len(s.cases()) > 0 && every(s.cases(), Case.lacksRepeats)
}

func (c Case) lacksRepeats() bool { return !c.Clusters && c.Rivals[0].Ratio.lacksRepeats() }

// WhyUndecided says in a few words why the leader has no clear lead.
func (c Case) WhyUndecided() string {
	switch {
	case !c.lacksRepeats():
		return "not clearly first"
	case c.Runs == 1:
		return "one run"
	}
	return "too few runs"
}

// Verdict states only how the sides compare, and the failures and regressions that contradict it. An undecided verdict has the
// ratio as measured, whose interval shows why. It returns "" if the claim is not about the sides.
func (s *Summary) Verdict() string {
	var main scoped
	switch claim := s.Claim.(type) {
	case Setups:
		if len(claim.Stores) > 1 {
			main = claim.scopedMain()
			main.where = format.If(len(claim.All) > 1, main.where)
		}
	case Results:
		main = scoped{where: s.Swept, cases: claim.Cases, all: claim.Cases}
		// An anomaly, or an outage that did not end on one side, is a verdict without a ranking.
		if len(claim.Cases) == 0 && (s.Metric.Aggregation == metric.Worst || s.Metric.Scope == metric.Fault) {
			return s.Sentences()[0]
		}
	}
	if len(main.cases) == 0 {
		return ""
	}
	qualified := *s
	qualified.Concerns.Anomalies = nil // they have sentences of their own
	if s.Undecided() {
		qualified.Concerns.Regressions = nil
	}
	w := qualified.writer().withoutIntervals()
	conditions := ""
	if main.where != "" && main.where != s.Swept && !s.LacksRepeats() && !IsShort(w.title(main)) {
		conditions = " Measured " + main.where + "."
		main.where = cmp.Or(main.essential, s.Swept)
	}
	return s.noteMemory(w.qualifyHeadline(w.stateVerdict(main))) + "." + conditions + s.stateTurns()
}

// Turn is a value of a sweep at which a store measured best, although it does not at the default value.
type Turn struct{ Store, At string }

// stateTurns returns a sentence for each store that has turns, after a space.
func (s *Summary) stateTurns() (text string) {
	for _, turns := range selection.Partition(s.Turns, func(t Turn) string { return t.Store }) {
		var values []string
		for _, t := range turns {
			values = append(values, t.At)
		}
		text += " But in single runs, " + s.StoreNames.Name(turns[0].Store) + " is ahead " + List(values) + "."
	}
	return text
}

// stateMeasuredLead returns the lead as measured if all cases are undecided and have one order, and otherwise "".
func (w writer) stateMeasuredLead(s scoped) string {
	first := w.findings(s.cases)[0]
	if first.Outcome != Inconclusive || len(first.Cases) != len(s.all) || !hasOneOrder(first.Cases) {
		return ""
	}
	return w.Summary.writer().forCases(first.Cases).stateLead(first)
}

func (w writer) stateVerdict(s scoped) string {
	measured := w.stateMeasuredLead(s)
	if w.LacksRepeats() {
		return format.Capitalize(TooFewRuns) + format.If(measured != "", ". As measured"+prefix(" ", s.where)+", "+measured)
	}
	return w.title(s) + format.If(w.Incomparable, notLikeForLike) + prefix(". As measured, ", measured)
}

// hasOneOrder reports whether the same side measured best in all cases, by a ratio that may be shown.
func hasOneOrder(cases []Case) bool {
	return !slices.ContainsFunc(cases, func(c Case) bool {
		lead := c.Rivals[0].Ratio
		return c.Leader != cases[0].Leader || flaw(c) != "" || lead.AtCeiling || !lead.Known() || lead.Value < 1 || lead.IsEven()
	})
}
