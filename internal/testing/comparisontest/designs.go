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

// Skip marks the runs of a workload as those of a plan that skips it on a store.
func Skip(m *comparison.Measured, workload, store string) {
	m.Designs = map[int64]comparison.RunDesign{}
	for _, r := range m.Runs {
		if r.Workload == workload {
			m.Designs[r.ID] = comparison.RunDesign{SkippedOn: []string{store}}
		}
	}
}
