package quota

import (
	"slices"
	"strings"
)

// Names records which names of an experiment stand for the same existing cluster. It holds the IDs that
// are known of each name, which match as described at driver.ClusterIdentifier.
type Names map[string][]string

// Add records more IDs of a name. It keeps the earlier ones, because a restart can change an ID.
func (n Names) Add(name string, ids ...string) {
	for _, id := range ids {
		if id != "" && !slices.Contains(n[name], id) {
			n[name] = append(n[name], id)
		}
	}
}

// Of returns all names of the cluster that has the given name, in sorted order.
func (n Names) Of(name string) []string {
	names := []string{name}
	for i := 0; i < len(names); i++ {
		for other, ids := range n {
			if !slices.Contains(names, other) && anyMatch(n[names[i]], ids) {
				names = append(names, other)
			}
		}
	}
	slices.Sort(names)
	return names
}

func anyMatch(some, others []string) bool {
	for _, a := range some {
		for _, b := range others {
			if strings.HasPrefix(a+"/", b+"/") || strings.HasPrefix(b+"/", a+"/") {
				return true
			}
		}
	}
	return false
}
