package engine

import (
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// audience is the state that the watchers of one group have in common.
type audience struct {
	load.Members
	keyPrefix []byte
	writers   []bool // by thread, whether the thread uses the watched keys
	stamped   bool   // every written value identifies the write that produced it

	// skipsDeletions is set if some of the keys are leased. Deletions are then not counted,
	// because a watcher cannot tell them from expiry.
	skipsDeletions bool
}

// audiences returns the audience of each watcher of the run, by watcher number.
func (e *engine) audiences() []*audience {
	var all []*audience
	groups := e.Load.Members(e.Threads)
	for _, m := range groups {
		if m.Watchers == 0 {
			continue
		}
		a := &audience{Members: m, writers: make([]bool, e.Threads), stamped: true, skipsDeletions: e.Load.LeasesAmong(m.Group)}
		a.keyPrefix = load.NewGenerator(e.Load, e.Seed, m.First, e.Threads, e.KeyPrefix).Folder()
		for _, other := range groups {
			if !m.Shares(other.Group) {
				continue
			}
			a.stamped = a.stamped && other.Values.Stamped()
			for i := range other.Threads {
				a.writers[other.First+i] = true
			}
		}
		all = append(all, slices.Repeat([]*audience{a}, m.Watchers)...)
	}
	return all
}

// watchersOf returns the local watchers that take part in a phase.
func (e *engine) watchersOf(phase load.Phase) []*watcher {
	return moreslices.Filter(e.watchers, func(w *watcher) bool { return w.takesPartIn(phase) })
}

func (w *watcher) takesPartIn(phase load.Phase) bool {
	own, _ := phase.Of(w.audience.Name)
	return w.number < w.audience.FirstWatcher+own.Watchers
}
