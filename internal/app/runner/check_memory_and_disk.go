package runner

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"syscall"

	"github.com/shirou/gopsutil/v4/mem"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// threadMemory is the minimum memory that a thread or watcher uses in the load generator:
// the smallest sample ring buffer plus the smallest goroutine stack.
const threadMemory = 8<<10 + 2<<10

// liveClientMemory is the minimum memory of a live client: the goroutine that renews its lease.
const liveClientMemory = 2 << 10

// capacity holds this machine's limits in bytes. Unknown limits are infinite. The checks
// always underestimate a run's requirements, so they reject a run only if it cannot
// succeed.
type capacity struct {
	memory  float64 // including swap
	process float64 // memory limit of one process
	disk    float64 // free space in dataDir
	dataDir string
}

func readCapacity(dataDir string) capacity {
	c := capacity{memory: math.Inf(1), disk: math.Inf(1), dataDir: dataDir}
	if swap, err := mem.SwapMemory(); err == nil && machine.Memory() > 0 {
		c.memory = float64(machine.Memory()) + float64(swap.Total)
	}
	c.process = c.memory
	var addressSpace syscall.Rlimit // plugins inherit this limit
	if syscall.Getrlimit(syscall.RLIMIT_AS, &addressSpace) == nil {
		c.process = min(c.memory, float64(addressSpace.Cur))
	}
	if free, known := machine.FreeDisk(dataDir); known {
		c.disk = float64(free)
	}
	return c
}

// checkGenerator rejects a run whose threads do not fit in a load generator on this machine.
func (c capacity) checkGenerator(hosts []string, run experiment.PlannedRun) error {
	if slices.ContainsFunc(hosts, func(name string) bool { return name != experiment.Local }) {
		return nil
	}
	l := run.Load
	need := float64(run.Threads+l.Watchers())*threadMemory + float64(l.LiveClients())*liveClientMemory
	for _, m := range l.Members(run.Threads) {
		if slices.ContainsFunc(l.Of(m.Group).Ops(), sample.Op.TakesValue) {
			need += float64(m.Threads) * m.Values.MeanSize() // the threads' value buffers
		}
	}
	if have := min(c.memory, c.process*float64(max(1, len(hosts)))); need > have {
		clients := format.Count(run.Threads, "thread")
		if n := l.LiveClients(); n > 0 {
			clients += " and " + format.Count(n, "live client")
		}
		return usererr.Usagef("the load generator needs at least %s of memory for %s, and the limit on this machine is %s",
			byteSize(need), clients, byteSize(have))
	}
	return nil
}

// checkData rejects a run whose values do not fit on this machine, if the store is local.
// A store that does not guarantee durability might still write to disk, so checkData only
// warns if that store's data fits on disk but not in memory.
func (c capacity) checkData(run experiment.PlannedRun, deployed bool, g driver.Guarantees) (warning string, err error) {
	embedded := g.Connections == 0 && g.SharedConnections == 0 && g.Durability == driver.DurableMemory
	isLocal := len(run.Endpoints) == 0 && run.Here() && (deployed || embedded)
	if !isLocal {
		return "", nil
	}
	need := storedBytes(run.Load, run.Threads)
	stores := fmt.Sprintf("workload %s stores at least %s of values in %s", run.Workload, byteSize(need), run.Store)
	durable := g.Durability == driver.DurableFsync || g.Durability == driver.DurableInterval
	switch {
	case durable && need > c.disk:
		return "", usererr.Usagef("%s, and only %s is free in %s", stores, byteSize(c.disk), c.dataDir)
	case need > c.memory+c.disk:
		return "", usererr.Usagef("%s, and this machine has %s of memory and %s of free disk space", stores, byteSize(c.memory), byteSize(c.disk))
	case !durable && need > c.process:
		return fmt.Sprintf("%s, which may run out of memory: the limit on this machine is %s", stores, byteSize(c.process)), nil
	}
	return "", nil
}

// storedBytes returns a lower bound on the incompressible bytes that a store holds at the
// end of the phase with the most data. The result is only a bound because the number of
// keys that a timed phase creates is not known in advance.
func storedBytes(l *load.Load, threads int) float64 {
	return sumOverKeys(l, threads, func(v load.Values) float64 { return v.MeanSize() * (1 - v.Compressible/100) })
}

// sumOverKeys adds up the size of the keys that a load is known to hold at one time.
func sumOverKeys(l *load.Load, threads int, size func(load.Values) float64) (bytes float64) {
	shared := map[string]float64{} // by owner, because several groups may fill the same keys
	for _, m := range l.Members(threads) {
		group := l.Of(m.Group)
		own := groupKeys(group, m.Threads) * size(group.Values)
		if m.Keys.Space != load.SpaceShared {
			bytes += own
		} else if smallest, ok := shared[m.Owner]; own > 0 && (!ok || own < smallest) {
			shared[m.Owner] = own
		}
	}
	for _, own := range shared {
		bytes += own
	}
	return bytes
}

// groupKeys returns the number of keys that a load without groups is known to create.
func groupKeys(l *load.Load, threads int) float64 {
	keys := 0.0
	for _, phase := range l.Phases {
		switch {
		case phase.Fill && len(phase.Mix) > 0:
			keys = max(keys, float64(l.Keys.Count))
		case l.Keys.Space == load.SpaceThread && len(phase.Mix) == 1 && phase.Has(sample.OpCreate, sample.OpPut):
			keys = max(keys, float64(phase.OpsOf(0, threads))*float64(threads))
		}
	}
	return keys
}

// byteSize formats a size that may be too large for an integer.
func byteSize(bytes float64) string { return format.Size(int64(min(bytes, 1<<62))) }

// warnOfQuotas warns before the first run if the CPU quotas of a cluster leave no core to the load.
func (j *Job) warnOfQuotas() {
	var maxQuotas float64
	for _, run := range j.Runs {
		maxQuotas = max(maxQuotas, float64(run.Nodes)*hardware.ParseNodeLimits(run.NodeCPU, "").Cores())
	}
	cores := min(float64(runtime.NumCPU()), cmp.Or(machine.CPUQuota(), math.Inf(1)))
	if maxQuotas >= cores {
		j.runner.warn(warning.QuotasExceedCores.New(warning.Float("quotas", maxQuotas), warning.Cores(cores)).Message)
	}
}
