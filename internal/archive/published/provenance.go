package published

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
)

// This file recognizes the archived runs that come from benchctl's bundled sets of
// published results, or from earlier releases of its bundled drivers.
//
// The UID of a published run depends on the workload version that it was imported under, and
// releases differ in that version. The result itself is the same, and applies to every version
// that describes the published load.

// Match identifies one result of a bundled set, whichever release imported it.
type Match struct {
	set, workload, store, storeVersion string
	nodes, threads                     int
}

// Key returns the result as a text. Archives store its digest, so the format must not change.
func (m Match) Key() string {
	return fmt.Sprintf("%q %q %q %q %d %d", m.set, m.workload, m.store, m.storeVersion, m.nodes, m.threads)
}

// MatchOf returns the bundled result that a run holds, if any.
func MatchOf(r *record.Run) (Match, bool) {
	if r.Origin == nil || r.Origin.Kind != record.Published {
		return Match{}, false
	}
	for i := range Sets {
		// The text after the citation lists caveats, and differs between releases.
		if set := &Sets[i]; strings.HasPrefix(r.Origin.Source, set.Source+": ") && r.StartedAt.Equal(set.Year) {
			return Match{set.Name, r.Workload, r.Store, r.StoreVersion, r.Nodes, r.Threads}, true
		}
	}
	return Match{}, false
}

// OtherVersions returns the further workload versions that each run counts for, by index in
// `runs`. It omits a version for which `runs` has its own copy of the result, so that no result
// counts twice.
func OtherVersions(runs []record.Run) map[int][]int {
	results, stored := map[int]Match{}, map[Match][]int{}
	for i := range runs {
		if result, ok := MatchOf(&runs[i]); ok {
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
func (m Match) Versions() []int {
	set, _ := Find(m.set)
	if !strings.HasPrefix(set.Load, m.workload+"@") {
		return nil
	}
	return slices.Clone(set.Versions)
}
