package imported

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// This file keeps a series together whose imports stored the setting "none" in different ways.
//
// Up to 0.12.0, that cell of a column that the user named was stored as if it were empty. An import cannot know the archives
// that its runs will be merged into or compared with, and a merge never changes a run. So readers restore the value.
// A run does not record its release, so that is an inference, and selections go by the stored value.

// IsNone reports whether a value is "none".
func IsNone(value string) bool { return strings.EqualFold(value, "none") }

// NoneValue returns a run's value of a key that is param.NAME or label.NAME.
func NoneValue(r *record.Run, key string) string {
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

// NoneRun holds the settings of an imported run that are empty or "none".
type NoneRun struct{ cells []cell }

// column identifies a setting of the imports of one store and workload.
type column struct{ store, workload, key string }

type cell struct {
	column
	value             string
	run, environment  int64
	started, imported time.Time
}

// NoneImport describes the command that stored a run.
type NoneImport struct {
	Keys []string // those that it read from named columns
	At   time.Time
}

// NoneRunOf describes an imported run.
func NoneRunOf(r *record.Run, from NoneImport) (run NoneRun) {
	for _, key := range from.Keys {
		value := NoneValue(r, key)
		if value == "" || IsNone(value) {
			run.cells = append(run.cells, cell{column{r.Store, r.Workload, key}, value, r.ID, r.Environment, r.StartedAt, from.At})
		}
	}
	return run
}

// OmittedNones holds the values that runs lack, by run and key.
type OmittedNones map[int64]map[string]string

// FindNones takes the empty cells of a column for "none" if only later imports have that value there, unless both were measured side by side.
func FindNones(runs []NoneRun) OmittedNones {
	columns := map[column][]cell{}
	for _, r := range runs {
		for _, c := range r.cells {
			columns[c.column] = append(columns[c.column], c)
		}
	}
	omitted := OmittedNones{}
	for _, cells := range columns {
		// "none" sorts before an empty cell of the same time.
		slices.SortFunc(cells, func(a, b cell) int { return cmp.Or(a.started.Compare(b.started), cmp.Compare(b.value, a.value)) })
		first := slices.IndexFunc(cells, func(c cell) bool { return c.value != "" })
		if first < 0 || !mayPrecedeUpgrade(cells) || areSideBySide(cells) {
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

// mayPrecedeUpgrade reports whether every empty cell was imported before the first "none". The releases since then keep that value.
func mayPrecedeUpgrade(cells []cell) bool {
	var lastEmpty time.Time
	for _, c := range cells {
		if c.value == "" && c.imported.After(lastEmpty) {
			lastEmpty = c.imported
		}
	}
	return !slices.ContainsFunc(cells, func(c cell) bool { return c.value != "" && !c.imported.After(lastEmpty) })
}

// areSideBySide reports whether a machine went on from "none" to an empty cell within an hour, which no upgrade explains.
// The cells are in the order of their times.
func areSideBySide(cells []cell) bool {
	lastNone := map[int64]time.Time{} // by environment
	for _, c := range cells {
		if c.value != "" {
			lastNone[c.environment] = c.started
		} else if c.started.Sub(lastNone[c.environment]) < time.Hour {
			return true
		}
	}
	return false
}

// UndoNones takes back the "none" of a key in the runs that are stored without it. Like Restore, it does not modify their maps.
func UndoNones(runs []record.Run, key string, isEmpty map[int64]bool) {
	for i := range runs {
		if isEmpty[runs[i].ID] {
			pairs, name := pairsOf(&runs[i], key)
			*pairs = maps.Clone(*pairs)
			delete(*pairs, name)
		}
	}
}

// Restore adds the omitted values to runs, if others among them have "none". It does not modify their maps, which runs may share.
func (o OmittedNones) Restore(runs []record.Run) {
	hasNone := map[string]bool{} // by key
	for i := range runs {
		for key, value := range o[runs[i].ID] {
			if _, known := hasNone[key]; !known {
				hasNone[key] = slices.ContainsFunc(runs, func(r record.Run) bool { return IsNone(NoneValue(&r, key)) })
			}
			if !hasNone[key] {
				continue
			}
			pairs, name := pairsOf(&runs[i], key)
			restored := map[string]string{}
			maps.Copy(restored, *pairs)
			restored[name] = value
			*pairs = restored
		}
	}
}
