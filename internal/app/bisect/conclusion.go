package bisect

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// result concludes a search.
func (s *search) result(interrupted bool) *Result {
	t, found := s.conclusion()
	overruled := s.verdict.rejects() && !s.foundRegression()
	if overruled {
		found = s.overrule(t, found)
	}
	r := &Result{
		Outcome: string(found.Outcome), Reason: string(found.Reason), Ends: found.Ends,
		Metric: t.metric.Name, Unit: t.metric.Unit, Phase: t.part.Phase, Group: t.part.Group, Op: t.part.Op,
		Experiments: slices.Sorted(slices.Values(s.experiments)),
		metric:      t.metric, name: t.name, good: found.Good, bad: found.Bad, strict: s.request.FailOnInconclusive,
		unexplained: found.Unexplained,
	}
	if overruled {
		r.rejection = s.verdict
	}
	switch {
	case found.Reason == culprit.Unfinished && interrupted:
		r.Reason = reasonInterrupted
	case found.Reason == culprit.Unfinished:
		r.Reason = reasonBudget
	}
	for i, known := range found.Revisions {
		r.Revisions = append(r.Revisions, s.revisionAt(i, known, t.metric.Unit))
	}
	if found.Outcome == culprit.Culprit || found.Outcome == culprit.Range {
		r.Direction = improvement
		if t.regressed() || overruled {
			r.Direction = regression
		}
		if found.Reason != culprit.Unfinished { // an unfinished confirmation has no final effect
			r.Effect = found.Effect
		}
		if found.Outcome == culprit.Culprit {
			r.Culprit = &r.Revisions[found.Bad]
		} else {
			r.Suspects = r.Revisions[found.Good+1 : found.Bad+1]
		}
	}
	s.noteScope(t, r)
	s.noteVerdict(t, r)
	if t.invalid != "" && !overruled {
		s.note("a warning invalidates some runs, so they can show a difference but not its absence: %s", t.invalid)
	}
	r.Headline = r.headline(found.Identical)
	r.Notes = s.notes
	return r
}

// overrule replaces the answer of a search that has found no regression in runs that the gate rejects.
func (s *search) overrule(t *track, found culprit.Standing) culprit.Standing {
	if found.Outcome == culprit.Culprit {
		s.note("%s changed in %s, but these runs cannot show an improvement", t.name, s.revisions[found.Bad].Short)
	}
	r := culprit.Standing{Outcome: culprit.EndsUndecided, Reason: culprit.Invalid, Bad: s.last, Ends: found.Ends, Revisions: found.Revisions}
	if i := slices.IndexFunc(s.verdict.regressions, t.follows); i >= 0 {
		r.Outcome = culprit.Range
		r.Reason = culprit.TooNoisy
		r.Ends = s.verdict.regressions[i].Difference
	}
	if found.Reason == culprit.Unfinished || t.missing {
		r.Reason = found.Reason
	}
	return r
}

// noteVerdict adds the gate's objections that the headline omits, and the remedy for an open answer.
func (s *search) noteVerdict(t *track, r *Result) {
	for i, cause := range s.verdict.causes {
		followed := i < len(s.verdict.regressions) && t.follows(s.verdict.regressions[i])
		switch {
		case followed, i == 0 && r.unjudged():
		case i < len(s.verdict.regressions):
			s.note("also regressed between the ends: %s", cause)
		case r.unjudged(), s.verdict.status != verdict.NotJudged:
			s.note("not judged: %s", cause)
		}
	}
	if remedy := remedies[r.Reason]; remedy != "" {
		s.note("%s", remedy)
	}
}

// conclusion returns the result that the bisection followed. If there is none, it returns the one
// whose ends are furthest from being shown alike.
func (s *search) conclusion() (*track, culprit.Standing) {
	t := s.followed
	switch {
	case t != nil:
	case len(s.tracks) == 0:
		t = s.newTrack(comparison.RunMetric{}, comparison.Part{}, cmp.Or(s.request.Metric, "the primary metric"))
		if s.endsIdentical() {
			t.Identical(s.last, 0)
		}
	default:
		// doubt ranks an unfinished track highest, and a track that shows no difference lowest.
		doubt := func(t *track) (rank int, effect float64) {
			r := t.Result()
			if r.Ends != nil {
				effect = math.Abs(r.Ends.Effect)
			}
			switch {
			case r.Reason == culprit.Unfinished:
				return 2, effect
			case r.Outcome != culprit.NoDifference:
				return 1, effect
			}
			return 0, effect
		}
		t = slices.MaxFunc(s.tracks, func(a, b *track) int {
			rankA, effectA := doubt(a)
			rankB, effectB := doubt(b)
			return cmp.Or(rankA-rankB, cmp.Compare(effectA, effectB))
		})
	}
	return t, t.Result()
}

// noteScope says how several results were handled.
func (s *search) noteScope(t *track, r *Result) {
	var others []string
	for _, other := range s.judged() {
		if other != t {
			others = append(others, other.name)
		}
	}
	switch list := strings.Join(others, ", "); {
	case s.followsGate():
		s.note("followed %s because the bad end has regressed in it", t.name)
	case len(others) == 0:
	case t.chosen && s.followed != nil:
		s.note("followed %s because it differed most clearly in the first runs, which count for nothing else; not followed: %s", t.name, list)
	case r.Outcome == string(culprit.NoDifference):
		s.note("there is no difference in these results either: %s", list)
	default:
		s.note("other results, in which no difference was confirmed: %s", list)
	}
}

func (s *search) revisionAt(i int, known culprit.Revision, unit metric.Unit) Revision {
	r := revisionOf(s.revisions[i])
	r.State = string(known.State)
	if known.State == culprit.Skipped {
		r.Skipped = string(known.Skipped)
		r.Cause = cmp.Or(s.skipped[i], s.skipped[known.SameAs])
	}
	if known.SameAs != i {
		r.SameAs = s.revisions[known.SameAs].Short
	}
	if known.Rounds > 0 {
		r.Level = &stats.Estimate{N: known.Rounds, Value: clamp(known.Level, unit), Low: known.Low, High: known.High}
		if r.Level.Known() && known.Level >= 0 {
			r.Level.Low, r.Level.High = clamp(max(known.Low, 0), unit), clamp(known.High, unit)
		}
	}
	return r
}

// clamp limits an estimate of a fraction to its possible values.
func clamp(value float64, unit metric.Unit) float64 {
	if unit == metric.Fraction {
		return min(max(value, 0), 1)
	}
	return value
}
