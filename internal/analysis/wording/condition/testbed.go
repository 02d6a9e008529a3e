package condition

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// testbedSource is a source that knows the plans and the machines of its runs.
type testbedSource interface {
	Experiments(ctx context.Context, ids ...int64) ([]record.Experiment, error)
	Environments(ctx context.Context, ids ...int64) ([]record.Environment, error)
}

// Read reads the machines of a workload's runs and the options that were set. A run's setup
// includes the defaults, so only its plan can tell them apart.
func Read(ctx context.Context, from sizing.Detailed, w *concluded.Workload) error {
	source, ok := from.(testbedSource)
	if !ok || w.Details.Environments != nil {
		return nil
	}
	environments, err := source.Environments(ctx)
	if err != nil {
		return err
	}
	// One plan is enough for all runs with the same options.
	given := map[string][]string{}
	plans := map[int64][]design.RunTerms{}
	for _, r := range w.Runs {
		if _, known := given[optionsID(r)]; known || len(r.Setup.Options) == 0 || r.Origin != nil {
			continue
		}
		if _, read := plans[r.Experiment]; !read {
			plans[r.Experiment], err = readPlannedRuns(ctx, source, r.Experiment)
			if err != nil {
				return err
			}
		}
		if planned := plans[r.Experiment]; r.Position >= 0 && r.Position < len(planned) {
			given[optionsID(r)] = slices.Collect(maps.Keys(planned[r.Position].Options))
		}
	}
	w.Details.Environments = environments
	w.Details.GivenOptions = given
	w.Details.Notes, err = readNotes(ctx, from)
	if err != nil {
		return err
	}
	w.Details.Undated, err = readUndated(ctx, source, w.Runs)
	return err
}

func readPlannedRuns(ctx context.Context, from testbedSource, experiment int64) ([]design.RunTerms, error) {
	found, err := from.Experiments(ctx, experiment)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	plan, err := design.Decode(found[0].Plan)
	if err != nil {
		return nil, fmt.Errorf("read the plan of experiment %d: %w", experiment, err)
	}
	return plan.Runs, nil
}

func optionsID(r *comparison.ComparedRun) string {
	return r.Store + " " + format.Pairs(r.Setup.Options)
}

// cpuFamily finds the word by which a reader knows a CPU.
var cpuFamily = regexp.MustCompile(`Xeon|EPYC|Ryzen|Neoverse|Cortex`)

// describePlacement says whether the nodes and the load competed for one machine.
func describePlacement(w *concluded.Workload) string {
	pinned := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Setup.NodeCores > 0 || r.Setup.NodeCPU != "" })
	for _, e := range w.Details.Environments {
		if e.ID == w.Runs[0].Environment && e.Cores > 0 && e.CPULimit == 0 && !pinned && OnOneMachine(w) {
			core := strings.TrimSpace(cpuFamily.FindString(e.CPU) + " core")
			return "all nodes and the load shared " + format.Count(e.Cores, core)
		}
	}
	machine := describeMachine(w)
	switch {
	case machine == "":
		return "the test bed is unknown"
	case OnOneMachine(w):
		return "all nodes and the load shared one machine (" + machine + ")"
	}
	return "the test bed was " + machine
}

// describeMemory returns a clause if some nodes kept their data in memory.
func describeMemory(w *concluded.Workload) string {
	if !slices.ContainsFunc(w.Runs, (*comparison.ComparedRun).DataInMemory) {
		return ""
	}
	onDisk := func(r *comparison.ComparedRun) bool { return !r.DataInMemory() }
	onlyLogs := !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.DataInMemory() && r.Setup.LogDir == "" })
	return format.If(onlyLogs, "log ") + "data in memory" + format.If(slices.ContainsFunc(w.Runs, onDisk), " in some runs")
}

// machinesOf describes each kind of machine on which benchctl executed the runs.
func machinesOf(w *concluded.Workload) []string {
	byID := map[int64]record.Environment{}
	for _, e := range w.Details.Environments {
		byID[e.ID] = e
	}
	return distinct(w.Runs, func(r *comparison.ComparedRun) string {
		e := byID[r.Environment]
		return format.JoinNames(format.Machine(e.CPU, e.Cores, e.MemoryBytes), format.Limits(e.CPULimit, e.MemoryLimitBytes))
	})
}

// usesOtherMachines reports whether a run's servers or its load may have been on another machine.
func usesOtherMachines(r *comparison.ComparedRun) bool {
	return r.Setup.External || len(r.Setup.Hosts) > 0 || len(r.Setup.NodeHosts) > 0 && r.Setup.NodeHosts[0] != selection.OnNetwork
}

// OnOneMachine reports whether benchctl is known to have started all servers and the load on one machine.
func OnOneMachine(w *concluded.Workload) bool {
	elsewhere := func(r *comparison.ComparedRun) bool { return r.Origin != nil || usesOtherMachines(r) }
	return len(machinesOf(w)) == 1 && !slices.ContainsFunc(w.Runs, elsewhere)
}

func describeMachine(w *concluded.Workload) string {
	remote := w.RemoteMachines()
	if remote != "" {
		return remote
	}
	text := alternatives(machinesOf(w), "kinds of machine")
	if text != "" && slices.ContainsFunc(w.Runs, usesOtherMachines) {
		return "benchctl on " + text + "; not every server was started on that machine"
	}
	return text
}

// describeDisk describes the disk of a known machine that ran all servers, or returns "".
func describeDisk(w *concluded.Workload) string {
	machines := machinesOf(w)
	if w.RemoteMachines() != "" || len(machines) == 0 || slices.ContainsFunc(w.Runs, usesOtherMachines) {
		return ""
	}
	if emulatesDisksInMemory(w) { // the fsync time of that filesystem describes no disk
		return "disks emulated in memory"
	}
	fsyncs := w.Fsyncs()
	if fsyncs == "" || len(machines) > 1 {
		return ""
	}
	emulated := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Setup.Disk != "" || r.Setup.Fsync != "" })
	return format.If(emulated, "real ") + fsyncs
}

// emulatesDisksInMemory reports whether every run had an emulated disk on a filesystem in memory.
func emulatesDisksInMemory(w *concluded.Workload) bool {
	filesystems := map[int64]string{}
	for _, e := range w.Details.Environments {
		filesystems[e.ID] = e.Filesystem
	}
	return !slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool {
		return r.Setup.Disk == "" || r.DataInMemory() || !machine.KeptInMemory(filesystems[r.Environment])
	})
}

type notesSource interface {
	Notes(ctx context.Context, experiments ...int64) (map[int64]string, error)
}

// readNotes returns the notes of all experiments, if the source has any.
func readNotes(ctx context.Context, from sizing.Detailed) (map[int64]string, error) {
	source, ok := from.(notesSource)
	if !ok {
		return nil, nil
	}
	return source.Notes(ctx)
}

// hardwareOf returns the emulated hardware and the limits that all runs share.
func hardwareOf(w *concluded.Workload) (texts []string) {
	for _, d := range dimension.All {
		if d.Condition != nil && !selection.Varies(w.Runs, d.Key) {
			texts = append(texts, d.Condition(d.Of(w.Runs[0].Setup)))
		}
	}
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}

func describeQuotaPeriod(w *concluded.Workload) string {
	hasQuota := slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Setup.NodeCPU != "" })
	if !hasQuota {
		return ""
	}
	return "quota periods of " + format.ExactDuration(hardware.QuotaPeriod)
}
