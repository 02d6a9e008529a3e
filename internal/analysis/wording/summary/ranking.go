package summary

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Ranking orders the sides in one case: one row of the primary metric's table.
type Ranking struct {
	Case   string   // the row's label, preceded by its settings if they vary
	Values []string // one for each of Summary.Keys
	Name   string   // the row's label, such as an operation, a phase or a fault
	Phase  string
	Group  string // the client group
	Op     string
	Metric string // set if the case is not ranked by Summary.Metric
	Main   bool   // in Summary.Setups, the headline describes this setup
	// Entries are ordered by group, and by rank within each group. Sides without a value come
	// last.
	Entries []Entry
	// Pairs compares the sides of a group of which neither is the best. It is empty if the ranking
	// has more than four sides.
	Pairs []Rivalry

	Row *difference.Cells
}

// Entry is one side in a ranking.
type Entry struct {
	Side string // see difference.Differences.Label
	// Group numbers the sets of sides that have the same guarantees and transport, starting
	// with 0 for the largest set. Only sides of one group are ranked against each other.
	Group int
	// Rank starts at 1 in each group. It is 0 if the side has no value or is alone in its group.
	Rank      int
	Tied      bool // the rank is shared, because no difference was shown
	Undecided bool // tied, but not shown to be equivalent to the previous entry or, in first place, to the best
	Estimate  stats.Estimate
	// Ratio compares the side with Versus, which is normally the best side of the same
	// group. The best side of each later group is compared with the ranking's first entry.
	// The first entry has no ratio.
	Ratio  *finding.Ratio
	Versus string

	SideIndex int // index in difference.Differences.Sides
}

// Rivalry compares a side of a ranking with a side that is listed before it.
type Rivalry struct {
	Side   string
	Versus string
	Ratio  finding.Ratio
}

// Rankings ranks the sides in each primary row of a judged table.
func Rankings(d *difference.Differences, t *difference.Table) []Ranking {
	return rankRows(d, t, (*difference.Cells).IsPrimary)
}

// rankRows ranks the sides in the wanted rows that have at least two values.
func rankRows(d *difference.Differences, t *difference.Table, wanted func(*difference.Cells) bool) (all []Ranking) {
	for _, row := range t.AllRows() {
		if !wanted(row) {
			continue
		}
		r := rank(d, t.RunMetric, row)
		if len(r.Entries) < 2 {
			continue
		}
		group := r.Entries[len(r.Entries)-1].Group
		for side, cell := range row.Cells {
			if cell.Ran && cell.Estimate.N == 0 {
				group++
				r.Entries = append(r.Entries, Entry{Side: d.Name(side), Group: group, SideIndex: side})
			}
		}
		all = append(all, r)
	}
	slices.SortStableFunc(all, func(a, b Ranking) int { return selection.Order(d.Keys, a.Values, b.Values) })
	return all
}

// rank orders the sides of a judged row that have a value.
func rank(d *difference.Differences, m comparison.RunMetric, row *difference.Cells) Ranking {
	r := Ranking{Case: d.RowName(row), Values: row.Values, Name: row.Name, Phase: row.Phase, Group: row.Group, Op: row.Op, Row: row}
	for group, sides := range row.Groups(m) {
		// Significance is not transitive: a noisy side may be the best although it measured less than a side that
		// is certainly behind. The sides that the best has not beaten therefore come first.
		var contenders, beaten []Entry
		for _, side := range sides {
			e := Entry{Side: d.Name(side), Group: group, Estimate: row.Cells[side].Estimate, SideIndex: side}
			if side != sides[0] && r.ranksBehind(m, sides[0], side) {
				beaten = append(beaten, e)
			} else {
				contenders = append(contenders, e)
			}
		}
		r.Entries = append(r.Entries, slices.Concat(contenders, beaten)...)
	}
	r.assignRanks(m)
	return r
}

// ranksBehind reports whether a side is significantly worse.
func (r *Ranking) ranksBehind(m comparison.RunMetric, versus, side int) bool {
	return r.Row.Lead(m, versus, side).Deficit() > 0
}

