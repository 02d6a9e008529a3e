package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Case ranks the sides in one row of a table. Sides are indexes in Findings.Sides.
type Case struct {
	Name   string // such as an operation, a phase or a fault
	Group  string // the client group
	Metric string // set if the case is not ranked by Findings.Metric
	// Place names the case on each of Findings.Axes. It is set for the cases that sentences describe.
	Place      Place
	Combined   bool // the case covers all operations
	ShowsTrend bool // the case is a value of a sweep that ran only once

	Leader    int     // the side that comes first
	Rivals    []Rival // the sides that are ranked against the leader, the best first
	Outsiders []Rival // the sides that have other guarantees or another transport
	// Incomparable is set if no two sides are like for like. All other sides are then rivals.
	Incomparable bool
	Incomplete   bool // some side has no value
	// Turns has the rate of every ranked side, the best first, if a timer limits one of them.
	Turns []TurnRate
}

// Rival is a side that does not come first in a case.
type Rival struct {
	Side  int
	Ratio Ratio // to the leader or, for an outsider, to the best one with the same guarantees and transport
}

// Outcome is [Differs] if the leader is ahead of all its rivals. Otherwise it is the
// least conclusive outcome among the rivals that are not behind.
func (c Case) Outcome() Outcome {
	outcome := Differs
	for _, r := range c.Rivals {
		if r.Ratio.Undecided() {
			return Inconclusive
		}
		if !r.Ratio.Behind() {
			outcome = r.Ratio.Outcome
		}
	}
	return outcome
}

// ledBy reports whether a side is clearly ahead of all its rivals.
func (c Case) ledBy(side int) bool { return c.Leader == side && c.Outcome() == Differs }

// putsBehind reports whether a side is clearly behind the leader.
func (c Case) putsBehind(side int) bool {
	return slices.ContainsFunc(c.Rivals, func(r Rival) bool { return r.Side == side && r.Ratio.Behind() })
}

// SetsApart reports whether a side is not ranked, because it is not like for like with those that are.
func (c Case) SetsApart(side int) bool {
	return slices.ContainsFunc(c.Outsiders, func(r Rival) bool { return r.Side == side })
}

// isAheadUntested reports whether the leader measured better, in too few runs for a test.
func (c Case) isAheadUntested() bool {
	return !c.Incomparable && c.Unknown().Reason == TooFewRuns && !c.Rivals[0].Ratio.IsEven()
}

// overlaps reports whether two cases have an operation in common.
func (c Case) overlaps(other Case) bool { return c.Name == other.Name || c.Combined || other.Combined }

// Finding is a set of cases that have the same outcome and, if it is [Differs], the same leader.
type Finding struct {
	Outcome Outcome
	Cases   []Case
}

// Group groups the cases. The finding with the most cases comes first, and a decided
// finding precedes an undecided one of the same size.
func Group(cases []Case) []Finding {
	type kind struct {
		outcome Outcome
		leader  int
		atTimer bool
	}
	kindOf := func(c Case) kind {
		if c.Outcome() != Differs {
			return kind{outcome: c.Outcome(), atTimer: c.AtTimer()}
		}
		return kind{outcome: Differs, leader: c.Leader}
	}
	var all []Finding
	for _, alike := range selection.Partition(cases, kindOf) {
		all = append(all, Finding{alike[0].Outcome(), alike})
	}
	order := []Outcome{Differs, Equivalent, Inconclusive, NotTested}
	slices.SortStableFunc(all, func(a, b Finding) int {
		return cmp.Or(len(b.Cases)-len(a.Cases), slices.Index(order, a.Outcome)-slices.Index(order, b.Outcome))
	})
	return all
}

// leadersFirst puts the findings that name a leader first.
func leadersFirst(findings []Finding) []Finding {
	led := moreslices.Filter(findings, func(f Finding) bool { return f.Outcome == Differs })
	leaderless := moreslices.Filter(findings, func(f Finding) bool { return f.Outcome != Differs })
	return append(led, leaderless...)
}

// Opposed reports whether different sides lead in different cases.
func Opposed(cases []Case) bool {
	findings := leadersFirst(Group(cases))
	return len(findings) > 1 && findings[1].Outcome == Differs
}

// contenders returns the sides that come first, or are not behind, in some case of the finding.
func (f Finding) contenders() []int {
	var sides []int
	for _, c := range f.Cases {
		sides = append(sides, c.Leader)
		for _, r := range c.Rivals {
			if !r.Ratio.Behind() {
				sides = append(sides, r.Side)
			}
		}
	}
	slices.Sort(sides)
	return slices.Compact(sides)
}

// flaw returns the first flaw that withholds a lead in some of the cases, or "".
func flaw(cases ...Case) Flaw {
	for _, c := range cases {
		for _, r := range c.Rivals {
			if r.Ratio.Flaw != "" {
				return r.Ratio.Flaw
			}
		}
	}
	return ""
}

// RepeatsNeeded estimates the repeats that would decide the inconclusive cases, or returns 0.
func RepeatsNeeded(cases []Case) (n int) {
	for _, c := range cases {
		for _, r := range c.Rivals {
			if r.Ratio.Repeats > 0 {
				n = max(n, r.Ratio.Repeats, stats.Enough) // enough for the medians' intervals too
			}
		}
	}
	return n
}

// LeadOver returns the largest ratio by which the finding may put a side behind, or 0 if the side
// is not significantly behind in any case.
func (f Finding) LeadOver(side int) (lead float64) {
	for _, c := range f.Cases {
		for _, rivals := range [][]Rival{c.Rivals, c.Outsiders} {
			for _, r := range rivals {
				if r.Side == side {
					lead = max(lead, r.Ratio.Deficit())
				}
			}
		}
	}
	return lead
}
