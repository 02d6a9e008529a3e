package comparison

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/finding"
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

	row *Cells
}

// Entry is one side in a ranking.
type Entry struct {
	Side string `json:"side"` // see Differences.Label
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

	side int // index in Differences.Sides
}

// Rivalry compares a side of a ranking with a side that is listed before it.
type Rivalry struct {
	Side   string        `json:"side"`
	Versus string        `json:"versus"`
	Ratio  finding.Ratio `json:"ratio"`
}

// pairing is two sides of a row: `side` is compared with `versus`.
type pairing struct {
	row          *Cells
	versus, side int
}

// rankings ranks the sides in each primary row of a judged table.
func (d *Differences) rankings(t *Table) []Ranking {
	return d.rankRows(t, slices.DeleteFunc(slices.Clone(t.Rows), func(row *Cells) bool { return !row.Cells[len(row.Cells)-1].Primary }))
}

// rankRows ranks the sides in those of the rows that have at least two values.
func (d *Differences) rankRows(t *Table, rows []*Cells) []Ranking {
	var all []Ranking
	var pairs []pairing
	for _, row := range rows {
		groups := comparableGroups(row, t.Metric)
		if len(slices.Concat(groups...)) < 2 {
			continue
		}
		r := Ranking{Case: row.Name, Values: row.Values, Name: row.Name, Phase: row.Phase, Group: row.Group, Op: row.Op, row: row}
		if settings := selection.Name(d.Keys, row.Values); settings != "" {
			r.Case = settings + ", " + row.Name
		}
		for g, sides := range groups {
			for i, side := range sides {
				r.Entries = append(r.Entries, Entry{Side: d.Label(side), Group: g, Estimate: row.Cells[side].Estimate, side: side})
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
	ratios := d.ratios(t, pairs)
	var neighbours []pairing
	for _, r := range all {
		neighbours = append(neighbours, r.promoteContenders(ratios)...)
	}
	maps.Copy(ratios, d.ratios(t, neighbours))
	var further []pairing // a family of their own, so that they never change a rank
	for _, r := range all {
		for i := range r.Entries {
			for _, before := range r.between(i) {
				p := pairing{r.row, before.side, r.Entries[i].side}
				if _, known := ratios[p]; !known {
					further = append(further, p)
				}
			}
		}
	}
	maps.Copy(ratios, d.ratios(t, further))
	for i := range all {
		r := &all[i]
		r.assignRanks(ratios)
		group := r.Entries[len(r.Entries)-1].Group
		for side, cell := range r.row.Cells {
			if cell.ran && cell.Estimate.N == 0 {
				group++
				r.Entries = append(r.Entries, Entry{Side: d.Label(side), Group: group, side: side})
			}
		}
	}
	return all
}

// comparableGroups groups the sides that have a value by their guarantees, transport and premise.
// The largest group comes first, and the best side comes first in each group.
func comparableGroups(row *Cells, m Metric) [][]int {
	var groups [][]int
	known := map[string][]int{} // the groups with the same conditions
	for _, side := range bestFirst(row, m) {
		under := row.samples[side].under
		id := fmt.Sprintf("%q %t %t %t %s", under.promises, under.inProcess, under.sockets, under.tls, row.samples[side].reserved.group())
		if under.unknown { // unknown guarantees count as equal only within one store
			id += fmt.Sprint(under.drivers)
		}
		unlike := func(other int) bool { return row.samples[side].premise.against(row.samples[other].premise) != "" }
		i := slices.IndexFunc(known[id], func(g int) bool { return !slices.ContainsFunc(groups[g], unlike) })
		if i < 0 || under.unknown && len(under.drivers) != 1 {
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
func bestFirst(row *Cells, m Metric) []int {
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
		byMedian := m.order(row.Cells[a].Estimate.Value, row.Cells[b].Estimate.Value)
		if !paired {
			return byMedian
		}
		return cmp.Or(m.order(effects[a], effects[b]), byMedian)
	})
	return sides
}

// ratios compares pairs of sides. A pair that includes the baseline reuses the table's
// cell, so that the ranking and the table cannot disagree. The other pairs are judged as a
// separate family of tests.
func (d *Differences) ratios(t *Table, pairs []pairing) map[pairing]finding.Ratio {
	cells := map[pairing]*Cell{}
	var family []Compared
	for _, p := range pairs {
		switch {
		case p.versus == 0 || p.side == 0:
			cells[p] = &p.row.Cells[max(p.versus, p.side)]
		case cells[p] == nil:
			cells[p] = &Cell{}
			cells[p].between(t.Unit, p.row.samples[p.versus], p.row.samples[p.side])
			family = append(family, Compared{cells[p], d, t, p.row, p.side})
		}
	}
	shareNoiseInTables(family)
	judgeUngated(family)
	ratios := make(map[pairing]finding.Ratio, len(cells))
	for p, cell := range cells {
		ratios[p] = ratioOf(cell, t.Metric)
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
			if ratios[pairing{r.row, rest[0].side, e.side}].Behind() {
				beaten = append(beaten, e)
			} else {
				contenders = append(contenders, e)
			}
		}
		copy(rest[1:], append(contenders, beaten...))
		for i := len(contenders) + 2; i < n; i++ {
			p := pairing{r.row, rest[i-1].side, rest[i].side}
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
		ratio := ratios[pairing{r.row, versus.side, e.side}]
		e.Ratio, e.Versus = &ratio, versus.Side
		if i == first {
			continue
		}
		for _, other := range r.between(i) {
			r.Pairs = append(r.Pairs, Rivalry{e.Side, other.Side, ratios[pairing{r.row, other.side, e.side}]})
		}
		versus.Rank, e.Rank = 1, i-first+1
		step := ratios[pairing{r.row, before.side, e.side}]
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
		Leader:       first.side,
		Runs:         first.Estimate.N,
		Incomparable: first.Rank == 0,
	}
	c.Clusters = r.row != nil && slices.ContainsFunc(r.row.Cells, func(c Cell) bool { return c.merged })
	for _, e := range r.Entries {
		if e.Ratio == nil {
			continue
		}
		rival := finding.Rival{Side: e.side, Runs: e.Estimate.N, Ratio: *e.Ratio, Indirect: e.Versus != first.Side}
		if e.Group == 0 || c.Incomparable {
			c.Rivals = append(c.Rivals, rival)
		} else {
			c.Outsiders = append(c.Outsiders, rival)
		}
	}
	return c
}

func plainCases(rankings []Ranking) []finding.Case {
	cases := make([]finding.Case, len(rankings))
	for i, r := range rankings {
		cases[i] = r.asCase()
	}
	return cases
}

// MetricOf returns the metric by which a case is ranked.
func (s *Summary) MetricOf(r Ranking) Metric {
	if m, own := FindMetric(r.Metric); own {
		return m
	}
	return s.Metric
}

// addGroupRankings adds the cases whose primary metric differs from the summary's metric.
// It then sorts all cases by client group.
func (s *Summary) addGroupRankings(l *Workload) {
	if !l.Grouped() || s.Metric.fault || s.Metric.phase {
		return
	}
	for _, m := range l.primaries()[1:] {
		if t := s.Differences.table(m.Name); t != nil {
			for _, r := range s.Differences.rankings(t) {
				r.Metric, r.Case = m.Name, fmt.Sprintf("%s (%s)", r.Case, m.Name)
				s.Ranking = append(s.Ranking, r)
			}
		}
	}
	place := func(r Ranking) int {
		return slices.IndexFunc(l.Parts, func(p Part) bool { return p.key() == r.row.part() })
	}
	slices.SortStableFunc(s.Ranking, func(a, b Ranking) int {
		if order := selection.Order(s.Keys, a.Values, b.Values); order != 0 {
			return order
		}
		return place(a) - place(b)
	})
}
