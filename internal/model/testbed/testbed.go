// Package testbed identifies and describes the machines of a run with remote hosts: those of its nodes
// and of its load generators. The controller is among them only if it ran one of these processes.
//
// Everything is derived from the archived hosts of a run, so runs of earlier releases get the same
// identity as new ones.
package testbed

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Controller is the host name of the machine that runs benchctl.
const Controller = "local"

// IsRemote reports whether a host is neither the controller nor on its emulated network.
func IsRemote(h record.Host) bool {
	return h.Host != Controller && !strings.HasPrefix(h.Host, "network-")
}

// Bed is the test bed of one run.
type Bed struct {
	Nodes, Load []Process // there are no nodes if the cluster is external
	// Number is equal for the runs whose nodes, and whose load generators, ran on equal machines.
	Number int64
}

// Process is a node or a load generator.
type Process struct {
	record.Host
	Shape Shape
}

// Machine identifies the process's machine within its run.
func (p Process) Machine() string { return cmp.Or(p.Environment.HostID, p.Host.Host) }

// Shape holds the properties of a host that decide whether results are pooled. A pod's limits replace
// the size of the machine that it was scheduled on.
type Shape struct {
	CPU     string
	Cores   float64
	Memory  int64
	Limited bool

	Virtualization, Kernel, OS, ClockSource string
}

// MemorySizes removes the small differences in usable memory between boots of a machine.
type MemorySizes []int64

// Steady returns the first size seen that nearly equals the given one.
func (m *MemorySizes) Steady(bytes int64) int64 {
	const tolerance = 0.02
	for _, size := range *m {
		if math.Abs(float64(size-bytes)) <= tolerance*float64(size) {
			return size
		}
	}
	*m = append(*m, bytes)
	return bytes
}

// UsableCores returns the cores of a machine, or its CPU quota if that is lower.
func UsableCores(e record.Environment) float64 {
	if e.CPULimit > 0 {
		return min(float64(e.Cores), e.CPULimit)
	}
	return float64(e.Cores)
}

func shapeOf(e record.Environment, sizes *MemorySizes) Shape {
	return Shape{
		CPU:            e.CPU,
		Cores:          UsableCores(e),
		Memory:         sizes.Steady(cmp.Or(e.MemoryLimitBytes, e.MemoryBytes)),
		Limited:        e.CPULimit > 0 || e.MemoryLimitBytes > 0,
		Virtualization: e.Virtualization,
		Kernel:         e.Kernel,
		OS:             e.OS,
		ClockSource:    e.ClockSource,
	}
}

// Of returns the test bed of each run, given the hosts of all remote runs of an archive. Test beds are
// numbered in order of appearance, above the next thousand after the last number of a single machine.
// A new machine therefore changes no number. The view `results` has the same rule.
func Of(hosts map[int64][]record.Host, lastMachine int64) map[int64]*Bed {
	const block = 1000
	first := (lastMachine/block+1)*block + 1
	beds := make(map[int64]*Bed, len(hosts))
	var sizes MemorySizes
	var distinct []*Bed
	for _, run := range slices.Sorted(maps.Keys(hosts)) {
		b := &Bed{}
		for _, h := range hosts[run] {
			p := Process{h, shapeOf(h.Environment, &sizes)}
			if record.IsClient(h.Process) {
				b.Load = append(b.Load, p)
			} else {
				b.Nodes = append(b.Nodes, p)
			}
		}
		i := slices.IndexFunc(distinct, func(other *Bed) bool { return alike(b.Nodes, other.Nodes) && alike(b.Load, other.Load) })
		if i < 0 {
			i = len(distinct)
			distinct = append(distinct, b)
		}
		b.Number = first + int64(i)
		beds[run] = b
	}
	return beds
}

// alike reports whether two lists have each shape equally often. If all have one shape, their number
// does not matter, so that clusters of different sizes share a test bed.
func alike(a, b []Process) bool {
	if len(a) > 0 && len(b) > 0 && count(a, a[0].Shape)+count(b, a[0].Shape) == len(a)+len(b) {
		return true
	}
	return len(a) == len(b) && !slices.ContainsFunc(a, func(p Process) bool { return count(a, p.Shape) != count(b, p.Shape) })
}

func count(processes []Process, shape Shape) (n int) {
	for _, p := range processes {
		if p.Shape == shape {
			n++
		}
	}
	return n
}

// Processes returns the nodes, and then the load generators.
func (b *Bed) Processes() []Process { return slices.Concat(b.Nodes, b.Load) }

// NodesPerMachine returns the number of nodes on each machine that has any, the largest first.
func (b *Bed) NodesPerMachine() []int {
	nodes := map[string]int{}
	for _, p := range b.Nodes {
		nodes[p.Machine()]++
	}
	return slices.SortedFunc(maps.Values(nodes), func(a, b int) int { return b - a })
}

// SpareMachines returns how many machines may fail, whichever they are, if `spareNodes` nodes may.
func (b *Bed) SpareMachines(spareNodes int) (machines int) {
	for _, nodes := range b.NodesPerMachine() {
		if nodes > spareNodes {
			break
		}
		spareNodes -= nodes
		machines++
	}
	return machines
}

// LoadDistance returns the round-trip time from the furthest load generator to its nearest node. The
// rest of the way to the other nodes belongs to the cluster, because moving the load cannot shorten it.
func (b *Bed) LoadDistance() (distance time.Duration, known bool) {
	for _, load := range b.Load {
		switch {
		case slices.ContainsFunc(b.Nodes, func(node Process) bool { return node.Host.Host == load.Host.Host }):
		case len(load.RoundTrips) == 0:
			return 0, false
		default:
			distance = max(distance, slices.Min(slices.Collect(maps.Values(load.RoundTrips))))
		}
	}
	return distance, len(b.Load) > 0
}

// NodeDistance returns the longest round-trip time that was measured between two nodes, or 0.
func (b *Bed) NodeDistance() (longest time.Duration) {
	for _, node := range b.Nodes {
		for _, took := range node.RoundTrips {
			longest = max(longest, took)
		}
	}
	return longest
}
