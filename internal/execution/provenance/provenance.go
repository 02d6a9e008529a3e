// Package provenance recognizes the archived runs that come from benchctl's bundled sets of
// published results, or from earlier releases of its bundled drivers.
//
// The UID of a published run depends on the workload version that it was imported under, and
// releases differ in that version. The result itself is the same, and applies to every version
// that describes the published load.
package provenance

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/published"
	"github.com/benchctl/benchctl/core/record"
)

// Result identifies one result of a bundled set, whichever release imported it.
type Result struct {
	set, workload, store, storeVersion string
	nodes, threads                     int
}

// Key returns the result as a text. Archives store its digest, so the format must not change.
func (r Result) Key() string {
	return fmt.Sprintf("%q %q %q %q %d %d", r.set, r.workload, r.store, r.storeVersion, r.nodes, r.threads)
}

// ResultOf returns the bundled result that a run holds, if any.
func ResultOf(r *record.Run) (Result, bool) {
	if r.Origin == nil || r.Origin.Kind != record.Published {
		return Result{}, false
	}
	for i := range published.Sets {
		// The text after the citation lists caveats, and differs between releases.
		if set := &published.Sets[i]; strings.HasPrefix(r.Origin.Source, set.Source+": ") && r.StartedAt.Equal(set.Year) {
			return Result{set.Name, r.Workload, r.Store, r.StoreVersion, r.Nodes, r.Threads}, true
		}
	}
	return Result{}, false
}

// OtherVersions returns the further workload versions that each run counts for, by index in
// `runs`. It omits a version for which `runs` has its own copy of the result, so that no result
// counts twice.
func OtherVersions(runs []record.Run) map[int][]int {
	results, stored := map[int]Result{}, map[Result][]int{}
	for i := range runs {
		if result, ok := ResultOf(&runs[i]); ok {
			results[i], stored[result] = result, append(stored[result], runs[i].WorkloadVersion)
		}
	}
	others := map[int][]int{}
	for i, result := range results {
		versions := slices.DeleteFunc(result.Versions(), func(v int) bool { return slices.Contains(stored[result], v) })
		if len(versions) > 0 {
			others[i] = versions
		}
	}
	return others
}

// Versions returns the versions of its workload that the result applies to. It returns nil
// if the set has its own workload definition.
func (r Result) Versions() []int {
	set, _ := published.Find(r.set)
	if !strings.HasPrefix(set.Load, r.workload+"@") {
		return nil
	}
	return slices.Clone(set.Versions)
}
