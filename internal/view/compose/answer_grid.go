package compose

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/comparing/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Grid arranges the results of a subject by setup, line and side. Every table of results is read from it.
type Grid struct {
	Subject
	detailed bool       // adds the intervals of the values, and the tests
	notes    []footnote // those that may mark a cell

	printsVerdict bool // the view prints the section's finding, whereas a page has its own

	keys     []string // tell the setups apart
	setups   []*gridSetup
	unshared int // counts the setups that have no row, because no side can be compared there
	lines    []comparison.Part
	faults   []comparison.Part

	differs  []setupdiff.Row
	NamedBy  []string               // the keys whose values are the names
	Names    []string               // of the sides
	compares bool                   // the sides have a setup in common
	asLeads  bool                   // a change names the store that is ahead, instead of having a sign
	metrics  []comparison.RunMetric // those that the sides were compared in
	gated    map[*difference.Cells][]gate.Check
	hasCells map[*comparison.Series]int // counts the cells, each one side of one setup, that have runs of a series

	unpooled concluded.Unpooled

	shown shownValues
}

// gridSetup holds the results that have the same values of the grid's keys.
type gridSetup struct {
	values []string
	series [][]*comparison.Series // by side
	judged map[resultKey]difference.Compared
}

// resultKey identifies a result within a setup.
type resultKey struct{ metric, phase, group, op string }

func keyOf(m metric.Metric, line comparison.Part) resultKey {
	if m.Scope == metric.Phase {
		return resultKey{metric: m.Name, phase: line.Phase}
	}
	return resultKey{m.Name, line.Phase, line.Group, line.Op}
}

// newGrid arranges a subject. Unless `all` is set, it omits a setup that only one side has, if that side has another.
func newGrid(s Subject, all bool) *Grid {
	g := &Grid{Subject: s, lines: linesOf(s.Workload, s.gate != nil), faults: s.Faults, hasCells: map[*comparison.Series]int{}}
	if s.gate == nil {
		g.unpooled = s.Unpooled()
	}
	d := s.Sides
	if d == nil {
		g.Names = []string{""}
		g.keys = s.Keys
		for _, series := range s.Series {
			g.setups = append(g.setups, &gridSetup{values: series.Values, series: [][]*comparison.Series{{series}}})
		}
		return g
	}
	g.keys = d.Keys
	g.compares = len(d.Compared()) > 0
	g.differs = setupdiff.Of(d)
	g.NamedBy, g.Names = nameSides(d, g.differs)
	g.asLeads = s.gate == nil && slices.Index(g.NamedBy, "store") == 0
	g.addJudged()
	hasRow := make([]bool, len(g.Names))
	for _, setup := range g.setups {
		for _, side := range setup.sidesThatRan() {
			hasRow[side] = true
		}
	}
	for _, setup := range g.unsharedSetups() {
		sides := setup.sidesThatRan()
		if all || len(sides) > 1 || g.gate == nil && !hasRow[sides[0]] {
			g.setups = append(g.setups, setup)
		} else {
			g.unshared++
		}
	}
	return g
}

func (s *gridSetup) sidesThatRan() (sides []int) {
	for side, series := range s.series {
		if len(series) > 0 {
			sides = append(sides, side)
		}
	}
	return sides
}

// addJudged adds the rows of the differences, and the error rates that a gate has judged in a table of its own.
func (g *Grid) addJudged() {
	var rows []difference.Compared
	for i := range g.Sides.Tables {
		for _, row := range g.Sides.Tables[i].AllRows() {
			rows = append(rows, difference.Compared{Of: g.Sides, Table: &g.Sides.Tables[i], Row: row})
		}
	}
	g.gated = map[*difference.Cells][]gate.Check{}
	for i := 0; g.gate != nil && i < len(g.gate.Gate.Results); i++ {
		r := g.gate.Gate.Results[i]
		if r.Of.Workload == g.Workload.Workload {
			g.gated[r.Row] = append(g.gated[r.Row], r)
			rows = append(rows, r.Compared)
		}
	}
	series := map[string]*comparison.Series{}
	for _, s := range g.Series {
		series[s.Name] = s
	}
	setups := map[string][]*gridSetup{}
	hasLine := map[comparison.Part]bool{meanLine.Key(): true}
	for _, line := range slices.Concat(g.lines, g.faults) {
		hasLine[comparison.Part{Phase: line.Phase, Group: line.Group, Op: line.Op}] = true
	}
	for _, c := range rows {
		line := comparison.Part{Phase: c.Row.Phase, Group: c.Row.Group, Op: c.Row.Op}
		if !hasLine[line] {
			hasLine[line] = true
			g.addLine(line, c)
		}
		if !slices.ContainsFunc(g.metrics, func(m comparison.RunMetric) bool { return m.Name == c.Table.Name }) {
			g.metrics = append(g.metrics, c.Table.RunMetric)
		}
		setup := g.place(setups, c)
		for side := range g.Names {
			for _, name := range c.Of.SeriesOf(c.Row, side) {
				g.addSeries(setup, side, series[name])
			}
		}
	}
}

