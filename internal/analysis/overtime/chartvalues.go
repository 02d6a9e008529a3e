package overtime

import (
	"math"
	"slices"

	"github.com/benchctl/benchctl/core/stats"
)

// This file answers the questions that a chart asks of a table.

// AtHeadline returns the table in the setup, the operation and the metric that its headline names, and the index
// of that metric. Only the primary metric has leads.
func (t *Table) AtHeadline() (shown Table, metric int) {
	shown = *t
	if !t.Marked() {
		return shown, 0
	}
	line, metric := t.Comparisons[0].Main()
	shown.Setup = line.Setup
	if !slices.ContainsFunc(shown.Operations, line.Is) {
		shown.Operations = []Operation{line.Operation}
	}
	if metric > 0 {
		shown.Reference = ""
	}
	shown.Metric = shown.Metrics[metric]
	return shown, metric
}

// ChangedSetups returns the setups that have a marked change.
func (t *Table) ChangedSetups() (setups []Setup) {
	for _, o := range t.Comparisons {
		for _, line := range o.Lines {
			if slices.ContainsFunc(line.Cells, func(c Cell) bool { return c.Marked }) && !slices.Contains(setups, line.Setup) {
				setups = append(setups, line.Setup)
			}
		}
	}
	return setups
}

// StoresOfSides returns the store of each side.
func (t *Table) StoresOfSides() map[string]string {
	stores := map[string]string{}
	for _, row := range t.Rows {
		for _, s := range row.Joined {
			stores[s.Side] = s.Store
		}
	}
	return stores
}

// LeadEstimate is like [Case.Lead], in the form of the sides' own values.
func (c Case) LeadEstimate(side, rival string) stats.Estimate {
	r := c.Lead(side, rival)
	if !r.Known() {
		return stats.Estimate{}
	}
	e := stats.Estimate{Value: r.Value, Low: math.Inf(-1), High: math.Inf(1), N: max(c.Value(rival).N, 1)}
	if r.Bounded() {
		e.Low, e.High = r.Low, r.High
	}
	return e
}

// Relative reports whether the cell is marked only because the side did not follow its controls.
func (c Cell) Relative() bool { return c.relative }
