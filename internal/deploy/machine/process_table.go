package machine

import (
	"path/filepath"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/process"
)

// kernelThread is the PF_KTHREAD process flag.
const kernelThread = 0x00200000

// processEntry is an entry in the process table.
type processEntry struct {
	id, parent, group int
	kernel            bool
	used              float64 // CPU seconds, including those of reaped children
	reaped            float64 // the CPU seconds of reaped children
}

// preciseSeconds is like the field `used`, but reads the CPU clock of the process itself, which is
// not rounded down to ticks. It falls back to ticks if the kernel does not provide that clock.
func (s system) preciseSeconds(p processEntry) float64 {
	if s != here {
		return p.used
	}
	const schedulerClock = 2 // CPUCLOCK_SCHED; clock_getcpuclockid(3) returns the same ID
	var own unix.Timespec
	err := unix.ClockGettime(int32(^p.id<<3|schedulerClock), &own) // the kernel's MAKE_PROCESS_CPUCLOCK
	if err != nil {
		return p.used
	}
	return max(p.used, p.reaped+float64(own.Nano())/1e9)
}

// processes reads the process table entries for which `wanted` returns true. It runs
// during measurement, so it opens as few files as possible.
func (s system) processes(wanted func(id int) bool) (all []processEntry) {
	fs, err := procfs.NewFS(filepath.Join(string(s), "proc"))
	if err != nil {
		return nil
	}
	entries, _ := fs.AllProcs() // an unreadable table has no entries
	for _, entry := range entries {
		if !wanted(entry.PID) {
			continue
		}
		stat, err := entry.Stat()
		if err != nil {
			continue // the process has exited
		}
		reaped := float64(stat.CUTime+stat.CSTime) * tick
		all = append(all, processEntry{
			id:     stat.PID,
			parent: stat.PPID,
			group:  stat.PGRP,
			kernel: stat.Flags&kernelThread != 0,
			used:   float64(stat.UTime+stat.STime)*tick + reaped,
			reaped: reaped,
		})
	}
	return all
}

// trees maps the processes of nodes to their roots.
func (s system) trees() map[int]int {
	if s != here {
		return nil
	}
	return process.Roots()
}

// adopt makes the processes of a node the children of its root, even if they are orphans.
func adopt(all []processEntry, trees map[int]int) {
	for i, p := range all {
		if root, found := trees[p.id]; found && root != process.NoRoot {
			all[i].parent = root
		}
	}
}

// families maps each process to its nearest ancestor in `roots`, following both parents
// and process groups. It ignores the process group of the process `self`, because that
// group may contain unrelated processes.
func families(all []processEntry, roots []int, self int) map[int]int {
	of := map[int]int{}
	for _, root := range roots {
		of[root] = root
	}
	// A child may be listed before its parent, so repeat until nothing changes.
	for found := true; found; {
		found = false
		for _, p := range all {
			if _, known := of[p.id]; known {
				continue
			}
			root, is := of[p.parent]
			if !is && p.group != self { // an orphaned child of a node stays in the node's process group
				root, is = of[p.group]
			}
			if is {
				of[p.id], found = root, true
			}
		}
	}
	return of
}
