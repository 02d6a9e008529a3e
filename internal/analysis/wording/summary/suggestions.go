package summary

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Suggestion is a further experiment that would show how far a conclusion holds.
type Suggestion struct {
	Text    string // ends with a colon
	Command string
}

// suggest sets the suggestions. `command` measured all runs, or is empty.
func (s *Summary) suggest(w *comparison.Workload, command string) {
	s.Suggestions = nil
	add := func(text, command string) {
		if command != "" {
			s.Suggestions = append(s.Suggestions, Suggestion{text, command})
		}
	}
	found := s.Findings
	if claim := found.BySetup; len(claim.Rising) > 0 && len(s.Invalid) == 0 {
		highest, _ := strconv.Atoi(claim.Rising[0].Ahead) // a thread count
		found.MoreThreads = nextcommand.WithThreads(command, nextcommand.MoreThreads(highest))
		add("To go on with more threads:", found.MoreThreads)
	}
	add(resembling(w))
	unsuited := func(r *comparison.ComparedRun) bool { return !r.DeployedHere() || r.InProcess() || r.Fsync == 0 }
	if command == "" || len(s.Ranking) == 0 || len(s.Invalid) > 0 || len(w.Faults) > 0 || slices.ContainsFunc(w.Runs, unsuited) {
		return
	}
	syncs := !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool {
		return r.Setup.Disk != "" || r.Setup.Fsync != "" || r.Guarantees.Durability != driver.DurableFsync
	})
	took := time.Duration(comparison.MedianOf(w.Runs, func(r *comparison.ComparedRun) float64 { return float64(r.Fsync) }))
	if syncs && w.Writes() && selection.Varies(w.Runs, "store") && took < hardware.FastestCloudDisk/2 {
		add(fmt.Sprintf("An fsync takes only %s here, and the order may change on a cloud disk. To test that:", format.Duration(took)),
			nextcommand.OnSlowerDisks(command))
	}
	cores := comparison.SharedCores(w.Runs)
	nodes := w.MaxNodes()
	if each := hardware.CoresForEach(cores, nodes); each > 0 && selection.Varies(w.Runs, "nodes") && byCondition(w)[0].SaturatesCores() {
		add("To give each node equally many cores at every cluster size:", nextcommand.WithNodeCores(command, each))
	}
}

// resembling returns the emulation that resembles the one existing cluster or set of remote hosts
// of all runs. The command is empty if there is none, or if its disk was not measured.
func resembling(w *comparison.Workload) (text, command string) {
	elsewhere := func(r *comparison.ComparedRun) bool {
		return r.Origin == nil && (r.Setup.External || comparison.HasRemoteNodes(r.Setup))
	}
	anyHere := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return !elsewhere(r) })
	if anyHere || len(selection.GroupBy(comparison.OnePerConfiguration(w.Runs), "endpoints", selection.NodeHosts)) > 1 {
		return "", ""
	}
	disk := time.Duration(comparison.MedianOf(w.Runs, func(r *comparison.ComparedRun) float64 {
		if latency := r.MeanEvidence(metric.DiskLatency); latency > 0 || r.Setup.External {
			return latency
		}
		return hardware.DiskFromAppend(float64(r.Fsync))
	}))
	if disk == 0 {
		return "", ""
	}
	roundTrip := time.Duration(comparison.MedianOf(w.Runs, func(r *comparison.ComparedRun) float64 { return r.MeanEvidence(metric.RoundTrip) }))
	text = "These nodes have an estimated disk latency of " + format.Duration(disk)
	switch {
	case roundTrip > 0 && w.Runs[0].Setup.External:
		text += ". Their round-trip time is below " + format.Duration(roundTrip) + ", which includes connection setup, " +
			"so measure it with ping and add it as the distance"
		roundTrip = 0
	case roundTrip > 0:
		text += ", and a round trip between them took " + format.Duration(roundTrip)
	case w.MaxNodes() > 1:
		text += ", and their round-trip time is unknown"
	}
	drivers := selection.ValuesOf(w.Runs, "store")
	for i, store := range drivers {
		drivers[i] = storename.Driver(store)
	}
	return text + ". To emulate that locally:", nextcommand.Resembling(drivers, w.MaxNodes(), disk, roundTrip)
}
