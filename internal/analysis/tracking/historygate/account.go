package historygate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// selectedOfNewest returns the results of the newest selected experiment. The thread counts that a suite
// added to that experiment belong to it.
func (g *historyGate) selectedOfNewest() (all []judge.Selected) {
	runs := gate.NewestJob(g.selected)
	decided := g.newestRuns()
	someJudged := false
	for _, s := range slices.Concat(g.current, g.reported) {
		isBaseline := slices.ContainsFunc(s.Lines, func(l *history.Line) bool { return l.Fixed })
		for _, p := range s.Points {
			for _, r := range RunsAt(p) {
				decided[r.ID] = true
				someJudged = someJudged || runs[r] && !isBaseline
			}
		}
	}
	names := map[*comparison.ComparedRun]string{}
	for _, s := range g.Series {
		for _, r := range RunsAt(s.Newest()) {
			names[r] = g.nameOf(s)
		}
	}
	for r := range runs {
		s := judge.Selected{
			Name:    fmt.Sprintf("%s in experiment %d", cmp.Or(names[r], r.Workload+" ["+storename.Of(g.selected).Name(r.Store)+"]"), r.Experiment),
			Judged:  decided[r.ID] && (someJudged || r.ComparedIn == nil),
			Excused: someJudged,
			Reason:  fmt.Sprintf("a new series needs %d results", stats.FewestForChanges),
		}
		switch {
		case r.ComparedIn == nil:
			s.Reason = "a run has no result"
		case decided[r.ID]:
			s.Reason = "only the baseline was measured"
		}
		if !someJudged {
			s.Remedy = fmt.Sprintf("run the job as before, or wait for more results; "+
				"if experiment %d is not a part of the job, add `NOT experiment:%[1]d` to the selection", r.Experiment)
		}
		all = append(all, s)
	}
	slices.SortFunc(all, func(a, b judge.Selected) int {
		return cmp.Or(cmp.Compare(a.Reason, b.Reason), cmp.Compare(a.Remedy, b.Remedy))
	})
	return all
}
