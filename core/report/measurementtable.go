package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

// measuredRow identifies the results in one row of a table.
type measuredRow struct {
	point  []*comparison.Series // the series with the same values on the axes
	series *comparison.Series
	line   int
}

// table returns the arrangements of the table, of which a terminal shows the first that fits.
func (m measurements) table(bars, ratios bool) document.Block {
	const longBar, shortBar = 12, 5
	all, main, least := m.figures()
	spare := func(f workload.Figure) bool { return f == workload.FigurePerThread && !m.Answers.Declared }
	totals := without(main, spare)
	var layouts document.Layouts
	switch {
	case len(m.sides) == 0 && len(m.axes) > 0 && len(m.lines) <= mostSideBySide && !m.Grouped():
		figures := totals
		if len(m.lines) == 1 {
			figures = all
		}
		if bars {
			layouts = append(layouts, m.linesSideBySide(figures, longBar), m.linesSideBySide(figures, shortBar))
		}
		layouts = append(layouts, m.linesSideBySide(figures, 0))
	case m.hasFewSidesEverywhere() && len(m.lines)+len(m.axes) > 1:
		layouts = document.Layouts{
			m.sidesSideBySide(main, ratios),
			m.sidesSideBySide(least, ratios),
			m.sidesSideBySide(totals, ratios),
			m.sidesSideBySide(totals, false),
			m.sidesSideBySide(without(least, spare), false),
		}
	}
	for _, figures := range [][]workload.Figure{all, main, least} {
		layouts = append(layouts, m.stacked(figures, ratios).whole())
	}
	layouts = append(layouts, m.stacked(least, ratios).narrow(), m.stacked(main, ratios).onItsSide())
	return document.Compact{layouts, document.Facts(m.legends(main)...)}
}

// legends explains the cells of a table with some columns.
func (m measurements) legends(figures []workload.Figure) []string {
	explained := legends(m.Workload)
	if m.Answers.Has(workload.FigureRate) {
		explained = append(explained, figureHeading(workload.FigureRate)+" is "+rateLegend(m.Workload))
	}
	all, _, _ := m.figures()
	if slices.Contains(all, workload.FigureMax) && slices.ContainsFunc(m.Series, averagesMaxima) {
		explained = append(explained, "max is the average of the runs' maxima, so one run may have had a slower request")
	}
	if m.lacksLatency(figures) {
		explained = append(explained, "a latency of – had too few samples")
	}
	return explained
}

func averagesMaxima(s *comparison.Series) bool {
	return s.Runs > 1 && slices.ContainsFunc(s.Operations, func(o comparison.Operation) bool { return o.Latency != nil && o.Latency.Max.N > 0 })
}

func (m measurements) hasFewSidesEverywhere() bool {
	points := m.points()
	differs := func(point []*comparison.Series) bool { return !slices.EqualFunc(point, points[0], m.sameSide) }
	return len(points[0]) > 1 && len(points[0]) <= mostSideBySide && !slices.ContainsFunc(points, differs)
}

func (m measurements) sameSide(a, b *comparison.Series) bool {
	return slices.Equal(m.valuesOf(a, m.sides), m.valuesOf(b, m.sides))
}

// rowsOf returns some lines for each point, or for each of its series.
func (m measurements) rowsOf(bySeries bool, lines int) (rows []measuredRow) {
	for _, point := range m.points() {
		shown := point
		if !bySeries {
			shown = point[:1]
		}
		for _, s := range shown {
			for line := range lines {
				rows = append(rows, measuredRow{point, s, line})
			}
		}
	}
	return rows
}

// addKeys adds a column for each key. Unless `repeated` is set, only the first line of a series has their values.
func (m measurements) addKeys(t *measuredTable[measuredRow], keys []string, repeated bool) {
	names := storename.Of(m.Runs)
	for _, key := range keys {
		i := slices.Index(m.Keys, key)
		heading := phrase.If(slices.Contains(dimension.AxisKeys(), key), "emulated ") + selection.Short(key)
		t.add(Column{heading, numeric(m.Series, i)}, func(r measuredRow) string {
			return phrase.If(repeated || r.line == 0, cmp.Or(names.Values(m.Keys, r.series.Values)[i], "–"))
		})
	}
}

// newTable begins a table that has all lines for each value of some keys.
func (m measurements) newTable(keys []string) *measuredTable[measuredRow] {
	t := tableOf(m.rowsOf(len(keys) > len(m.axes), len(m.lines)))
	m.addKeys(t, keys, false)
	m.addOperations(t)
	return t
}

