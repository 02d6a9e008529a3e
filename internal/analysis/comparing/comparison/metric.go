package comparison

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload"
)

// RunMetric is a per-run result by which sides are compared. docs/reference/metrics.md lists all metrics.
type RunMetric struct {
	Name   string
	Unit   metric.Unit
	Better string // higher or lower; empty if that is unknown
	Help   string
	Phase  bool   // the metric covers all operations of a phase together
	Fault  bool   // the metric measures faults; its rows have the fault name in Op
	Server bool   // the metric derives from a curated server metric
	label  string // see Label
	Always bool   // the metric is compared without being requested
	Of     func(*Row) (float64, bool)
}

// allMetrics are the registry's metrics that sides can be compared by.
var allMetrics = func() (all []RunMetric) {
	for _, m := range metric.All() {
		if !m.AnswerOnly {
			all = append(all, MetricFromRegistry(m))
		}
	}
	return all
}()

// MetricFromRegistry returns a metric of the registry in the form that computes its value from a row.
func MetricFromRegistry(m metric.Metric) RunMetric {
	of := func(r *Row) (float64, bool) {
		return m.Value(metric.Input{Summary: r.Summary, Run: r.Run, Offered: r.Offered, Costs: r.Costs, Values: r.PhaseValues})
	}
	if m.Name == metric.NodeCPU {
		of = func(r *Row) (float64, bool) {
			return m.Value(metric.Input{Summary: r.Summary, Values: r.valuesWithNodeCPU()})
		}
	}
	if m.Scope == metric.Fault {
		of = faultMetric(m)
	}
	if m.Server != nil {
		of = func(r *Row) (float64, bool) {
			value, missing := r.Servers.Value(m.Name, r.ID, r.Phase)
			return value, missing == ""
		}
	}
	return RunMetric{Name: m.Name, Unit: m.Unit, Better: m.Better, Help: m.Help, Server: m.Server != nil, label: m.Label,
		Phase: m.Scope == metric.Phase, Fault: m.Scope == metric.Fault, Always: m.Default, Of: of}
}

// Label names the metric on a chart's axis, such as "allocations per operation".
func (m RunMetric) Label() string { return cmp.Or(m.label, metric.Of(m.Name).Label) }

// Definition returns the metric's registry entry. For a plugin's own server metric, the registry
// knows neither the label nor the direction.
func (m RunMetric) Definition() metric.Metric {
	d := metric.Of(m.Name)
	d.Label, d.Better = cmp.Or(m.label, d.Label), m.Better
	return d
}

// Noun names the metric in a sentence.
func (m RunMetric) Noun() string { return m.Definition().Phrasing().Noun }

// OfFaults reports whether the metric measures the impact of faults.
func (m RunMetric) OfFaults() bool { return m.Fault }

// Order compares two values of the metric, for sorting the better one first.
func (m RunMetric) Order(a, b float64) int { return metric.Order(m.Better, a, b) }

// Metrics returns the metrics by which runs of the workload are compared: the default ones,
// its `answers`, and those requested in difference.Needs.Metrics.
func (w *Workload) Metrics() []RunMetric {
	return append(moreslices.Filter(allMetrics, func(m RunMetric) bool {
		return m.Always || w.Answers.Has(workload.MetricName(m.Name)) || slices.Contains(w.Requested, m.Name)
	}), w.requestedServerMetrics()...)
}

// FindMetric finds a metric by its name or an alias. It accepts any well-formed name of a plugin's
// own server metric, whose unit and label only [Workload.Metrics] knows.
func FindMetric(name string) (RunMetric, bool) {
	found := metric.Of(name)
	if found.Server != nil {
		return MetricFromRegistry(found), true
	}
	if i := slices.IndexFunc(allMetrics, func(m RunMetric) bool { return m.Name == found.Name }); i >= 0 {
		return allMetrics[i], true
	}
	return RunMetric{}, false
}

