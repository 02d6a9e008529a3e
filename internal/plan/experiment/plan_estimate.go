package experiment

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storename"
)

// Typical times until a store with its default settings accepts writes again.
const (
	typicalElection  = 2 * time.Second
	typicalDetection = 6 * time.Second // of a silent leader, in addition
)

// typicalAdapterStart is the time by which each adapter delays a failure, until its clients have connected.
const typicalAdapterStart = 2 * time.Second

// estimateFailover assumes that some requests wait for their timeout, and that the clients of a
// library do not recover from a silent leader.
func (p *Plan) estimateFailover(run PlannedRun, phase load.Phase) time.Duration {
	fault := phase.Faults[0]
	outage := typicalElection
	clients := p.Timeout + load.FailoverCalm
	if fault.Held {
		return p.estimateHeldFault(run, phase)
	}
	if fault.Do == load.Pause {
		outage += typicalDetection
		if p.plugins[storename.Driver(run.Store)].Has(driver.CapabilityLibraryClients) {
			clients = failover.Observation(run.Load.SessionTimeout, p.Timeout)
		}
	}
	if len(run.Libraries) > 0 { // their keys get the time to expire, even after a crash
		clients = failover.Observation(run.Load.SessionTimeout, p.Timeout)
	}
	failure := fault.At + time.Duration(len(run.Libraries))*typicalAdapterStart
	return min(failure+min(outage, fault.For)+clients, phase.UntilRecovered) + typicalRecovery
}

// estimateHeldFault estimates a phase that waits for a failover, which a single node never has.
func (p *Plan) estimateHeldFault(run PlannedRun, phase load.Phase) time.Duration {
	if run.Nodes == 1 {
		return phase.UntilRecovered + typicalRecovery
	}
	fault := phase.Faults[0]
	outage := typicalElection
	if fault.Do != load.Kill {
		outage += typicalDetection
	}
	recovered := fault.At + outage + p.Timeout + load.RecoveryWatch
	return min(max(phase.For, recovered), phase.UntilRecovered) + typicalRecovery
}

// Typical durations and rates on a machine with two cores.
const (
	typicalPerNode   = 1200 * time.Millisecond // deployment, verification and cleanup
	typicalPerGuest  = 600 * time.Millisecond  // launching the plugin, and verification
	typicalRecovery  = 2 * time.Second         // for a killed node to become ready again
	typicalWarmUp    = 10 * time.Second        // of a store whose driver declares none
	typicalDecision  = time.Second             // from the minimum of a brief warm-up until it ends
	typicalLatency   = 500 * time.Microsecond  // of an operation on an idle store
	typicalOpsPerSec = 2500                    // of a closed loop that warms up a cluster
	typicalHandOvers = 500                     // operations per second of threads that wait for each other, as for one lock
	typicalKeysPerS  = 20_000                  // of a bulk load
	typicalBytesPerS = 100e6                   // of a bulk load, in addition to the time for its keys
)

// NotePlugin records the properties of a plugin that [Plan.Estimate] uses.
func (p *Plan) NotePlugin(description protocol.Description) {
	if p.plugins == nil {
		p.plugins = map[string]protocol.Description{}
	}
	p.plugins[description.Name] = description
}

// RunEstimate is the expected duration of a run.
type RunEstimate struct {
	Typical time.Duration
	Longest time.Duration // the same if every automatic warm-up runs to its maximum
	// Archived means that the estimate uses phase durations from [Plan.NoteArchived].
	Archived bool
	// Guessed is the part of Typical for closed loops that end after a count, and that no similar
	// run has measured. Their duration depends on the store's speed, and may be ten times as long.
	Guessed time.Duration
	// FullWarmUp means that an automatic warm-up is expected to run to its maximum.
	FullWarmUp bool
}

// Add returns the estimate for both runs together.
func (e RunEstimate) Add(other RunEstimate) RunEstimate {
	e.Typical += other.Typical
	e.Longest += other.Longest
	e.Guessed += other.Guessed
	e.Archived = e.Archived || other.Archived
	e.FullWarmUp = e.FullWarmUp || other.FullWarmUp
	return e
}

// Known reports whether Typical may be announced, because less than a second or a fifth of it is guessed.
func (e RunEstimate) Known() bool { return e.Guessed < max(time.Second, e.Typical/5) }

// Estimate returns the typical duration of runs: the sum of their [Plan.Estimates].
func (p *Plan) Estimate(runs []PlannedRun) (total time.Duration) {
	for _, e := range p.Estimates(runs) {
		total += e.Typical
	}
	return total
}

