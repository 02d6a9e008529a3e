package culprit

import (
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
)

const (
	probeRounds    = 2 // the smallest step
	maxProbeRounds = 32
	probeOdds      = 100  // the likelihood ratio that decides between the ends
	probeLevel     = 0.01 // the significance level for a difference from both ends

	// A revision is like an end if it is within this share of the change from it. Once the change
	// is known to be spread, the smaller share applies, so that the range holds most of it.
	likeShare, likeShareIfSpread = 0.25, 0.1
)

// analysis holds the estimates that all decisions about a search share.
type analysis struct {
	*Search
	logs      bool     // all values are positive, so differences are those of logarithms
	increased bool     // the bad end has the larger value
	change    estimate // bad minus good, from all rounds that have both
	noise     estimate // the pooled variance of a revision's offset from the middle of the ends
	spread    bool     // several revisions are known to contribute
	states    map[int]State
}

func (s *Search) analyse() *analysis {
	a := &analysis{Search: s, logs: true, spread: s.partial}
	probed := slices.Sorted(maps.Keys(s.probes))
	both := s.roundsOfEnds()
	for _, round := range slices.Concat(both, slices.Concat(slices.Collect(maps.Values(s.confirms))...)) {
		a.logs = a.logs && slices.Min(round) > 0
	}
	a.change = estimateOf(a.differences(both))
	if d := a.compareEnds().difference; d != nil {
		a.increased = d.Effect > 0
	}

	// With equal noise in all runs, an offset has 3/4 of the variance of the ends' difference.
	squares := 0.75 * a.change.variance * a.change.df
	a.noise.df = a.change.df
	for _, i := range probed {
		e := a.offset(i)
		squares += e.variance * e.df
		a.noise.df += e.df
	}
	a.noise.variance = squares / max(a.noise.df, 1)

	a.classify(probed)
	if !a.spread && slices.Contains(slices.Collect(maps.Values(a.states)), Between) {
		a.spread = true
		a.classify(probed)
	}
	return a
}

// roundsOfEnds returns all rounds that begin with the good and the bad end.
func (s *Search) roundsOfEnds() [][]float64 {
	rounds := slices.Clone(s.ends)
	for _, i := range slices.Sorted(maps.Keys(s.probes)) {
		rounds = append(rounds, s.probes[i]...)
	}
	return rounds
}

func (a *analysis) scaled(v float64) float64 {
	if a.logs {
		return math.Log(v)
	}
	return v
}

// each applies a function to the scaled values of each round. In a probe, they are those of the good end, the bad end and the revision.
func (a *analysis) each(rounds [][]float64, of func(v [3]float64) float64) []float64 {
	values := make([]float64, len(rounds))
	for i, round := range rounds {
		var v [3]float64
		for j, value := range round {
			v[j] = a.scaled(value)
		}
		values[i] = of(v)
	}
	return values
}

func (a *analysis) differences(rounds [][]float64) []float64 {
	return a.each(rounds, func(v [3]float64) float64 { return v[1] - v[0] })
}

// offset estimates a revision's distance from the middle of the ends in the same rounds.
func (a *analysis) offset(revision int) estimate {
	return estimateOf(a.each(a.probes[revision], func(v [3]float64) float64 { return v[2] - (v[0]+v[1])/2 }))
}

// pooledOffset is offset with the noise of all rounds, unless the revision's own is greater.
func (a *analysis) pooledOffset(revision int) estimate {
	e := a.offset(revision)
	e.variance, e.df = max(e.variance, a.noise.variance), a.noise.df
	return e
}

func (a *analysis) classify(probed []int) {
	a.states = map[int]State{0: LikeGood, a.last: LikeBad}
	afterBad := false
	for _, i := range probed {
		if _, isEnd := a.states[i]; isEnd {
			continue
		}
		state := a.stateOfProbe(i)
		if afterBad && state != LikeBad && !a.undoesChange(i) {
			state = Unknown
		}
		a.states[i] = state
		afterBad = afterBad || state == LikeBad
	}
}

// stateOfProbe applies a sequential probability ratio test (Wald 1945) between the levels of the
// two ends, with Student's likelihood because the noise is estimated.
func (a *analysis) stateOfProbe(revision int) State {
	if len(a.probes[revision]) < max(probeRounds, a.owed[revision]) || a.change.mean == 0 || a.change.mean > 0 != a.increased {
		return Unknown
	}
	position, standardError := a.position(revision)
	df := a.noise.df
	state := LikeGood
	near := position
	far := 1 - position
	if position > 0.5 {
		state, near, far = LikeBad, far, near
	}
	farFromBoth := near > likeShare || a.spread && near > likeShareIfSpread
	if farFromBoth && near > standardError*stats.PooledCritical(df, probeLevel) {
		return Between
	}
	if a.spread { // the alternative to an end is then a level between the ends
		far = 0.4 - near
	}
	// A revision beyond an end is at least as much evidence as one exactly at it.
	near = max(near, 0)
	deviance := func(distance float64) float64 {
		t := distance / standardError
		return (df + 1) / 2 * math.Log1p(t*t/df)
	}
	if near <= likeShare && deviance(far)-deviance(near) >= math.Log(probeOdds) {
		return state
	}
	return Unknown
}

func (a *analysis) state(revision int) State {
	i := a.original[revision]
	state, measured := a.states[i]
	_, skipped := a.skipped[i]
	switch {
	case skipped && (i != 0 && i != a.last || len(a.ends) == 0):
		return Skipped
	case !measured:
		return Unknown
	}
	return state
}

// level returns a revision's number of rounds, and its level in the unit of the metric.
func (a *analysis) level(revision int) Revision {
	if revision != 0 && revision != a.last && len(a.probes[revision]) == 0 {
		return Revision{}
	}
	rounds, e := a.roundsOfEnds(), a.change
	column := 2 // of the revision's values in a round
	middle := estimateOf(a.each(rounds, func(v [3]float64) float64 { return (v[0] + v[1]) / 2 })).mean
	switch revision {
	case 0:
		column = 0
		e.mean = -e.mean / 2
		e.variance /= 4
	case a.last:
		column = 1
		e.mean /= 2
		e.variance /= 4
	default:
		rounds, e = a.probes[revision], a.pooledOffset(revision)
	}
	if len(rounds) == 0 {
		return Revision{}
	}
	if !a.logs {
		// Drift is a factor, so it does not move a value of zero. A correction would add the other
		// end's noise, and could make the level negative.
		middle, e = 0, estimateOf(a.each(rounds, func(v [3]float64) float64 { return v[column] }))
	}
	half := math.Inf(1)
	if e.df > 0 {
		half = e.standardError() * stats.PooledCritical(e.df, 1-stats.Confidence)
	}
	r := Revision{Rounds: len(rounds), Level: middle + e.mean, Low: middle + e.mean - half, High: middle + e.mean + half}
	if a.logs {
		r.Level, r.Low, r.High = math.Exp(r.Level), math.Exp(r.Low), math.Exp(r.High)
	}
	return r
}
