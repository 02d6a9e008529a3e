package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// open starts a sentence with the finding's scope, which may be empty, and a clause that states it.
func (f Finding) open(scope, clause string) string {
	if scope == "" && f.Outcome != Inconclusive && !f.manyTied() {
		return clause // it starts with the name of a side, which keeps its case
	}
	return Capitalize(join(", ", scope, clause))
}

func (f Finding) manyTied() bool { return f.Outcome == Equivalent && len(f.contenders()) > 2 }

// stateFully states a finding with at most two ratios, and names the sides that are behind.
func (w writer) stateFully(f Finding) string {
	leader, steady := f.leader()
	switch {
	case f.Outcome == Differs:
		return w.stateWin(f)
	case f.Outcome == Inconclusive && f.atCeiling():
	case f.Outcome == Inconclusive && steady:
		contenders := f.standings(notBehind)
		trailing := w.tersely().stateTrailing(f, len(contenders) == 1)
		w.terse = trailing != ""
		return w.obstacle(f) + "; as measured, " + w.stateLead(leader, contenders) + trailing
	case f.Outcome == Inconclusive:
		text := w.stateBriefly(f)
		if ratios := pool(f.standings(notBehind)); len(ratios) > 0 && allKnown(ratios) {
			text += ": they measured up to " + slices.MaxFunc(ratios, byValue).Factor() + " apart, and the order varies"
		}
		return text + w.tersely().stateTrailing(f, true)
	}
	return w.stateBriefly(f) + w.stateTrailing(f, true)
}

// stateBriefly states a finding about the leading sides only.
func (w writer) stateBriefly(f Finding) string {
	leader, _ := f.leader()
	switch f.Outcome {
	case Differs:
		rivals := f.standings(anyRatio)
		if len(rivals) == 1 {
			return w.stateLead(leader, rivals)
		}
		var next []Ratio
		for _, r := range f.Cases {
			next = append(next, r.Rivals[0].Ratio)
		}
		if !allKnown(next) {
			return w.Sides[leader] + " " + w.words.Leads
		}
		return fmt.Sprintf("%s %s %s", w.Sides[leader], w.words.Verb, w.compareWith("the runner-up", next...))
	case Equivalent:
		if w.Opposed {
			return w.nameSides(f.contenders()) + " are tied"
		}
		if f.manyTied() { // each contender was compared only with the best side
			return fmt.Sprintf("the leaders are tied, within %s %% of the best %s", format.Exact(100*w.Margin), w.words.Noun)
		}
		return fmt.Sprintf("%s are within %s %% of each other in %s", w.nameSides(f.contenders()), format.Exact(100*w.Margin), w.words.Noun)
	case NotTested:
		return w.nameSides(f.contenders()) + " keep up with the fixed request rate"
	}
	return w.obstacle(f) + " between " + w.nameSides(f.contenders())
}

// obstacle says that a finding is inconclusive, and why.
func (w writer) obstacle(f Finding) string {
	if f.atCeiling() {
		return "the search's ceiling is too low to decide"
	}
	var runs []int // of the sides whose ratio has no confidence interval
	for _, r := range f.Cases {
		for _, e := range r.Rivals {
			if e.Ratio.Undecided() && !e.Ratio.Bounded() {
				runs = append(runs, r.Runs, e.Runs)
			}
		}
	}
	if len(runs) == 0 {
		// A lead within the margin is inconclusive too if setups are compared, however precise it is.
		if _, bySetup := w.Claim.(Setups); bySetup || w.Opposed {
			return "there is no clear leader"
		}
		return "too much noise to decide"
	}
	noun := "runs"
	if f.Cases[0].Clusters {
		noun = "clusters"
	}
	return fmt.Sprintf("too few %s (%s each) to decide", noun, CountRange(runs))
}

// stateTrailing returns a clause that names the sides that are behind in every case of the
// finding, or "". The finding is undecided or tied.
func (w writer) stateTrailing(f Finding, withRatio bool) string {
	contenders := f.contenders()
	behind := slices.DeleteFunc(f.standings(Ratio.Behind), func(s standing) bool { return slices.Contains(contenders, s.side) })
	ratios := pool(behind)
	if len(behind) == 0 || !allKnown(ratios) {
		return ""
	}
	subject := w.Sides[behind[0].side] + " is"
	if len(behind) > 1 {
		subject = fmt.Sprintf("the other %d are", len(behind))
	}
	return "; " + join(" ", subject, textIf(withRatio, w.factors(ratios...)), "behind")
}

// stateWin states a finding that has a leader. It calls the leader the best only if no side was
// set apart from the ranking, because that side may be better.
func (w writer) stateWin(f Finding) string {
	leader, _ := f.leader()
	rivals := f.standings(anyRatio)
	setApart := slices.ContainsFunc(f.Cases, func(c Case) bool { return c.Incomparable || c.Incomplete || len(c.Outsiders) > 0 })
	if len(rivals) == 1 || setApart || !allKnown(pool(rivals)) {
		return w.stateLead(leader, rivals)
	}
	ahead := textIf(w.metricOf(f.Cases[0]).Better != metric.Higher, "ahead of")
	name, ratios := w.poolOthers(rivals[1:])
	w = w.tersely()
	return fmt.Sprintf("%s %s: %s and %s", w.Sides[leader], w.words.Leads,
		join(" ", w.factors(rivals[0].ratios...), ahead, w.Sides[rivals[0].side]), join(" ", w.factors(ratios...), ahead, name))
}

// stateLead compares a side with its rivals. If there are more than two rivals, it names only
// the closest.
func (w writer) stateLead(side int, rivals []standing) string {
	if !allKnown(pool(rivals)) { // a side measured zero
		return w.Sides[side] + " " + w.words.Leads
	}
	var rest string
	if len(rivals) > 1 {
		w = w.tersely()
		name, ratios := w.poolOthers(rivals[1:])
		rest = " and " + w.compareWith(name, ratios...)
	}
	return fmt.Sprintf("%s %s %s%s", w.Sides[side], w.words.Verb, w.compareWith(w.Sides[rivals[0].side], rivals[0].ratios...), rest)
}

// poolOthers names one rival or counts several, and returns their ratios.
func (w writer) poolOthers(others []standing) (name string, ratios []Ratio) {
	if len(others) == 1 {
		return w.Sides[others[0].side], others[0].ratios
	}
	return fmt.Sprintf("the other %d", len(others)), pool(others)
}
