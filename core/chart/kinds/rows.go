package kinds

import (
	"slices"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/selection"
)

// setupRows arranges a workload's series as rows of bars, with a row for each setup and a bar for each store.
type setupRows struct {
	stores []chart.Series
	names  []string
	series [][]*comparison.Series // by store and row; nil if the store lacks the setup
}

func setupRowsOf(l *comparison.Workload) (rows setupRows) {
	var runs []*comparison.Run
	seriesOf := map[*comparison.Run]*comparison.Series{}
	for _, s := range l.Series {
		runs = append(runs, s.Rows[0].Run)
		seriesOf[s.Rows[0].Run] = s
	}
	stores := lines{keys: []string{"store"}, of: l}
	var keys []string
	for _, key := range l.Keys {
		switch {
		case key == "store" || !selection.Varies(runs, key):
		case key == versionKey || len(selection.GroupBy(runs, "store", key)) == len(selection.GroupBy(runs, "store")):
			stores.keys = append(stores.keys, key)
		default:
			keys = append(keys, key)
		}
	}
	stores.series = selection.GroupBy(runs, stores.keys...)
	rows.stores = stores.legend()
	setups := selection.GroupBy(runs, keys...)
	slices.SortStableFunc(setups, func(a, b selection.Group[*comparison.Run]) int { return l.Order(keys, a.Values, b.Values) })
	rowOf := map[*comparison.Run]int{}
	for i, setup := range setups {
		rows.names = append(rows.names, joinWords(words(keys, setup.Values)...))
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
