package plot

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// grid shows one metric against two swept keys. Any other keys that vary define the sides.
// Each side has a panel of values. Each store except the baseline also has a panel of ratios for
// each setup. For a per-operation metric, each operation gets a row of these panels.
func grid(w *concluded.Workload, o Options) (chart.Figure, error) {
	x, y, err := gridAxes(w.Runs, o.Over)
	if err != nil {
		return chart.Figure{}, err
	}
	of, err := oneMetric(w, o.Metric)
	if err != nil {
		return chart.Figure{}, err
	}
	drawn := cmp.Or(o.drawn, w)
	pl := plane{workload: drawn, of: of, x: x, y: y, columns: selection.ValuesOf(drawn.Runs, x), rows: selection.ValuesOf(drawn.Runs, y)}
	pl.narrowed = len(drawn.Series) < len(w.Series)
	keys := moreslices.Filter(w.Keys, func(k string) bool { return k != x && k != y && selection.Differs(w.Runs, k) })
	d, err := gridSides(w, keys, o)
	if err != nil {
		return chart.Figure{}, err
	}
	shows := "the cells show " + label(w, of)
	better := definitionOf(w, of).Better
	if better != "" {
		shows += " (" + better + " is better)"
	}
	f := figure(fmt.Sprintf("How does %s change with %s and %s?", nounOf(string(of)), selection.Short(x), selection.Short(y)), shows, w)
	f.XLabel = keyLabel(w, x)
	parts := partsOf(w, of)
	var without missing
	var notes []string
	for _, part := range parts {
		row := pl.sides(keys, part)
		if !slices.ContainsFunc(row, filled) {
			without.add(w, of, part)
			continue
		}
		oneScale(row, label(w, of))
		if d != nil {
			cells := pl.compared(d, part)
			notes = append(notes, pl.explainLeads(d, cells, part)...)
			ratios := pl.ratios(d, keys, cells)
			oneScale(ratios, "lead")
			row = append(row, ratios...)
		}
		row = slices.DeleteFunc(row, func(p chart.Panel) bool { return !filled(p) })
		slices.SortStableFunc(row, func(a, b chart.Panel) int { return min(cellsIn(b), 2) - min(cellsIn(a), 2) }) // lone cells come last
		for i := range row {
			row[i].Set = part.Name
			row[i].Results = resultsOf(of, answered(of, part)...)
			if len(parts) > 1 {
				row[i].Title = part.Name + ": " + row[i].Title
			}
		}
		f.Panels = append(f.Panels, row...)
		f.Columns = min(len(row), maxGrids)
	}
	f.Missing = without.lines()
	if d != nil {
		addNotes(&f, "a lead in parentheses is inconclusive, and ≈ means equivalent within "+format.Exact(100*d.Margin)+" %")
		addNotes(&f, slices.Compact(slices.Sorted(slices.Values(notes)))...)
		addCaveats(&f, w, describesValues, sideCaveats(d, string(of)))
	}
	explainCells(&f, drawn, of)
	return f, nil
}

// maxGrids is the maximum number of grids side by side.
const maxGrids = 3

