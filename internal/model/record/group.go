package record

import "time"

// Group is a client group that takes part in a phase. Its thread and watcher numbers are the
// same in every phase of a run.
type Group struct {
	Name         string  `json:"name"`
	FirstThread  int     `json:"first_thread"`
	Threads      int     `json:"threads"`
	FirstWatcher int     `json:"first_watcher"` // the thread number that the first watcher has in samples
	Watchers     int     `json:"watchers"`
	OfferedRate  float64 `json:"offered_rate,omitempty"` // mean arrivals per second; 0 in a closed loop

	// OwnTime means that the group's rates cover its own time: until its last request ended, but at least for
	// Planned if the phase lasted that long. Otherwise they cover the whole phase, as in runs before 0.15.0.
	// Both fields are equal for all groups of a phase.
	OwnTime bool          `json:"-"`
	Planned time.Duration `json:"-"` // 0 if the phase has no duration
}

// Has reports whether the given thread number, as recorded in samples, belongs to the
// group.
func (g Group) Has(thread int) bool {
	isThread := thread >= g.FirstThread && thread-g.FirstThread < g.Threads
	isWatcher := thread >= g.FirstWatcher && thread-g.FirstWatcher < g.Watchers
	return isThread || isWatcher
}
