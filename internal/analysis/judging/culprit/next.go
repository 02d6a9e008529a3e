package culprit

// maxRefuted is the number of failed confirmations after which the search reports a range.
const maxRefuted = 3

// decide returns the result so far, and the next step. That step has no rounds if the search
// has ended.
func (a *analysis) decide() (Standing, Step) {
	r := Standing{Outcome: EndsUndecided, Bad: a.last}
	if a.original[a.last] == 0 {
		r.Outcome, r.Identical = NoDifference, true
		return r, Step{}
	}
	ends := a.compareEnds()
	r.Ends = ends.difference
	for _, end := range []int{0, a.last} {
		if why, skipped := a.skipped[end]; skipped && !ends.significant {
			r.Reason = why
			return r, Step{}
		}
	}
	switch {
	case ends.more > 0:
		r.Reason = Unfinished
		return r, Step{Kind: Ends, Revision: a.last, Against: []int{0}, Rounds: ends.more}
	case ends.equal:
		r.Outcome = NoDifference
		return r, Step{}
	case !ends.significant:
		r.Reason = TooNoisy
		return r, Step{}
	}
	r.Outcome, r.Increased = Range, a.increased
	step := a.narrow(&r)
	if step.Rounds == 0 {
		return r, step
	}
	for _, i := range append([]int{step.Revision}, step.Against...) {
		if why, skipped := a.skipped[a.original[i]]; skipped { // an end can no longer be measured
			r.Reason = why
			return r, Step{}
		}
	}
	r.Reason = Unfinished
	return r, step
}

// narrow sets the range of a search whose ends differ, and returns the next step.
func (a *analysis) narrow(r *Standing) Step {
	p := a.bounds()
	r.Good, r.Bad = p.good, p.bad
	exhausted := len(a.refuted) >= maxRefuted
	next, found := a.nextProbe(p)
	if !found {
		next, found = a.nextCheck(p)
	}
	if found && !exhausted {
		// An overshoot may yet prove temporary, so it does not bound the range so far.
		for a.overshoots(r.Good) {
			r.Good = a.nearest(r.Good, -1, LikeGood)
		}
		for a.overshoots(r.Bad) {
			r.Bad = a.nearest(r.Bad, +1, LikeBad)
		}
		return a.probe(next)
	}
	for i := p.good + 1; i < p.bad; i++ {
		switch a.state(i) {
		case Between, LikeGood, LikeBad:
			r.Reason = Spread
			return Step{}
		case Unknown:
			r.Reason = TooNoisy
		case Skipped:
			if r.Reason == "" {
				r.Reason = a.skipped[a.original[i]]
			}
		}
	}
	c := a.confirmation(p)
	switch {
	case c.more > 0 && !exhausted:
		r.Effect = c.difference
		return Step{Kind: Confirm, Revision: p.bad, Against: []int{p.good}, Rounds: c.more}
	case !c.confirmed:
		// Either bound may be wrong, so the range extends to the next decided revisions.
		r.Good, r.Bad = a.nearest(p.good, -1, LikeGood), a.nearest(p.bad, +1, LikeBad)
		r.Reason = NotConfirmed
		if c.partial {
			r.Reason = Spread
		}
		return Step{}
	case p.bad == p.good+1:
		r.Outcome = Culprit
	}
	r.Effect, r.Unexplained = c.difference, a.unexplained(p)
	return Step{}
}

func (a *analysis) probe(revision int) Step {
	i := a.original[revision]
	rounds := len(a.probes[i])
	return Step{Kind: Probe, Revision: revision, Against: []int{0, a.last}, Rounds: max(probeRounds, rounds/3, a.owed[i]-rounds)}
}

// nearest returns the closest revision in one direction that has the state and another binary,
// or else the end in that direction.
func (a *analysis) nearest(from, direction int, state State) int {
	i := from
	for i+direction >= 0 && i+direction <= a.last {
		i += direction
		if a.state(i) == state && a.original[i] != a.original[from] {
			break
		}
	}
	return i
}

// nextProbe chooses among the unknown revisions in a range. It stays with one that has been
// measured, and otherwise takes the middle of the longest untried stretch, which leads away from
// revisions that do not build. It leaves out what lies between two decided revisions inside the
// range, because that is part of the range in any case.
func (a *analysis) nextProbe(p pair) (revision int, found bool) {
	firstBetween, lastBetween := p.bad, p.good
	for i := p.good + 1; i < p.bad; i++ {
		if state := a.state(i); state != Unknown && state != Skipped {
			firstBetween, lastBetween = min(firstBetween, i), i
		}
	}
	longest, stretch := 0, 0
	for i := p.good + 1; i < p.bad; i++ {
		rounds := len(a.probes[a.original[i]])
		if a.state(i) != Unknown || rounds >= max(maxProbeRounds, a.owed[a.original[i]]) || firstBetween < i && i < lastBetween {
			stretch = 0
			continue
		}
		if rounds > 0 {
			return i, true
		}
		stretch++
		if stretch > longest {
			longest, revision = stretch, i-stretch/2
		}
	}
	return revision, longest > 0
}
