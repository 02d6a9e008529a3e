package scorecard

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

const (
	storeVersion = "store-version"
	readMode     = "reads"
)

// Column is a store, or one of several setups of a store.
type Column struct {
	Name    string `json:"name"`
	Store   string `json:"store"`
	Version string `json:"version,omitempty"`
}

// Columns holds the columns of a scorecard and their runs.
type Columns struct {
	List []Column

	keys     []string       // the keys that distinguish the columns
	values   [][]string     // of the keys, by column
	byValues map[string]int // the column of each valuesID
	runs     [][]*Run       // the runs that count, by column; see countedRuns
}

// newColumns assigns the selected runs to columns. Only the runs that count or are compared can make
// a column. `keys` are all selection keys of the runs, and `seriesKeys` those that distinguish the
// series of some workload.
func newColumns(selected []*Run, keys, seriesKeys []string) *Columns {
	c, omitted := &Columns{byValues: map[string]int{}}, uncounted(selected)
	for _, r := range selected {
		r.Column = -1
	}
	c.nameColumns(slices.DeleteFunc(slices.Clone(selected), func(r *Run) bool { return omitted(r) && !r.Compared }), keys, seriesKeys)
	for _, r := range selected {
		if r.Column < 0 {
			r.Column = c.columnOf(r)
		}
		if !omitted(r) {
			c.runs[r.Column] = append(c.runs[r.Column], r)
		}
	}
	return c
}

// split splits selected runs by their columns.
func (c *Columns) split(runs []*Run) [][]*Run {
	return splitRuns(runs, len(c.runs), func(r *Run) int { return r.Column })
}

// splitRuns sorts runs into n lists. It omits the runs whose list is -1.
func splitRuns(runs []*Run, n int, list func(*Run) int) [][]*Run {
	lists := make([][]*Run, n)
	for _, r := range runs {
		if i := list(r); i >= 0 {
			lists[i] = append(lists[i], r)
		}
	}
	return lists
}

// columnOf returns the first column that a run matches, or -1.
func (c *Columns) columnOf(r *Run) int {
	if !r.undeployed() || !slices.Contains(c.keys, storeVersion) {
		values := make([]string, len(c.keys))
		for i, key := range c.keys {
			values[i] = r.Value(key)
		}
		if column, known := c.byValues[valuesID(values)]; known {
			return column
		}
		return -1
	}
	return slices.IndexFunc(c.values, func(values []string) bool { return r.matches(c.keys, values) })
}

func valuesID(values []string) string { return strings.Join(values, "\x00") }

// nameColumns splits the runs by store, and by the keys that distinguish setups of a store.
func (c *Columns) nameColumns(runs []*Run, keys, seriesKeys []string) {
	stores := selection.GroupBy(runs, "store")
	c.keys = append([]string{"store"}, setupKeys(runs, stores, keys, seriesKeys)...)
	groups := c.groups(runs)
	// The node count belongs to the column if nothing else varies, or if each column has a
	// fixed count. Otherwise it is a swept setting.
	swept := slices.ContainsFunc(groups, func(g selection.Group[*Run]) bool { return selection.Varies(g.Rows, "nodes") })
	if selection.Varies(runs, "nodes") && (len(groups) == 1 || !swept) {
		c.keys = append(c.keys, "nodes")
		groups = c.groups(runs)
	}
	groups = storename.ByStore(storename.SidesOf(runs), groups, func(g selection.Group[*Run]) string { return g.Values[0] })
	c.runs = make([][]*Run, len(groups))
	varies := map[[2]string]bool{} // by store and key
	for _, store := range stores {
		for _, key := range c.keys[1:] {
			varies[[2]string{store.Values[0], key}] = setupVaries(store.Rows, key)
		}
	}
	for i, g := range groups {
		values := slices.Clone(g.Values)
		for k, key := range c.keys {
			if k > 0 && key != "nodes" && !varies[[2]string{g.Values[0], key}] {
				values[k] = "" // the key distinguishes the setups of another store
			}
		}
		column := Column{Name: selection.Name(c.keys, values), Store: g.Values[0]}
		for _, r := range g.Rows {
			r.Column = i
			if !slices.Contains(c.keys, storeVersion) {
				column.Version = cmp.Or(column.Version, strings.TrimPrefix(r.StoreVersion, column.Store+" "))
			}
		}
		c.List, c.values = append(c.List, column), append(c.values, g.Values)
		c.byValues[valuesID(g.Values)] = i
	}
}

// groups splits runs by the columns' keys. It omits a group that differs from another only in
// that its version is unknown.
func (c *Columns) groups(runs []*Run) []selection.Group[*Run] {
	all := selection.GroupBy(runs, c.keys...)
	if !slices.Contains(c.keys, storeVersion) {
		return all
	}
	return slices.DeleteFunc(slices.Clone(all), func(g selection.Group[*Run]) bool {
		return !slices.ContainsFunc(g.Rows, func(r *Run) bool { return !r.undeployed() }) &&
			slices.ContainsFunc(all, func(o selection.Group[*Run]) bool {
				return o.Rows[0] != g.Rows[0] && g.Rows[0].matches(c.keys, o.Values)
			})
	})
}

// setupVaries reports whether the runs have several known values of a key.
func setupVaries(runs []*Run, key string) bool {
	if key == storeVersion {
		runs = slices.DeleteFunc(slices.Clone(runs), (*Run).undeployed)
	}
	return len(runs) > 1 && selection.Varies(runs, key)
}

// setupKeys returns the keys that distinguish several setups of one store.
func setupKeys(runs []*Run, stores []selection.Group[*Run], candidates, seriesKeys []string) (keys []string) {
	for _, key := range candidates {
		ofSetup := key == readMode || key == storeVersion || key == selection.Origin || key == selection.Profile || key == selection.Without ||
			strings.HasPrefix(key, selection.OptionPrefix) || strings.HasPrefix(key, selection.EnvPrefix)
		// A label that only differs between workloads describes the experiment, not the setup.
		ofSetup = ofSetup || strings.HasPrefix(key, selection.LabelPrefix) && slices.Contains(seriesKeys, key)
		if ofSetup && slices.ContainsFunc(stores, func(g selection.Group[*Run]) bool {
			if key == readMode {
				g.Rows = slices.DeleteFunc(slices.Clone(g.Rows), func(r *Run) bool { return r.OwnReadMode })
			}
			return setupVaries(g.Rows, key)
		}) {
			keys = append(keys, key)
		}
	}
	if name := selection.LabelPrefix + selection.SetupLabel; slices.Contains(keys, name) && !slices.Contains(selection.ValuesOf(runs, name), "") {
		return []string{name}
	}
	return keys
}