// gridAxes returns the keys of the x and y axes. `over` names them as X,Y. If `over` is
// empty, exactly two keys must vary. The node count is ignored if two other keys vary.
func gridAxes(runs []*comparison.ComparedRun, over string) (x, y string, err error) {
	var keys []string
	if over != "" {
		names := strings.SplitSeq(over, ",")
		for name := range names {
			key, err := swept(runs, cmp.Or(strings.TrimSpace(name), `""`))
			if err != nil {
				return "", "", err
			}
			keys = append(keys, key)
		}
		if len(keys) != 2 || keys[0] == keys[1] {
			return "", "", usererr.With(usererr.ChangeOver, usererr.Errorf(ErrOver, "cannot plot a grid over %s: want two different names, as X,Y", over))
		}
		return keys[0], keys[1], nil
	}
	keys = moreslices.Filter(selection.KeysOf(runs), func(key string) bool { return strings.HasPrefix(key, selection.ParamPrefix) })
	keys = moreslices.Filter(slices.Concat(keys, dimension.AxisKeys(), []string{"threads"}), func(key string) bool { return isSwept(runs, key) })
	if len(keys) < 2 && selection.Differs(runs, "nodes") {
		keys = append(keys, "nodes")
	}
	switch len(keys) {
	case 0:
		return "", "", usererr.With(usererr.RunSweep,
			usererr.Errorf(ErrNothingSwept, "a grid needs two swept parameters, but the selected runs all have the same parameters, threads and nodes"))
	case 1:
		return "", "", usererr.With(usererr.RunSweep,
			usererr.Errorf(ErrNothingSwept, "a grid needs two swept parameters, but only %s varies in the selected runs", nameOf(keys[0])))
	case 2:
		return keys[0], keys[1], nil
	}
	return "", "", usererr.WithValue(usererr.ChooseOver, nameOf(keys[0])+","+nameOf(keys[1]),
		usererr.Errorf(ErrManySwept, "the selected runs differ in %s, but a grid shows only one pair of them", nameAll(keys)))
}

// gridSides compares the sides that the keys define. It returns nil if there is only one side.
func gridSides(w *concluded.Workload, keys []string, o Options) (*difference.Differences, error) {
	switch {
	case len(keys) == 0 && o.Versus != "":
		return nil, usererr.Errorf(ErrBy, "cannot compare with %s: the selected runs differ only along the grid's axes", o.Versus)
	case len(keys) == 0:
		return nil, nil
	}
	by := sideKeys(w, keys)
	namesSetup := o.Versus != "" && strings.Count(o.Versus, ",") >= len(by) // the baseline has more values than `by` has keys
	if !namesSetup {
		keys = by
	}
	if len(keys) == 0 {
		return nil, nil
	}
	d, err := w.Sides(keys, o.Versus, o.Margin)
	if errors.Is(err, difference.ErrSides) && o.Versus == "" {
		return nil, nil // the stores have no setup in common
	}
	return d, err
}

// sideKeys returns the keys whose values are compared in otherwise equal setups. With several stores, these are the
// keys that are constant within each store. With one store, they are the keys of its variants, or else all keys that
// leave the load unchanged.
func sideKeys(w *concluded.Workload, keys []string) []string {
	if slices.Contains(keys, "store") {
		return moreslices.Filter(keys, func(key string) bool { return !variesInAStore(w.Runs, key) })
	}
	v := variantsOf(w, keys)
	if len(v.keys) > 0 {
		return v.keys
	}
	return moreslices.Filter(keys, func(key string) bool { return key != "threads" && !strings.HasPrefix(key, selection.ParamPrefix) })
}

// plane places the values of a metric on a grid.
type plane struct {
	workload      *concluded.Workload
	of            workload.MetricName
	x, y          string
	columns, rows []string // the values of x and y
	narrowed      bool     // l lacks some of the compared series
}

// shows reports whether the grid has the values of one side of a difference.
func (pl plane) shows(d *difference.Differences, c difference.Compared, side int) bool {
	isOfSide := func(s *comparison.Series) bool { return slices.Contains(d.SeriesOf(c.Row, side), s.Name) }
	return !pl.narrowed || slices.ContainsFunc(pl.workload.Series, isOfSide)
}

// panel returns a panel whose cells are all empty, and its cells.
func (pl plane) panel(title string, unit chart.Unit) (chart.Panel, chart.Grid) {
	cells := chart.Grid{Unit: unit}
	for range pl.columns {
		cells.Values = append(cells.Values, slices.Repeat([]float64{math.NaN()}, len(pl.rows)))
		cells.Alerts = append(cells.Alerts, make([]string, len(pl.rows)))
		if unit == chart.Factor {
			cells.Labels = append(cells.Labels, make([]string, len(pl.rows)))
		}
	}
	var rows []string
	for _, value := range pl.rows {
		rows = append(rows, comparison.LabelOfValue(pl.workload.Names, pl.y, value))
	}
	return chart.Panel{Title: title, Groups: pl.names(pl.x, pl.columns), Rows: rows, Marks: []chart.Mark{cells}}, cells
}

