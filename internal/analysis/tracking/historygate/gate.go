package historygate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func (g *historyGate) skippedResults() []judge.Decision {
	var judged []*comparison.Row
	for _, s := range g.current {
		for _, l := range g.lines[s] {
			judged = append(judged, l.rows[len(l.rows)-1]...)
		}
	}
	return gate.JudgeSkipped(g.selected, judged, g.criteria.Thresholds, true)
}

// historyGate chooses the lines and runs that thresholds apply to, and reports the decisions on them.
type historyGate struct {
	*History
	criteria      difference.Criteria
	current       []*history.Series // the series of the newest job
	otherMachines []*history.Series // the same configurations on other machines
	regular       bool              // some series has enough results to be a regular one
	// settled is the latest time after which some series has a whole level of results.
	settled  time.Time
	newest   map[int64]*comparison.ComparedRun // the newest runs, with the warnings computed for them
	notes    []string
	reported []*history.Series // those that are missing or retired
	absences []string          // why the series of History.Absent are not judged
}

func newHistoryGate(h *History, c difference.Criteria, m *comparison.Measured) *historyGate {
	g := &historyGate{History: h, criteria: c, newest: map[int64]*comparison.ComparedRun{}}
	for _, s := range h.Series {
		if n := len(s.Points); n >= history.FewestInLevel && s.Points[n-history.FewestInLevel].Time.After(g.settled) {
			g.settled = s.Points[n-history.FewestInLevel].Time
		}
	}
	var roles []history.Role
	roles, g.regular = h.Roles()
	missed := h.missedNights(m, roles)
	ungated := map[string][]string{}
	outdated := map[string][]string{} // the names of series, by the experiment that they lack
	for i, s := range h.Series {
		why := ""
		switch {
		case roles[i] == history.Current && missed[i] == "":
			g.current = append(g.current, s)
		case s.Retired():
			g.reported = append(g.reported, s)
			why = "they were retired"
		case missed[i] != "":
			g.reported = append(g.reported, s)
			h.Absent = append(h.Absent, retirementOf(s, h.nameOf(s)))
			outdated[missed[i]] = append(outdated[missed[i]], h.nameOf(s))
		case roles[i] == history.Absent && dependsOnResults(s):
			why = "the suite did not go on to their thread counts in the newest job"
		case roles[i] == history.Absent:
			h.Absent = append(h.Absent, retirementOf(s, h.nameOf(s)))
			date := h.Date(s.Newest().Time)
			g.absences = append(g.absences, fmt.Sprintf("%s is missing from the newest job, and was last measured on %s", h.nameOf(s), date))
		case roles[i] == history.OtherMachine:
			g.otherMachines = append(g.otherMachines, s)
			why = "the newest job ran on another machine"
		default:
			why = fmt.Sprintf("they have fewer than %d results", stats.FewestForChanges)
		}
		if why != "" {
			ungated[why] = append(ungated[why], h.nameOf(s))
		}
	}
	for _, experiment := range slices.Sorted(maps.Keys(outdated)) {
		g.absences = append(g.absences, fmt.Sprintf("the selected results of %s end before %s", format.JoinFew(outdated[experiment], "; "), experiment))
	}
	for why, names := range ungated {
		g.notes = append(g.notes, "not gated, because "+why+": "+format.JoinFew(names, "; "))
	}
	return g
}

// dependsOnResults reports whether a job measures a series only if its other results call for that.
func dependsOnResults(s *history.Series) bool {
	invocation := FirstRunAt(s.Newest()).Invocation
	return invocation != nil && invocation.Continues
}

func (h *History) nameOf(s *history.Series) string { return s.Workload + " [" + s.Label + "]" }

// newestRuns returns the runs of the newest point of each current series, and the runs without a
// result that no later point makes up for.
func (g *historyGate) newestRuns() map[int64]bool {
	ids := map[int64]bool{}
	for _, s := range g.current {
		for _, r := range s.Newest().Runs {
			ids[r.ID] = true
		}
		for _, l := range g.lines[s] {
			for _, r := range l.newestBaselineRows() {
				ids[r.ID] = true
			}
		}
	}
	for _, r := range g.selected {
		if r.ComparedIn == nil && !r.Skipped() && g.outstanding(r) {
			ids[r.ID] = true
		}
	}
	return ids
}

