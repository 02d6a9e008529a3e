package comparison

import "time"

// RepeatUntilHeadline marks all runs as those of an experiment with a budget and a maximum of repeats.
func (m *Measured) RepeatUntilHeadline(budget time.Duration, repeats int) {
	m.designs = map[int64]runDesign{}
	for _, r := range m.Runs {
		m.designs[r.ID] = runDesign{adaptive: repeats, budget: budget}
	}
}