// names returns the labels of a key's values.
func (pl plane) names(key string, values []string) []string {
	if axis := axisOf(values, unitOf(pl.workload, key)); axis != nil && axis.Unit != chart.Count {
		return axis.Unit.Labels(axis.Places)
	}
	return values
}

// sides returns a panel of values for each side.
func (pl plane) sides(keys []string, part comparison.Part) (panels []chart.Panel) {
	value := func(s *comparison.Series, key string) string { return valueOf(pl.workload, s, key) }
	sides := map[string]chart.Grid{}
	v := variantsOf(pl.workload, keys)
	measuredFirst := func(a, b *comparison.Series) int {
		return v.index(a.Rows[0].ComparedRun) - v.index(b.Rows[0].ComparedRun)
	}
	for _, s := range slices.SortedStableFunc(slices.Values(pl.workload.Series), measuredFirst) {
		values := valuesOf(pl.workload, s, keys)
		cells, known := sides[idOf(values)]
		if !known {
			var panel chart.Panel
			name := v.series(s.Rows[0].ComparedRun, keys, values).Name()
			panel, cells = pl.panel(cmp.Or(name, pl.workload.Names.Name(s.Store)), scaleOf(definitionOf(pl.workload, pl.of).Unit).Unit)
			panel.Y.Of = string(definitionOf(pl.workload, pl.of).Unit)
			panels = append(panels, panel)
			sides[idOf(values)] = cells
		}
		column, row := slices.Index(pl.columns, value(s, pl.x)), slices.Index(pl.rows, value(s, pl.y))
		if e := answer(s, pl.of, part); e.N > 0 && column >= 0 && row >= 0 {
			cells.Values[column][row] = e.Value
			cells.Alerts[column][row] = alertOf(marksOf(s, pl.of, answered(pl.of, part)...))
		}
	}
	return panels
}

// compared returns the differences between the cells of a part.
func (pl plane) compared(d *difference.Differences, part comparison.Part) []difference.Compared {
	return moreslices.Filter(d.Compared(), func(c difference.Compared) bool {
		return c.Table.Name == string(pl.of) && c.Row.Phase == part.Phase && pl.covers(c.Row, part) && pl.shows(d, c, 0) && pl.shows(d, c, c.Side)
	})
}

// explainLeads returns a note for each lead that is withheld, or is not the ratio of its cells.
func (pl plane) explainLeads(d *difference.Differences, cells []difference.Compared, part comparison.Part) (notes []string) {
	drawn := func(c difference.Compared, side int) float64 {
		names := d.SeriesOf(c.Row, side)
		i := slices.IndexFunc(pl.workload.Series, func(s *comparison.Series) bool { return slices.Contains(names, s.Name) })
		if i < 0 {
			return math.NaN()
		}
		return answer(pl.workload.Series[i], pl.of, part).Value
	}
	for _, c := range cells {
		switch {
		case c.NoLead != "":
			notes = append(notes, "some cells have "+finding.Flaw(c.NoLead).NoLead())
		case !c.Ratio().Follows(drawn(c, 0), drawn(c, c.Side), c.Table.Better):
			notes = append(notes, unlikeBars)
		}
	}
	return notes
}

