package plot

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// setupRows arranges a workload's series as rows of bars, with a row for each setup and a bar for each store. Along an axis,
// the rows are its values, and each line counts as a store.
type setupRows struct {
	stores []chart.Series
	names  []string
	series [][]*comparison.Series // by store and row; nil if the store lacks the setup
}

func setupRowsOf(w *concluded.Workload) (rows setupRows) {
	var runs []*comparison.ComparedRun
	seriesOf := map[*comparison.ComparedRun]*comparison.Series{}
	for _, s := range w.Series {
		runs = append(runs, s.Rows[0].ComparedRun)
		seriesOf[s.Rows[0].ComparedRun] = s
	}
	stores := lines{keys: []string{"store"}, variants: variantsOf(w, w.Keys)}
	var keys []string
	for _, key := range w.Keys {
		switch {
		case key == "store" || !selection.Varies(runs, key):
		case stores.variants.determine(key), !variesInAStore(runs, key):
			stores.keys = append(stores.keys, key)
		default:
			keys = append(keys, key)
		}
	}
	stores.group(runs)
	rows.stores = stores.legend()
	if len(rows.stores) > 1 && !selection.Varies(runs, "store") { // the subtitle names it
		for _, variant := range rows.stores {
			variant.Words[0] = ""
		}
	}
	setups := selection.GroupBy(runs, keys...)
	slices.SortStableFunc(setups, func(a, b selection.Group[*comparison.ComparedRun]) int { return w.Order(keys, a.Values, b.Values) })
	rowOf := map[*comparison.ComparedRun]int{}
	for i, setup := range setups {
		rows.names = append(rows.names, nameRow(w.Names, keys, setup.Values))
		for _, r := range setup.Rows {
			rowOf[r] = i
		}
	}
	for _, store := range stores.series {
		own := make([]*comparison.Series, len(setups))
		for _, r := range store.Rows {
			own[rowOf[r]] = seriesOf[r]
		}
		rows.series = append(rows.series, own)
	}
	return rows
}

// startingWith moves the rows of some series to the top.
func (rows setupRows) startingWith(series []*comparison.Series) setupRows {
	first, others := rows.divide(func(s *comparison.Series) bool { return slices.Contains(series, s) })
	for i := range first.series {
		first.series[i] = append(first.series[i], others.series[i]...)
	}
	first.names = append(first.names, others.names...)
	return first
}

// divide returns the rows in which any series has a property, and the others.
func (rows setupRows) divide(has func(*comparison.Series) bool) (with, without setupRows) {
	with = setupRows{stores: rows.stores, series: make([][]*comparison.Series, len(rows.series))}
	without = setupRows{stores: rows.stores, series: slices.Clone(with.series)}
	for row, name := range rows.names {
		part := &without
		if slices.ContainsFunc(rows.at(row), func(s *comparison.Series) bool { return s != nil && has(s) }) {
			part = &with
		}
		part.names = append(part.names, name)
		for i, s := range rows.at(row) {
			part.series[i] = append(part.series[i], s)
		}
	}
	return with, without
}

// at returns each store's series in a row.
func (rows setupRows) at(row int) (series []*comparison.Series) {
	for _, own := range rows.series {
		series = append(series, own[row])
	}
	return series
}

// nameRow names a setup. Among few keys, separate connections are named too, so that all names have the same parts.
func nameRow(stores storename.Names, keys, values []string) string {
	names := words(stores, keys, values)
	for i, key := range keys {
		if values[i] == "" {
			names[i] = selection.Name([]string{key}, []string{dimension.Unset(key, "")})
		}
	}
	i := slices.Index(keys, dimension.SharingKey)
	if i >= 0 && values[i] == dimension.NoSharing && len(keys) <= 2 {
		names[i] = "separate connections"
	}
	return joinWords(names...)
}

// inRows calls a function for every series, and arranges the results by store and then by row.
func inRows[T any](rows setupRows, of func(*comparison.Series) T) [][]T {
	placed := make([][]T, len(rows.series))
	for i, own := range rows.series {
		placed[i] = make([]T, len(own))
		for j, s := range own {
			if s != nil {
				placed[i][j] = of(s)
			}
		}
	}
	return placed
}
