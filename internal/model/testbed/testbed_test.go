package testbed

import (
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

var machines = map[string]record.Environment{
	"small":     {CPU: "A", Cores: 2, MemoryBytes: 7670 << 20},
	"rebooted":  {CPU: "A", Cores: 2, MemoryBytes: 7690 << 20, HostID: "new", Filesystem: "xfs"},
	"large":     {CPU: "A", Cores: 4, MemoryBytes: 7670 << 20},
	"pod":       {CPU: "A", Cores: 16, MemoryBytes: 64 << 30, CPULimit: 2, MemoryLimitBytes: 4 << 30},
	"moved-pod": {CPU: "A", Cores: 32, MemoryBytes: 128 << 30, CPULimit: 2, MemoryLimitBytes: 4 << 30},
	"tight-pod": {CPU: "A", Cores: 16, MemoryBytes: 64 << 30, CPULimit: 1.5, MemoryLimitBytes: 4 << 30},
}

// hostsOn returns a load generator on the first of the named machines, and a node on each other.
func hostsOn(names string) (hosts []record.Host) {
	for i, name := range strings.Fields(names) {
		hosts = append(hosts, record.Host{Process: fmt.Sprint("node-", i), Host: fmt.Sprint("ssh:n", i), Environment: machines[name]})
	}
	hosts[0].Process = record.ClientNode
	return hosts
}

func TestEqualMachinesShareANumberAndADescription(t *testing.T) {
	for name, c := range map[string]struct {
		before, after string
		same          bool
	}{
		"a reboot":              {"small small small", "rebooted small rebooted", true},
		"more nodes":            {"large small", "large small small small", true},
		"another order":         {"small small large", "small large small", true},
		"new pods":              {"pod pod pod", "moved-pod pod moved-pod", true},
		"a resized host":        {"small small small", "small small large", false},
		"a second resized host": {"small large small small", "small large large small", false},
		"a resized load host":   {"small small", "large small", false},
		"swapped roles":         {"small large", "large small", false},
		"another limit":         {"pod pod", "pod tight-pod", false},
		"an existing cluster":   {"small", "small small", false},
	} {
		beds := Of(map[int64][]record.Host{1: hostsOn(c.before), 2: hostsOn(c.after)}, 3)
		before := beds[1].Describe(Shape.Hardware)
		after := beds[2].Describe(Shape.Hardware)
		if beds[1].Number != 1001 || (beds[2].Number == 1001) != c.same || (before == after) != c.same {
			t.Errorf("%s: %d (%s) and %d (%s)", name, beds[1].Number, before, beds[2].Number, after)
		}
	}
}

func TestNodesOnOneMachineFailTogether(t *testing.T) {
	for placement, want := range map[string]int{"a": 0, "abc": 1, "aba": 0, "aaa": 0, "abcde": 2, "abcda": 1, "abcab": 1, "ababa": 0, "abcdefa": 2} {
		var named, pods Bed
		for i, machine := range strings.Split(placement, "") {
			named.Nodes = append(named.Nodes, Process{Host: record.Host{Host: machine}})
			pods.Nodes = append(pods.Nodes, Process{Host: record.Host{Host: fmt.Sprint(i), Environment: record.Environment{HostID: machine}}})
		}
		minority := (len(placement) - 1) / 2
		if named.SpareMachines(minority) != want || pods.SpareMachines(minority) != want {
			t.Errorf("%s: %d spare hosts and %d with pods, want %d", placement, named.SpareMachines(minority), pods.SpareMachines(minority), want)
		}
	}
}
