package bisect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// The search only locates a change. The gate of `compare --fail-on` decides whether the runs allow a
// favourable answer. This file supplies the gate with runs and thresholds.

// gateAnswer is the gate's answer for two revisions.
type gateAnswer struct {
	status      verdict.Status
	causes      []string // why the gate rejects the runs; the regressions come first
	regressions []gate.Check
	moreRounds  int // the number of further rounds that the gate needs to test every result
}

// rejects reports whether the verdict forbids the answers "improvement" and "no difference".
func (a gateAnswer) rejects() bool {
	return a.status != "" && a.status != verdict.Pass && a.status != verdict.Inconclusive
}

func (a gateAnswer) firstCause() string {
	if cause := cmp.Or(a.causes...); cause != "" {
		return cause
	}
	return string(a.status)
}

// errOtherResult ends the search for a result, because the gate has found a regression in another.
var errOtherResult = errors.New("another result has regressed")

func (s *search) ends() [2]int { return [2]int{0, s.last} }

// addEvidence keeps the runs of a step's first two sides for the gate.
func (s *search) addEvidence(m *measurement, sides []int) {
	pair := [2]int(sides)
	s.evidence[pair] = withRuns(s.evidence[pair], m)
}

// withRuns adds the runs of a step's first two sides to a sorted set. It omits a round that a third
// side did not complete, because a paired round fails as a whole.
func withRuns(runs []int64, m *measurement) []int64 {
	runs = slices.Clone(runs)
	for _, round := range m.rounds {
		if len(round) > 2 && round[2].State != record.Complete {
			continue
		}
		for _, run := range round[:2] {
			if run.State == record.Complete || run.State == record.Failed {
				runs = append(runs, run.ID)
			}
		}
	}
	slices.Sort(runs)
	return slices.Compact(runs)
}

// criteria returns thresholds that reject a result if it is worse by more than culprit.Margin.
func (s *search) criteria() (criteria difference.Criteria, err error) {
	var texts []string
	for _, r := range s.scope {
		name, sign := s.request.Metric, ">+"
		if len(strings.Fields(name)) < 2 { // the requested metric names no operation
			name = scopeOf(r.Part) + " " + r.Metric.Name
		}
		if r.Metric.Better == metric.Higher {
			sign = "<-"
		}
		texts = append(texts, fmt.Sprintf("%s%s%g%%", name, sign, 100*culprit.Margin))
	}
	slices.Sort(texts)
	for _, text := range slices.Compact(texts) {
		threshold, err := difference.ParseThreshold(text)
		if err != nil {
			return criteria, err
		}
		criteria.Thresholds = append(criteria.Thresholds, threshold)
	}
	return criteria, nil
}

// scopeOf returns the word that limits a threshold to a part, or "" if there is none.
func scopeOf(part comparison.Part) string {
	for _, scope := range []string{part.Label(), part.Phase} {
		if len(strings.Fields(scope)) == 1 && !strings.HasSuffix(scope, "/") {
			return scope
		}
	}
	return ""
}

// judge asks the gate about the runs of two revisions. It ignores the end of the budget.
func (s *search) judge(ctx context.Context, baseline int, runs []int64) (gateAnswer, error) {
	unmeasured := gateAnswer{status: verdict.NotJudged, causes: []string{"no round of the ends is complete"}}
	criteria, err := s.criteria()
	if err != nil || len(runs) == 0 || len(criteria.Thresholds) == 0 {
		return unmeasured, err
	}
	c, err := s.measurer.compare(context.WithoutCancel(ctx), runs, criteria.Needs(results.SetupKey))
	if err != nil {
		return gateAnswer{}, err
	}
	all, err := criteria.Split(c, []string{results.SetupKey}, s.revisions[baseline].Short)
	if errors.Is(err, difference.ErrSides) {
		return unmeasured, nil
	} else if err != nil {
		return gateAnswer{}, err
	}
	g := gate.Of(criteria, all)
	if len(g.Unaccepted) > 0 { // all revisions have the same setup, so this is part of their change
		s.note("the revisions differ in %s, or that is not known", strings.Join(g.Unaccepted, " and "))
		criteria.Accept = g.Unaccepted
		g = gate.Of(criteria, all)
	}
	attempts := verdict.CountAttempts(c, 0)
	judged := verdict.Judgement{Comparison: c, Gate: g, Attempts: attempts}.Verdict()
	a := gateAnswer{status: judged.Status, regressions: g.With(gate.Regressed)}
	for _, r := range a.regressions {
		a.causes = append(a.causes, r.String())
	}
	a.causes = slices.Concat(a.causes, attempts.Obstacles(), g.Unjudged)
	for _, d := range all {
		for _, cell := range d.Compared() {
			if cell.Verdict == difference.TooFew && cell.Table.Name == s.scope[0].Metric.Name {
				a.moreRounds = max(a.moreRounds, cell.Difference.Needed-min(cell.Difference.A, cell.Difference.B))
			}
		}
	}
	return a, nil
}

// foundRegression reports whether the search has shown that the bad end is worse.
func (s *search) foundRegression() bool {
	return s.followed != nil && s.followed.differs() && s.followed.regressed()
}