// ParseMetrics parses a comma-separated list of metrics. It returns each name once, with
// aliases resolved.
func ParseMetrics(list string) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	var names []string
	for word := range strings.SplitSeq(list, ",") {
		m, known := FindMetric(strings.TrimSpace(word))
		if !known {
			return nil, errors.New(DescribeUnknownMetric(word))
		}
		if !slices.Contains(names, m.Name) {
			names = append(names, m.Name)
		}
	}
	return names, nil
}

// DescribeUnknownMetric returns the error message for a name that is no metric, with a suggestion and the valid names.
func DescribeUnknownMetric(name string) string {
	meant := usererr.DidYouMean(name, append(MetricNames(), metric.ServerNames(metric.Bundled())...))
	return fmt.Sprintf("unknown metric %.40q%s; the metrics are %s, %s", name, meant, strings.Join(MetricNames(), ", "), metric.ServerHint)
}

// Values returns one value per row or, for a per-phase metric, one value per run and
// phase. The result is empty if any value is missing: see [RunMetric.Repeats].
func (m RunMetric) Values(rows []*Row) []float64 {
	values := make([]float64, 0, len(rows))
	if all, _ := m.Each(rows, func(_ int, value float64) { values = append(values, value) }); !all {
		return []float64{}
	}
	return values
}

// Repeats returns the metric's values with their blocks, and whether any row has a value.
// It returns no values unless every row has a value. Slow runs have too few samples for a
// percentile and short runs have no resource usage, so using only the remaining runs would
// bias the result.
func (m RunMetric) Repeats(rows []*Row, block func(*ComparedRun) int) (values []stats.Value, some bool) {
	return m.RepeatsAt(rows, func(i int) int { return block(rows[i].ComparedRun) })
}

// RepeatsAt is like [RunMetric.Repeats], and `block` receives the index of a row.
func (m RunMetric) RepeatsAt(rows []*Row, block func(int) int) (values []stats.Value, some bool) {
	all, some := m.Each(rows, func(i int, value float64) {
		if values == nil {
			values = make([]stats.Value, 0, len(rows))
		}
		values = append(values, stats.Value{Block: block(i), Value: value})
	})
	if !all {
		return nil, some
	}
	return values, some
}

// Each calls take with each value of the metric, and reports whether all and any rows have one.
func (m RunMetric) Each(rows []*Row, take func(row int, value float64)) (all, some bool) {
	var phases runPhases
	if m.Phase {
		phases = runPhasesOf(rows)
	}
	all = true
	for i, r := range rows {
		if m.Phase {
			if _, first := phases.of(r); !first {
				continue
			}
		}
		value, is := m.Of(r)
		all, some = all && is, some || is
		if is {
			take(i, value)
		}
	}
	return all, some
}

// NumbersOf returns the values without their blocks.
func NumbersOf(values []stats.Value) []float64 {
	list := make([]float64, len(values))
	for i, v := range values {
		list[i] = v.Value
	}
	return list
}

// Parts returns the parts that the metric applies to: operations, phases or faults.
func (m RunMetric) Parts(w *Workload) []Part {
	switch {
	case m.Fault:
		return w.FaultsWith(m.Name, w.Faults)
	case m.Phase:
		parts := make([]Part, len(w.Phases))
		for i, phase := range w.Phases {
			parts[i] = Part{Phase: phase, Name: phase}
		}
		return parts
	case m.Name == string(workload.FigureThroughput):
		return w.Executed()
	}
	return w.Parts
}

// Metrics returns all metrics that sides can be compared by, except server metrics.
func Metrics() []RunMetric { return slices.Clone(allMetrics) }

// ServerMetrics returns the usual statistic of each server metric of the bundled drivers.
func ServerMetrics() (all []RunMetric) {
	for _, m := range metric.Bundled() {
		all = append(all, MetricFromRegistry(metric.OfServer(m, metric.Usual)))
	}
	return all
}

// MetricNames returns the names of [Metrics].
func MetricNames() []string {
	names := make([]string, len(allMetrics))
	for i, m := range allMetrics {
		names[i] = m.Name
	}
	return names
}
