package summary

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Ranking orders the sides in one case: one row of the primary metric's table.
type Ranking struct {
	Case   string   `json:"case"`   // the row's label, preceded by its settings if they vary
	Values []string `json:"values"` // one for each of Summary.Keys
	Name   string   `json:"name"`   // the row's label, such as an operation, a phase or a fault
	Phase  string   `json:"phase"`
	Group  string   `json:"group,omitempty"` // the client group
	Op     string   `json:"op,omitempty"`
	Metric string   `json:"metric,omitempty"` // set if the case is not ranked by Summary.Metric
	Main   bool     `json:"main,omitempty"`   // in Summary.Setups, the headline describes this setup
	// Entries are ordered by group, and by rank within each group. Sides without a value come
	// last.
	Entries []Entry `json:"entries"`
	// Pairs compares the sides of a group of which neither is the best. It is empty if the ranking
	// has more than four sides.
	Pairs []Rivalry `json:"pairs,omitempty"`

	Row *difference.Cells `json:"-"`
}

// Entry is one side in a ranking.
type Entry struct {
	Side string `json:"side"` // see difference.Differences.Label
	// Group numbers the sets of sides that have the same guarantees and transport, starting
	// with 0 for the largest set. Only sides of one group are ranked against each other.
	Group int `json:"group"`
	// Rank starts at 1 in each group. It is 0 if the side has no value or is alone in its group.
	Rank      int            `json:"rank,omitempty"`
	Tied      bool           `json:"tied,omitempty"`      // the rank is shared, because no difference was shown
	Undecided bool           `json:"undecided,omitempty"` // tied, but not shown to be equivalent to the previous entry or, in first place, to the best
	Estimate  stats.Estimate `json:"estimate"`
	PerThread stats.Estimate `json:"-"` // set if the workload reports throughput per thread at one thread count
	// Ratio compares the side with Versus, which is normally the best side of the same
	// group. The best side of each later group is compared with the ranking's first entry.
	// The first entry has no ratio.
	Ratio  *finding.Ratio `json:"ratio,omitempty"`
	Versus string         `json:"versus,omitempty"`

	SideIndex int `json:"-"` // index in difference.Differences.Sides
}

// Rivalry compares a side of a ranking with a side that is listed before it.
type Rivalry struct {
	Side   string        `json:"side"`
	Versus string        `json:"versus"`
	Ratio  finding.Ratio `json:"ratio"`
}

// pairing is two sides of a row: `side` is compared with `versus`.
type pairing struct {
	row          *difference.Cells
	versus, side int
}

// Rankings ranks the sides in each primary row of a judged table.
func Rankings(d *difference.Differences, t *difference.Table) []Ranking {
	return rankRows(d, t, slices.DeleteFunc(slices.Clone(t.Rows), func(row *difference.Cells) bool { return !row.Cells[len(row.Cells)-1].Primary }))
}

// rankRows ranks the sides in those of the rows that have at least two values.
func rankRows(d *difference.Differences, t *difference.Table, rows []*difference.Cells) []Ranking {
	var all []Ranking
	var pairs []pairing
	for _, row := range rows {
		groups := comparableGroups(row, t.Metric)
		if len(slices.Concat(groups...)) < 2 {
			continue
		}
		r := Ranking{Case: row.Name, Values: row.Values, Name: row.Name, Phase: row.Phase, Group: row.Group, Op: row.Op, Row: row}
		if settings := selection.Name(d.Keys, row.Values); settings != "" {
			r.Case = settings + ", " + row.Name
		}
		for g, sides := range groups {
			for i, side := range sides {
				r.Entries = append(r.Entries, Entry{Side: d.Label(side), Group: g, Estimate: row.Cells[side].Estimate, SideIndex: side})
				switch {
				case i > 0:
					pairs = append(pairs, pairing{row, sides[0], side}, pairing{row, sides[i-1], side})
				case g > 0:
					pairs = append(pairs, pairing{row, groups[0][0], side})
				}
			}
		}
		all = append(all, r)
	}
	ratios := ratiosOf(d, t, pairs)
	var neighbours []pairing
	for _, r := range all {
		neighbours = append(neighbours, r.promoteContenders(ratios)...)
	}
	maps.Copy(ratios, ratiosOf(d, t, neighbours))
	var further []pairing // a family of their own, so that they never change a rank
	for _, r := range all {
		for i := range r.Entries {
			for _, before := range r.between(i) {
				p := pairing{r.Row, before.SideIndex, r.Entries[i].SideIndex}
				if _, known := ratios[p]; !known {
					further = append(further, p)
				}
			}
		}
	}
	maps.Copy(ratios, ratiosOf(d, t, further))
	for i := range all {
		r := &all[i]
		r.assignRanks(ratios)
		group := r.Entries[len(r.Entries)-1].Group
		for side, cell := range r.Row.Cells {
			if cell.Ran && cell.Estimate.N == 0 {
				group++
				r.Entries = append(r.Entries, Entry{Side: d.Label(side), Group: group, SideIndex: side})
			}
		}
	}
	return all
}