// place puts a row into its setup. A gate can have several setups with the same values, such as two builds.
func (g *Grid) place(setups map[string][]*gridSetup, c difference.Compared) *gridSetup {
	id := strings.Join(c.Row.Values, "\x00")
	key := resultKey{c.Table.Name, c.Row.Phase, c.Row.Group, c.Row.Op}
	i := slices.IndexFunc(setups[id], func(s *gridSetup) bool { return s.judged[key].Table != c.Table || s.judged[key].Row == c.Row })
	if i < 0 {
		i = len(setups[id])
		setups[id] = append(setups[id], g.newSetup(c.Row.Values))
		g.setups = append(g.setups, setups[id][i])
	}
	setups[id][i].judged[key] = c
	return setups[id][i]
}

func (g *Grid) newSetup(values []string) *gridSetup {
	return &gridSetup{values, make([][]*comparison.Series, len(g.Names)), map[resultKey]difference.Compared{}}
}

func (g *Grid) addSeries(setup *gridSetup, side int, s *comparison.Series) {
	if !slices.Contains(setup.series[side], s) {
		setup.series[side] = append(setup.series[side], s)
		g.hasCells[s]++
	}
}

// addLine adds the line of a row that the workload does not list, such as that of sides with different faults.
func (g *Grid) addLine(line comparison.Part, c difference.Compared) {
	line.Name = c.Row.Name
	samePhase := func(p comparison.Part) bool { return p.Phase == line.Phase }
	switch {
	case c.Table.OfFaults():
		g.faults = append(moreslices.Filter(g.faults, func(p comparison.Part) bool { return !samePhase(p) }), line)
	case line.Op != "" || !slices.ContainsFunc(g.lines, samePhase):
		g.lines = append(g.lines, line)
	}
}

// unsharedSetups returns the setups of the series that the differences omit.
func (g *Grid) unsharedSetups() (setups []*gridSetup) {
	missing := map[*comparison.ComparedRun]*comparison.Series{}
	for _, s := range g.Series {
		for i := 0; g.hasCells[s] == 0 && i < len(s.Rows); i++ {
			missing[s.Rows[i].ComparedRun] = s
		}
	}
	known := map[string]*gridSetup{}
	for side, of := range g.Sides.Sides {
		runs := moreslices.Filter(of.Members(), func(r *comparison.ComparedRun) bool { return missing[r] != nil })
		for _, group := range selection.GroupBy(runs, g.keys...) {
			id := strings.Join(group.Values, "\x00")
			if known[id] == nil {
				known[id] = g.newSetup(group.Values)
				setups = append(setups, known[id])
			}
			for _, r := range group.Rows {
				g.addSeries(known[id], side, missing[r])
			}
		}
	}
	return setups
}

// linesOf returns the operations of a workload. A mixed phase or client group begins with its total. Locks and
// their unlocks are no mix, but a gate judges their total.
func linesOf(w *concluded.Workload, gated bool) (lines []comparison.Part) {
	summed := w.Counted()
	if gated {
		summed = w.Executed()
	}
	operations := map[comparison.Part]int{}
	for _, part := range summed {
		operations[totalOf(part)]++
	}
	for _, part := range w.Parts {
		total := totalOf(part)
		if operations[total] > 1 {
			delete(operations, total)
			total.Name = format.If(len(w.Phases) > 1, part.Phase+" ") + format.If(part.Group != "", part.Group+" ") + "all"
			lines = append(lines, total)
		}
		part.Name = summary.RowName(w.Workload, part)
		lines = append(lines, part)
	}
	return lines
}

func totalOf(p comparison.Part) comparison.Part {
	return comparison.Part{Phase: p.Phase, Group: p.Group}
}

// shownRuns returns a copy of the workload that has only the series with a row, and the conditions that were read.
func (g *Grid) shownRuns() *concluded.Workload {
	shown := g.Copy()
	if g.Whole != nil && shown.Details.Environments == nil {
		shown.Details = g.Whole.Details
	}
	if g.unshared == 0 {
		return shown
	}
	hasRow := map[*comparison.ComparedRun]bool{}
	for _, setup := range g.setups {
		for _, s := range slices.Concat(setup.series...) {
			for _, r := range s.Rows {
				hasRow[r.ComparedRun] = true
			}
		}
	}
	shown.Runs = moreslices.Filter(shown.Runs, func(r *comparison.ComparedRun) bool { return hasRow[r] })
	shown.Series = moreslices.Filter(shown.Series, func(s *comparison.Series) bool { return hasRow[s.Rows[0].ComparedRun] })
	return shown
}