// outstanding reports whether a run without a result belongs to the newest attempt at its series.
func (g *historyGate) outstanding(r *comparison.ComparedRun) bool {
	matched := false
	for _, s := range g.current {
		last := s.Newest()
		if r.Workload != s.Workload || r.Store != s.Store || !seriesAdmits(s, r) {
			continue
		}
		matched = true
		if !r.StartedAt.Before(last.Time) || r.Experiment == last.Runs[0].Experiment {
			return true
		}
	}
	if matched || !g.regular {
		return !matched && !r.StartedAt.Before(g.settled)
	}
	// A failed run of no regular series counts only if the newest job made it.
	return slices.ContainsFunc(g.current, func(s *history.Series) bool {
		last := s.Newest()
		return r.Experiment == last.Runs[0].Experiment && !r.StartedAt.Before(last.Time)
	})
}

// seriesAdmits reports whether a run without a result may have been meant for the series. Such a run may
// not know its version.
func seriesAdmits(s *history.Series, r *comparison.ComparedRun) bool {
	last := FirstRunAt(s.Newest())
	if _, upgraded := r.InHistory().Redefines(last.InHistory(), s.Keys); upgraded {
		return true
	}
	differs := func(key string) bool { return r.Value(key) != last.Value(key) }
	return !slices.ContainsFunc(s.Keys, differs) && !slices.ContainsFunc(s.Concurrent, func(key string) bool {
		return (key == selection.LabelPrefix+selection.SetupLabel || strings.HasPrefix(key, selection.OptionPrefix)) && differs(key)
	})
}

// lineTest is a threshold on one line.
type lineTest struct {
	line      *MeasuredLine
	threshold comparison.Threshold
	dormant   bool // see historyGate.dormantTests
}

// gated reports whether the line is no baseline, and the current version of the workload has its part.
func (l *MeasuredLine) gated() bool {
	return !l.Fixed && slices.ContainsFunc(l.rows[l.Series.LastBreak():], func(rows []*comparison.Row) bool { return len(rows) > 0 })
}

// tests returns the tests of all thresholds, and the thresholds that name no line.
func (g *historyGate) tests() (tests []lineTest, idle []comparison.Threshold) {
	named := map[comparison.Threshold]bool{}
	for _, s := range g.current {
		for _, l := range g.lines[s] {
			if !l.gated() {
				continue
			}
			implied := l.Metric.Name == metric.ErrorRate && slices.ContainsFunc(l.rows[max(0, len(l.rows)-history.FewestInLevel):], anyFailed)
			for _, t := range g.criteria.Thresholds {
				if t.Metric == l.Metric.Name && t.Covers(comparison.Part(l.Part)) {
					tests = append(tests, lineTest{line: l, threshold: t})
					named[t] = true
					implied = implied && math.Signbit(t.Share)
				}
			}
			if implied {
				tests = append(tests, lineTest{line: l, threshold: difference.DefaultErrorRate})
			}
		}
	}
	return tests, moreslices.Filter(g.criteria.Thresholds, func(t comparison.Threshold) bool { return !named[t] })
}

// countShared counts the tests that share the gate's error rate. New failures do not: see
// [difference.ThresholdTest.Shares].
func countShared(tests []lineTest) (n int) {
	for _, t := range tests {
		rows := t.line.rows[t.line.Series.LastBreak():]
		if !t.threshold.Implied || slices.ContainsFunc(rows[:min(len(rows), history.FewestInLevel)], anyFailed) {
			n++
		}
	}
	return n
}

func anyFailed(rows []*comparison.Row) bool { return difference.CountFailures(rows).Failed > 0 }

