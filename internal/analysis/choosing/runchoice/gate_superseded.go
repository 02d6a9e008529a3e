package runchoice

import (
	"fmt"
	"slices"
)

// SideKey is the key of [Setups] that numbers the sides of a gate.
const SideKey = "side"

// gatedResult is a setup's result in a gate: its runs in a pool, and in the older pools that add repeats.
type gatedResult struct {
	member
	number int  // 0 if the pool alone has too few repeats
	closed bool // an older pool has contradicted it
}

// ForGate returns the runs that a gate judges. Only a newer measurement under the same conditions
// supersedes a result, and it does so even if it is worse evidence. `by` names the keys that define the sides.
//
// The runs of each result that has enough repeats get a number of their own, and all others get 0.
func ForGate(setups Setups, experiments []*Experiment, by []string) map[int64]int {
	c := &Candidates{setups: setups, request: Request{Pooled: true}}
	for _, repeats := range byDesign(experiments) {
		c.addPools(repeats)
	}
	slices.SortStableFunc(c.repeats, newerPoolFirst)
	lineups := newLineups(setups, c.repeats, by)
	runs := map[int64]int{}
	results := map[int][]*gatedResult{} // by setup, the newest first
	for i, m := range choiceOf(c.repeats...) {
		newer := results[m.setup()]
		at := slices.IndexFunc(newer, func(r *gatedResult) bool { return lineups.agree(r.member, m) })
		result := &gatedResult{member: m}
		switch {
		case at < 0:
			if m.total().runs >= m.experiments[0].FewestRepeats {
				result.number = i + 1
			}
			results[m.setup()] = append(newer, result)
		case newer[at].number == 0 && !newer[at].closed && newer[at].canPool(m): // it adds repeats
		default:
			newer[at].closed = true
			continue
		}
		for run := range (Choice{m}).Runs() {
			runs[run] = result.number
		}
	}
	return runs
}

// lineups knows the setups that each pool has on each side, for each combination of the other settings.
type lineups struct {
	sides, cases []string // by setup
	of           map[lineupKey]map[string]string
}

type lineupKey struct {
	pool     *pool
	settings string
}

func newLineups(s Setups, pools []*pool, by []string) lineups {
	side := s.indexes(SideKey)
	cases := s.independentOf(slices.Concat(side, s.indexes(by...)))
	l := lineups{of: map[lineupKey]map[string]string{}}
	for setup := range s.Values {
		l.sides = append(l.sides, s.project(setup, side))
		l.cases = append(l.cases, s.project(setup, cases))
	}
	for _, m := range choiceOf(pools...) {
		key := lineupKey{m.pool, l.cases[m.setup()]}
		if l.of[key] == nil {
			l.of[key] = map[string]string{}
		}
		l.of[key][l.sides[m.setup()]] += fmt.Sprint(m.setup(), " ")
	}
	return l
}

// agree reports whether two pools measured a setup under the same conditions. They did not if they
// compared it with different setups, such as two versions of another store.
func (l lineups) agree(a, b member) bool {
	settings := l.cases[a.setup()]
	others := l.of[lineupKey{b.pool, settings}]
	for side, setups := range l.of[lineupKey{a.pool, settings}] {
		if side != l.sides[a.setup()] && others[side] != "" && others[side] != setups {
			return false
		}
	}
	return true
}
