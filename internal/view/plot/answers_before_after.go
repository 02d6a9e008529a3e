package plot

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/setupdiff"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const p99 workload.Figure = "p99"

// beforeAndAfter draws two variants of one store, with a row for each setup and the signed change of each result.
type beforeAndAfter struct {
	*briefing
	rows    setupRows
	judged  *difference.Differences
	changed []setupdiff.Row
	store   string // for a reader
}

// findChange returns nil unless [isBeforeAndAfter].
func (b *briefing) findChange() (*beforeAndAfter, error) {
	l := b.l
	if len(b.requested) > 0 || b.o.Published || b.o.inDeck || !isBeforeAndAfter(l) {
		return nil, nil
	}
	v := variantsOf(l, l.Keys)
	rows := setupRowsOf(l)
	if len(rows.stores) != 2 {
		return nil, nil
	}
	d, err := l.Sides(v.keys, "", b.o.Margin)
	if err != nil || len(d.Compared()) == 0 {
		return nil, err
	}
	if v.index(d.Sides[0].Members()[0]) > 0 { // the baseline has the first bar
		slices.Reverse(rows.stores)
		slices.Reverse(rows.series)
	}
	b.choose(l, l)
	if b.o.Brief {
		b.choose(withMainSetup(l, slices.DeleteFunc(slices.Clone(l.Keys), func(key string) bool { return !v.determine(key) })...), l)
	}
	rows, _ = rows.divide(func(s *comparison.Series) bool { return slices.Contains(b.shown.Series, s) })
	return &beforeAndAfter{b, rows, d, setupdiff.Of(d), l.Names.Name(l.Runs[0].Store)}, nil
}

// isBeforeAndAfter reports whether the runs are of two variants of one store, and the throughput and the p99 can
// stand for all primary metrics and targets.
func isBeforeAndAfter(l *conclusion.Workload) bool {
	if len(variantsOf(l, l.Keys).all) != 2 || selection.Varies(l.Runs, "store") {
		return false
	}
	other := func(of workload.Figure) bool {
		return !isThroughput(of) && !of.OfLatency() && groupOf(of) != metric.Arrivals
	}
	primary := workload.Figure(l.Primary().Name)
	ranked := isThroughput(primary) || primary == p99
	return ranked && !slices.ContainsFunc(l.Answers.Figures, other) && len(l.Faults) == 0 && !l.Grouped() && targetcheck.Findings(l.Workload) == nil
}

func (c *beforeAndAfter) draw(f *chart.Figure) {
	f.Series = c.rows.stores
	figures := []workload.Figure{workload.FigureThroughput, p99}
	var levels []string
	for _, of := range figures {
		for _, values := range c.known(of, c.eachOperation(of)) {
			var bars chart.Bars
			for row := range c.rows.names {
				c.addRow(&bars, c.rows, row, values, nil, "")
				cell, found := c.cellOf(of, values.parts[0], row)
				if found && cell.NoLead != "" {
					bars.Leads[row] = finding.Flaw(cell.NoLead).NoLead()
					continue
				}
				if found && c.mayClaim() {
					effect, interval := finding.SignedChange(cell.Difference, cell.Absolute)
					bars.Leads[row] = strings.TrimSpace(effect + " " + interval)
					c.notes = appendOnce(c.notes, format.If(changeDiffersFromBars(cell), unlikeBars))
				}
				if bars.Leads[row] != "" && cell.Difference.Known() {
					levels = appendOnce(levels, format.Confidence(cell.Confidence))
				}
			}
			if len(bars.Leads) == 1 || !c.mayClaim() {
				bars.LeadsTitle = bars.Leads[0]
				bars.Leads = nil
			}
			panel := c.panel(of, values, bars)
			panel.Groups = c.rows.names
			f.Panels = append(f.Panels, panel)
		}
	}
	if levels != nil {
		c.notes = append(c.notes, "The changes have "+strings.Join(levels, " or ")+" intervals.")
	}
	c.explain(f, figures, c.l.Answering())
	c.differs = c.describeChanges()
	c.claim()
}

// eachOperation returns a panel for each operation, even if other charts add up the throughput of a phase.
func (c *beforeAndAfter) eachOperation(of workload.Figure) (panels []panelValues) {
	for _, part := range c.l.Answering() {
		value := func(s *comparison.Series) stats.Estimate {
			op := s.Operation(part)
			if op != nil && of == workload.FigureThroughput {
				return op.Throughput
			}
			return answer(s, of, part)
		}
		panels = append(panels, panelValues{parts: []comparison.Part{part}, of: value})
	}
	return panels
}

