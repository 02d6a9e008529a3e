// Package importnone keeps a series together whose imports stored the setting "none" in different ways.
//
// Up to 0.12.0, that cell of a column that the user named was stored as if it were empty. An import cannot know the archives
// that its runs will be merged into or compared with, and a merge never changes a run. So readers restore the value.
package importnone

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/record"
)

// Is reports whether a value is "none".
func Is(value string) bool { return strings.EqualFold(value, "none") }

// Value returns a run's value of a key that is param.NAME or label.NAME.
func Value(r *record.Run, key string) string {
	pairs, name := pairsOf(r, key)
	return (*pairs)[name]
}

func pairsOf(r *record.Run, key string) (pairs *map[string]string, name string) {
	kind, name, _ := strings.Cut(key, ".")
	if kind == "label" {
		return &r.Labels, name
	}
	return &r.Params, name
}

// Run holds the settings of an imported run that are empty or "none".
type Run struct{ cells []cell }

// column identifies a setting of the imports of one store and workload.
type column struct{ store, workload, key string }

type cell struct {
	column
	value                        string
	run, experiment, environment int64
	started                      time.Time
}

// RunOf describes a run whose import read the given keys from named columns.
func RunOf(r *record.Run, keys []string) (run Run) {
	for _, key := range keys {
		value := Value(r, key)
		if value == "" || Is(value) {
			run.cells = append(run.cells, cell{column{r.Store, r.Workload, key}, value, r.ID, r.Experiment, r.Environment, r.StartedAt})
		}
	}
	return run
}

// Omitted holds the values that runs lack, by run and key.
type Omitted map[int64]map[string]string

// Find takes the empty cells of a column for "none" if other imports have that value there, unless both were measured side by side.
func Find(runs []Run) Omitted {
	columns := map[column][]cell{}
	for _, r := range runs {
		for _, c := range r.cells {
			columns[c.column] = append(columns[c.column], c)
		}
	}
	omitted := Omitted{}
	for _, cells := range columns {
		// "none" sorts before an empty cell of the same time.
		slices.SortFunc(cells, func(a, b cell) int { return cmp.Or(a.started.Compare(b.started), cmp.Compare(b.value, a.value)) })
		first := slices.IndexFunc(cells, func(c cell) bool { return c.value != "" })
		if first < 0 || areSideBySide(cells) {
			continue
		}
		for _, c := range cells {
			if c.value != "" {
				continue
			}
			if omitted[c.run] == nil {
				omitted[c.run] = map[string]string{}
			}
			omitted[c.run][c.key] = cells[first].value
		}
	}
	return omitted
}

// areSideBySide reports whether one import has both values, or a machine went on from "none" to an empty cell within an hour.
// An upgrade explains neither. The cells are in the order of their times.
func areSideBySide(cells []cell) bool {
	isEmpty := map[int64]bool{}       // by experiment
	lastNone := map[int64]time.Time{} // by environment
	for _, c := range cells {
		empty, known := isEmpty[c.experiment]
		if known && empty != (c.value == "") {
			return true
		}
		isEmpty[c.experiment] = c.value == ""
		if c.value != "" {
			lastNone[c.environment] = c.started
		} else if c.started.Sub(lastNone[c.environment]) < time.Hour {
			return true
		}
	}
	return false
}

// Restore adds the omitted values to runs. It does not modify their maps, which runs may share.
func (o Omitted) Restore(runs []record.Run) {
	for i := range runs {
		for key, value := range o[runs[i].ID] {
			pairs, name := pairsOf(&runs[i], key)
			restored := map[string]string{}
			maps.Copy(restored, *pairs)
			restored[name] = value
			*pairs = restored
		}
	}
}
