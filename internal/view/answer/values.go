package answer

import (
	"cmp"
	"fmt"
	"math"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// AtLeast precedes a value that is only a lower bound.
const AtLeast = "at least "

// Estimate formats a value, and its interval as ± a percentage, or as bounds if that would exceed 50 %.
func Estimate(unit metric.Unit, e stats.Estimate) (value, interval string) {
	switch {
	case e.N == 0:
		return "–", ""
	case e.AtLeast:
		return AtLeast + unit.Format(e.Value), ""
	case !e.Known() || e.Value == 0 && e.High == 0:
		return unit.Format(e.Value), ""
	case e.Wide():
		return unit.Format(e.Value), fmt.Sprintf("[%s, %s]", unit.Format(e.Low), unit.Format(e.High))
	}
	return unit.Format(e.Value), "± " + format.Share(e.Spread())
}

// IsFilled reports whether there is a value, or a known reason for its absence.
func (v Value) IsFilled() bool { return v.Applies && (v.N > 0 || v.Instead != "") }

func (v Value) format(unit metric.Unit, withInterval bool) (value, suffix string) {
	if !v.Applies || v.Instead != "" {
		return v.Instead, ""
	}
	value, interval := Estimate(unit, v.Estimate)
	return value, words(format.If(withInterval, interval), v.Remark)
}

// Heading names a metric above a column.
func Heading(m metric.Metric) string {
	headings := map[workload.MetricName]string{workload.FigureThroughput: "ops/s", workload.FigurePerThread: "per thread"}
	return cmp.Or(headings[workload.MetricName(m.Name)], m.Heading, m.Name)
}

// result names a row in a table of several metrics, such as "writes/s" or "write p99".
func (r ValueRow) result() string {
	if r.Metric.Name == string(workload.FigureThroughput) {
		return r.Op + "/s"
	}
	singular := map[string]string{"writes": "write", "reads": "read"}
	return words(cmp.Or(singular[r.Op], r.Op), Heading(r.Metric))
}

// bar draws a fraction of a width in eighths of a character.
func bar(fraction float64, width int) string {
	if width == 0 || fraction <= 0 || math.IsNaN(fraction) {
		return ""
	}
	eighths := []string{"", "▏", "▎", "▍", "▌", "▋", "▊", "▉"}
	n := max(1, int(math.Round(min(fraction, 1)*float64(width*len(eighths)))))
	return strings.Repeat("█", n/len(eighths)) + eighths[n%len(eighths)]
}

// words joins the texts that are not empty.
func words(texts ...string) (joined string) {
	for _, text := range texts {
		joined += format.If(joined != "" && text != "", " ") + text
	}
	return joined
}
