package cgroup

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/hardware"
)

// Group is the cgroup of one node. With cgroup v1, it has a directory for each controller.
// The methods of a nil Group describe a node without limits.
type Group struct {
	Limits hardware.NodeLimits

	dirs       []string
	cpuDir     string // empty without a CPU quota
	cpuUnified bool
	oom        *oomCounter // nil without a memory limit
}

// New creates a cgroup with limits. It returns nil if there are none. The cgroup is removed by
// Close, or after this process has died.
func New(limits hardware.NodeLimits) (*Group, error) {
	if limits == (hardware.NodeLimits{}) {
		return nil, nil
	}
	mu.Lock()
	defer mu.Unlock()
	err := Check(limits)
	if err != nil {
		return nil, err
	}
	if current == nil {
		current, err = startJanitor(here())
		if err != nil {
			return nil, err
		}
	}
	current.users++
	current.made++
	g := &Group{Limits: limits}
	err = g.create(here(), current.name, current.made)
	if err != nil {
		return nil, errors.Join(err, g.remove())
	}
	return g, nil
}

func (g *Group) create(s system, owner string, number int) error {
	for _, controller := range controllersOf(g.Limits) {
		p := s.parents[controller]
		if p.unified {
			err := s.enable(p, controller, filepath.Join(p.dir, owner))
			if err != nil {
				return err
			}
		}
		dir := filepath.Join(p.dir, fmt.Sprintf("%s-node-%d", owner, number))
		if !slices.Contains(g.dirs, dir) {
			err := os.Mkdir(dir, 0o755) // a runtime reads its limits, possibly as another user
			if err != nil {
				return err
			}
			g.dirs = append(g.dirs, dir)
		}
		limit := g.limitMemory
		if controller == cpu {
			limit = g.limitCPU
		}
		err := limit(p, dir)
		if err != nil {
			return err
		}
	}
	return nil
}

func (g *Group) limitCPU(p parent, dir string) error {
	g.cpuDir = dir
	g.cpuUnified = p.unified
	if !p.unified {
		err := write(dir, "cpu.cfs_period_us", strconv.FormatInt(hardware.QuotaPeriod.Microseconds(), 10))
		if err != nil {
			return err
		}
	}
	return g.LiftCPUQuota(false)
}

// LiftCPUQuota rounds the CPU quota up to whole cores, or restores it. Go and Java round it up too when they
// count their processors, so they keep the same numbers of threads.
func (g *Group) LiftCPUQuota(lifted bool) error {
	if g == nil || g.cpuDir == "" {
		return nil
	}
	period := hardware.QuotaPeriod.Microseconds()
	quota := period * int64(g.Limits.MilliCPU) / 1000
	if lifted {
		cores := math.Ceil(g.Limits.Cores())
		quota = int64(float64(period) * min(cores, cmp.Or(machine.CPUQuota(), cores))) // v1 rejects more than the parent has
	}
	if g.cpuUnified {
		return write(g.cpuDir, "cpu.max", fmt.Sprintf("%d %d", quota, period))
	}
	return write(g.cpuDir, "cpu.cfs_quota_us", strconv.FormatInt(quota, 10))
}

func (g *Group) limitMemory(p parent, dir string) (err error) {
	limit := strconv.FormatInt(g.Limits.Memory, 10)
	swap := limit // v1 limits the sum of memory and swap
	if p.unified {
		swap = "0"
		err = errors.Join(write(dir, "memory.max", limit), write(dir, "memory.oom.group", "1"))
	} else {
		// A new cgroup inherits oom_kill_disable, with which a node would hang at its limit.
		err = errors.Join(write(dir, "memory.limit_in_bytes", limit), write(dir, "memory.oom_control", "0"))
	}
	if err == nil && read(p.dir, p.swapFile()) != "" { // otherwise Check has found no swap
		err = write(dir, p.swapFile(), swap)
	}
	if err != nil {
		return err
	}
	g.oom, err = newOOMCounter(p, dir)
	return err
}

// enterScript moves the shell into the cgroups that precede "--", and replaces it with the command that follows.
const enterScript = `while [ "$1" != -- ]; do echo 0 >"$1/cgroup.procs" || exit; shift; done; shift; exec "$@"`

// Command returns a command line that runs another in the cgroup, from its first instruction on.
func (g *Group) Command(command []string) []string {
	if g == nil {
		return command
	}
	return slices.Concat([]string{"/bin/sh", "-c", enterScript, "enter-cgroup"}, g.dirs, []string{"--"}, command)
}

// Throttling returns in how many periods of the CPU quota the cgroup has run, and in how many it used the quota up.
func (g *Group) Throttling() (periods, throttled int64, known bool) {
	if g == nil || g.cpuDir == "" {
		return 0, 0, false
	}
	stat := read(g.cpuDir, "cpu.stat")
	periods, hasPeriods := counter(stat, "nr_periods")
	throttled, hasThrottled := counter(stat, "nr_throttled")
	return periods, throttled, hasPeriods && hasThrottled
}

// Close removes the cgroup, whose processes should have exited. Call it once.
func (g *Group) Close() error {
	if g == nil {
		return nil
	}
	mu.Lock()
	defer mu.Unlock()
	return g.remove()
}

// remove removes the cgroup, and ends the janitor after the last one. The caller must hold mu.
func (g *Group) remove() error {
	g.oom.close()
	for _, dir := range g.dirs {
		_ = os.Remove(dir) // the janitor removes a cgroup that is still busy
	}
	current.users--
	if current.users > 0 {
		return nil
	}
	last := current
	current = nil
	return last.finish()
}
