package difference

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Gap is a result that was measured for the baseline but could not be compared with
// another side. It must never be read as "no change".
type Gap struct {
	Metric string
	Values []string // one for each of Differences.Keys
	Phase  string
	Group  string // the client group
	Op     string
	Side   string
	Reason string
	Name   string // names the series and its operation or phase

	Row       *Cells
	SideIndex int // in Differences.Sides
}

// noteGaps records the sides of a row that could not be compared with the baseline.
func (d *Differences) noteGaps(m comparison.RunMetric, row *Cells) {
	baseline := row.Cells[0]
	if !baseline.Ran {
		return
	}
	if m.Phase && !m.Server && !baseline.some {
		expected := slices.Contains(d.Workload.Requested, m.Name) && ExpectedIn(m, row.Samples[0].Rows)
		if !expected {
			return
		}
	}
	for side := 1; side < len(row.Cells); side++ {
		cell, name := row.Cells[side], d.Sides[side].Name
		var reason string
		switch {
		case cell.Difference != nil:
			continue
		case !cell.Ran:
			reason = "no complete run of " + name + " measured it"
		case m.Server:
			reason = d.whyNoServerValue(m, row, side)
			if reason == "" {
				continue
			}
		case cell.Estimate.N == 0:
			reason = cmp.Or(comparison.WhyUntested(m.Name, row.Samples[side].Rows), WhyUnstated(m, row.Samples[side].Rows), whyMissingOn(m, d.ShortLabel(side)))
		default:
			reason = cmp.Or(comparison.WhyUntested(m.Name, row.Samples[0].Rows), WhyUnstated(m, row.Samples[0].Rows), whyMissingOn(m, d.ShortLabel(0)))
		}
		d.Gaps = append(d.Gaps, Gap{m.Name, row.Values, row.Phase, row.Group, row.Op, name, reason, d.RowLabel(row), row, side})
	}
}

// CountWithoutRow counts the runs of the cell's series on a side that never executed its operation.
func (c Compared) CountWithoutRow(side int) int {
	rows := c.RowsOf(side)
	if len(rows) == 0 || c.Of.Index == nil {
		return 0
	}
	places := c.Of.Index.Places
	series := places[rows[0].ComparedRun].Series
	return CountWithoutRow(moreslices.Filter(c.Of.Sides[side].RunList, func(r *comparison.ComparedRun) bool { return places[r].Series == series }), rows)
}

// CountWithoutRow counts the runs that have none of the rows. Imported runs do not count, because
// each may hold a single operation.
func CountWithoutRow(runs []*comparison.ComparedRun, rows []*comparison.Row) (n int) {
	measured := make(map[*comparison.ComparedRun]bool, len(rows))
	for _, r := range rows {
		measured[r.ComparedRun] = true
	}
	for _, r := range runs {
		if !measured[r] && r.Origin == nil {
			n++
		}
	}
	return n
}

// ExpectedIn reports whether rows that have no value of a per-phase metric should have had one.
// Otherwise the metric does not apply to their phase.
func ExpectedIn(m comparison.RunMetric, rows []*comparison.Row) bool {
	if m.Name == metric.NodeCPU { // no phase is too short for it
		return len(rows) > 0
	}
	switch metric.Of(m.Name).Group {
	case metric.Search: // a search always has a result
		return false
	case metric.Leases:
		return slices.ContainsFunc(rows, (*comparison.Row).HadLiveClients)
	case metric.Resources: // if another phase has a value, this one was too short
		return !slices.ContainsFunc(rows, func(r *comparison.Row) bool {
			for phase := range r.Costs {
				if _, known := m.Of(&comparison.Row{ComparedRun: r.ComparedRun, Summary: &record.Summary{Phase: phase}}); known {
					return true
				}
			}
			return false
		})
	}
	return len(rows) > 0
}

// whyNoServerValue explains why a server metric of a side cannot be compared with the baseline. It
// returns "" if neither had anything to measure, such as compactions in a phase of reads.
func (d *Differences) whyNoServerValue(m comparison.RunMetric, row *Cells, side int) string {
	ofBaseline, why := m.WhyNoServerValue(row.Samples[0].Rows), m.WhyNoServerValue(row.Samples[side].Rows)
	switch {
	case why == metric.NothingToMeasure && ofBaseline == why && !row.Cells[0].some && !row.Cells[side].some:
		return ""
	case why == "" || why == metric.NothingToMeasure && ofBaseline != "":
		why, side = ofBaseline, 0
	}
	return fmt.Sprintf("some runs of %s have no %s (%s)", d.ShortLabel(side), m.Name, why)
}

