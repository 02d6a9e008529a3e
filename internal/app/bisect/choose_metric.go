package bisect

import (
	"cmp"
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// track is the search for one result, such as the p99 of sets.
type track struct {
	*culprit.Search
	metric comparison.RunMetric
	part   comparison.Part
	name   string

	invalid       string             // a warning that invalidates some of the values
	confirmations map[[2]int][]int64 // the experiments, by the positions that they compare
	chosen        bool               // the result was chosen from several, by earlier runs that this search does not count
	missing       bool               // some runs of the ends lack the result
}

func (s *search) newTrack(metric comparison.RunMetric, part comparison.Part, name string) *track {
	return &track{Search: culprit.New(len(s.revisions)), metric: metric, part: part, name: name, confirmations: map[[2]int][]int64{}}
}

// regressed reports whether the bad end is the worse one. If a metric has no better direction, any
// change counts, because the user has called that end bad.
func (t *track) regressed() bool {
	ends := t.Result().Ends
	if ends == nil {
		return false
	}
	rose := ends.Effect > 0
	higherIsBetter := t.metric.Better == "higher"
	return t.metric.Better == "" || rose != higherIsBetter
}

// differs reports whether the search has shown that the ends differ.
func (t *track) differs() bool {
	outcome := t.Result().Outcome
	return outcome == culprit.Range || outcome == culprit.Culprit
}

// followResults bisects the only result in the metric's scope, or the clearest of several.
//
// The runs that choose among several results are biased towards a difference, so the search for
// the chosen result begins again with new runs. If those show no difference, the next result gets
// its turn. The ends are thus called alike only if they are alike in every result.
func (s *search) followResults(ctx context.Context) error {
	for len(s.tracks) == 0 {
		if err := s.compareEnds(ctx, nil); err != nil {
			return err
		}
	}
	for {
		if judged := s.judged(); len(judged) == 1 && !judged[0].chosen { // there is nothing to choose
			_, err := s.try(ctx, judged[0])
			return err
		}
		if i := s.clearest(); i >= 0 {
			pilot := s.tracks[i]
			t := s.newTrack(pilot.metric, pilot.part, pilot.name)
			t.chosen = true
			s.tracks[i] = t
			s.progress("following %s, the clearest of %d results%s; comparing the ends again with new runs",
				t.name, len(s.judged()), changed("it", pilot.Result().Ends))
			if differs, err := s.try(ctx, t); differs || err != nil {
				return err
			}
			continue
		}
		open := moreslices.Filter(s.tracks, func(t *track) bool {
			_, more := t.Next()
			return !t.chosen && more
		})
		if len(open) == 0 {
			return nil
		}
		if err := s.compareEnds(ctx, open); err != nil {
			return err
		}
	}
}

// try follows a result to the end of its search, and reports whether its ends differ.
func (s *search) try(ctx context.Context, t *track) (differs bool, err error) {
	s.followed = t
	err = s.follow(ctx, t)
	differs = t.differs()
	if !differs && err == nil {
		s.followed = nil
	}
	return differs, err
}

// giveUp ends the search for a result that some runs of the ends lack.
func (s *search) giveUp(t *track, cause string) {
	t.Skip(s.last, culprit.NotMeasured)
	t.missing = true
	s.note("%s is not judged: %s", t.name, cause)
}

// judged returns the results that the runs of the ends have.
func (s *search) judged() []*track {
	return moreslices.Filter(s.tracks, func(t *track) bool { return !t.missing })
}

// clearest returns the result whose ends differ most clearly, among those not chosen before, or -1.
// It prefers a regression, which an improvement must not hide.
func (s *search) clearest() int {
	best := -1
	for i, t := range s.tracks {
		r := t.Result()
		// This only screens the results, so it needs no correction for the repeated looks.
		significant := r.Ends != nil && r.Ends.P < comparison.Significance/float64(len(s.tracks))
		promising := r.Outcome == culprit.Range || r.Reason == culprit.Unfinished && significant
		switch {
		case t.chosen || !promising:
		case best < 0, t.regressed() && !s.tracks[best].regressed():
			best = i
		case t.regressed() == s.tracks[best].regressed() && r.Ends.P < s.tracks[best].Result().Ends.P:
			best = i
		}
	}
	return best
}

// compareEnds performs one step for the ends of several results. The first step has none, and finds
// out which results there are.
func (s *search) compareEnds(ctx context.Context, open []*track) error {
	first := len(s.tracks) == 0
	next, _ := culprit.New(len(s.revisions)).Next()
	if !first {
		next, _ = open[0].Next()
	}
	m, err := s.obtain(ctx, next)
	if err != nil {
		return err
	}
	if first {
		s.scope = m.results
		for _, r := range m.results {
			open = append(open, s.newTrack(r.Metric, r.Part, r.Name))
		}
	}
	all := make([]values, len(open))
	for i, t := range open {
		all[i] = m.valuesOf(t.part, t.name, 2)
	}
	usable := func(v values) bool { return len(v.rounds) > 0 && v.lacking() < 0 }
	othersRemain := len(s.judged()) > len(open) && !slices.ContainsFunc(all, func(v values) bool { return v.lacking() < 0 })
	if !slices.ContainsFunc(all, usable) && !othersRemain {
		v := append(all, m.valuesOf(comparison.Part{}, cmp.Or(s.request.Metric, "primary metric"), 2))[0]
		return s.unusable(ctx, m, v, positions(next), v.worst())
	}
	if first {
		s.tracks = open
	}
	s.addEvidence(m, positions(next))
	for i, t := range open {
		if usable(all[i]) {
			s.record(t, next, m, all[i])
		} else if worst := all[i].worst(); worst >= 0 {
			s.giveUp(t, all[i].sides[worst].cause)
		}
	}
	if judged := s.judged(); len(judged) == 1 {
		s.report(judged[0], next, m)
	} else {
		s.progress("ends: choosing among %d results (%s)", len(judged), m)
	}
	return nil
}
