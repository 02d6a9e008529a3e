package exchange

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
)

// seriesKeys returns the keys that distinguish the series of any workload. Readers group
// the results of all workloads by the same keys, so every series needs all of them.
func seriesKeys(c *comparison.Comparison) []string {
	var keys []string
	seen := map[string]bool{"workload": true}
	for _, w := range c.Workloads {
		for _, key := range w.Keys {
			if !seen[key] {
				keys = append(keys, key)
				seen[key] = true
			}
		}
	}
	return keys
}

// seriesValue returns a series' value of a key, or "" if it has none or several.
func seriesValue(w *comparison.Workload, s *comparison.Series, key string) string {
	if i := slices.Index(w.Keys, key); i >= 0 {
		return s.Values[i]
	}
	if len(s.Rows) == 0 {
		return ""
	}
	value := s.Rows[0].ComparedRun.Value(key)
	if slices.ContainsFunc(s.Rows, func(r *comparison.Row) bool { return r.ComparedRun.Value(key) != value }) {
		return ""
	}
	return value
}
