package report

import (
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/metric"
)

// joined combines a value and its interval into one cell.
func joined(cells []string) string { return strings.TrimRight(strings.Join(cells, " "), " ") }

// metricCells formats a value and, if it is measured rather than configured, its interval.
func metricCells(f workload.Figure, e stats.Estimate) (value, interval string) {
	switch {
	case e.N > 0 && f == workload.FigureOffered:
		return format.Number(e.Value), ""
	case e.N > 0 && f == workload.FigureRate && e.Value == 0:
		return "none", ""
	}
	cells := estimateCells(comparison.Unit(metric.Of(f).Unit), e)
	return cells[0], cells[1]
}

// spread formats an estimate's interval as ± a percentage of its value, or as bounds if that
// would exceed 50 %. It returns "" if there is no interval.
func spread(e stats.Estimate, write func(float64) string) string {
	if !e.Known() || e.Value == 0 && e.High == 0 {
		return ""
	}
	if e.Wide() {
		return fmt.Sprintf("[%s, %s]", write(e.Low), write(e.High))
	}
	return "± " + format.Share(e.Spread())
}

// atLeast precedes a value that is only a lower bound.
const atLeast = "at least "

// estimateCells formats an estimate and its interval.
func estimateCells(u comparison.Unit, e stats.Estimate) []string {
	if e.N == 0 {
		return []string{"–", ""}
	}
	write := metric.Unit(u).Format
	if e.AtLeast {
		return []string{atLeast + write(e.Value), ""}
	}
	return []string{write(e.Value), spread(e, write)}
}
