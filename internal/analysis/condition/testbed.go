// Package condition describes the conditions of a workload's runs, for charts and for the review: the machine,
// the stores' settings and the load.
package condition

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/machine"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/execution/design"
	"github.com/benchctl/benchctl/internal/values/dimension"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// testbedSource is a source that knows the plans and the machines of its runs.
type testbedSource interface {
	Experiments(ctx context.Context, ids ...int64) ([]record.Experiment, error)
	Environments(ctx context.Context, ids ...int64) ([]record.Environment, error)
}

// Read reads the machines of a workload's runs and the options that were set. A run's setup
// includes the defaults, so only its plan can tell them apart.
func Read(ctx context.Context, from comparison.Detailed, l *comparison.Workload) error {
	source, ok := from.(testbedSource)
	if !ok || l.Details.Environments != nil {
		return nil
	}
	environments, err := source.Environments(ctx)
	if err != nil {
		return err
	}
	// One plan is enough for all runs with the same options.
	given := map[string][]string{}
	plans := map[int64][]design.Run{}
	for _, r := range l.Runs {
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
	l.Details.Environments = environments
	l.Details.GivenOptions = given
	return nil
}

func readPlannedRuns(ctx context.Context, from testbedSource, experiment int64) ([]design.Run, error) {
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

func optionsID(r *comparison.Run) string { return r.Store + " " + format.Pairs(r.Setup.Options) }

// Testbed returns one line with each store's version and settings, and the hardware.
func Testbed(l *comparison.Workload) string {
	parts := describeStores(l)
	if hardware := Hardware(l); hardware != "" {
		parts = append(parts, hardware)
	}
	return strings.Join(append(parts, MemoryData(l)...), " · ")
}

func describeStores(l *comparison.Workload) (stores []string) {
	for _, g := range selection.GroupBy(l.Runs, "store") {
		stores = append(stores, Store(g.Rows, l.Details.GivenOptions))
	}
	return stores
}

// MemoryData returns a clause if some nodes kept their data in memory.
func MemoryData(l *comparison.Workload) []string {
	if !slices.ContainsFunc(l.Runs, inMemory) {
		return nil
	}
	onDisk := func(r *comparison.Run) bool { return !inMemory(r) }
	return []string{"data in memory" + phrase.If(slices.ContainsFunc(l.Runs, onDisk), " in some runs")}
}

func inMemory(r *comparison.Run) bool {
	return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return w.Code == warning.DataInMemory.Code })
}

// heapOption is stated even if it has its default, because it largely decides a JVM's memory usage.
const heapOption = "heap"

// Store describes the runs of one store, as in "etcd 3.7.4 with sync=false".
func Store(runs []*comparison.Run, given map[string][]string, omittedKeys ...string) string {
	versions := Distinct(runs, func(r *comparison.Run) string { return storename.Version(r.Store, r.StoreVersion) })
	text := WithVersion(storename.Label(runs[0].Store), alternatives(versions, "versions"))
	settings := settingsOf(runs, givenOptions(runs, given), omittedKeys...)
	return text + phrase.If(len(settings) > 0, " with "+strings.Join(settings, ", "))
}