// comparableGroups groups the sides that have a value by their guarantees, transport and premise.
// The largest group comes first, and the best side comes first in each group.
func comparableGroups(row *difference.Cells, m comparison.Metric) [][]int {
	var groups [][]int
	known := map[string][]int{} // the groups with the same conditions
	for _, side := range bestFirst(row, m) {
		under := row.Samples[side].Under
		id := fmt.Sprintf("%q %t %t %t %s", under.Promises, under.InProcess, under.Sockets, under.TLS, row.Samples[side].Reserved.Group())
		if under.Unknown { // unknown guarantees count as equal only within one store
			id += fmt.Sprint(under.Drivers)
		}
		unlike := func(other int) bool { return row.Samples[side].Premise.Against(row.Samples[other].Premise) != "" }
		i := slices.IndexFunc(known[id], func(g int) bool { return !slices.ContainsFunc(groups[g], unlike) })
		if i < 0 || under.Unknown && len(under.Drivers) != 1 {
			i = len(known[id])
			known[id] = append(known[id], len(groups))
			groups = append(groups, nil)
		}
		g := known[id][i]
		groups[g] = append(groups[g], side)
	}
	slices.SortStableFunc(groups, func(a, b []int) int { return len(b) - len(a) })
	return groups
}

// bestFirst sorts the sides that have a value, the best first. Where possible it sorts by
// the difference from the baseline rather than by the median, because paired differences
// cancel the machine's drift.
func bestFirst(row *difference.Cells, m comparison.Metric) []int {
	var sides []int
	effects, paired := make([]float64, len(row.Cells)), true
	for side, cell := range row.Cells {
		if cell.Estimate.N == 0 {
			continue
		}
		sides = append(sides, side)
		if d := cell.Difference; d != nil && !math.IsInf(d.Effect, 0) && !math.IsNaN(d.Effect) {
			effects[side] = d.Effect
		} else if side > 0 {
			paired = false
		}
	}
	slices.SortStableFunc(sides, func(a, b int) int {
		byMedian := m.Order(row.Cells[a].Estimate.Value, row.Cells[b].Estimate.Value)
		if !paired {
			return byMedian
		}
		return cmp.Or(m.Order(effects[a], effects[b]), byMedian)
	})
	return sides
}

// ratiosOf compares pairs of sides. A pair that includes the baseline reuses the table's
// cell, so that the ranking and the table cannot disagree. The other pairs are judged as a
// separate family of tests.
func ratiosOf(d *difference.Differences, t *difference.Table, pairs []pairing) map[pairing]finding.Ratio {
	cells := map[pairing]*difference.Cell{}
	var family []difference.Compared
	for _, p := range pairs {
		switch {
		case p.versus == 0 || p.side == 0:
			cells[p] = &p.row.Cells[max(p.versus, p.side)]
		case cells[p] == nil:
			cells[p] = &difference.Cell{}
			cells[p].Between(t.Unit, p.row.Samples[p.versus], p.row.Samples[p.side])
			family = append(family, difference.Compared{Cell: cells[p], Of: d, Table: t, Row: p.row, Side: p.side})
		}
	}
	difference.ShareNoiseInTables(family)
	difference.JudgeUngated(family)
	ratios := make(map[pairing]finding.Ratio, len(cells))
	for p, cell := range cells {
		ratios[p] = difference.RatioOf(cell, t.Metric)
		if p.side == 0 {
			ratios[p] = ratios[p].Inverse()
		}
	}
	return ratios
}

