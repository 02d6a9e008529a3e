package comparison

import "time"

// RepeatUntilHeadline marks all runs as those of an experiment with a budget and a maximum of repeats.
func (m *Measured) RepeatUntilHeadline(budget time.Duration, repeats int) {
	m.designs = map[int64]runDesign{}
	for _, r := range m.Runs {
		m.designs[r.ID] = runDesign{adaptive: repeats, budget: budget}
	}
}

// Shorten marks a run as shorter than the main setup's, and as the only one of its combination if `once` is set.
func (m *Measured) Shorten(run int64, to time.Duration, once bool) {
	d := m.designs[run]
	d.measureFor = to
	d.once = once
	if once {
		d.adaptive = 1
	}
	m.designs[run] = d
}

// Skip marks the runs of a workload as those of a plan that skips it on a store.
func (m *Measured) Skip(workload, store string) {
	m.designs = map[int64]runDesign{}
	for _, r := range m.Runs {
		if r.Workload == workload {
			m.designs[r.ID] = runDesign{skippedOn: []string{store}}
		}
	}
}
