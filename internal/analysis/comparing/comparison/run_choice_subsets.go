package comparison

import (
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// SelectedIDs returns a new set with the IDs of the selected runs, complete or not.
func (c *Comparison) SelectedIDs() map[int64]bool {
	runs := make(map[int64]bool, len(c.SelectedRuns))
	for _, r := range c.SelectedRuns {
		runs[r.ID] = true
	}
	return runs
}

// Restricted aggregates some of the comparison's runs again. They must include a run of each workload.
func (c *Comparison) Restricted(all *Measured, runs map[int64]bool) *Comparison {
	current, err := Aggregate(all.only(runs))
	if err != nil { // impossible, because Aggregate has decoded these runs before
		return c
	}
	for i, w := range current.Workloads {
		w.Experiments = c.Workloads[i].Experiments
		w.Source = w.Experiments
		w.Params = c.Workloads[i].Params
	}
	current.Selection = c.Selection
	current.Missing = c.Missing
	current.Unreconciled = c.Workloads
	current.Selected = c.Selected
	current.SelectedRuns = c.SelectedRuns // targets and verification concern every run
	current.From, current.Until = c.From, c.Until
	return current
}

// Chosen aggregates a choice of runs.
func (m *mixture) Chosen(choice runchoice.Choice) *Workload {
	return m.subset(choice.Key(), choice, choice.Runs)
}

// Experiment aggregates the selected runs of one experiment. It returns nil if there are none.
func (m *mixture) Experiment(id int64) *Workload {
	runs := map[int64]bool{}
	for _, r := range m.All.Runs {
		if r.Experiment == id {
			runs[r.ID] = true
		}
	}
	if len(runs) == 0 {
		return nil
	}
	return m.subset(strconv.FormatInt(id, 10), nil, func() map[int64]bool { return runs })
}

// subset aggregates some runs as if nothing else were selected, and caches the result under a key.
func (m *mixture) subset(key string, choice runchoice.Choice, list func() map[int64]bool) *Workload {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	if known := m.subsets[key]; known != nil {
		return known
	}
	runs, experiments := list(), map[int64]bool{}
	var rejected []*ComparedRun
	for _, r := range m.All.Runs {
		if runs[r.ID] {
			experiments[r.Experiment] = true
		}
		if r.rejected {
			rejected = append(rejected, r)
		}
	}
	for _, r := range m.All.SelectedRuns {
		if r.ComparedIn == nil && experiments[r.Experiment] { // a failed run causes a warning
			runs[r.ID] = true
		}
	}
	input := m.Input.only(runs)
	input.Corrupt = nil
	input.Damaged = nil
	c, err := Aggregate(input)
	if err != nil { // impossible, because Aggregate has decoded these runs before
		return m.All
	}
	c.RestoreSeverities(rejected)
	part := c.Workloads[0]
	part.Experiments = nil
	part.Source = m
	part.Choice = choice
	part.namesake = m.All.namesake
	part.Params = m.All.Params
	m.subsets[key] = part
	return part
}

// only returns the input for some of the runs.
func (m *Measured) only(runs map[int64]bool) Measured {
	some := *m
	some.Gated = false
	some.Runs = make([]record.Run, 0, len(runs))
	some.Summaries = make([]record.Summary, 0, len(runs)*len(m.Summaries)/len(m.Runs))
	some.Designs = map[int64]RunDesign{}
	sides := map[*PlannedSide]*PlannedSide{} // Aggregate adds its runs to them, so they cannot be shared
	for _, r := range m.Runs {
		if !runs[r.ID] {
			continue
		}
		some.Runs = append(some.Runs, r)
		d, known := m.Designs[r.ID]
		if !known {
			continue
		}
		if d.Planned != nil && sides[d.Planned] == nil {
			side := *d.Planned
			side.Runs = nil
			sides[d.Planned] = &side
		}
		d.Planned = sides[d.Planned]
		some.Designs[r.ID] = d
	}
	used := false
	for i := range m.Summaries {
		if id := m.Summaries[i].RunID; i == 0 || id != m.Summaries[i-1].RunID {
			used = runs[id]
		}
		if used {
			some.Summaries = append(some.Summaries, m.Summaries[i])
		}
	}
	some.Failures = moreslices.Filter(m.Failures, func(f record.Failure) bool { return runs[f.RunID] })
	return some
}