// assignRanks sets the ratios and ranks of the entries. A side shares first place unless it is
// significantly behind the best. Any other side shares the rank of the side before it unless it
// is significantly behind that side.
func (r *Ranking) assignRanks(m comparison.RunMetric) {
	first := 0 // the best entry of the current group
	for i := 1; i < len(r.Entries); i++ {
		e := &r.Entries[i]
		before := &r.Entries[i-1]
		versus := &r.Entries[first]
		if e.Group != before.Group {
			first = i
			versus = &r.Entries[0]
		}
		e.Ratio = new(r.Row.Lead(m, versus.SideIndex, e.SideIndex))
		e.Versus = versus.Side
		if i == first {
			continue
		}
		if len(r.Entries) <= finding.MaxPaired {
			for _, other := range r.Entries[first+1 : i] {
				r.Pairs = append(r.Pairs, Rivalry{e.Side, other.Side, r.Row.Lead(m, other.SideIndex, e.SideIndex)})
			}
		}
		versus.Rank = 1
		e.Rank = i - first + 1
		rival := versus.SideIndex
		if before.Rank > 1 {
			rival = before.SideIndex
		}
		if !r.ranksBehind(m, rival, e.SideIndex) {
			e.Rank = before.Rank
			e.Tied = true
			e.Undecided = r.Row.Lead(m, rival, e.SideIndex).Undecided()
			before.Tied = true
		}
	}
}

// asCase converts the ranking for package finding. It omits the sides that have no value.
func (r Ranking) asCase() finding.Case {
	first := r.Entries[0]
	c := finding.Case{
		Name:         r.Name,
		Group:        r.Group,
		Metric:       r.Metric,
		Leader:       first.SideIndex,
		Incomparable: first.Rank == 0,
		Incomplete:   slices.ContainsFunc(r.Row.Cells, func(c difference.Cell) bool { return c.Estimate.N == 0 }),
	}
	for _, e := range r.Entries {
		if e.Ratio == nil {
			continue
		}
		rival := finding.Rival{Side: e.SideIndex, Ratio: *e.Ratio}
		if e.Group == 0 || c.Incomparable {
			c.Rivals = append(c.Rivals, rival)
		} else {
			c.Outsiders = append(c.Outsiders, rival)
		}
	}
	if slices.ContainsFunc(c.Rivals, func(r finding.Rival) bool { return r.Ratio.Flaw == finding.AtTimer }) {
		c.Turns = append(c.Turns, r.turnRate(c.Leader))
		for _, rival := range c.Rivals {
			c.Turns = append(c.Turns, r.turnRate(rival.Side))
		}
	}
	return c
}

func (r Ranking) turnRate(side int) finding.TurnRate {
	rows := r.Row.Samples[side].Rows
	timer := comparison.LimitingTimer(comparison.MetricOf(workload.FigureThroughput), rows)
	return finding.TurnRate{Side: side, PerSecond: comparison.LockRate(rows), Timer: timer}
}

// PlainCases converts rankings to the cases of package finding.
func PlainCases(rankings []Ranking) []finding.Case {
	return moreslices.Map(rankings, Ranking.asCase)
}

// MetricOf returns the metric by which a case is ranked.
func (s *Summary) MetricOf(r Ranking) comparison.RunMetric {
	if m, own := comparison.FindMetric(r.Metric); own {
		return m
	}
	return s.Metric
}

// addGroupRankings adds the cases whose primary metric differs from the summary's metric.
// It then sorts all cases by client group.
func (s *Summary) addGroupRankings(w *comparison.Workload) {
	if !w.Grouped() || s.Metric.Fault || s.Metric.Phase {
		return
	}
	for _, m := range w.Primaries()[1:] {
		if t := s.Differences.Table(m.Name); t != nil {
			for _, r := range Rankings(s.Differences, t) {
				r.Metric = m.Name
				r.Case = fmt.Sprintf("%s (%s)", r.Case, m.Name)
				s.Ranking = append(s.Ranking, r)
			}
		}
	}
	place := func(r Ranking) int {
		return slices.IndexFunc(w.Parts, func(p comparison.Part) bool { return p.Key() == r.Row.Part() })
	}
	slices.SortStableFunc(s.Ranking, func(a, b Ranking) int {
		if order := selection.Order(s.Keys, a.Values, b.Values); order != 0 {
			return order
		}
		return place(a) - place(b)
	})
}
