package comparison

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// pipelining says how many requests the runs had in flight per session, such as "100
// requests in flight per session". It returns "" if every thread had its own session.
func (m Measured) pipelining(w *Workload) string {
	depths := map[string]map[int]bool{} // by group
	known := map[string]bool{}          // many runs share the same parameters
	var connections []string
	for _, run := range OnePerConfiguration(w.Runs) {
		d, id := m.Definitions[run.WorkloadSHA256], fmt.Sprint(run.WorkloadSHA256, run.Params, run.Threads)
		if d == nil || known[id] {
			continue
		}
		known[id] = true
		bound, _, err := d.Bind(run.Params)
		if err != nil {
			continue // the definition is for another version of the workload language
		}
		connections = append(connections, bound.Connections()...)
		for _, members := range bound.Members(run.Threads) {
			if depths[members.Name] == nil {
				depths[members.Name] = map[int]bool{}
			}
			depths[members.Name][min(bound.Of(members.Group).InFlight(), members.Threads)] = true
		}
	}
	var parts []string
	for _, group := range slices.Sorted(maps.Keys(depths)) {
		sorted := slices.Sorted(maps.Keys(depths[group]))
		if sorted[len(sorted)-1] < 2 {
			continue
		}
		numbers := moreslices.Map(sorted, strconv.Itoa)
		text := strings.Join(numbers, " or ") + " requests in flight per session"
		if group != "" {
			text += " of group " + group
		}
		parts = append(parts, text)
	}
	slices.Sort(connections)
	if len(connections) > 0 {
		parts = append(parts, "one shared session for each named connection ("+strings.Join(slices.Compact(connections), ", ")+")")
	}
	return strings.Join(parts, "; ")
}
