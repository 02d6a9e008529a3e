package comparisontest

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
)

// RepeatUntilHeadline marks all runs as those of an experiment with a budget and a maximum of repeats.
func RepeatUntilHeadline(m *comparison.Measured, budget time.Duration, repeats int) {
	m.Designs = map[int64]comparison.RunDesign{}
	for _, r := range m.Runs {
		m.Designs[r.ID] = comparison.RunDesign{Adaptive: repeats, Budget: budget}
	}
}

// Shorten marks a run as shorter than the main setup's, and as the only one of its combination if `once` is set.
func Shorten(m *comparison.Measured, run int64, to time.Duration, once bool) {
	d := m.Designs[run]
	d.MeasureFor = to
	d.Once = once
	if once {
		d.Adaptive = 1
	}
	m.Designs[run] = d
}

// Skip marks the runs of a workload as those of a plan that skips it on a store.
func Skip(m *comparison.Measured, workload, store string) {
	m.Designs = map[int64]comparison.RunDesign{}
	for _, r := range m.Runs {
		if r.Workload == workload {
			m.Designs[r.ID] = comparison.RunDesign{SkippedOn: []string{store}}
		}
	}
}
