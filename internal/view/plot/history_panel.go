package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/timeseries"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ratioRow names the row with the ratio of two stores.
const ratioRow = "ratio"

// panelsOf draws the lines of one cell. A single setup of two stores gets a second panel with their ratio,
// which stays steady on a noisy machine.
func (c *historyChart) panelsOf(lines timeseries.Group) []chart.Panel {
	var tracks []*timeseries.Track
	for _, pooled := range selection.Partition(lines, func(l *timeseries.Line) string { return c.cells[l].series.Name() }) {
		tracks = append(tracks, timeseries.OfLines(c.axis, c.cells[pooled[0]].series, pooled, c.trends.Doubtful))
	}
	first := lines[0]
	cell := c.cells[first]
	p := c.panel(cell, first.Metric.Unit, tracks...)
	if first.Ratios != nil {
		return []chart.Panel{asRatios(p, chart.Parity{})}
	}
	addTargets(&p, c.load, workload.MetricName(first.Metric.Name), comparison.Part(first.Part))
	if !c.oneSetup || len(tracks) != 2 || tracks[0].Series.Store == tracks[1].Series.Store {
		return []chart.Panel{p}
	}
	ratio := timeseries.RatioOf(c.Series[len(c.Series)-1], tracks[0], tracks[1])
	if ratio == nil {
		return []chart.Panel{p}
	}
	cell.row = ratioRow
	parity := chart.Parity{Above: c.names.Name(tracks[0].Series.Store) + " higher", Below: c.names.Name(tracks[1].Series.Store) + " higher"}
	return []chart.Panel{p, asRatios(c.panel(cell, first.Metric.Unit, ratio), parity)}
}

func asRatios(p chart.Panel, parity chart.Parity) chart.Panel {
	p.Y = chart.Scale{Unit: chart.Ratio, Log: true}
	p.Marks = append(p.Marks, parity)
	return p
}

// entry returns the index of a series in the legend, and adds it if it is new.
func (c *historyChart) entry(s chart.Series) int {
	i := slices.IndexFunc(c.Series, func(other chart.Series) bool { return slices.Equal(other.Words, s.Words) })
	if i < 0 {
		c.Series = append(c.Series, s)
		return len(c.Series) - 1
	}
	return i
}

// panel draws some tracks, with their labels and drifts.
func (c *historyChart) panel(cell gridCell, unit metric.Unit, tracks ...*timeseries.Track) chart.Panel {
	levels := make(chart.Levels, len(c.Series))
	lines := chart.Trends{
		Estimates: slices.Repeat(chart.Estimates{make([]stats.Estimate, len(c.axis.Places))}, len(c.Series)),
		Hollow:    slices.Repeat(chart.Flags{make([]bool, len(c.axis.Places))}, len(c.Series)),
		Runs:      make([][][]chart.Run, len(c.Series)),
	}
	p := chart.Panel{Row: cell.row, Column: cell.column, X: c.axis.Drawn, Marks: []chart.Mark{levels, lines}}
	p.Title = format.JoinNames(format.If(!c.oneSetup, cell.shows), cell.row, cell.column)
	for _, t := range tracks {
		i := c.entry(t.Series)
		levels[i] = t.Levels
		lines.Estimates[i] = t.Values
		lines.Hollow[i] = t.Doubtful
		lines.Runs[i] = t.Runs
		c.hollow = c.hollow || slices.Contains(t.Doubtful, true)
		for _, drift := range t.Drifts {
			p.Marks = append(p.Marks, chart.Spans{drift})
		}
		for _, level := range t.Levels {
			if level.Label != "" {
				p.Findings = append(p.Findings, t.Series.Name()+" "+level.Label+" ("+c.axis.FullName(level.Place)+")")
			}
		}
	}
	p.Y = scaleFor(unit, lines.Estimates)
	return p
}

// scaleFor returns a linear axis, unless the values span too wide a range.
func scaleFor(unit metric.Unit, values chart.Estimates) chart.Scale {
	return chart.Scale{Unit: scaleOf(unit).Unit, Of: string(unit), Log: spansWidely(knownValues(values))}
}
