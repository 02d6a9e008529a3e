package answering

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ReportQuery returns the query of `report`.
func ReportQuery(e *selection.Expression, criteria difference.Criteria) results.Query {
	q := results.Query{Selection: e, Criteria: criteria, OverTime: true, Review: reviewtable.Add}
	q.Needs.Metrics = strings.Join(criteria.Metrics, ",")
	return q
}

// CompareQuery returns the query of `compare`, without its sides.
func CompareQuery(criteria difference.Criteria, versus string) results.Query {
	return results.Query{Criteria: criteria, Versus: versus, OverTime: len(criteria.Metrics) == 0} // a metric asks about runs
}

// Keys splits a list of keys, and rejects those that runs cannot be compared by.
func Keys(list string) ([]string, error) {
	if list == "" {
		return nil, nil
	}
	names := strings.Split(list, ",")
	for _, name := range names {
		key, known := selection.Lookup(name)
		if !known || key.Of == selection.Operations {
			return nil, errors.New(selection.NoKeyOfRuns(name))
		}
	}
	return names, nil
}

// TypedOrder returns the order in which a selection lists its sides.
func TypedOrder(e *selection.Expression) storename.Sides {
	sides := storename.Sides{Typed: map[string][]func(string) bool{}}
	for _, key := range e.Keys() {
		if key != "store" && key != "store-version" && !strings.HasPrefix(key, selection.LabelPrefix) {
			continue // its values may lie on an axis
		}
		for _, term := range e.Listed(key) {
			sides.Typed[key] = append(sides.Typed[key], func(value string) bool { return term.Match([]string{value}) })
			sides.Terms = append(sides.Terms, term.String())
		}
	}
	return sides
}

// AbsentMetrics returns a warning for each requested metric that a comparison lacks.
func AbsentMetrics(all []*difference.Differences, names []string) (warnings []string) {
	for _, d := range all {
		for _, name := range names {
			if !slices.ContainsFunc(d.Tables, func(t difference.Table) bool { return t.Name == name }) {
				warnings = append(warnings, fmt.Sprintf("%s: %s is not compared, because each group has at least one run without this metric", d.Ref, name))
			}
		}
	}
	return warnings
}

// UnmeasuredMetrics is like [AbsentMetrics] for a report.
func UnmeasuredMetrics(r *results.Result, names []string) (warnings []string) {
	for _, name := range names {
		var lacking []string
		for _, w := range r.Workloads {
			if !hasValues(w.Workload, name) {
				lacking = append(lacking, w.Ref())
			}
		}
		if len(lacking) > 0 {
			const text = "%s: %s is not shown, because each setup has at least one run without this metric"
			warnings = append(warnings, fmt.Sprintf(text, strings.Join(lacking, ", "), name))
		}
	}
	return warnings
}

func hasValues(w *comparison.Workload, name string) bool {
	m, _ := comparison.FindMetric(name) // the name has been parsed
	for _, part := range m.Parts(w) {
		if slices.ContainsFunc(w.Series, func(s *comparison.Series) bool { return s.Answer(workload.MetricName(name), part).N > 0 }) {
			return true
		}
	}
	return false
}