// Estimates returns the duration of each run if the runs are executed in this order. It
// includes deployment. A phase without a fixed duration takes as long as in similar archived
// runs, or else as long as is typical for the driver on a small machine.
func (p *Plan) Estimates(runs []PlannedRun) []RunEstimate {
	estimates := make([]RunEstimate, len(runs))
	deployed := map[string]bool{} // the clusters that later runs reuse
	for i, run := range runs {
		plugin, described := p.plugins[storename.Driver(run.Store)]
		fresh := !run.Guest && len(run.Endpoints) == 0 && (!described || plugin.Has(driver.CapabilityProvision))
		if fresh && p.ReuseClusters && !p.IsPaired(run) {
			at := run.Deployment()
			fresh = !deployed[at]
			deployed[at] = true
		}
		e := RunEstimate{Typical: typicalPerGuest}
		if fresh {
			e.Typical = time.Duration(run.Nodes) * typicalPerNode
		}
		e.Typical = max(e.Typical+estimateReadBacks(run), p.archivedOverhead(run))
		e.Longest = e.Typical
		run.Load = run.FitWarmUps(plugin, fresh)
		if fullSpeed := run.Load.FullSpeed; fullSpeed != nil {
			e.Typical += estimateFullSpeed(run.Nodes, fullSpeed)
			e.Longest += fullSpeed.Phase().For
		}
		for _, phase := range run.PlannedLoad().Phases {
			took, archived := p.archivedDuration(run, phase)
			if !archived {
				took = p.estimatePhase(run, phase, fresh)
				e.Guessed += p.guessedPart(run, phase, took)
			}
			e.Typical += took
			e.Archived = e.Archived || archived
			if phase.Auto != nil {
				reachesMaximum := !run.Guest && phase.For > phase.Auto.Min && took >= phase.For
				e.FullWarmUp = e.FullWarmUp || reachesMaximum
				took = phase.For
			}
			e.Longest += took
		}
		estimates[i] = e
	}
	return estimates
}

// estimateReadBacks returns the time for reading back the keys that timed closed loops create, after each phase.
// Reading takes about half as long as creating. The keys of a fill count as a part of the deployment.
func estimateReadBacks(run PlannedRun) (total time.Duration) {
	var creating time.Duration
	for _, phase := range run.PlannedLoad().Phases {
		if phase.Warmup {
			continue
		}
		if len(phase.Mix) == 1 && phase.Has(sample.OpCreate) && run.Load.Offered(phase, run.Threads) == 0 {
			creating += phase.For
		}
		total += creating / 2
	}
	return total
}

// dependsOnSpeed reports whether a phase is a closed loop that ends after a count.
func dependsOnSpeed(run PlannedRun, phase load.Phase) bool {
	return phase.For == 0 && phase.Auto == nil && run.Load.Offered(phase, run.Threads) == 0
}

// durationOption returns a run's value of an option, or 0 if its driver lacks the option.
func (p *Plan) durationOption(run PlannedRun, name string) time.Duration {
	text := run.Options[name]
	for _, option := range run.optionsFor(p.plugins[storename.Driver(run.Store)].Options) {
		if option.Name == name {
			text = cmp.Or(text, option.Default)
		}
	}
	value, _ := time.ParseDuration(text) // the plugin rejects an invalid value
	return value
}

// expiryTime returns how long a thread waits for sessions to expire in a phase that ends after a count.
func (p *Plan) expiryTime(run PlannedRun, phase load.Phase) (longest time.Duration) {
	timeout := p.durationOption(run, driver.OptionSessionTimeout)
	if timeout == 0 || phase.For > 0 {
		return 0
	}
	for _, own := range phase.Each() {
		for _, share := range own.Mix {
			each := timeout
			if share.Op.TakesOver() {
				each += load.LatestDeath(timeout) + p.durationOption(run, driver.OptionLockDelay)
			}
			if share.Op.Expires() {
				longest = max(longest, timeFor(share.Weight*float64(phase.OpsOf(0, run.Threads))*each.Seconds(), 1))
			}
		}
	}
	return longest
}

// guessedPart returns the part of a phase's estimate that rests on an assumed speed of the store.
func (p *Plan) guessedPart(run PlannedRun, phase load.Phase, estimate time.Duration) time.Duration {
	if !dependsOnSpeed(run, phase) || estimate == phase.TimeLimit {
		return 0
	}
	return estimate - thinkTime(run, phase) - p.expiryTime(run, phase)
}

