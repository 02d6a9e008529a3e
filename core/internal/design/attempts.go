package design

import "github.com/benchctl/benchctl/core/record"

// Attempts finds the complete runs that a later complete attempt at the same planned run replaces,
// as when a resume repeats a paired round. The zero value is ready to use.
type Attempts struct {
	latest   map[slot]int64
	replaced map[int64]bool
}

type slot struct {
	experiment       int64
	position, repeat int
}

// Add adds a run. Runs must be added in the order of their IDs.
func (a *Attempts) Add(r *record.Run) {
	if r.State != record.Complete || r.Position < 0 {
		return
	}
	if a.latest == nil {
		a.latest, a.replaced = map[slot]int64{}, map[int64]bool{}
	}
	at := slot{r.Experiment, r.Position, r.Repeat}
	if earlier, found := a.latest[at]; found {
		a.replaced[earlier] = true
	}
	a.latest[at] = r.ID
	if r.LostNodes > 0 { // like a failed run, it remains as evidence of the failure
		delete(a.latest, at)
	}
}

// Replaced reports whether a later attempt counts instead of the run with this ID.
func (a *Attempts) Replaced(id int64) bool { return a.replaced[id] }
