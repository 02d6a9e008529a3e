package scorecard

import (
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Setting is the one combination of swept values at which a workload is shown.
type Setting struct {
	Size       string   // nodes and threads
	Conditions []string // the other values worth naming
	Swept      bool     // other settings were measured too

	keys, values []string
}

// includes reports whether a result was measured at the setting.
func (s Setting) includes(r selection.Row) bool {
	return slices.EqualFunc(s.keys, s.values, func(key, value string) bool { return r.Value(key) == value })
}

// chooseSetting picks the setting at which a workload is shown. It considers the settings that
// are shared by the largest number of columns. Among these, it takes the middle value of
// each swept key, or the higher of two middle values. The choice never depends on the
// results. One run of each configuration is enough.
func (c *Columns) chooseSetting(runs []*Run, seriesKeys []string) Setting {
	keys := c.settingKeys(runs, seriesKeys)
	columns := func(g selection.Group[*Run]) int {
		seen := map[int]bool{}
		for _, r := range g.Rows {
			seen[r.Column] = true
		}
		return len(seen)
	}
	settings, most := selection.GroupBy(runs, keys...), 0
	chosen := Setting{Swept: len(settings) > 1, keys: keys}
	for _, g := range settings {
		most = max(most, columns(g))
	}
	settings = slices.DeleteFunc(settings, func(g selection.Group[*Run]) bool { return columns(g) < most })
	for k := range keys {
		values := slices.CompactFunc(slices.Clone(settings), func(x, y selection.Group[*Run]) bool { return x.Values[k] == y.Values[k] })
		middle := values[len(values)/2].Values[k]
		settings = slices.DeleteFunc(settings, func(g selection.Group[*Run]) bool { return g.Values[k] != middle })
	}
	chosen.values = settings[0].Values
	chosen.describe(settings[0].Rows[0], keys, !slices.Contains(c.keys, "nodes"))
	return chosen
}

// settingKeys returns the keys that must be equal in all cells of a workload's rows.
func (c *Columns) settingKeys(runs []*Run, seriesKeys []string) []string {
	columns := selection.GroupBy(runs, c.keys...)
	return slices.DeleteFunc(slices.Clone(seriesKeys), func(key string) bool {
		ofLoad := key == "nodes" || key == "threads" || slices.Contains(dimension.AxisKeys(), key) || strings.HasPrefix(key, selection.ParamPrefix)
		swept := slices.ContainsFunc(columns, func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, key) })
		return slices.Contains(c.keys, key) || !swept && (!ofLoad || !selection.Differs(runs, key))
	})
}

// describe names the setting of a run: its size, the swept keys, and the parameters
// without which a result cannot be interpreted.
func (s *Setting) describe(run *Run, swept []string, nodes bool) {
	size := []string{"", run.Value("threads")}
	if nodes {
		size[0] = run.Value("nodes")
	}
	s.Size = selection.Name([]string{"nodes", "threads"}, size)
	keys := []string{selection.ParamPrefix + "rate", selection.ParamPrefix + "reads", selection.ParamPrefix + "watchers"}
	keys = append(keys, dimension.AxisKeys()...)
	for _, key := range swept {
		if key != "nodes" && key != "threads" && !slices.Contains(keys, key) {
			keys = append(keys, key)
		}
	}
	for _, key := range keys {
		if value := run.Value(key); value != "" {
			s.Conditions = append(s.Conditions, selection.Short(key)+"="+value)
		}
	}
}
