package design

import (
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Attempts finds the complete runs that a later complete attempt at the same planned run replaces,
// as when a resume repeats a paired round. The zero value is ready to use.
type Attempts struct {
	latest   map[slot]attempt
	replaced map[int64]bool
}

// slot identifies a planned run. A library user who archives runs without a plan may leave every
// position at 0, so attempts must also have the same settings and different start times.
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
	at := slot{r.Experiment, r.Position, r.Repeat, r.Nodes, r.Threads, r.Store, r.WorkloadSHA256}
	if earlier, found := a.latest[at]; found && !earlier.started.Equal(r.StartedAt) {
		a.replaced[earlier.id] = true
	}
	a.latest[at] = attempt{r.ID, r.StartedAt}
	if r.LostNodes > 0 { // like a failed run, it remains as evidence of the failure
		delete(a.latest, at)
	}
}

// Replaced reports whether a later attempt counts instead of the run with this ID.
func (a *Attempts) Replaced(id int64) bool { return a.replaced[id] }
