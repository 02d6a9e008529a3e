package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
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
func (b *historyChart) panelsOf(lines timeseries.Group) []chart.Panel {
	var tracks []*timeseries.Track
	for _, pooled := range selection.Partition(lines, func(l *timeseries.Line) string { return b.cells[l].series.Name() }) {
		tracks = append(tracks, timeseries.OfLines(b.axis, b.cells[pooled[0]].series, pooled, b.trends.Doubtful))
	}
	first := lines[0]
	cell := b.cells[first]
	p := b.panel(cell, first.Metric.Unit, tracks...)
	if first.Ratios != nil {
		return []chart.Panel{asRatios(p, chart.Parity{})}
	}
	addTargets(&p, b.load, workload.Figure(first.Metric.Name), comparison.Part(first.Part))
	if !b.oneSetup || len(tracks) != 2 || tracks[0].Series.Store == tracks[1].Series.Store {
		return []chart.Panel{p}
	}
	ratio := timeseries.RatioOf(b.Series[len(b.Series)-1], tracks[0], tracks[1])
	if ratio == nil {
		return []chart.Panel{p}
	}
	cell.row = ratioRow
	parity := chart.Parity{Above: b.names.Name(tracks[0].Series.Store) + " higher", Below: b.names.Name(tracks[1].Series.Store) + " higher"}
	return []chart.Panel{p, asRatios(b.panel(cell, first.Metric.Unit, ratio), parity)}
}

func asRatios(p chart.Panel, parity chart.Parity) chart.Panel {
	p.Y = chart.Scale{Unit: chart.Ratio, Log: true}
	p.Marks = append(p.Marks, parity)
	return p
}

// entry returns the index of a series in the legend, and adds it if it is new.
func (b *historyChart) entry(s chart.Series) int {
	i := slices.IndexFunc(b.Series, func(other chart.Series) bool { return slices.Equal(other.Words, s.Words) })
	if i < 0 {
		b.Series = append(b.Series, s)
		return len(b.Series) - 1
	}
	return i
}

// panel draws some tracks, with their labels and drifts.
func (b *historyChart) panel(cell gridCell, unit metric.Unit, tracks ...*timeseries.Track) chart.Panel {
	levels := make(chart.Levels, len(b.Series))
	lines := chart.Trends{
		Estimates: slices.Repeat(chart.Estimates{make([]stats.Estimate, len(b.axis.Places))}, len(b.Series)),
		Hollow:    slices.Repeat(chart.Flags{make([]bool, len(b.axis.Places))}, len(b.Series)),
		Runs:      make([][][]chart.Run, len(b.Series)),
	}
	p := chart.Panel{Row: cell.row, Column: cell.column, X: b.axis.Drawn, Marks: []chart.Mark{levels, lines}}
	p.Title = format.JoinNames(format.If(!b.oneSetup, cell.shows), cell.row, cell.column)
	for _, t := range tracks {
		i := b.entry(t.Series)
		levels[i] = t.Levels
		lines.Estimates[i] = t.Values
		lines.Hollow[i] = t.Doubtful
		lines.Runs[i] = t.Runs
		b.hollow = b.hollow || slices.Contains(t.Doubtful, true)
		for _, drift := range t.Drifts {
			p.Marks = append(p.Marks, chart.Spans{drift})
		}
		for _, level := range t.Levels {
			if level.Label != "" {
				p.Findings = append(p.Findings, t.Series.Name()+" "+level.Label+" ("+b.axis.FullName(level.Place)+")")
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
