package comparison

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/storename"
)

// Suggestion is a further experiment that would show how far a conclusion holds.
type Suggestion struct {
	Text    string `json:"text"` // ends with a colon
	Command string `json:"command"`
}

// deployedHere reports whether the nodes and the load generator ran on benchctl's machine.
func (r *Run) deployedHere() bool { return r.nodesHere() && len(r.Setup.Hosts) == 0 }

// nodesHere reports whether benchctl started the nodes on its own machine.
func (r *Run) nodesHere() bool {
	hosts := r.Setup.NodeHosts
	return r.Origin == nil && !r.Setup.External && (len(hosts) == 0 || hosts[0] == selection.OnNetwork)
}

// suggest sets the suggestions. `command` measured all runs, or is empty.
func (s *Summary) suggest(l *Workload, command string) {
	s.Suggestions = nil
	add := func(text, command string) {
		if command != "" {
			s.Suggestions = append(s.Suggestions, Suggestion{text, command})
		}
	}
	found := s.Findings
	if claim, _ := found.Claim.(finding.Setups); len(claim.Rising) > 0 && len(s.Invalid) == 0 {
		highest, _ := strconv.Atoi(claim.Rising[0].Ahead) // a thread count
		found.MoreThreads = nextcommand.WithThreads(command, nextcommand.MoreThreads(highest))
		add("To go on with more threads:", found.MoreThreads)
	}
	add(l.resembling())
	unsuited := func(r *Run) bool { return !r.deployedHere() || r.inProcess() || r.Fsync == 0 }
	if command == "" || len(s.Ranking) == 0 || len(s.Invalid) > 0 || len(l.Faults) > 0 || slices.ContainsFunc(l.Runs, unsuited) {
		return
	}
	syncs := !slices.ContainsFunc(l.Runs, func(r *Run) bool {
		return r.Setup.Disk != "" || r.Setup.Fsync != "" || r.Guarantees.Durability != driver.DurableFsync
	})
	took := time.Duration(medianOf(l.Runs, func(r *Run) float64 { return float64(r.Fsync) }))
	if syncs && l.writes() && selection.Varies(l.Runs, "store") && took < hardware.FastestCloudDisk/2 {
		add(fmt.Sprintf("An fsync takes only %s here, and the order may change on a cloud disk. To test that:", format.Duration(took)),
			nextcommand.OnSlowerDisks(command))
	}
	cores := sharedCores(l.Runs)
	nodes := l.mostNodes()
	if each := hardware.CoresForEach(cores, nodes); each > 0 && selection.Varies(l.Runs, "nodes") && l.byCondition()[0].saturatesCores() {
		add("To give each node equally many cores at every cluster size:", nextcommand.WithNodeCores(command, each))
	}
}

func (l *Workload) writes() bool {
	return slices.ContainsFunc(sample.Ops(), func(op sample.Op) bool {
		return op.Writes() && slices.ContainsFunc(l.Parts, func(p Part) bool { return p.Op == op.String() })
	})
}

// resembling returns the emulation that resembles the one existing cluster or set of remote hosts
// of all runs. The command is empty if there is none, or if its disk was not measured.
func (l *Workload) resembling() (text, command string) {
	elsewhere := func(r *Run) bool {
		return r.Origin == nil && (r.Setup.External || hasRemoteNodes(r.Setup))
	}
	anyHere := slices.ContainsFunc(l.Runs, func(r *Run) bool { return !elsewhere(r) })
	if anyHere || len(selection.GroupBy(onePerConfiguration(l.Runs), "endpoints", selection.NodeHosts)) > 1 {
		return "", ""
	}
	disk := time.Duration(medianOf(l.Runs, func(r *Run) float64 {
		if latency := r.meanEvidence(metric.DiskLatency); latency > 0 || r.Setup.External {
			return latency
		}
		return hardware.DiskFromAppend(float64(r.Fsync))
	}))
	if disk == 0 {
		return "", ""
	}
	roundTrip := time.Duration(medianOf(l.Runs, func(r *Run) float64 { return r.meanEvidence(metric.RoundTrip) }))
	text = "These nodes have an estimated disk latency of " + format.Duration(disk)
	switch {
	case roundTrip > 0 && l.Runs[0].Setup.External:
		text += ". Their round-trip time is below " + format.Duration(roundTrip) + ", which includes connection setup, " +
			"so measure it with ping and add it as the distance"
		roundTrip = 0
	case roundTrip > 0:
		text += ", and a round trip between them took " + format.Duration(roundTrip)
	case l.mostNodes() > 1:
		text += ", and their round-trip time is unknown"
	}
	drivers := selection.ValuesOf(l.Runs, "store")
	for i, store := range drivers {
		drivers[i] = storename.Driver(store)
	}
	return text + ". To emulate that locally:", nextcommand.Resembling(drivers, l.mostNodes(), disk, roundTrip)
}