// cellOf returns the change of one metric in a part and a row. A part without an operation stands for the total of a mixed phase.
func (c *beforeAndAfter) cellOf(of workload.Figure, part comparison.Part, row int) (difference.Compared, bool) {
	for _, cell := range c.judged.Compared() {
		isBaseline := func(s *comparison.Series) bool {
			return s != nil && slices.Contains(c.judged.SeriesOf(cell.Row, 0), s.Name)
		}
		if cell.Table.Name == string(of) && cell.Row.Phase == part.Phase && cell.Row.Op == part.Op && slices.ContainsFunc(c.rows.at(row), isBaseline) {
			return cell, true
		}
	}
	return difference.Compared{}, false
}

// describeChanges lists what differs, except for the labels that name the bars.
func (c *beforeAndAfter) describeChanges() string {
	var clauses []string
	for _, row := range c.changed {
		if row.Kind != setupdiff.Label || !slices.Contains(c.judged.By, row.Key) {
			clauses = append(clauses, row.Describe(c.store))
		}
	}
	if clauses == nil && slices.ContainsFunc(c.l.Runs, func(r *comparison.Run) bool { return r.Setup.External || r.Origin != nil }) {
		return "other settings may differ too, because benchctl did not start " + c.store
	}
	if clauses == nil {
		return "only a label differs between these runs of " + c.store
	}
	return "between the sides, " + finding.List(clauses)
}

// causes returns the ways to name the variant after the baseline in a title, the most specific first.
func (c *beforeAndAfter) causes() (names []string) {
	var settings, labels []string
	for _, row := range c.changed {
		name := strings.TrimPrefix(selection.Short(row.Key), "flag.")
		setting := name + "=" + row.Values[1]
		switch row.Kind {
		case setupdiff.Label:
			labels = append(labels, setting)
		case setupdiff.Version:
			settings = append(settings, "version "+row.Values[1])
		case setupdiff.Plugin:
		default:
			settings = append(settings, setting)
		}
	}
	return slices.DeleteFunc([]string{finding.List(settings), finding.List(labels)}, func(name string) bool { return name == "" })
}

// claim titles the chart with the clear changes of the throughput, or else with those of the p99.
func (c *beforeAndAfter) claim() {
	c.about = workload.FigureThroughput
	subject := c.store + " served "
	changes := c.describeEffects("%s fewer requests", "%s more requests")
	if changes == nil {
		c.about = p99
		subject = c.store + "'s p99 latency "
		changes = c.describeEffects("fell by %s", "rose by %s")
	}
	var questions []string
	for _, cause := range c.causes() {
		if changes != nil {
			c.claims = append(c.claims, "With "+cause+", "+subject+strings.Join(changes, ", but "))
		}
		if len(changes) > 1 {
			c.claims = append(c.claims, "With "+cause+", "+c.store+"'s "+nounOf(string(c.about))+" fell or rose, depending on the setup")
		}
		questions = append(questions, "What changed for "+c.store+" with "+cause+"?")
	}
	c.question = slide.Title(append(questions, c.question)...)
}

// describeEffects returns a clause for each direction in which the title's metric clearly changed. It names the setups, unless all agree.
func (c *beforeAndAfter) describeEffects(fell, rose string) (clauses []string) {
	for _, wording := range []string{fell, rose} {
		var sizes []float64
		var series []*comparison.Series
		for row := range c.rows.names {
			effects := c.clearChanges(c.about, row)
			if effects != nil && (effects[0] > 0) == (wording == rose) {
				sizes = append(sizes, math.Abs(slices.Min(effects)), math.Abs(slices.Max(effects)))
				series = append(series, c.rows.at(row)...)
			}
		}
		if sizes == nil {
			continue
		}
		scope := describeScope(c.l, withSeries(c.l, func(s *comparison.Series) bool { return slices.Contains(series, s) }), false)
		if len(series) > 2 && len(series) < len(c.l.Series) {
			scope = fmt.Sprintf("in %d of %d setups", len(series)/2, len(setupRowsOf(c.l).names))
		}
		ends := slices.Compact([]string{format.Share(slices.Min(sizes)), format.Share(slices.Max(sizes))})
		clauses = append(clauses, strings.TrimSpace(fmt.Sprintf(wording, strings.Join(ends, " to "))+" "+scope))
	}
	return clauses
}

// clearChanges returns a metric's changes in a row, or nil unless they all clearly have the same direction.
func (c *beforeAndAfter) clearChanges(of workload.Figure, row int) (effects []float64) {
	for _, part := range c.l.Answering() {
		cell, found := c.cellOf(of, part, row)
		if !found || !isDecided(cell) && cell.Verdict != difference.Different {
			return nil
		}
		effects = append(effects, cell.Difference.Effect)
	}
	if len(effects) == 0 || slices.Min(effects) < 0 && slices.Max(effects) > 0 || math.IsInf(slices.Max(effects), 0) {
		return nil
	}
	total, mixed := c.cellOf(of, comparison.Part{Phase: c.l.Parts[0].Phase}, row)
	if mixed && len(c.l.Phases) == 1 && len(effects) == len(c.l.Parts) && total.Difference.Effect*effects[0] > 0 {
		return []float64{total.Difference.Effect}
	}
	return effects
}