// thinkTime returns the longest time for which a thread pauses in a phase that ends after a count.
func thinkTime(run PlannedRun, phase load.Phase) (longest time.Duration) {
	for _, own := range phase.Each() {
		longest = max(longest, timeFor(float64(phase.OpsOf(0, run.Threads))*(own.Think+own.HoldFor).Seconds(), 1))
	}
	return longest
}

// timeFor returns the time for n units of work at a rate, up to a day.
func timeFor(n, perSecond float64) time.Duration {
	return time.Duration(min(n/perSecond, 24*time.Hour.Seconds()) * float64(time.Second))
}

func (p *Plan) estimatePhase(run PlannedRun, phase load.Phase, fresh bool) time.Duration {
	writing := func(keys float64) time.Duration {
		return timeFor(keys*float64(run.Load.Values.Size), typicalBytesPerS)
	}
	switch {
	case phase.Auto != nil:
		return p.estimateWarmUp(run, phase, fresh)
	case phase.Fill:
		keys := 0.0
		for _, own := range run.Load.Each() {
			keys = max(keys, float64(own.Keys.Count))
		}
		return timeFor(keys, typicalKeysPerS/4) + writing(keys)
	case phase.For == 0:
		each := float64(phase.OpsOf(0, run.Threads))
		ops := each * float64(run.Threads)
		keys := ops * float64(max(phase.KeysPerTransaction, 1))
		took := max(timeFor(keys, typicalKeysPerS), timeFor(each, 1/typicalLatency.Seconds())) + writing(keys)
		took += thinkTime(run, phase) + p.expiryTime(run, phase)
		if offered := run.Load.Offered(phase, run.Threads); offered > 0 {
			took = timeFor(ops, offered)
		}
		return min(took, cmp.Or(phase.TimeLimit, took))
	case phase.Failover:
		return p.estimateFailover(run, phase)
	case len(phase.Faults) > 0 && run.Nodes > 1:
		return phase.For + typicalRecovery
	case p.IsPaired(run) && !phase.Warmup:
		return phase.For + phase.For/10 // slices wait for their operations in flight
	case phase.Searches():
		return phase.Duration() + phase.For // the tries, and then the measurement at the rate found
	}
	return phase.For
}

// estimateWarmUp estimates an automatic warm-up of [PlannedRun.FitWarmUps] from what the driver declares.
func (p *Plan) estimateWarmUp(run PlannedRun, phase load.Phase, fresh bool) time.Duration {
	plugin := p.plugins[storename.Driver(run.Store)]
	typical := typicalWarmUp
	slowAtFirst := plugin.MinWarmUp != driver.WarmUp{}
	switch {
	case phase.Auto.Brief:
		typical = phase.Auto.Min + typicalDecision
	case !slowAtFirst || fresh && !followsWarmUp(run.Load, phase):
		typical = cmp.Or(plugin.TypicalWarmUp, typical)
	}
	rate := cmp.Or(run.Load.Offered(phase, run.Threads), closedLoopRate(run, phase))
	return min(max(phase.Auto.Min, typical, timeFor(float64(phase.Auto.Ops), rate)), phase.For)
}

// estimateFullSpeed estimates the warm-up of a fresh cluster, which does not depend on the workload's pace.
func estimateFullSpeed(nodes int, f *load.FullSpeed) time.Duration {
	const ofOneNode = 3 // times typicalOpsPerSec
	rate := float64(typicalOpsPerSec)
	if nodes == 1 {
		rate *= ofOneNode
	}
	phase := f.Phase()
	return min(max(phase.Auto.Min, timeFor(float64(phase.Auto.Ops), rate))+typicalDecision, phase.For)
}

// closedLoopRate returns the typical operations per second of a closed loop. They are fewer if the
// threads pause, or wait for each other.
func closedLoopRate(run PlannedRun, phase load.Phase) float64 {
	rate := float64(typicalOpsPerSec)
	switch {
	case len(phase.Groups) > 0: // one fast group is enough
	case phase.Has(sample.OpElection, sample.OpBarrierEnter):
		rate = typicalHandOvers
	case phase.Has(sample.OpLock):
		rate = min(rate, typicalHandOvers*float64(max(run.Load.Keys.Count, 1)))
	}
	if pause := phase.Think + phase.HoldFor; pause > 0 {
		rate = min(rate, float64(run.Threads)/pause.Seconds())
	}
	return rate
}

// followsWarmUp reports whether an automatic warm-up is not the first of its load.
func followsWarmUp(l *load.Load, phase load.Phase) bool {
	first := slices.IndexFunc(l.Phases, func(p load.Phase) bool { return p.Auto != nil })
	return l.Phases[first].Name != phase.Name
}
