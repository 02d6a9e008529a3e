package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// withoutBootNoise gives environments with nearly the same memory exactly the same memory. The
// usable memory of one machine differs a little from boot to boot.
func withoutBootNoise(known map[int64]record.Environment) map[int64]record.Environment {
	var sizes testbed.MemorySizes
	steady := make(map[int64]record.Environment, len(known))
	for _, id := range slices.Sorted(maps.Keys(known)) {
		e := known[id]
		e.MemoryBytes = sizes.Steady(e.MemoryBytes)
		steady[id] = e
	}
	return steady
}

// machineNumbers maps each environment to a machine number, which is the ID of the machine's first
// environment. Environments that differ only in their filesystem are the same machine. `known`
// must hold all environments of the archive. The machines of a baseline archive follow the others.
func machineNumbers(known map[int64]record.Environment) map[int64]int64 {
	first, numbers := map[record.Environment]int64{}, map[int64]int64{}
	last := int64(0)
	for _, id := range slices.Sorted(maps.Keys(known)) {
		machine := known[id]
		machine.ID, machine.Filesystem = 0, ""
		if _, seen := first[machine]; !seen {
			if id < runchoice.BaselineOffset {
				last = id
			} else {
				last++
			}
			first[machine] = last
		}
		numbers[id] = first[machine]
	}
	return numbers
}

// machineNotes describes each machine that the runs used, including the filesystem of the nodes'
// data. Machines are numbered if there are several.
func machineNotes(runs []*ComparedRun, known map[int64]record.Environment) []string {
	machines := selection.GroupBy(runs, "machine")
	var notes []string
	for _, machine := range machines {
		first := machine.Rows[0]
		e := known[first.Environment]
		if !slices.ContainsFunc(machine.Rows, func(r *ComparedRun) bool { return !usesRemoteHosts(r.Setup) }) {
			e = record.Environment{} // it describes the controller
		}
		note := machineNote(e) + diskNote(machine.Rows)
		if first.Bed != nil {
			note = remoteNote(machine.Rows, diskNote(machine.Rows))
		}
		switch {
		case len(machines) > 1:
			note = "machine " + machine.Values[0] + ": " + note
		case !e.Known() && first.Bed == nil:
			note = "the machine is " + note
		}
		notes = append(notes, note)
	}
	if counts := selection.ValuesOf(OnePerConfiguration(runs), "generators"); !slices.Equal(counts, []string{"1"}) && len(runs) > 0 {
		notes = append(notes, fmt.Sprintf("number of load generators: %s", strings.Join(counts, ", ")))
	}
	return notes
}

// diskNote returns a clause for each disk that held the nodes' data.
func diskNote(runs []*ComparedRun) (note string) {
	for _, byFilesystem := range selection.GroupBy(runs, "filesystem") {
		for _, d := range disksOf(byFilesystem.Rows) {
			where := byFilesystem.Values[0] + format.If(d.data != "", " ("+d.data+")") + format.If(d.log != "", " and log on "+d.log)
			note += fmt.Sprintf("; data directory on %s, where an fsync takes %s", where, spread(d.fsyncs))
		}
	}
	return note
}

// machineNote describes a machine's hardware, limits and kernel.
func machineNote(e record.Environment) string {
	if !e.Known() {
		return "not known"
	}
	note := format.Machine(e.CPU, e.Cores, e.MemoryBytes)
	if limits := format.Limits(e.CPULimit, e.MemoryLimitBytes); limits != "" {
		note += " (" + limits + ")"
	}
	if e.Kernel != "" {
		note += ", kernel " + e.Kernel
	}
	return note
}

// spread formats the median of some durations, and their range if it is wide.
func spread(times []time.Duration) string {
	shortest, longest := slices.Min(times), slices.Max(times)
	middle := medianTime(times)
	if longest < 2*shortest {
		return format.Duration(middle)
	}
	return fmt.Sprintf("%s (%s to %s)", format.Duration(middle), format.Duration(shortest), format.Duration(longest))
}
