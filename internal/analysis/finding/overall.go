package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/core/format"
)

// Standing is the result of one workload: the side that leads, or else the reason why none does.
type Standing struct {
	Leader string
	State  State
}

// State says why no side leads in a workload.
type State string

// The states.
const (
	StateInvalid      State = "invalid"
	StateFailed       State = "without a complete run"
	StateUnranked     State = "not ranked"
	StateSplit        State = "split between cases"
	StateInconclusive State = "inconclusive"
	StateUnlike       State = "not like for like"
	StateTied         State = "tied"
)

// Standing returns the side that is significantly ahead in all of the workload's cases, or in
// the main setup if it is behind in no other.
func (s *Summary) Standing(cases []Case) Standing {
	if m, is := s.Claim.(Setups); is && len(m.Stores) > 1 {
		if m.leaderVaries() {
			return Standing{State: StateSplit}
		}
		cases = m.MainSetup().Cases()
	}
	outranked := func(c Case) bool {
		return c.Incomparable || slices.ContainsFunc(c.Outsiders, func(r Rival) bool { return !r.Ratio.Behind() })
	}
	switch findings := Group(cases); {
	case len(findings) == 0 || s.Claim == nil:
		return Standing{State: StateUnranked}
	case len(findings) > 1:
		return Standing{State: StateSplit}
	case findings[0].Outcome == Inconclusive:
		return Standing{State: StateInconclusive}
	case slices.ContainsFunc(cases, outranked):
		return Standing{State: StateUnlike}
	case findings[0].Outcome != Differs:
		return Standing{State: StateTied}
	}
	return Standing{Leader: s.Sides[cases[0].Leader]}
}

// Overall returns one sentence that counts workloads by their standing.
func Overall(workloads []Standing) string {
	var leaders, leaderless []Standing
	counts := map[Standing]int{}
	for _, s := range workloads {
		counts[s]++
		switch {
		case counts[s] > 1:
		case s.Leader != "":
			leaders = append(leaders, s)
		default:
			leaderless = append(leaderless, s)
		}
	}
	slices.SortStableFunc(leaders, func(a, b Standing) int { return counts[b] - counts[a] })
	total := format.Count(len(workloads), "workload")
	text := "There is no clear leader in any of the " + total
	if len(leaders) > 0 {
		wins := []string{fmt.Sprintf("%s leads in %d of %s", leaders[0].Leader, counts[leaders[0]], total)}
		for _, s := range leaders[1:] {
			wins = append(wins, fmt.Sprintf("%s in %d", s.Leader, counts[s]))
		}
		text = List(wins)
	}
	var others []string
	for _, s := range leaderless {
		verb := "are"
		if counts[s] == 1 {
			verb = "is"
		}
		others = append(others, fmt.Sprintf("%d %s %s", counts[s], verb, s.State))
	}
	return join("; ", text, List(others)) + "."
}
