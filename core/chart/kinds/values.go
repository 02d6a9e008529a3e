package kinds

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
)

// valuesIn returns a panel's values by series and x position.
func valuesIn(p chart.Panel) chart.Estimates {
	for _, m := range p.Marks {
		switch m := m.(type) {
		case chart.Lines:
			return m.Estimates
		case chart.Bars:
			return m.Estimates
		case chart.Trends:
			return m.Estimates
		case chart.Points:
			return coordinates(m, func(p chart.Point) stats.Estimate { return p.Up })
		}
	}
	return nil
}

func coordinates(m chart.Points, of func(chart.Point) stats.Estimate) chart.Estimates {
	all := make(chart.Estimates, len(m.Series))
	for i, points := range m.Series {
		for _, p := range points {
			all[i] = append(all[i], of(p))
		}
	}
	return all
}

// extremes tracks the lowest and the highest of some values.
type extremes struct {
	low, high float64
	found     bool
}

func (e *extremes) add(value float64) {
	if math.IsNaN(value) {
		return
	}
	if !e.found || value < e.low {
		e.low = value
	}
	if !e.found || value > e.high {
		e.high = value
	}
	e.found = true
}

func formatNanoseconds(x float64) string { return format.Duration(time.Duration(x)) }

// quantityOf names a metric in a title.
func quantityOf(l *comparison.Workload, of workload.Figure) string {
	if of == workload.FigurePerThread {
		return "throughput per thread"
	}
	return definitionOf(l, of).Phrasing().ChartNoun
}
