package experiment

import (
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

// This file derives the load with which a JIT-compiled cluster begins its warm-up. It has keys of its
// own, so that its speed depends neither on the workload's pace nor on the size of its data.

// Limits of the warm-up at full speed.
const (
	maxFullSpeedTime        = 3 * time.Minute
	minFullSpeedThreads     = 16
	maxFullSpeedThreads     = 64
	maxFullSpeedValueSize   = 100
	maxFullSpeedTransaction = 4 // keys
	// fullSpeedKeysPerThread lets some requests for a lock wait, and most succeed at once.
	fullSpeedKeysPerThread = 2
	// fullSpeedThreadsPerKey makes nearly all requests for a lock wait, while several locks still change hands at a time.
	fullSpeedThreadsPerKey = 4
)

// fullSpeed returns every kind of request that the workload measures, in a closed loop. Each node gets at most
// one of the watchers, because more would only slow down the writes. `plugin` describes the run's setup.
func (r PlannedRun) fullSpeed(plugin protocol.Description) *load.FullSpeed {
	threads := minFullSpeedThreads
	phase := load.Phase{Name: "warm-up", Warmup: true, For: maxFullSpeedTime, Watchers: min(r.Load.Watchers(), r.Nodes)}
	var measured []load.Phase
	for _, p := range r.Load.Phases {
		if p.Warmup {
			continue
		}
		measured = append(measured, p)
		phase.Native = phase.Native || p.Native
		if r.Load.Offered(p, r.Threads) == 0 {
			threads = min(max(r.Threads, threads), maxFullSpeedThreads)
		}
	}
	var ops []sample.Op
	size := 0
	keys := fullSpeedKeysPerThread * threads
	for _, m := range r.Load.Members(r.Threads) {
		if m.Keys.Space == load.SpaceShared { // a server compiles its code for waiters only if requests wait
			keys = min(keys, max(m.Keys.Count, threads/fullSpeedThreadsPerKey))
		}
		size = max(size, min(m.Values.Largest(), maxFullSpeedValueSize))
		for _, p := range measured {
			own, _ := p.Of(m.Name)
			phase.KeysPerTransaction = max(phase.KeysPerTransaction, min(own.KeysPerTransaction, maxFullSpeedTransaction))
			for _, share := range own.Mix {
				ops = append(ops, warmUpOps(share.Op, m.Keys.Space, phase.Native, plugin)...)
			}
		}
	}
	slices.Sort(ops)
	mix, kinds := evenMix(slices.Compact(ops))
	phase.Mix = mix
	phase.Auto = &load.Auto{
		Min:   max(r.ClusterWarmUp.Time, minShortWarmUp),
		Ops:   r.ClusterWarmUp.Ops * int64(kinds),
		Brief: true,
	}
	fill := load.Phase{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}
	return &load.FullSpeed{
		Threads: threads,
		Load: &load.Load{
			Name:    r.Load.Name,
			Version: r.Load.Version,
			Keys:    load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: keys},
			Values:  load.Values{Size: size},
			Phases:  []load.Phase{fill, phase},
		},
	}
}

// warmUpOps returns operations that send the same requests as op, but run at full speed on a few shared keys.
// An automatic warm-up deletes the keys that it creates.
func warmUpOps(op sample.Op, space load.Space, native bool, plugin protocol.Description) []sample.Op {
	locks := plugin.Can(sample.OpLock) || native && plugin.Has(driver.CapabilityNativeLock)
	// A lock creates a sequential key, waits for another key and deletes its own.
	likeLock := op == sample.OpElection || op == sample.OpBarrierEnter || op.Numbered() || op.TakesOver()
	switch {
	case likeLock && locks:
		return []sample.Op{sample.OpLock}
	case likeLock, op == sample.OpPut && space == load.SpaceThread:
		return []sample.Op{sample.OpCreate}
	case op == sample.OpPut && !plugin.Can(sample.OpPut):
		return []sample.Op{sample.OpSet}
	case op == sample.OpExpire:
		return []sample.Op{sample.OpCreateEphemeral}
	case op.Target() == sample.TargetOldestKey:
		return []sample.Op{sample.OpCreate, op}
	}
	return []sample.Op{op}
}

// evenMix gives reads and writes equal shares, and each operation an equal part of its share. It also
// returns how many of those two kinds there are.
func evenMix(ops []sample.Op) (mix []load.Share, kinds int) {
	isRead := func(op sample.Op) bool { return op.DependsOn() == sample.OnReads }
	counts := map[bool]int{} // the reads under true, and the writes under false
	for _, op := range ops {
		counts[isRead(op)]++
	}
	for _, op := range ops {
		alike := counts[isRead(op)]
		mix = append(mix, load.Share{Op: op, Weight: 1 / float64(len(counts)*alike)})
	}
	return mix, len(counts)
}
