package hardware

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// Cores divides this process's CPUs among nodes and a load generator. A hardware thread counts as a
// core, but the threads of one physical core never go to different owners.
type Cores struct {
	nodes [][]string
	spare []string
}

// DivideCores gives `each` cores to each of a number of nodes, and the rest to the load generator.
// Together they get no more than the CPU quota, which is 0 if there is none.
func DivideCores(nodes, each int, quota float64) (Cores, error) {
	if _, err := exec.LookPath("taskset"); err != nil {
		return Cores{}, errors.New("cannot pin processes to cores, because taskset is not on PATH: install util-linux")
	}
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return Cores{}, fmt.Errorf("cannot pin processes to cores: %w", err)
	}
	_, rest, _ := strings.Cut(string(status), "Cpus_allowed_list:")
	list, _, _ := strings.Cut(rest, "\n")
	physical, err := physicalCores(strings.TrimSpace(list), readSiblings)
	if err != nil {
		return Cores{}, err
	}
	return divide(physical, nodes, each, quota)
}

// readSiblings returns the list of the CPUs on a CPU's physical core. If the kernel hides the
// topology, that is the CPU alone.
func readSiblings(cpu string) string {
	list, err := os.ReadFile("/sys/devices/system/cpu/cpu" + cpu + "/topology/thread_siblings_list")
	if err != nil {
		return cpu
	}
	return string(list)
}

// physicalCores groups the CPUs of a list such as "0-3,8" by their physical core.
func physicalCores(list string, siblingsOf func(cpu string) string) (physical [][]string, _ error) {
	index := map[string]int{}
	for span := range strings.SplitSeq(list, ",") {
		from, to, isRange := strings.Cut(span, "-")
		if !isRange {
			to = from
		}
		first, errFirst := strconv.Atoi(from)
		last, errLast := strconv.Atoi(to)
		if errFirst != nil || errLast != nil {
			return nil, fmt.Errorf("cannot pin processes to cores: the kernel lists the cores as %q", list)
		}
		for number := first; number <= last; number++ {
			cpu := strconv.Itoa(number)
			siblings := siblingsOf(cpu)
			if _, known := index[siblings]; !known {
				index[siblings] = len(physical)
				physical = append(physical, nil)
			}
			physical[index[siblings]] = append(physical[index[siblings]], cpu)
		}
	}
	return physical, nil
}

func divide(physical [][]string, nodes, each int, quota float64) (Cores, error) {
	refuse := func(cause string) error {
		return fmt.Errorf("cannot give %s to each of %s and one to the load generator, because %s: use fewer cores or nodes",
			format.Count(each, "core"), format.Count(nodes, "node"), cause)
	}
	var c Cores
	free := physical
	for range nodes {
		var own []string
		for len(own) < each && len(free) > 0 {
			own = append(own, free[0]...)
			free = free[1:]
		}
		if len(free) == 0 {
			return Cores{}, refuse("this machine has " + describeCores(physical))
		}
		c.nodes = append(c.nodes, own[:each]) // a remaining sibling stays idle
	}
	c.spare = slices.Concat(free...)
	if quota > 0 { // a load generator that used up the quota would suspend the nodes too
		left := int(quota) - nodes*each
		if left < 1 {
			return Cores{}, refuse("the CPU quota is " + format.Exact(quota))
		}
		c.spare = c.spare[:min(left, len(c.spare))]
	}
	return c, nil
}

func describeCores(physical [][]string) string {
	threads := len(slices.Concat(physical...))
	if threads == len(physical) {
		return format.Count(threads, "core")
	}
	return format.Count(threads, "hardware thread") + " on only " + format.Count(len(physical), "physical core")
}

// CoresForEach returns how many cores to suggest for each node, if the load generator gets as many.
// The number is even, so that it also fits if the cores are pairs of hardware threads.
func CoresForEach(cores, nodes int) int { return cores / (nodes + 1) / 2 * 2 }

// Spare returns the number of the load generator's cores.
func (c Cores) Spare() int { return len(c.spare) }

// OnNode returns a command line that runs another on the cores of the node with an index.
func (c Cores) OnNode(node int, command []string) []string {
	return append([]string{"taskset", "-c", strings.Join(c.nodes[node], ",")}, command...)
}

// MoveToSpare returns a command line that moves a process to the cores that the nodes leave.
func (c Cores) MoveToSpare(pid int) []string {
	return []string{"taskset", "-a", "-p", "-c", strings.Join(c.spare, ","), strconv.Itoa(pid)}
}
