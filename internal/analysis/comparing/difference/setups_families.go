package difference

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file has the families of tests for stores that are compared setup by setup.

func (c Compared) sides() sidePair { return sidePair{c.Versus, c.Side} }

func (c Compared) differs() bool { return c.Outcome == finding.Differs }

func groupByPair(cells []Compared) map[sidePair][]Compared {
	groups := map[sidePair][]Compared{}
	for _, c := range cells {
		groups[c.sides()] = append(groups[c.sides()], c)
	}
	return groups
}

// judgeBySetup sets BySetup if the sides allow that. It judges the rows that decide between the stores, adds to the
// table those that it lacks, and returns their pairs.
func (d *Differences) judgeBySetup() []Compared {
	if !d.comparesSetups() {
		return nil
	}
	g := newSetupGrid(d)
	d.BySetup = g
	if g == nil || len(g.Stores) == 1 {
		return nil
	}
	var others []Compared
	for _, setup := range g.Setups {
		if setup != g.Main {
			others = append(others, PairsOf(setup.Results)...)
		}
		for _, r := range setup.Results {
			sameResult := func(row *Cells) bool { return row.Part() == r.Part() && slices.Equal(row.Values, r.Values) }
			if len(r.Pairs) > 0 && !slices.ContainsFunc(g.table.AllRows(), sameResult) {
				g.table.FurtherRows = append(g.table.FurtherRows, r.Cells)
			}
		}
	}
	main := PairsOf(g.Main.Results)
	families := selection.Partition(main, Compared.spansExperiments) // for the same reason as in judgeUngated
	for _, family := range families {
		isOwn := func(c Compared) bool {
			return len(families) == 1 || c.spansExperiments() == family[0].spansExperiments()
		}
		judgeSetups(family, moreslices.Filter(others, isOwn))
	}
	return slices.Concat(main, others)
}

// judgeSetups judges the pairs of the main setup and of the others at one error rate.
func judgeSetups(main, others []Compared) {
	if !slices.ContainsFunc(main, hasRoundRatios) {
		judgeMainFirst(main, others)
		return
	}
	for _, cells := range groupByPair(slices.Concat(main, others)) {
		shareNoise(cells)
	}
	judgeLeaders(main, others)
}

// judgeMainFirst judges the main setup as if there were no other. In the other setups, two stores are tested at a much
// stricter level until they have been shown to differ somewhere, so that equal stores get no further chance of a finding.
func judgeMainFirst(main, others []Compared) {
	judgeFamily(main, comparison.Significance)
	inMain := groupByPair(main)
	elsewhere := groupByPair(others)
	for pair, cells := range elsewhere {
		differ := slices.ContainsFunc(inMain[pair], Compared.differs)
		if !differ {
			judgeFamily(cells, levelElsewhere(*main[0].Difference)/float64(len(elsewhere)))
			differ = slices.ContainsFunc(cells, Compared.differs)
		}
		if differ {
			judgeFamily(cells, comparison.Significance)
		}
	}
}

// levelElsewhere returns the significance level for the other setups, while two stores have not been
// shown to differ. The test of the main setup is conservative, and the other setups get what it
// leaves of the false positive rate.
func levelElsewhere(main stats.Difference) float64 {
	half := stats.LevelAfter([]stats.Sizes{{A: main.A, B: main.B}}, main.Paired, comparison.Significance)
	return min(2*half, comparison.Significance)
}

// respectMargin withdraws a lead that needs to exceed the margin, and does not. More repeats would not help.
func (c Compared) respectMargin() {
	r := c.Ratio()
	within := func(x float64) bool { return max(x, 1/x) <= 1+c.Of.Margin }
	c.withinMargin = c.needsMargin && c.differs() && within(r.Value)
	if !c.withinMargin {
		return
	}
	c.Verdict = Same
	c.Outcome = finding.Inconclusive
	if within(r.Low) && within(r.High) {
		c.Outcome = finding.Equivalent
	}
}

// CompareSetups judges one store in two setups, in the rounds that have both. See [SetupGrid.Tabulate].
func (g *SetupGrid) CompareSetups(store int, a, b *Setup, separately bool) []*UnitResult {
	results := g.Tabulate(InSameRounds(g.of.Workload, []*comparison.Series{a.Series[store], b.Series[store]}), separately)
	pairs := PairsOf(results)
	looks := 1
	if len(g.Stores) == 1 { // these tests are then the headline
		looks = maxLooks(pairs)
	}
	var lenders []Compared
	for _, setup := range g.Setups {
		lenders = append(lenders, PairsOf(setup.Results)...)
	}
	lendNoise(lenders, pairs)
	judgeFamily(pairs, comparison.Significance/float64(looks))
	followValues(pairs)
	return results
}