func (m measurements) addOperations(t *measuredTable[measuredRow]) {
	t.add(Column{Name: "op"}, func(r measuredRow) string { return m.lines[r.line].Name })
}

// newCurves is like newTable for the axes, with the points of each line together.
func (m measurements) newCurves() *measuredTable[measuredRow] {
	rows := m.rowsOf(false, len(m.lines))
	first := rows[0].series
	slices.SortStableFunc(rows, func(a, b measuredRow) int { return a.line - b.line })
	t := tableOf(rows)
	t.add(Column{Name: "op"}, func(r measuredRow) string { return phrase.If(r.series == first, m.lines[r.line].Name) })
	m.addKeys(t, m.axes, true)
	return t
}

func (m measurements) ratioHeading(base *comparison.Series) string {
	return phrase.If(m.primary != workload.FigureThroughput, figureHeading(m.primary)+" ") + "÷ " + m.name(base, m.sides...)
}

// stacked gives each series rows of its own.
func (m measurements) stacked(figures []workload.Figure, ratios bool) Table {
	t := m.newTable(m.varied())
	for _, f := range figures {
		t.addValues(figureHeading(f), func(r measuredRow) (string, string) { return m.cell(r.series, r.line, f) })
	}
	t.add(Column{m.ratioHeading(m.Series[0]), true}, func(r measuredRow) string {
		base := r.point[0]
		return phrase.If(ratios && r.series != base && m.sameSide(base, m.Series[0]), m.ratio(r.series, base, r.line))
	})
	return t.Table
}

// linesSideBySide gives each step of a sweep one row.
func (m measurements) linesSideBySide(figures []workload.Figure, barWidth int) document.Table {
	t := tableOf(m.rowsOf(false, 1))
	m.addKeys(t, m.axes, false)
	for line, part := range m.lines {
		inMix := part.Op != "" && slices.ContainsFunc(m.lines, func(p comparison.Part) bool {
			return p.Op == "" && totalOf(p) == totalOf(part)
		})
		named := inMix || figures[0] != workload.FigureThroughput
		for _, f := range figures {
			heading := phrase.If(named && part.Op != "", part.Name+" ") + figureHeading(f)
			if f == workload.FigureThroughput {
				if inMix {
					continue
				}
				heading = part.Name + "/s"
			}
			cell := func(r measuredRow) (string, string) { return m.cell(r.series, line, f) }
			if f == m.primary && barWidth > 0 {
				cell = m.withBars(line, barWidth)
			}
			t.addValues(heading, cell)
		}
	}
	return t.text()
}

// withBars returns the cells of a line's primary metric with bars, from zero to its highest value. The interval
// and the marks follow the bar, so that each bar begins next to its value.
func (m measurements) withBars(line, width int) func(measuredRow) (value, suffix string) {
	eighths := []string{"", "▏", "▎", "▍", "▌", "▋", "▊", "▉"}
	most := 0.0
	for _, s := range m.Series {
		e, _ := m.estimate(s, line, m.primary)
		most = max(most, e.Value)
	}
	return func(r measuredRow) (value, suffix string) {
		value, suffix = m.cell(r.series, line, m.primary)
		e, applies := m.estimate(r.series, line, m.primary)
		fraction := e.Value / most
		if !applies || e.N == 0 || fraction <= 0 || math.IsNaN(fraction) {
			return value, suffix
		}
		n := max(1, int(math.Round(fraction*float64(width*len(eighths)))))
		bar := strings.Repeat("█", n/len(eighths)) + eighths[n%len(eighths)]
		return value, fmt.Sprintf("%s%-1s", bar+phrase.If(e.Known(), " "), suffix) // with room for one mark
	}
}

// sidesSideBySide gives each store or variant columns of its own.
func (m measurements) sidesSideBySide(figures []workload.Figure, ratios bool) document.Table {
	t := m.newTable(m.axes)
	if len(m.axes) > 0 && m.lines[0].Name == finding.Writes {
		t = m.newCurves()
	}
	sides := t.rows[0].point
	for i, s := range sides {
		t.addSide(m.name(s, m.sides...), func() {
			for _, f := range figures {
				t.addValues(figureHeading(f), func(r measuredRow) (string, string) { return m.cell(r.point[i], r.line, f) })
			}
		})
	}
	for i, s := range sides {
		t.add(Column{m.name(s, m.sides...) + "\n" + m.ratioHeading(sides[0]), true}, func(r measuredRow) string {
			return phrase.If(ratios && i > 0, m.ratio(r.point[i], r.point[0], r.line))
		})
	}
	return t.text()
}