// checkOtherResults returns errOtherResult if the gate finds a regression in some runs of the ends
// and the search has found none. Those runs are then the evidence.
func (s *search) checkOtherResults(ctx context.Context, runs []int64) error {
	if s.redirected != nil || s.foundRegression() {
		return nil
	}
	a, err := s.judge(ctx, 0, runs)
	if err != nil || len(a.regressions) == 0 {
		return err
	}
	s.evidence[s.ends()] = runs
	return errOtherResult
}

// applyGate sets the verdict. If the gate finds a regression that the search has not, such as new
// failures, the search follows that result.
func (s *search) applyGate(ctx context.Context) error {
	if err := s.updateVerdict(ctx); err != nil || s.foundRegression() {
		return err
	}
	if s.verdict.status == verdict.NotJudged && s.verdict.moreRounds > 0 {
		if err := s.repeatEnds(ctx, s.verdict.moreRounds); err != nil {
			return err
		}
	}
	if len(s.verdict.regressions) > 0 {
		if err := s.redirect(ctx, s.verdict.regressions[0]); err != nil {
			return err
		}
	}
	if s.verdict.rejects() || s.followed == nil || s.foundRegression() {
		return nil
	}
	return s.judgeImprovement(ctx, s.followed.Result())
}

func (s *search) updateVerdict(ctx context.Context) (err error) {
	s.verdict, err = s.judge(ctx, 0, s.evidence[s.ends()])
	return err
}

// repeatEnds measures further rounds for the gate.
func (s *search) repeatEnds(ctx context.Context, rounds int) error {
	next := culprit.Step{Kind: culprit.Ends, Revision: s.last, Against: []int{0}, Rounds: rounds}
	for next.Rounds > 0 {
		m, err := s.obtain(ctx, next)
		if err != nil {
			return unlessStopped(ctx, err)
		}
		s.addEvidence(m, positions(next))
		if err := s.updateVerdict(ctx); err != nil || !m.replayed { // an archived step may be incomplete
			return err
		}
		next.Rounds = s.verdict.moreRounds
	}
	return nil
}

// redirect bisects a result that the gate has rejected, in new runs.
func (s *search) redirect(ctx context.Context, r gate.Check) error {
	t, err := s.trackOf(ctx, r)
	if err != nil {
		return err
	}
	s.progress("ends: %s; following that result", r)
	requested := s.followed
	s.redirected = t
	differs, err := s.try(ctx, t)
	if err := errors.Join(unlessStopped(ctx, err), s.updateVerdict(ctx)); err != nil {
		return err
	}
	if differs && t.regressed() {
		return nil
	}
	if slices.ContainsFunc(s.verdict.regressions, t.follows) {
		s.followed = t
		return nil
	}
	// The new runs have refuted the regression.
	s.followed = requested
	if requested == nil {
		return nil
	}
	err = s.follow(ctx, requested)
	return errors.Join(unlessStopped(ctx, err), s.updateVerdict(ctx))
}

// follows reports whether a result of the gate is that of the track.
func (t *track) follows(r gate.Check) bool {
	return r.Table.Name == t.metric.Name && r.Row.Phase == t.part.Phase && r.Row.Group == t.part.Group && r.Row.Op == t.part.Op
}

// trackOf returns a new search for a result of the gate.
func (s *search) trackOf(ctx context.Context, r gate.Check) (*track, error) {
	all, err := s.readResults(ctx, r.Table.Name, s.evidence[s.ends()])
	if err != nil {
		return nil, err
	}
	for _, values := range all {
		if t := s.newTrack(values.Metric, values.Part, values.Name); t.follows(r) {
			return t, nil
		}
	}
	return nil, fmt.Errorf("%w: %s", results.ErrRegression, r)
}

// readResults reads the results of any metric from some runs.
func (s *search) readResults(ctx context.Context, name string, runs []int64) ([]difference.RunValues, error) {
	scoped, err := difference.ParseScopedMetric(name)
	if err != nil || len(runs) == 0 {
		return nil, err
	}
	c, err := s.measurer.compare(context.WithoutCancel(ctx), runs, scoped.Needs())
	if err != nil || len(c.Workloads) == 0 {
		return nil, err
	}
	return scoped.ByRun(c.Workloads[0], results.SetupKey), nil
}

// judgeImprovement asks the gate about the runs that confirmed an improvement. The revision may owe
// its speed to failures that a later revision has fixed.
func (s *search) judgeImprovement(ctx context.Context, found culprit.Standing) error {
	if found.Effect == nil {
		return nil
	}
	a, err := s.judge(ctx, found.Good, s.evidence[[2]int{found.Good, found.Bad}])
	if !a.rejects() {
		return err
	}
	s.verdict = gateAnswer{status: a.status}
	if a.status == verdict.Regression { // the regression is not that of the bad end
		s.verdict.status = verdict.NotJudged
	}
	for _, cause := range a.causes {
		s.verdict.causes = append(s.verdict.causes, fmt.Sprintf("from %s to %s, %s", s.revisions[found.Good].Short, s.revisions[found.Bad].Short, cause))
	}
	return nil
}
