package experiment

import (
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file plans the warm-up that a JIT-compiled cluster gets before its workload. It is a load of its own,
// so that its speed depends neither on the workload's pace nor on the size of its data.

const paramWarmUp = "warmup"

// Limits of a cluster's warm-up.
const (
	clusterWarmUpMost        = 3 * time.Minute
	clusterWarmUpThreads     = threadsPerWarmUpFactor
	clusterWarmUpMostThreads = 64
	clusterWarmUpValueSize   = 100
	clusterWarmUpWatchers    = 2
	clusterWarmUpTransaction = 4 // keys
	// clusterWarmUpKeysPerThread lets some requests for a lock wait, and most succeed at once.
	clusterWarmUpKeysPerThread = 2
)

// Bounds of an automatic warm-up under [design.Run.ShortWarmUp].
const (
	shortWarmUpLeast = 2 * time.Second
	// shortWarmUpMostAtRate ends an open loop, whose few requests may never show that there is no trend.
	shortWarmUpMostAtRate = 6 * time.Second
	settlingMostAtRate    = time.Minute // replaces it in [Run.settling]
)

// AddClusterWarmUps gives each deployed cluster of a new plan the warm-up that its driver asks for, unless the
// user chose a warm-up. All stores then get a short warm-up of the workload, which [Run.settling] may extend.
// It must follow [Plan.NotePlugin]. The version of a suite fixes its warm-ups.
func (p *Plan) AddClusterWarmUps() error {
	if p.Suite != nil {
		return nil
	}
	defaulted := slices.DeleteFunc(pointersTo(p.Runs), func(r *Run) bool { return !r.defaultWarmUp || r.Load.OnlyTakesOver() })
	for _, runs := range selection.Partition(defaulted, (*Run).loadKey) {
		warmsUp, usesExisting := false, false
		for _, run := range runs {
			plugin := p.plugins[storename.Driver(run.Store)]
			if len(run.Endpoints) == 0 && plugin.Has(driver.CapabilityProvision) {
				run.ClusterWarmUp = plugin.MinWarmUp
			}
			warmsUp = warmsUp || run.WarmsUpCluster()
			usesExisting = usesExisting || len(run.Endpoints) > 0
		}
		if !warmsUp || usesExisting { // an existing cluster gets no load that the user has not asked for
			continue
		}
		err := shortenWarmUps(runs)
		if err != nil {
			return err
		}
	}
	return nil
}

// shortenWarmUps sets [design.Run.ShortWarmUp] in the runs of one workload with the same parameters.
func shortenWarmUps(runs []*Run) error {
	runs[0].ShortWarmUp = true
	bound, _, err := runs[0].bind()
	if err != nil {
		return err
	}
	for _, run := range runs {
		own := *run.shorten(bound)
		own.Phases = slices.DeleteFunc(slices.Clone(own.Phases), run.omits)
		run.ShortWarmUp = true
		run.Load = &own
	}
	return nil
}

func (r Run) omits(phase load.Phase) bool {
	return slices.ContainsFunc(r.Omitted, func(w record.Warning) bool { return w.Phase == phase.Name })
}

// bind binds the run's workload, and applies [design.Run.ShortWarmUp]. That changes no parameter, so the run
// stays in its series. Bounds that the workload states stay as they are.
func (r Run) bind() (*load.Load, map[string]string, error) {
	l, params, err := r.Definition.Bind(r.Params)
	if err != nil || !r.ShortWarmUp {
		return l, params, err
	}
	if params[paramWarmUp] == "" && r.Definition.Takes(paramWarmUp) { // the workload has no warm-up
		added := maps.Clone(params)
		added[paramWarmUp] = workload.Auto
		l, _, err = r.Definition.Bind(added)
		if err != nil {
			return nil, nil, err
		}
	}
	for i, phase := range l.Phases {
		if phase.Auto == nil || phase.Auto.Least != load.WarmUpLeast || phase.For != load.WarmUpMost {
			continue
		}
		l.Phases[i].Auto = &load.Auto{Least: shortWarmUpLeast, Brief: true}
		if l.Offered(phase, r.Threads) > 0 {
			l.Phases[i].For = shortWarmUpMostAtRate
		}
	}
	return l, params, nil
}

// withSettling returns the load for a cluster that has had only its own warm-up. When the workload begins,
// ZooKeeper's throughput falls by half, and needs some 20 s to return. A short warm-up would end in that dip.
func (r Run) withSettling() *load.Load {
	settling := *r.Load
	settling.Phases = slices.Clone(r.Load.Phases)
	for i, phase := range r.Load.Phases {
		settling.Phases[i] = r.settling(phase)
	}
	return &settling
}

// settling gives the first automatic warm-up the driver's minimum time, and the full test for a steady state.
// A maximum that the workload states takes precedence.
func (r Run) settling(phase load.Phase) load.Phase {
	if phase.Auto == nil || followsWarmUp(r.Load, phase) {
		return phase
	}
	least := r.ClusterWarmUp.Time
	if phase.Auto.Brief {
		phase.For = max(phase.For, settlingMostAtRate)
	}
	if phase.For > least {
		phase.Auto = &load.Auto{Least: max(phase.Auto.Least, least), Ops: phase.Auto.Ops}
	}
	return phase
}

// ClusterWarmUpLoad returns the load that warms up the run's cluster, and its threads. Its last phase has every kind
// of request that the workload measures, in a closed loop. `plugin` describes the run's setup.
func (r Run) ClusterWarmUpLoad(plugin protocol.Description) (l *load.Load, threads int) {
	threads = clusterWarmUpThreads
	phase := load.Phase{Name: "warm-up", Warmup: true, For: clusterWarmUpMost, Watchers: min(r.Load.Watchers(), clusterWarmUpWatchers)}
	measured := slices.DeleteFunc(slices.Clone(r.Load.Phases), func(p load.Phase) bool { return p.Warmup })
	for _, p := range measured {
		phase.Native = phase.Native || p.Native
		if r.Load.Offered(p, r.Threads) == 0 {
			threads = min(max(r.Threads, threads), clusterWarmUpMostThreads)
		}
	}
	var ops []sample.Op
	size := 0
	for _, m := range r.Load.Members(r.Threads) {
		size = max(size, min(m.Values.Largest(), clusterWarmUpValueSize))
		for _, p := range measured {
			own, _ := p.Of(m.Name)
			phase.KeysPerTransaction = max(phase.KeysPerTransaction, min(own.KeysPerTransaction, clusterWarmUpTransaction))
			for _, share := range own.Mix {
				ops = append(ops, warmUpOps(share.Op, m.Keys.Space, phase.Native, plugin)...)
			}
		}
	}
	slices.Sort(ops)
	mix, kinds := evenMix(slices.Compact(ops))
	least := r.ClusterWarmUp
	least.Ops *= int64(kinds)
	phase.Mix = mix
	phase.Auto = compilingWarmUp(least, warmUpFactor(threads, r.Nodes), phase.For*time.Duration(kinds))
	phase.Auto.Least = max(phase.Auto.Least, shortWarmUpLeast)
	fill := load.Phase{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}
	return &load.Load{
		Name:    r.Load.Name,
		Version: r.Load.Version,
		Keys:    load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: clusterWarmUpKeysPerThread * threads},
		Values:  load.Values{Size: size},
		Phases:  []load.Phase{fill, phase},
	}, threads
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
	counts := map[bool]int{} // by whether an operation only reads
	for _, op := range ops {
		counts[op.DependsOn() == sample.OnReads]++
	}
	for _, op := range ops {
		alike := counts[op.DependsOn() == sample.OnReads]
		mix = append(mix, load.Share{Op: op, Weight: 1 / float64(len(counts)*alike)})
	}
	return mix, len(counts)
}