// promoteContenders moves the sides that the best side has not beaten to the front of their
// group. Significance is not transitive: a noisy side may be the best although it measured
// less than a side that is certainly behind. It returns the new neighbours that have no ratio.
func (r Ranking) promoteContenders(ratios map[pairing]finding.Ratio) (missing []pairing) {
	for rest := r.Entries; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Group == rest[0].Group {
			n++
		}
		var contenders, beaten []Entry
		for _, e := range rest[1:n] {
			if ratios[pairing{r.Row, rest[0].SideIndex, e.SideIndex}].Behind() {
				beaten = append(beaten, e)
			} else {
				contenders = append(contenders, e)
			}
		}
		copy(rest[1:], append(contenders, beaten...))
		for i := len(contenders) + 2; i < n; i++ {
			p := pairing{r.Row, rest[i-1].SideIndex, rest[i].SideIndex}
			if _, known := ratios[p]; !known {
				missing = append(missing, p)
			}
		}
		rest = rest[n:]
	}
	return missing
}

// between returns the entries between the best of a group and its entry i, if the ranking is short
// enough to show every pair.
func (r Ranking) between(i int) []Entry {
	first := slices.IndexFunc(r.Entries, func(e Entry) bool { return e.Group == r.Entries[i].Group })
	if len(r.Entries) > finding.MostPaired || first == i {
		return nil
	}
	return r.Entries[first+1 : i]
}

// assignRanks sets the ratios and ranks of the entries. A side shares first place unless it is
// significantly behind the best. Any other side shares the rank of the side before it unless it
// is significantly behind that side.
func (r *Ranking) assignRanks(ratios map[pairing]finding.Ratio) {
	first := 0 // the best entry of the current group
	for i := 1; i < len(r.Entries); i++ {
		e, before, versus := &r.Entries[i], &r.Entries[i-1], &r.Entries[first]
		if e.Group != before.Group {
			first, versus = i, &r.Entries[0]
		}
		ratio := ratios[pairing{r.Row, versus.SideIndex, e.SideIndex}]
		e.Ratio, e.Versus = &ratio, versus.Side
		if i == first {
			continue
		}
		for _, other := range r.between(i) {
			r.Pairs = append(r.Pairs, Rivalry{e.Side, other.Side, ratios[pairing{r.Row, other.SideIndex, e.SideIndex}]})
		}
		versus.Rank, e.Rank = 1, i-first+1
		step := ratios[pairing{r.Row, before.SideIndex, e.SideIndex}]
		if before.Rank == 1 {
			step = ratio
		}
		if !step.Behind() {
			e.Rank, e.Tied, before.Tied, e.Undecided = before.Rank, true, true, step.Undecided()
		}
	}
}

// asCase converts the ranking for package finding. It omits the sides that have no value.
func (r Ranking) asCase() finding.Case {
	first := r.Entries[0]
	c := finding.Case{
		Name:         r.Name,
		Group:        r.Group,
		Values:       r.Values,
		Metric:       r.Metric,
		Leader:       first.SideIndex,
		Runs:         first.Estimate.N,
		Incomparable: first.Rank == 0,
	}
	c.Clusters = r.Row != nil && slices.ContainsFunc(r.Row.Cells, func(c difference.Cell) bool { return c.Merged })
	for _, e := range r.Entries {
		if e.Ratio == nil {
			continue
		}
		rival := finding.Rival{Side: e.SideIndex, Runs: e.Estimate.N, Ratio: *e.Ratio}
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
	cases := make([]finding.Case, len(rankings))
	for i, r := range rankings {
		cases[i] = r.asCase()
	}
	return cases
}

// MetricOf returns the metric by which a case is ranked.
func (s *Summary) MetricOf(r Ranking) comparison.Metric {
	if m, own := comparison.FindMetric(r.Metric); own {
		return m
	}
	return s.Metric
}

// addGroupRankings adds the cases whose primary metric differs from the summary's metric.
// It then sorts all cases by client group.
func (s *Summary) addGroupRankings(l *comparison.Workload) {
	if !l.Grouped() || s.Metric.Fault || s.Metric.Phase {
		return
	}
	for _, m := range l.Primaries()[1:] {
		if t := s.Differences.Table(m.Name); t != nil {
			for _, r := range Rankings(s.Differences, t) {
				r.Metric, r.Case = m.Name, fmt.Sprintf("%s (%s)", r.Case, m.Name)
				s.Ranking = append(s.Ranking, r)
			}
		}
	}
	place := func(r Ranking) int {
		return slices.IndexFunc(l.Parts, func(p comparison.Part) bool { return p.Key() == r.Row.Part() })
	}
	slices.SortStableFunc(s.Ranking, func(a, b Ranking) int {
		if order := selection.Order(s.Keys, a.Values, b.Values); order != 0 {
			return order
		}
		return place(a) - place(b)
	})
}