// givenOptions returns the names of the options that were set for some runs.
func givenOptions(runs []*comparison.Run, given map[string][]string) (names []string) {
	for _, r := range runs {
		names = append(names, given[optionsID(r)]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// settingsOf returns the named options of one store's runs, and their other settings that are no defaults.
func settingsOf(runs []*comparison.Run, names []string, omittedKeys ...string) []string {
	options := map[string]bool{}
	variables := map[string]bool{}
	for _, r := range runs {
		for _, name := range names {
			if !slices.Contains(omittedKeys, selection.OptionPrefix+name) {
				options[name] = true
			}
		}
		if r.ReservedMemory() != "" {
			options[heapOption] = true
		}
		for name := range r.Setup.Env {
			variables[name] = true
		}
	}
	var settings []string
	add := func(name string, of func(*comparison.Run) string) {
		values := Distinct(runs, func(r *comparison.Run) string { return shortSetting(name, of(r)) })
		if len(values) > 0 && slices.ContainsFunc(runs, func(r *comparison.Run) bool { return of(r) == "" }) {
			values = append(values, "default")
		}
		if len(values) > 0 {
			settings = append(settings, name+"="+alternatives(values, "values"))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(options)) {
		add(name, func(r *comparison.Run) string { return r.Given().Value(selection.OptionPrefix + name) })
	}
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		add(name, func(r *comparison.Run) string { return r.Setup.Env[name] })
	}
	for _, d := range dimension.All {
		chosen := func(r *comparison.Run) bool { return d.Of(r.Setup) != "" && d.Of(r.Setup) != d.Default }
		if d.Condition == nil && !d.Location && !slices.Contains(omittedKeys, d.Key) && slices.ContainsFunc(runs, chosen) {
			add(d.Key, func(r *comparison.Run) string { return d.Of(r.Setup) })
		}
	}
	// Some stores skip the fsync by default, which no option would reveal.
	if !slices.ContainsFunc(runs, func(r *comparison.Run) bool {
		return r.Guarantees.Durability != driver.DurableMemory && r.Guarantees.Durability != driver.DurableInterval
	}) {
		settings = append(settings, "no fsync per write")
	}
	return settings
}

// shortSetting masks a secret, and omits the directory of a file.
func shortSetting(name, value string) string {
	if filepath.IsAbs(value) {
		value = filepath.Base(value)
	}
	return secret.Value(name, value)
}

// machinesOf describes each kind of machine on which benchctl executed the runs.
func machinesOf(l *comparison.Workload) []string {
	byID := map[int64]record.Environment{}
	for _, e := range l.Details.Environments {
		byID[e.ID] = e
	}
	return Distinct(l.Runs, func(r *comparison.Run) string {
		e := byID[r.Environment]
		return phrase.JoinNames(format.Machine(e.CPU, e.Cores, e.MemoryBytes), format.Limits(e.CPULimit, e.MemoryLimitBytes))
	})
}

// usesOtherMachines reports whether a run's servers or its load may have been on another machine.
func usesOtherMachines(r *comparison.Run) bool {
	return r.Setup.External || len(r.Setup.Hosts) > 0 || len(r.Setup.NodeHosts) > 0 && r.Setup.NodeHosts[0] != selection.OnNetwork
}

// OnOneMachine reports whether benchctl is known to have started all servers and the load on one machine.
func OnOneMachine(l *comparison.Workload) bool {
	elsewhere := func(r *comparison.Run) bool { return r.Origin != nil || usesOtherMachines(r) }
	return len(machinesOf(l)) == 1 && !slices.ContainsFunc(l.Runs, elsewhere)
}

// Hardware describes the machine of the runs, or returns "" if it is unknown.
func Hardware(l *comparison.Workload) string {
	return phrase.JoinNames(describeMachine(l), describeDisk(l))
}

func describeMachine(l *comparison.Workload) string {
	remote := l.RemoteMachines()
	if remote != "" {
		return remote
	}
	text := alternatives(machinesOf(l), "kinds of machine")
	if text != "" && slices.ContainsFunc(l.Runs, usesOtherMachines) {
		return "benchctl on " + text + "; not every server was started on that machine"
	}
	return text
}

// describeDisk describes the disk of a known machine that ran all servers, or returns "".
func describeDisk(l *comparison.Workload) string {
	machines := machinesOf(l)
	if l.RemoteMachines() != "" || len(machines) == 0 || slices.ContainsFunc(l.Runs, usesOtherMachines) {
		return ""
	}
	if emulatesDisksInMemory(l) { // the fsync time of that filesystem describes no disk
		return "disks emulated in memory"
	}
	var fsyncs []float64
	for _, r := range l.Runs {
		if r.Fsync > 0 {
			fsyncs = append(fsyncs, float64(r.Fsync))
		}
	}
	if len(fsyncs) == 0 || len(machines) > 1 {
		return ""
	}
	emulated := slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Setup.Disk != "" || r.Setup.Fsync != "" })
	return phrase.If(emulated, "real ") + "fsync " + format.Duration(time.Duration(stats.Summarize(fsyncs).Value))
}

// emulatesDisksInMemory reports whether every run had an emulated disk on a filesystem in memory.
func emulatesDisksInMemory(l *comparison.Workload) bool {
	filesystems := map[int64]string{}
	for _, e := range l.Details.Environments {
		filesystems[e.ID] = e.Filesystem
	}
	return !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool {
		return r.Setup.Disk == "" || inMemory(r) || !machine.KeptInMemory(filesystems[r.Environment])
	})
}

// Distinct returns the sorted values of some runs, except "".
func Distinct(runs []*comparison.Run, of func(*comparison.Run) string) []string {
	values := map[string]bool{}
	for _, r := range runs {
		values[of(r)] = true
	}
	delete(values, "")
	return slices.Sorted(maps.Keys(values))
}

// alternatives lists a few values, or counts many.
func alternatives(values []string, plural string) string {
	const mostListed = 3
	if len(values) > mostListed {
		return format.Integer(len(values)) + " " + plural
	}
	return strings.Join(values, " or ")
}