// whyMissingOn explains why a side has runs, but no value of the metric.
func whyMissingOn(m comparison.RunMetric, side string) string {
	switch {
	case metric.Of(m.Name).Actions != nil:
		return fmt.Sprintf("the %s did not end, or could not be measured, in some runs of %s", m.Name, side)
	case m.Fault:
		return fmt.Sprintf("the %s did not end in some runs of %s", m.Name, side)
	case m.Name == metric.NodeCPU:
		return fmt.Sprintf("some runs of %s have no %s, which needs %s", side, m.Name, metric.Of(m.Name).Needs)
	case m.Phase:
		return fmt.Sprintf("%s was not recorded in some runs of %s", m.Name, side)
	case metric.Of(m.Name).Group == metric.ErrorLatency:
		return fmt.Sprintf("some runs of %s have no %s (no failed operations, or not recorded)", side, m.Name)
	}
	return fmt.Sprintf("some runs of %s have no %s (too few successful operations, or not recorded)", side, m.Name)
}

// RowName names the series and the operation or phase of a row.
func (d *Differences) RowName(row *Cells) string {
	return format.JoinNames(selection.Name(d.Keys, row.Values), row.Name)
}

// RowLabel is the [Differences.RowName] for a reader.
func (d *Differences) RowLabel(row *Cells) string {
	return format.JoinNames(comparison.Label(d.Workload.Names, d.Keys, row.Values), row.Name)
}

// noteAbsent finds the workloads that the baseline ran and another side did not. These
// workloads have no tables, so their gaps are attached to all[0]. `sidesOf` returns the
// sides that have complete runs of a workload. If `by` has keys, they name the sides, so
// that a side is found even if all of its runs failed.
func noteAbsent(c *comparison.Comparison, all []*Differences, sidesOf func(*comparison.Workload) []*Side, by sideNames) {
	first := all[0]
	var others []string
	compared := map[string]bool{}
	for _, d := range all {
		for _, s := range d.Sides[1:] {
			if !compared[s.Name] {
				others, compared[s.Name] = append(others, s.Name), true
			}
		}
	}
	for _, w := range c.Workloads {
		sides := sidesOf(w)
		first.EverySide = append(first.EverySide, sides...)
		if !moveToFront(sides, first.Sides[0].Name) {
			continue
		}
		pair, names := []*Side{sides[0]}, []string(nil)
		var labels []string
		seen := map[string]bool{}
		for _, s := range sides {
			seen[s.Name] = true
		}
		for _, name := range slices.Concat(others, attempted(w, by)) {
			if !seen[name] {
				seen[name] = true
				pair = append(pair, &Side{Name: name, ofStore: by.beginWithStore()})
				names = append(names, name)
				labels = append(labels, pair[len(pair)-1].spell(c.Names(), name))
			}
		}
		if len(names) == 0 {
			continue
		}
		first.Absent = append(first.Absent, tabulate(w, w.Metrics(), pair, first.By))
		if len(sides) > 1 || len(w.LeftOut) == 0 { // otherwise comparison.Comparison.NoteExcluded has reported it
			c.NoteSkipped(warning.WorkloadNotCompared.New(
				warning.String("workload", w.Ref()), warning.String("sides", strings.Join(names, ", ")).As(strings.Join(labels, ", ")),
				warning.String("reason", "no complete run")))
		}
	}
}

// attempted names the sides that have any run of the workload. A run that failed early may
// lack the value of a key, such as the store's version, and then belongs to no side.
func attempted(w *comparison.Workload, by sideNames) []string {
	if len(by.keys) == 0 {
		return nil
	}
	var names []string
	for _, g := range selection.GroupBy(w.SelectedRuns, by.keys...) {
		if !slices.Contains(g.Values, "") {
			names = append(names, strings.Join(by.words(g.Values), ","))
		}
	}
	return names
}
