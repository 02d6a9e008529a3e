package design

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Attempts finds the runs that have been replaced. A planned run can complete more than once, as when a
// resume repeats a paired round, and then only its latest attempt counts. The zero value is ready to use.
type Attempts struct {
	latest   map[slot]attempt
	replaced map[int64]bool
}

// slot identifies a planned run. It includes the settings, because a library user who archives
// runs without a plan may leave every position at 0.
type slot struct {
	experiment                       int64
	position, repeat, nodes, threads int
	store, workload                  string
}

type attempt struct {
	id      int64
	started time.Time
}

// Add adds a run. Runs must be added in the order of their IDs.
func (a *Attempts) Add(r *record.Run) {
	if r.State != record.Complete || r.Position < 0 {
		return
	}
	if a.latest == nil {
		a.latest, a.replaced = map[slot]attempt{}, map[int64]bool{}
	}
	key := slot{r.Experiment, r.Position, r.Repeat, r.Nodes, r.Threads, r.Store, r.WorkloadSHA256}
	// Two runs that started at the same time are different runs without a plan, and neither replaces the other.
	if earlier, found := a.latest[key]; found && !earlier.started.Equal(r.StartedAt) {
		a.replaced[earlier.id] = true
	}
	a.latest[key] = attempt{r.ID, r.StartedAt}
	if r.LostNodes > 0 { // a run that lost nodes is evidence of a failure, so no later attempt replaces it
		delete(a.latest, key)
	}
}

// Replaced reports whether a later attempt counts instead of the run with this ID.
func (a *Attempts) Replaced(id int64) bool { return a.replaced[id] }
