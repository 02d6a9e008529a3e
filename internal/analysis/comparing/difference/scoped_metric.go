package difference

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// ScopedMetric is a threshold without its limit, such as "set p99". The zero value stands for the
// workload's primary metric.
type ScopedMetric struct{ Of comparison.Threshold }

// ParseScopedMetric parses an optional scope and a metric, as in [ParseThreshold].
func ParseScopedMetric(text string) (ScopedMetric, error) {
	words := strings.Fields(text)
	if len(words) == 0 || len(words) > 2 || strings.ContainsAny(text, "<>") {
		return ScopedMetric{}, fmt.Errorf("invalid metric %.40q: want a metric with an optional scope and no limit, such as p99 or 'set p99'", text)
	}
	name := words[len(words)-1]
	m, known := comparison.FindMetric(name)
	if !known {
		return ScopedMetric{}, errors.New(comparison.DescribeUnknownMetric(name))
	}
	return ScopedMetric{comparison.Threshold{Metric: m.Name, Op: strings.Join(words[:len(words)-1], "")}}, nil
}

// String returns the scope and the metric's name, with an alias resolved.
func (m ScopedMetric) String() string { return strings.TrimSpace(m.Of.Op + " " + m.Of.Metric) }

// Name returns the metric's name.
func (m ScopedMetric) Name() string { return m.Of.Metric }

// AppliesTo reports whether the metric names a result that runs of a load can have.
func (m ScopedMetric) AppliesTo(l *load.Load, threads int) bool {
	return m.Of.Metric == "" || m.Of.AppliesTo(l, threads)
}

// Needs returns the data that [ScopedMetric.ByRun] requires.
func (m ScopedMetric) Needs() Needs {
	needs := SideNeeds
	needs.Metrics = m.Of.Metric
	return needs
}

// RunValues is one result, such as the p99 of sets, in each run that has it.
type RunValues struct {
	Metric comparison.RunMetric
	Part   comparison.Part
	Name   string             // for a sentence, such as "p99 latency of set"
	Runs   map[int64]RunValue // by the run's ID
}

// RunValue is a result of one run.
type RunValue struct {
	Value float64
	// Failed is the warning that so many operations failed that the value is meaningless.
	Failed string
	// Invalid is any other warning that invalidates the value. As in a gate, such values can show
	// that interleaved sides differ, but not that they are alike.
	Invalid string
}

// ByRun returns the results that the metric names in the compared runs of a workload. The key
// splits the runs into sides.
func (m ScopedMetric) ByRun(w *comparison.Workload, key string) (results []RunValues) {
	named, given := w.Primary(), m.Of.Metric != ""
	if given {
		all := w.Metrics()
		i := slices.IndexFunc(all, func(known comparison.RunMetric) bool { return known.Name == m.Of.Metric })
		if i < 0 {
			return nil
		}
		named = all[i]
	}
	keys, primary := []string{key}, w.PrimaryFor(named)
	d := tabulate(w, []comparison.RunMetric{named}, namesBy(keys, w).sides(w), keys)
	for i := range d.Tables {
		table := &d.Tables[i]
		for _, row := range table.Rows {
			part := row.Part()
			if !m.Of.Covers(part) || !given && !primary(part) {
				continue
			}
			at := slices.IndexFunc(results, func(r RunValues) bool { return r.Part == part })
			if at < 0 {
				name := Compared{Of: d, Table: table, Row: row}.Result()
				at, results = len(results), append(results, RunValues{table.RunMetric, part, name, map[int64]RunValue{}})
			}
			for _, side := range row.Samples {
				table.Each(side.Rows, func(i int, value float64) {
					run := side.Rows[i].ComparedRun
					results[at].Runs[run.ID] = valueOf(run, table.RunMetric, part, value)
				})
			}
		}
	}
	return results
}

// valueOf adds the warnings that invalidate it to a value of the run.
func valueOf(r *comparison.ComparedRun, m comparison.RunMetric, part comparison.Part, value float64) RunValue {
	invalid := r.VoidingOf(m, part)
	v := RunValue{Value: value}
	for _, w := range invalid {
		switch {
		case r.InComparison(w).Severity != record.SeverityInvalid:
		case w.Code == warning.RunsIncomplete.Code: // it is about other runs
		case w.Code != warning.OperationsFailed.Code:
			v.Invalid = w.Message
		case m.Name != metric.ErrorRate:
			v.Failed = w.Message
		}
	}
	return v
}
