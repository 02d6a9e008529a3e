package quota

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

const (
	keyName = 48 // a generous length of a key without its root: the run, the key space and the name
	// fewestOps is the number of operations per thread below which a phase is not shortened.
	fewestOps = 10
)

// Volume is the space that one run needs, in bytes at the store's write cost. Rate searches and
// closed loops with faults have no known volume, so only the guard bounds them.
type Volume struct {
	Fixed     float64 // at the peak of the phases that cannot be shortened
	Min       float64 // the smallest useful allowance; 0 if no phase can be shortened
	Transient float64 // for writes in flight and the copies of recent writes
}

// Writer is a run that writes to an existing cluster.
type Writer struct {
	Load    *load.Load
	Threads int
	Root    string // the key prefix
	Cost    driver.WriteCost
}

// Volume estimates the space that the run needs.
func (w Writer) Volume() (v Volume) {
	var held, writes, largest float64
	weights := Weights(w.Cost, w.Load, w.Load.Phases)
	for _, phase := range w.Load.Phases {
		weight := Weight(w.Cost, w.Load, phase)
		filled := map[string]bool{}
		var minBytes, inFlight float64
		for _, m := range w.Load.Members(w.Threads) {
			own, takesPart := phase.Of(m.Name)
			growth, bytes := w.perOperation(own, m, phase.Auto != nil)
			if !takesPart || bytes == 0 {
				continue
			}
			threads := float64(m.Threads)
			ops, known := plannedOps(own, m, phase.Auto)
			if own.Fill && filled[m.Owner] {
				ops = 0
			}
			filled[m.Owner] = filled[m.Owner] || own.Fill
			if weight > 0 {
				minBytes += max(ops, fewestOps*threads) * max(growth, 1)
				held += 2 * threads * max(growth, 0) // each thread may write again before the phase has ended
			} else {
				held = max(held+ops*growth, 0)
			}
			writes += ops
			if !known {
				writes = math.Inf(1)
			}
			largest = max(largest, bytes)
			inFlight += threads * (w.Cost.Copies*bytes + float64(w.Cost.Overhead))
		}
		if weight > 0 {
			v.Min = max(v.Min, minBytes*weights/weight) // the allowance at which this phase gets minBytes
		}
		if weight == 0 { // otherwise the renewals are a part of the allowance
			held += float64(phase.LiveClients+ThreadLeases(w.Load, w.Threads)) * w.Cost.LeasePerSecond * plannedTime(phase).Seconds()
		}
		leases := 2 * float64(phase.LiveClients) * w.space(float64(len(w.Root)+keyName))
		v.Fixed = max(v.Fixed, held+leases)
		v.Transient = max(v.Transient, inFlight)
	}
	v.Transient += min(writes, float64(w.Cost.Recent)) * w.Cost.RecentCopies * largest
	return v
}

// ThreadLeases returns how many of a load's threads may have a lease.
func ThreadLeases(l *load.Load, threads int) (n int) {
	for _, m := range l.Members(threads) {
		if takesLease(l.Of(m.Group).Ops()) {
			n += m.Threads
		}
	}
	return n
}

// plannedTime returns the duration of a phase, or 0 if it is unknown. An automatic warm-up counts with its minimum.
func plannedTime(phase load.Phase) time.Duration {
	if phase.Auto != nil {
		return min(phase.Auto.Min, phase.For)
	}
	return phase.For
}

// plannedOps returns the operations of a group in a phase, if they are known beforehand. An
// automatic warm-up counts with its minimum duration.
func plannedOps(own load.Phase, m load.Members, auto *load.Auto) (ops float64, known bool) {
	switch {
	case own.Fill:
		return float64(m.Keys.Count), true
	case own.Searches(), own.TimeLimit > 0:
		return 0, false
	case own.TotalOps > 0:
		return float64(own.TotalOps), true
	case own.Ops > 0:
		return float64(own.Ops) * float64(m.Threads), true
	case own.Rate > 0 && auto != nil:
		return own.Offered(m.Threads) * min(auto.Min, own.For).Seconds(), false
	case own.Rate > 0:
		return own.Offered(m.Threads) * own.For.Seconds(), true
	}
	return 0, false
}

func (w Writer) space(bytes float64) float64 { return w.Cost.Copies*bytes + float64(w.Cost.Overhead) }

// perOperation returns by how much an operation of a group changes the space in use on average,
// and the bytes of its largest write.
func (w Writer) perOperation(own load.Phase, m load.Members, autoWarmUp bool) (growth, largest float64) {
	key := float64(max(len(w.Root)+keyName, m.Keys.Length))
	stored := w.space(key + m.Values.MeanSize())
	var all float64
	for _, share := range own.Mix {
		op := share.Op
		all += share.Weight
		if !op.Writes() {
			continue
		}
		keys := 1.0
		one := stored
		bytes := key
		if op.Several() {
			keys = float64(own.KeysPerTransaction)
		}
		if op.TakesValue() {
			bytes += float64(m.Values.Largest())
		}
		deletes := op.Effect() == sample.EffectDelete
		switch {
		case deletes && w.Cost.History:
			one = w.space(key)
		case deletes && w.Cost.Tombstones:
			one = w.space(key) - stored
		case deletes:
			one = -stored
		case !Grows(w.Cost, op, m.Keys, autoWarmUp):
			one = 0
		case op.Effect() == sample.EffectNone: // a recipe creates a key and deletes it
			one += w.space(key)
		}
		growth += share.Weight * keys * one
		largest = max(largest, keys*bytes)
	}
	if all == 0 {
		return 0, 0
	}
	return growth / all, largest
}
