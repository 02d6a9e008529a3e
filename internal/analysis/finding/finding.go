package finding

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
)

// Case ranks the sides in one row of a table. Sides are indexes in Summary.Sides.
type Case struct {
	Name   string   // such as an operation, a phase or a fault
	Group  string   // the client group
	Values []string // one for each of Summary.Keys
	Metric string   // set if the case is not ranked by Summary.Metric

	Leader    int     // the side that comes first
	Runs      int     // of the leader
	Clusters  bool    // the runs of one cluster count as one
	Rivals    []Rival // the sides that are ranked against the leader, the best first
	Outsiders []Rival // the sides that have other guarantees or another transport
	// Incomparable is set if no two sides are like for like. All other sides are then rivals.
	Incomparable bool
	Incomplete   bool // some side has no value
}

// Rival is a side that does not come first in a case.
type Rival struct {
	Side, Runs int
	Ratio      Ratio // to the leader, unless Indirect is set
	Indirect   bool  // the ratio is to the best outsider with the same guarantees and transport
}

// Outcome is [Differs] if the leader is ahead of all its rivals. Otherwise it is the
// least conclusive outcome among the rivals that are not behind.
func (c Case) Outcome() Outcome {
	outcome := Differs
	for _, e := range c.Rivals {
		if e.Ratio.Undecided() {
			return Inconclusive
		}
		if !e.Ratio.Behind() {
			outcome = e.Ratio.Outcome
		}
	}
	return outcome
}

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
	}
	var all []Finding
	known := map[kind]int{}
	for _, r := range cases {
		k := kind{outcome: r.Outcome()}
		if k.outcome == Differs {
			k.leader = r.Leader
		}
		if _, is := known[k]; !is {
			known[k], all = len(all), append(all, Finding{Outcome: k.outcome})
		}
		all[known[k]].Cases = append(all[known[k]].Cases, r)
	}
	order := []Outcome{Differs, Equivalent, Inconclusive, NotTested}
	slices.SortStableFunc(all, func(a, b Finding) int {
		return cmp.Or(len(b.Cases)-len(a.Cases), slices.Index(order, a.Outcome)-slices.Index(order, b.Outcome))
	})
	return all
}

// leadersFirst is like [Group], but puts the findings that name a leader first.
func leadersFirst(cases []Case) []Finding {
	var led, leaderless []Finding
	for _, f := range Group(cases) {
		if f.Outcome == Differs {
			led = append(led, f)
		} else {
			leaderless = append(leaderless, f)
		}
	}
	return append(led, leaderless...)
}

// Opposed reports whether different sides lead in different cases.
func Opposed(cases []Case) bool {
	findings := leadersFirst(cases)
	return len(findings) > 1 && findings[1].Outcome == Differs
}

// standing is how one side compares with the leader in the cases of a finding.
type standing struct {
	side   int
	ratios []Ratio
}

// standings collects the ratios of the rivals that satisfy `keep`, the closest rival first.
func (f Finding) standings(keep func(Ratio) bool) []standing {
	var all []standing
	known := map[int]int{}
	for _, r := range f.Cases {
		for _, e := range r.Rivals {
			if !keep(e.Ratio) {
				continue
			}
			if _, is := known[e.Side]; !is {
				known[e.Side], all = len(all), append(all, standing{side: e.Side})
			}
			all[known[e.Side]].ratios = append(all[known[e.Side]].ratios, e.Ratio)
		}
	}
	slices.SortStableFunc(all, func(a, b standing) int {
		return cmp.Compare(slices.MinFunc(a.ratios, byValue).Value, slices.MinFunc(b.ratios, byValue).Value)
	})
	return all
}

func pool(standings []standing) []Ratio {
	var all []Ratio
	for _, s := range standings {
		all = append(all, s.ratios...)
	}
	return all
}

// leader returns the side that comes first in all cases of the finding, if there is one.
func (f Finding) leader() (side int, ok bool) {
	side = f.Cases[0].Leader
	return side, !slices.ContainsFunc(f.Cases, func(r Case) bool { return r.Leader != side })
}

// contenders returns the sides that come first, or are not behind, in some case of the finding.
func (f Finding) contenders() []int {
	var sides []int
	for _, r := range f.Cases {
		sides = append(sides, r.Leader)
	}
	for _, s := range f.standings(notBehind) {
		sides = append(sides, s.side)
	}
	slices.Sort(sides)
	return slices.Compact(sides)
}

// atCeiling reports whether the ceiling of a rate search keeps the finding from being decided.
func (f Finding) atCeiling() bool {
	return slices.ContainsFunc(pool(f.standings(Ratio.Undecided)), func(r Ratio) bool { return r.AtCeiling })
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
				if r.Side == side && r.Ratio.Behind() {
					lead = max(lead, r.Ratio.High)
				}
			}
		}
	}
	return lead
}
