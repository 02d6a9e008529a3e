package executor

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// scheduledFault is a fault that is scheduled for its first or next injection.
type scheduledFault struct {
	load.PlannedFault
	index  int           // index among the phase's faults
	next   time.Duration // offset from the phase start
	turn   int           // number of the next occurrence, from 1
	before int           // number of earlier injections
	on     bool          // still active; guarded by faults.mu
}

// injectInOrder injects the faults of a phase in time order. Faults scheduled for the same time
// pick their targets in the order of definition.
func (f *faults) injectInOrder(stage load.Stage, began time.Time) {
	if slices.ContainsFunc(stage.Faults, load.PlannedFault.NeedsDisk) {
		// Sync the disks first. Otherwise a newly created store could lose its initial
		// files.
		if err := f.store.cluster.SyncDisks(); err != nil {
			f.warn(warning.DiskSyncFailed.New(warning.Detail(err.Error())))
		}
	}
	f.hasLibrary = false
	if stage.SizesFailover() {
		f.openLibrary(stage)
	}
	var coming []*scheduledFault
	for i, fault := range stage.Faults {
		coming = append(coming, &scheduledFault{PlannedFault: fault, index: i, next: max(fault.At, fault.Every), turn: 1})
	}
	for len(coming) > 0 {
		due := slices.MinFunc(coming, func(a, b *scheduledFault) int { return cmp.Compare(a.next, b.next) })
		early := headStart(f.transit, stage, due.PlannedFault, f.store.names())
		if f.store.finderFor(due.Do) != nil {
			early += 2 * f.transit.toNodes(f.store.names()) // a round trip finds the processes
		}
		if !sleepUntil(f.coming, began.Add(due.next-early)) {
			for _, fault := range coming {
				if fault.turn == 1 {
					f.skip(fault.PlannedFault, "the phase had already ended")
				}
			}
			return
		}
		f.inject(stage, due)
		due.turn++
		due.next += due.Every
		if due.Every == 0 || stage.For > 0 && due.next >= stage.For {
			coming = slices.DeleteFunc(coming, func(fault *scheduledFault) bool { return fault == due })
		}
	}
}

// inject starts a fault, unless its previous occurrence is still active.
func (f *faults) inject(stage load.Stage, fault *scheduledFault) {
	f.mu.Lock()
	on := fault.on
	fault.on = true
	f.mu.Unlock()
	if on {
		f.skip(fault.PlannedFault, "its previous injection was still active")
		return
	}
	names := f.store.names()
	stream := uint64(stage.Of)<<48 | uint64(fault.index)<<32 | uint64(fault.turn) // each occurrence gets its own random order
	order := rand.New(rand.NewPCG(f.run.Seed, stream)).Perm(len(names))
	before := fault.before
	fault.before++
	injectInto := func(leader string) {
		nodes, why := f.choose(fault.PlannedFault, names, leader, order, before)
		f.each.Go(func() {
			if why != "" {
				f.skip(fault.PlannedFault, why)
			} else {
				f.injectInto(stage, fault.PlannedFault, nodes)
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			fault.on = false
		})
	}
	if !looksUpLeader(fault.PlannedFault, names) {
		injectInto(names[0])
		return
	}
	f.each.Go(func() {
		leader, err := f.store.cluster.Leader(f.coming)
		if err != nil {
			f.skip(fault.PlannedFault, "no leader was found: "+err.Error())
			return
		}
		injectInto(leader)
	})
}
