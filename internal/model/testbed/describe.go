package testbed

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Size returns the cores and the memory, as in "4 cores, 16 GiB".
func (s Shape) Size() string {
	const gibibyte = 1 << 30
	memory := fmt.Sprintf("%d GiB", (s.Memory+gibibyte/2)/gibibyte)
	if s.Memory < gibibyte || s.Limited && s.Memory%gibibyte != 0 {
		memory = format.Size(s.Memory)
	}
	return format.If(s.Limited, "limited to ") + format.JoinNames(format.Cores(s.Cores), format.If(s.Memory > 0, memory))
}

var cpuDecoration = regexp.MustCompile(`\((R|TM)\)| CPU +@.*| @.*| \d+-Core| Processor`)

// Brief returns the short name of the CPU, and the size.
func (s Shape) Brief() string {
	return format.JoinNames(cpuDecoration.ReplaceAllString(s.CPU, ""), s.Size())
}

// Hardware describes the shape without its operating system.
func (s Shape) Hardware() string { return format.JoinNames(s.CPU, s.Size(), s.Virtualization) }

// System describes the operating system.
func (s Shape) System() string {
	return s.Kernel + format.If(s.OS != "", " ("+format.JoinNames(s.OS, s.ClockSource)+")")
}

// Describe returns one aspect of the machines. The text is equal for test beds with the same number.
func (b *Bed) Describe(aspect func(Shape) string) string {
	load := "load on " + describeAll(b.Load, aspect)
	if len(b.Nodes) == 0 {
		return load
	}
	return "nodes on " + describeAll(b.Nodes, aspect) + "; " + load
}

func describeAll(processes []Process, aspect func(Shape) string) string {
	counts := map[string]int{}
	for _, p := range processes {
		counts[aspect(p.Shape)]++
	}
	var parts []string
	for _, text := range slices.Sorted(maps.Keys(counts)) {
		parts = append(parts, format.If(len(counts) > 1, fmt.Sprintf("%d × ", counts[text]))+text)
	}
	return strings.Join(parts, " and ")
}

// Summarize describes the machines of some processes in few words. Of several kinds, it names the smallest.
func Summarize(processes []Process) string {
	kinds := map[string]bool{}
	smallest := processes[0].Shape
	for _, p := range processes {
		kinds[p.Shape.Brief()] = true
		if p.Shape.Cores < smallest.Cores || p.Shape.Cores == smallest.Cores && p.Shape.Memory < smallest.Memory {
			smallest = p.Shape
		}
	}
	return format.If(len(kinds) > 1, fmt.Sprintf("%d kinds, the smallest: ", len(kinds))) + smallest.Brief()
}

// List names the hosts of some processes, and describes each kind in full.
func List(processes []Process) string {
	var shapes []Shape
	hosts := map[Shape][]string{}
	for _, p := range processes {
		name := p.Host.Host
		if name == Controller {
			name = "the controller"
		}
		if hosts[p.Shape] == nil {
			shapes = append(shapes, p.Shape)
		}
		if !slices.Contains(hosts[p.Shape], name) {
			hosts[p.Shape] = append(hosts[p.Shape], name)
		}
	}
	var parts []string
	for _, s := range shapes {
		parts = append(parts, format.JoinFew(hosts[s], ", ")+" ("+s.Hardware()+format.If(s.Kernel != "", ", kernel "+s.Kernel)+")")
	}
	return strings.Join(parts, " and ")
}