// verdict judges the history. `newest` compares the runs of [historyGate.newestRuns].
func (g *historyGate) verdict(newest *comparison.Comparison, corrupt []comparison.CorruptRun) *verdict.Verdict {
	h := g.History
	h.Attempts = g.attempts(newest, corrupt)
	v := &verdict.Verdict{Obstacles: h.Attempts.Obstacles()}
	tests, idle := g.tests()
	level := judge.Level(countShared(tests))
	tally, unjudged := h.Attempts.Tally(), map[string][]string{}
	tally.FailOnInconclusive = g.criteria.FailOnInconclusive
	tally.Selected = g.selectedOfNewest()
	tally.Results = g.skippedResults()
	var reasons []string
	for _, t := range slices.Concat(tests, g.dormantTests()) {
		evidence, standing := g.evidence(t, level)
		d := judge.Judge(evidence)
		tally.Results = append(tally.Results, d)
		if len(standing.points) > 0 && (d.Status == judge.Regressed || standing.acceptable) {
			h.propose(t.line, standing.ToAccept, standing.points[len(standing.points)-1])
		}
		switch d.Status {
		case judge.NotJudged:
			reason := t.threshold.String() + ": " + d.Reason
			if unjudged[reason] == nil {
				reasons = append(reasons, reason)
			}
			unjudged[reason] = append(unjudged[reason], g.resultOf(t.line))
		case judge.Regressed:
			v.Regressions = append(v.Regressions, g.describe(t, standing))
		case judge.Inconclusive:
			if standing.Significant {
				v.Suspects = append(v.Suspects, g.describe(t, standing))
			}
			if t.threshold.Limit().FarExceededBy(t.change(standing.Standing)) {
				v.FarBeyond = append(v.FarBeyond, g.describe(t, standing))
			}
		}
	}
	for _, reason := range reasons {
		v.Obstacles = append(v.Obstacles, fmt.Sprintf("not judged: %s: %s", reason, format.JoinFew(unjudged[reason], "; ")))
	}
	for _, absence := range g.absences {
		d := judge.Judge(judge.Evidence{Missing: absence})
		d.Remedy = "measure the missing series again, or retire them"
		tally.Results = append(tally.Results, d)
		v.Obstacles = append(v.Obstacles, "not judged: "+d.Reason)
	}
	for _, t := range idle {
		d := judge.Judge(judge.Evidence{Missing: "no current series has this result"})
		tally.Results = append(tally.Results, d)
		v.Obstacles = append(v.Obstacles, fmt.Sprintf("not judged: %s: %s", t, d.Reason))
	}
	v.Conclude(tally, finding.Verdict{OverTime: true, Suspects: len(v.Suspects)})
	v.Summary = "No result could be judged."
	regressed := tally.Count(judge.Regressed)
	passed := tally.Count(judge.Passed)
	inconclusive := tally.Count(judge.Inconclusive)
	if judged := regressed + passed + inconclusive; judged > 0 {
		v.Summary = fmt.Sprintf("Of %s, %d regressed, %d stayed within the threshold and %d had an interval that includes it.",
			format.Count(judged, "gated result"), regressed, passed, inconclusive)
	}
	v.Notes = append(v.Notes, h.upgradeNotes(g.current)...)
	for _, d := range tally.Results {
		v.NoteRemedies(d.Remedy)
	}
	v.Notes = append(v.Notes, slices.Compact(slices.Sorted(slices.Values(g.notes)))...)
	h.Unaccepted = slices.Compact(slices.Sorted(slices.Values(h.Unaccepted)))
	return v
}

// attempts counts the newest runs without a result. Unlike in a comparison, an unfinished run
// counts, because the gate would otherwise judge the night before.
func (g *historyGate) attempts(newest *comparison.Comparison, corrupt []comparison.CorruptRun) verdict.Attempts {
	type slot struct {
		experiment int64
		position   int
	}
	a := verdict.CountAttempts(newest, 0)
	ended := map[slot]bool{}
	oldest := int64(math.MaxInt64)
	for _, r := range newest.SelectedRuns {
		g.newest[r.ID], oldest = r, min(oldest, r.ID)
		if r.State == record.Complete || r.State == record.Failed {
			ended[slot{r.Experiment, r.Position}] = true
		}
	}
	for _, r := range newest.SelectedRuns {
		if at := (slot{r.Experiment, r.Position}); !ended[at] && !r.Cancelled {
			ended[at] = true
			a.Missing++
		}
	}
	for _, r := range corrupt {
		if r.ID >= oldest-1 {
			a.Missing++
		}
	}
	return a
}

func (h *History) resultOf(l *MeasuredLine) string {
	return h.Subject(l.Line) + format.If(len(h.Series) > 1, " in ["+l.Series.Label+"]")
}

// describe compares a gated result with its reference level.
func (g *historyGate) describe(t lineTest, s lineStanding) string {
	if s.description == "" {
		s.description = g.DescribeStanding(t.line.Line, s.Standing, s.points)
	}
	return fmt.Sprintf("%s %s (%s)", g.resultOf(t.line), s.description, t.threshold)
}
