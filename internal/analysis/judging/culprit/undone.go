package culprit

import (
	"math"

	"github.com/benchctl/benchctl/internal/model/stats"
)

// A history need not be monotonic: a later revision may undo a change. This file finds the change
// that lasts until the bad end.

const (
	// In a history of up to this many revisions, all revisions after a suspect are measured.
	shortHistory = 12
	// In a longer one, no unmeasured stretch after the suspect exceeds this fraction of the history.
	longestUnchecked = 1.0 / 8
	// It takes this many rounds to believe that a change was undone, which is rarer than noise.
	revertRounds = 6
)

// position places a measured revision on a scale from 0, the good end, to 1, the bad end.
func (a *analysis) position(revision int) (position, standardError float64) {
	switch i := a.original[revision]; i {
	case 0:
		return 0, 0
	case a.last:
		return 1, 0
	default:
		e := a.pooledOffset(i)
		return 0.5 + e.mean/a.change.mean, max(e.standardError()/math.Abs(a.change.mean), 1e-6)
	}
}

// overshoots reports whether a revision lies clearly beyond the end that it is like.
func (a *analysis) overshoots(revision int) bool {
	if state := a.state(revision); state != LikeGood && state != LikeBad {
		return false
	}
	position, standardError := a.position(revision)
	excess := max(-position, position-1)
	return excess > likeShare && excess > likeShare+standardError*stats.PooledCritical(a.noise.df, probeLevel)
}

// undoesChange reports whether a measured revision clearly lacks a large part of the change.
func (a *analysis) undoesChange(revision int) bool {
	position, standardError := a.position(revision)
	return len(a.probes[revision]) >= revertRounds && position+standardError*stats.PooledCritical(a.noise.df, probeLevel) < 1-likeShare
}

// bounds returns the last revision like the good end, and the revision from which on all are like
// the bad end. A revision far beyond the good end does not clear an earlier change, because it may
// only hide that change.
func (a *analysis) bounds() pair {
	var p pair
	changed := false // since p.good
	for i := 1; i < a.last; i++ {
		switch state := a.state(i); {
		case state == LikeGood && (!changed || !a.overshoots(i)):
			p, changed = pair{good: i}, false
		case state == LikeGood, state == Between:
			p.bad, changed = 0, true
		case state == LikeBad && p.bad == 0:
			p.bad, changed = i, true
		}
	}
	if p.bad == 0 {
		p.bad = a.last
	}
	return p
}

// untried reports whether a revision has been neither measured nor skipped.
func (a *analysis) untried(revision int) bool {
	return a.state(revision) == Unknown && len(a.probes[a.original[revision]]) == 0
}

// nextCheck chooses a revision outside a range that could show that the range's change does not last.
func (a *analysis) nextCheck(p pair) (revision int, found bool) {
	for i := p.bad + 1; i < a.last; i++ {
		if a.state(i) != Unknown || a.untried(i) || len(a.probes[a.original[i]]) >= maxProbeRounds {
			continue
		}
		if position, _ := a.position(i); position < 1-likeShare {
			return i, true
		}
	}
	if i, found := a.edgeOfOvershoot(p.bad, +1); found {
		return i, true
	}
	if i, found := a.edgeOfOvershoot(p.good, -1); found {
		return i, true
	}
	longest, stretch := 0, 0
	if a.last >= shortHistory {
		longest = int(longestUnchecked * float64(a.last))
	}
	for i := p.bad + 1; i < a.last; i++ {
		stretch++
		if !a.untried(i) {
			stretch = 0
		}
		if stretch > longest {
			longest = stretch
			revision = i - stretch/2
			found = true
		}
	}
	return revision, found
}

// edgeOfOvershoot bisects the revisions in one direction from a revision that overshoots, to find
// the first that does not. That revision shows how much of the change remains.
func (a *analysis) edgeOfOvershoot(from, direction int) (revision int, found bool) {
	if !a.overshoots(from) {
		return 0, false
	}
	var candidates []int
	for i := from + direction; ; i += direction { // no end is untried or overshoots
		switch {
		case a.untried(i):
			candidates = append(candidates, i)
		case a.overshoots(i):
			candidates = nil
		case a.state(i) == Skipped:
		case len(candidates) == 0:
			return 0, false
		default:
			return candidates[len(candidates)/2], true
		}
	}
}

// unexplained returns the part of the ends' difference that a confirmed range does not account for:
// see [Standing.Unexplained].
func (a *analysis) unexplained(p pair) float64 {
	effect := estimateOf(a.differences(a.confirms[p]))
	rest := a.change.mean - effect.mean
	noise := math.Hypot(effect.standardError(), a.change.standardError()) * stats.PooledCritical(effect.df, 0.05)
	if math.Abs(rest) <= max(noise, Margin*math.Abs(a.change.mean)) {
		return 0
	}
	return rest / a.change.mean
}
