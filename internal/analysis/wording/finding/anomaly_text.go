package finding

import (
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Anomaly is a finding about a metric whose worst run counts, such as lost leases. It has no ratio,
// because the better value is usually zero.
type Anomaly struct {
	Metric metric.Metric
	Cases  []AnomalyCase // the worst first
}

// AnomalyCase is one phase of one series, on one side.
type AnomalyCase struct {
	Name       string    // empty if the workload has a single series and side
	Phase      string    // empty if the workload has a single phase
	Values     []float64 // of the runs that have one
	Extents    []float64 // the values of Metric.Extent
	Incomplete bool      // some runs lack a value that they should have
}

// Worst returns the highest value, or 0 if there is none.
func (c AnomalyCase) Worst() float64 {
	if len(c.Values) == 0 {
		return 0
	}
	return slices.Max(c.Values)
}

// Occurred reports whether the value of any run is above zero.
func (a Anomaly) Occurred() bool { return len(a.Cases) > 0 && a.Cases[0].Worst() > 0 }

// formatWorst formats the worst value of a case that has values.
func (c AnomalyCase) formatWorst(m metric.Metric) string {
	return format.If(slices.Min(c.Values) < c.Worst(), "up to ") + m.Unit.Format(c.Worst())
}

func (c AnomalyCase) formatExtent(m metric.Metric) string {
	if len(c.Extents) == 0 {
		return ""
	}
	return ", by up to " + metric.Of(m.Extent).Unit.Format(slices.Max(c.Extents))
}

func (c AnomalyCase) location() string {
	return prefix(" on ", c.Name) + prefix(" in phase ", c.Phase)
}

// clause describes the worst case, and says if some result is unknown.
func (a Anomaly) clause() string {
	words := a.Metric.Phrasing()
	if !slices.ContainsFunc(a.Cases, func(c AnomalyCase) bool { return len(c.Values) > 0 }) {
		return words.Noun + " could not be measured"
	}
	text := words.None
	worst := a.Cases[0]
	if a.Occurred() {
		others := len(moreslices.Filter(a.Cases[1:], func(c AnomalyCase) bool { return c.Worst() != 0 }))
		text = fmt.Sprintf(words.Occurred, worst.formatWorst(a.Metric)) + worst.location() + worst.formatExtent(a.Metric)
		if others > 0 {
			text += " (and some in " + format.Count(others, "other case") + ")"
		}
	}
	unknown := moreslices.Filter(a.Cases, func(c AnomalyCase) bool { return c.Incomplete })
	if len(unknown) == 0 {
		return text
	}
	return text + "; the result is unknown in some runs" + format.If(len(unknown) == 1, unknown[0].location())
}
