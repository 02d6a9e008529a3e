package plot

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// Charts with hundreds of time columns get a short table that still covers all the data.
func TestTimeChartsHaveDataTables(t *testing.T) {
	for _, c := range []struct {
		kind string
		of   syntheticLoad
		want []string // tables, with their columns
	}{
		{"timeline", ofTwo.only(), []string{"load: phase, operation, from, successful ops/s, p50, p99, failed ops/s", "processes: process, from, CPU cores used, memory, MiB, disk writes, MiB/s"}},
		{"heatmap", ofTwo.only(), []string{"latency over time: from, operations, p50, p99, max"}},
		{"heatmap", ofTwo, []string{"latency over time: series, from, operations, p50, p99, max"}},
	} {
		var got []string
		f := c.of.drawn(t, c.kind)
		shown := 0
		for _, p := range f.Panels {
			if cells, is := p.Marks[0].(chart.Cells); is {
				for _, n := range slices.Concat(cells.Counts...) {
					shown += int(n)
				}
			}
		}
		for _, table := range f.Values() {
			got = append(got, table.Title+": "+strings.Join(table.Columns, ", "))
			if n := len(table.Rows); n < 4 || n > maxRowsOfTable+10 {
				t.Errorf("%s has %d rows", table.Title, n)
			}
			i := slices.Index(table.Columns, "operations")
			if i < 0 {
				continue
			}
			sum := 0
			for _, row := range table.Rows {
				n, err := strconv.Atoi(strings.ReplaceAll(row[i], ",", ""))
				if err != nil {
					t.Fatal(err)
				}
				sum += n
			}
			if sum != shown || sum == 0 {
				t.Errorf("%d operations stand in the table, and %d in the picture", sum, shown)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s has %q, want %q", c.kind, got, c.want)
		}
	}
}