// ratios returns a panel for each side except the baseline, in each setup that the keys define.
func (pl plane) ratios(d *difference.Differences, keys []string, cells []difference.Compared) (panels []chart.Panel) {
	setupOf := func(c difference.Compared) (setup string) {
		for i, word := range words(pl.workload.Names, d.Keys, c.Row.Values) {
			if slices.Contains(keys, d.Keys[i]) {
				setup = joinWords(setup, word)
			}
		}
		return setup
	}
	cells = moreslices.Filter(cells, func(c difference.Compared) bool { return c.NoLead == "" && c.Ratio().Known() })
	for _, own := range selection.Partition(cells, setupOf) {
		for _, typed := range inTypedOrder(d, d.Sides) {
			side := slices.Index(d.Sides, typed)
			if side == 0 {
				continue
			}
			compared := moreslices.Filter(own, func(c difference.Compared) bool { return c.Side == side })
			panel := pl.leads(d, side, compared)
			panel.Title = joinWords(setupOf(own[0]), panel.Title)
			panels = append(panels, panel)
		}
	}
	return panels
}

// leads shows the lead of a side or of the baseline, whichever is ahead overall, and marks the cells
// in which the order is reversed.
func (pl plane) leads(d *difference.Differences, side int, compared []difference.Compared) chart.Panel {
	overall := 0.0
	for _, c := range compared {
		overall += math.Log(c.Ratio().Value)
	}
	ahead, behind := d.Label(0), d.Label(side)
	if overall < 0 {
		ahead, behind = behind, ahead
	}
	panel, cells := pl.panel("lead of "+ahead+" over "+behind, chart.Factor)
	for _, c := range compared {
		column, row := place(d, c.Row, pl.x, pl.columns), place(d, c.Row, pl.y, pl.rows)
		if column < 0 || row < 0 {
			continue
		}
		lead := c.Ratio()
		if overall < 0 {
			lead = lead.Inverse()
		}
		cells.Values[column][row] = lead.Value
		cells.Labels[column][row] = leadLabel(lead)
	}
	return panel
}

// leadLabel formats a lead as a factor of at least 1, with its outcome.
func leadLabel(lead finding.Ratio) string {
	text := lead.Factor()
	if lead.Value < 1 {
		text = lead.Inverse().Factor()
	}
	if lead.Outcome == finding.Equivalent {
		return "≈" + text
	}
	if lead.Value < 1 {
		text = "reversed " + text
	}
	if lead.Outcome != finding.Differs {
		return "(" + text + ")"
	}
	return text
}

// covers reports whether a table row of the part's phase has the result that the grid shows.
// Throughput is the total of all operations of the phase or client group.
func (pl plane) covers(row *difference.Cells, part comparison.Part) bool {
	other := func(p comparison.Part) bool { return p.Phase == part.Phase && p.Group == part.Group && p.Op != part.Op }
	if row.Group != part.Group || row.RepeatsOperation() {
		return false
	}
	if groupOf(pl.of) == metric.Throughput && slices.ContainsFunc(pl.workload.Counted(), other) {
		return row.Op == ""
	}
	return row.Op == "" || row.Op == part.Op
}

// place returns the position of a table row along a key, or -1.
func place(d *difference.Differences, row *difference.Cells, key string, values []string) int {
	if i := slices.Index(d.Keys, key); i >= 0 {
		return slices.Index(values, row.Values[i])
	}
	return -1
}

func filled(p chart.Panel) bool { return cellsIn(p) > 0 }

func cellsIn(p chart.Panel) int {
	return len(slices.DeleteFunc(slices.Concat(p.Marks[0].(chart.Grid).Values...), math.IsNaN))
}

// oneScale gives panels a common colour scale, and labels their colour bars.
func oneScale(panels []chart.Panel, label string) {
	low, high := math.Inf(1), math.Inf(-1)
	for _, p := range panels {
		for _, v := range slices.Concat(p.Marks[0].(chart.Grid).Values...) {
			if !math.IsNaN(v) && !math.IsInf(v, 0) {
				low, high = min(low, v), max(high, v)
			}
		}
	}
	if low > high {
		return
	}
	for _, p := range panels {
		cells := p.Marks[0].(chart.Grid)
		cells.Low = low
		cells.High = high
		cells.Of = label
		p.Marks[0] = cells
	}
}
