// Package question has the one rule by which the results of several experiments are shown together. Experiments that
// ask the same question share their rows, and their results of the same setup share a cell, which shows their [Range].
// The rule reads only the runs, so it does not depend on the command or on the stores that it named.
package question

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Of returns a text that is equal for two sets of runs if they ask the same question: they have the same workload,
// load, hardware and targets. Stores, cluster sizes, guarantees, machines and the method do not count,
// and neither do incomplete runs.
func Of(runs []*comparison.ComparedRun, targets []string) string {
	values := map[string][]string{"targets": slices.Sorted(slices.Values(targets))}
	for _, key := range append(selection.KeysOf(runs), comparison.WorkloadHashKey) {
		if !isAsked(key) {
			continue
		}
		for _, r := range runs {
			value := valueOf(r, key)
			if r.State == record.Complete && value != "" && !slices.Contains(values[key], value) {
				values[key] = append(values[key], value)
				slices.Sort(values[key])
			}
		}
	}
	return fmt.Sprintf("%q", values)
}

// Includes reports whether some runs ask the same question as others in each workload of those, which must have a run.
// A store that lacks an operation measures only some workloads of a suite.
func Includes(all, some []*comparison.ComparedRun) bool {
	asked := map[string]bool{}
	for _, g := range selection.GroupBy(all, comparison.WorkloadHashKey) {
		asked[Of(g.Rows, nil)] = true
	}
	isOther := func(g selection.Group[*comparison.ComparedRun]) bool { return !asked[Of(g.Rows, nil)] }
	return len(some) > 0 && !slices.ContainsFunc(selection.GroupBy(some, comparison.WorkloadHashKey), isOther)
}

// Differences returns the keys in which the setups of some runs differ, including the store, its version, its options and the
// machine. If there are none, the runs are repeats of each other.
func Differences(runs ...*comparison.ComparedRun) (keys []string) {
	for _, key := range selection.KeysOf(runs) {
		if slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return valueOf(r, key) != valueOf(runs[0], key) }) {
			keys = append(keys, key)
		}
	}
	return keys
}

// isAsked reports whether a key describes the workload, its load or the hardware.
func isAsked(key string) bool {
	d := dimension.Find(key)
	if d != nil {
		return d != dimension.Reads && d != dimension.Clients && !d.Location
	}
	return key == comparison.WorkloadHashKey || key == "threads" || key == selection.Without || strings.HasPrefix(key, selection.ParamPrefix)
}

// valueOf returns a run's value of a key, or "" if the key describes neither its question nor its setup.
func valueOf(r *comparison.ComparedRun, key string) string {
	described, known := selection.Lookup(key)
	label, isLabel := strings.CutPrefix(key, selection.LabelPrefix)
	switch {
	case known && described.Role == selection.Single:
	case runchoice.IsMethod(key):
	case isLabel && label != selection.SetupLabel:
	case key == comparison.PluginKey, key == "plugin-version": // every upgrade of benchctl changes them
	case key == "threads" && r.Grouped(): // they follow from the rates
	default:
		return r.Value(key)
	}
	return ""
}
