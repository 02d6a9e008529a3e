package plot

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// maxRowsOfTable is the approximate row limit for the table of a time-based chart. Each row
// merges several of the chart's columns.
const maxRowsOfTable = 60

// columnsPerRow returns the number of columns to merge into each row to stay within the row limit.
func columnsPerRow(columns, rows int) int { return max((columns+rows-1)/max(rows, 1), 1) }

// tables returns a timeline's data tables: load and resource usage.
func (t timed) tables() []chart.Values {
	return slices.DeleteFunc([]chart.Values{t.loadTable(), t.usedTable()}, func(table chart.Values) bool { return len(table.Rows) == 0 })
}

// loadTable returns a table with a row for each phase, operation and time window.
func (t timed) loadTable() chart.Values {
	table := chart.Values{Title: "load", Words: 1, Columns: []string{"phase", "operation", "from", "successful ops/s", "p50", "p99", "failed ops/s"}}
	columns := 0
	for _, p := range t.runTimeline.Parts {
		phase := t.runTimeline.Phase(p.Phase)
		columns += int((phase.Ended-phase.Started)/t.runTimeline.Width) + 1
	}
	each := columnsPerRow(columns, maxRowsOfTable)
	for _, p := range t.runTimeline.Parts {
		phase := t.runTimeline.Phase(p.Phase)
		for first := 0; first < len(p.Columns); first += each {
			from, seconds := reader.Overlap(t.runTimeline, phase, first, each)
			if seconds == 0 {
				continue
			}
			sum := summed(p.Columns[first:min(first+each, len(p.Columns))])
			table.Rows = append(table.Rows, []string{
				p.Phase, p.Label(), format.Moment(from), format.Number(float64(sum.Latency.N()) / seconds),
				latencyAt(&sum, 50), latencyAt(&sum, 99), format.Number(float64(sum.Errors) / seconds),
			})
		}
	}
	return table
}

func summed(columns []comparison.Tally) comparison.Tally {
	var sum comparison.Tally
	for i := range columns {
		sum.Latency.Merge(&columns[i].Latency)
		sum.Errors += columns[i].Errors
	}
	return sum
}

// latencyAt formats a percentile, or a dash if there are too few samples.
func latencyAt(of *comparison.Tally, percent float64) string {
	ns := percentile(percent)(of, 0)
	if math.IsNaN(ns) {
		return "–"
	}
	return format.Duration(time.Duration(ns))
}

// usedTable returns a table with a row for each process and time window.
func (t timed) usedTable() chart.Values {
	table := chart.Values{Title: "processes", Columns: []string{"process", "from", "CPU cores used", "memory, MiB", "disk writes, MiB/s"}}
	each := columnsPerRow(len(t.runTimeline.Nodes), maxRowsOfTable)
	for _, node := range t.nodes {
		var seconds []record.NodeSecond
		for _, n := range t.runTimeline.Nodes {
			if n.Node == node && n.Second >= 0 && n.Seconds >= reader.MinOverlap && time.Duration(n.Second)*time.Second < t.end() {
				seconds = append(seconds, n)
			}
		}
		for some := range slices.Chunk(seconds, each) {
			elapsed := 0.0
			cpuSeconds := 0.0
			memory := int64(0)
			disk := 0.0
			for _, n := range some {
				elapsed += n.Seconds
				cpuSeconds += n.CPUSeconds
				memory = max(memory, n.RSSBytes)
				disk += written(n)
			}
			row := []string{node, fmt.Sprintf("%d s", some[0].Second), format.Number(cpuSeconds / elapsed), format.Number(float64(memory) / mebi), "–"}
			if !math.IsNaN(disk) {
				row[4] = format.Number(disk / elapsed)
			}
			table.Rows = append(table.Rows, row)
		}
	}
	return table
}

// latencies returns a series' rows for a heat map's data table.
func latencies(c *comparison.Course, name string, rowLimit int) [][]string {
	var rows [][]string
	each := columnsPerRow(c.Columns, max(rowLimit, 4))
	for first := 0; first < c.Columns; first += each {
		var sum comparison.Tally
		for _, p := range c.Parts {
			of := summed(p.Columns[first:min(first+each, c.Columns)])
			sum.Latency.Merge(&of.Latency)
		}
		if sum.Latency.N() == 0 {
			continue
		}
		at := c.Begin + c.Width*time.Duration(first)
		rows = append(rows, []string{
			name,
			format.Moment(at),
			format.Integer(sum.Latency.N()),
			latencyAt(&sum, 50),
			latencyAt(&sum, 99),
			format.Duration(time.Duration(sum.Latency.Max())),
		})
	}
	return rows
}
