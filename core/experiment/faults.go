package experiment

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/warning"
)

// faults lets the nodes of a run suffer what its phases say, and archives what befell whom
// and when. What is chosen among nodes follows from the run's seed alone.
type faults struct {
	run     Run
	store   victim
	writer  RunWriter
	back    time.Duration // within which a node has to serve again
	running context.Context
	freed   func() // called when nodes that had been ended are back, or lost

	zero time.Time // of the run

	// Of the phase that is on.
	coming context.Context // ends with the phase
	over   context.CancelFunc
	each   sync.WaitGroup

	mu        sync.Mutex
	number    int              // of the next fault
	suffering map[string]bool  // nodes that suffer one
	away      int              // faults whose nodes do not run meanwhile
	warnings  []record.Warning // of the phase
	skipped   map[skip]int     // in the phase
	suffered  map[string]int   // faults that have befallen a node in the phase
}

// skip is a fault that was not injected, and the reason.
type skip struct{ fault, reason string }

// begin lets the faults of a phase come, which began at a moment of the run.
func (f *faults) begin(stage load.Stage, at time.Duration) {
	if len(stage.Faults) == 0 {
		return
	}
	f.coming, f.over = context.WithCancel(f.running)
	f.warnings, f.skipped, f.suffered = nil, map[skip]int{}, map[string]int{}
	f.each.Go(func() { f.follow(stage, f.zero.Add(at)) })
}

// end undoes what is on when the phase ends, waits until all nodes serve, and returns what
// is to be said of the phase's faults. When the run is over nothing is undone: the nodes go.
func (f *faults) end() []record.Warning {
	if f.over == nil {
		return nil
	}
	f.over()
	f.over = nil // which ends once
	f.each.Wait()
	for s, times := range f.skipped {
		f.warn(warning.FaultSkipped.New(warning.String("fault", s.fault), warning.String("reason", s.reason), warning.Int("times", times).If(times > 1)))
	}
	slices.SortFunc(f.warnings, func(a, b record.Warning) int { return strings.Compare(a.Message, b.Message) })
	return f.warnings
}

// holds reports whether nodes are away that are to come back.
func (f *faults) holds() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.away > 0
}

// mayEnd reports whether a node suffers a fault that it may end of.
func (f *faults) mayEnd(name string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.away > 0 && f.suffering[name]
}

// due is a fault of a phase that is still to come, or to come again.
type due struct {
	load.Fault
	index  int           // in the phase
	next   time.Duration // from the phase's start
	turn   int           // which time it will be, from 1
	before int           // times that it has come
	on     bool          // it is not over yet; guarded by faults.mu
}

// follow lets the faults of a phase come, in the order of their moments. Those of the same
// moment choose in the order in which they are written.
func (f *faults) follow(stage load.Stage, began time.Time) {
	if slices.ContainsFunc(stage.Faults, load.Fault.NeedsDisk) {
		// Else a store that has only just been made could lose itself.
		if err := f.store.cluster.SyncDisks(); err != nil {
			f.warn(warning.DiskSyncFailed.New(warning.Detail(err.Error())))
		}
	}
	var coming []*due
	for i, fault := range stage.Faults {
		coming = append(coming, &due{Fault: fault, index: i, next: max(fault.At, fault.Every), turn: 1})
	}
	for len(coming) > 0 {
		next := slices.MinFunc(coming, func(a, b *due) int { return cmp.Compare(a.next, b.next) })
		if !sleepUntil(f.coming, began.Add(next.next)) {
			for _, d := range coming {
				if d.turn == 1 {
					f.leave(d.Fault, "the phase had already ended")
				}
			}
			return
		}
		f.come(stage, next)
		next.turn, next.next = next.turn+1, next.next+next.Every
		if next.Every == 0 || stage.For > 0 && next.next >= stage.For {
			coming = slices.DeleteFunc(coming, func(d *due) bool { return d == next })
		}
	}
}

// come begins a fault, unless it is on.
func (f *faults) come(stage load.Stage, d *due) {
	f.mu.Lock()
	on := d.on
	d.on = true
	f.mu.Unlock()
	if on {
		f.leave(d.Fault, "the previous one was still active")
		return
	}
	names := f.store.names()
	order := rand.New(rand.NewPCG(f.run.Seed, uint64(stage.Of)<<48|uint64(d.index)<<32|uint64(d.turn))).Perm(len(names))
	before := d.before
	d.before++
	befall := func(leader string) {
		nodes, why := f.choose(d.Fault, names, leader, order, before)
		f.each.Go(func() {
			if why != "" {
				f.leave(d.Fault, why)
			} else {
				f.befall(stage, d.Fault, nodes)
			}
			f.mu.Lock()
			defer f.mu.Unlock()
			d.on = false
		})
	}
	if len(names) == 1 || d.To != load.ToLeader && d.To != load.ToFollower {
		befall(names[0])
		return
	}
	f.each.Go(func() {
		leader, err := f.store.cluster.Leader(f.coming)
		if err != nil {
			f.leave(d.Fault, "there was no leader until the phase ended")
			return
		}
		befall(leader)
	})
}

