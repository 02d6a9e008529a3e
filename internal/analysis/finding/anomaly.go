package finding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/metric"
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
	return textIf(slices.Min(c.Values) < c.Worst(), "up to ") + m.Unit.Format(c.Worst())
}

func (c AnomalyCase) formatExtent(m metric.Metric) string {
	if len(c.Extents) == 0 {
		return ""
	}
	return ", by up to " + metric.Of(m.Extent).Unit.Format(slices.Max(c.Extents))
}

func (c AnomalyCase) location() string { return prefix(" on ", c.Name) + prefix(" in phase ", c.Phase) }

// clause describes the worst case.
func (a Anomaly) clause() string {
	words := a.Metric.Phrasing()
	if !a.Occurred() {
		return words.None
	}
	cases := slices.DeleteFunc(slices.Clone(a.Cases), func(c AnomalyCase) bool { return c.Worst() == 0 })
	text := fmt.Sprintf(words.Occurred, cases[0].formatWorst(a.Metric)) + cases[0].location() + cases[0].formatExtent(a.Metric)
	if len(cases) == 2 {
		return text + " (and " + cases[1].formatWorst(a.Metric) + cases[1].location() + ")"
	}
	return text + textIf(len(cases) > 2, " (and some in "+format.Count(len(cases)-1, "other case")+")")
}

func (a Anomaly) headline(w writer) string { return w.qualifyHeadline(a.state(w)) }

func (a Anomaly) state(w writer) string {
	var unknown []string
	for _, c := range a.Cases {
		if c.Incomplete {
			unknown = append(unknown, strings.TrimSpace(textIf(len(c.Values) > 0, "in some runs")+c.location()))
		}
	}
	text := a.clause()
	switch {
	case !slices.ContainsFunc(a.Cases, func(c AnomalyCase) bool { return len(c.Values) > 0 }):
		text = w.words.Noun + " could not be measured"
	case len(unknown) > 2:
		text += "; the result is unknown in " + format.Count(len(unknown), "case")
	case len(unknown) > 0:
		text += "; the result is unknown " + List(unknown)
	}
	return w.nameSeries(text)
}

func (a Anomaly) statements(w writer) []Statement {
	return withoutTopics(fmt.Sprintf("%s (%s)", a.state(w), format.Count(w.Runs, "run")), w.stateUncovered())
}

// Absence is an anomaly that a workload looked for and did not find.
type Absence struct {
	Metric   metric.Metric
	Measured bool // in every run and phase
}

func (a Absence) sentence() string {
	words := a.Metric.Phrasing()
	if a.Measured {
		return Capitalize(words.None)
	}
	return Capitalize(words.Noun) + " were not measured in every run and phase"
}