// leave notes that a fault was left out, unless that is because the run is over.
func (f *faults) leave(fault load.Fault, why string) {
	if f.running.Err() != nil {
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.skipped[skip{fault.String(), why}]++
}

func (f *faults) warn(w record.Warning) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.warnings = append(f.warnings, w)
}

// befall lets nodes suffer a fault from its beginning to its end.
func (f *faults) befall(stage load.Stage, fault load.Fault, nodes []string) {
	way := ways[fault.Do]
	defer f.release(nodes, way.away)
	doing, cancel := f.within()
	defer cancel()
	injected := time.Since(f.zero)
	suffer, end, err := way.do(doing, f.store, fault, nodes)
	if f.running.Err() != nil {
		end = nil // the nodes go with the run
	}
	if err != nil && f.running.Err() == nil {
		f.warn(warning.FaultFailed.New(warning.String("fault", fault.String()), warning.Detail(err.Error())))
	}
	if err != nil && len(suffer) == 0 {
		return
	}
	r := record.Fault{Phase: stage.Name, Action: string(fault.Do), Target: fault.Whom(), Nodes: suffer, Injected: injected, Detail: f.store.detail(fault, suffer)}
	if end == nil {
		if f.running.Err() == nil {
			r.Undone = time.Since(f.zero)
		}
		f.record(r)
		return
	}
	r = f.record(r)
	early := !sleepUntil(f.coming, time.Now().Add(fault.For))
	if f.running.Err() != nil {
		return
	}
	ending, cancel := f.within()
	defer cancel()
	r.Lifted = time.Since(f.zero)
	_ = f.writer.Fault(r) // see RunWriter
	err = end(ending)
	switch {
	case f.running.Err() != nil:
		return
	case err != nil:
		f.warn(warning.FaultNodesLost.New(warning.String("fault", fault.String()), warning.Detail(err.Error())))
		return
	case early:
		f.warn(warning.FaultCutShort.New(warning.String("fault", fault.String())))
	case f.coming.Err() != nil:
		f.warn(warning.FaultLateRecovery.New(warning.String("fault", fault.String())))
	}
	r.Undone = time.Since(f.zero)
	_ = f.writer.Fault(r) // see RunWriter
}

// within is the time that nodes have to suffer a fault, and to serve again.
func (f *faults) within() (context.Context, context.CancelFunc) {
	return context.WithTimeoutCause(f.running, f.back, fmt.Errorf("%v have passed", f.back))
}

// record archives a fault that has begun, and returns it with its number.
func (f *faults) record(r record.Fault) record.Fault {
	f.mu.Lock()
	defer f.mu.Unlock()
	r.Number = f.number
	f.number++
	_ = f.writer.Fault(r) // see RunWriter
	return r
}

// choose returns which of the nodes a fault is to befall that has come so often before, and
// which from now on suffer it, or why there are none.
func (f *faults) choose(fault load.Fault, names []string, leader string, order []int, before int) (nodes []string, why string) {
	if fault.To == "" {
		return nil, ""
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	var from []string // whom it may befall, in the order of preference
	switch n := fault.To.Number(); {
	case n > 0:
		from = names[n-1 : n]
	case fault.To == load.ToLeader:
		from = []string{leader}
	case fault.To == load.ToEach:
		from = []string{names[before%len(names)]}
	default:
		for _, i := range order {
			if fault.To != load.ToFollower || names[i] != leader {
				from = append(from, names[i])
			}
		}
		// Who has suffered less comes first, so that two faults befall two nodes.
		slices.SortStableFunc(from, func(a, b string) int { return cmp.Compare(f.suffered[a], f.suffered[b]) })
	}
	from = slices.DeleteFunc(slices.Clone(from), func(name string) bool { return f.suffering[name] })
	count := fault.To.Count(len(names))
	if len(from) < count {
		return nil, "its target already had an active fault"
	}
	nodes = from[:count]
	slices.Sort(nodes)
	for _, name := range nodes {
		f.suffering[name] = true
		f.suffered[name]++
	}
	if ways[fault.Do].away {
		f.away++
	}
	return nodes, ""
}

// release notes that nodes suffer no more, unless they have not come back.
func (f *faults) release(nodes []string, away bool) {
	f.mu.Lock()
	for _, name := range nodes {
		if f.store.runs(name) {
			delete(f.suffering, name)
		}
	}
	if away {
		f.away--
	}
	f.mu.Unlock()
	if away {
		f.freed()
	}
}

// sleepUntil reports whether a moment has come before ctx ended.
func sleepUntil(ctx context.Context, moment time.Time) bool {
	timer := time.NewTimer(time.Until(moment))
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}

// Faults returns what the phases of the run do to its store, for people: a line for each
// phase with faults.
func (r Run) Faults() []string {
	var lines []string
	for _, phase := range r.load.Phases {
		var words []string
		for _, fault := range phase.Faults {
			words = append(words, fault.String())
		}
		if len(words) > 0 {
			lines = append(lines, phase.Name+": "+strings.Join(words, ", "))
		}
	}
	return lines
}
