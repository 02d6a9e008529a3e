package compose

import (
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// These helpers serve the tests that also import package page.
var (
	PrintPlain      = printPlain
	Contest         = contest
	DifferenceTable = differenceTable
)

// PlainRecords returns one run with two operations for each combination of so many stores, nodes and threads.
func PlainRecords(stores, nodes, threads int) []comparisontest.Record {
	return plainPlan{stores: stores, nodes: nodes, threads: threads, ops: 2, repeats: 1}.records()
}

func differenceTable(d *difference.Differences, t difference.Table) tables.Table {
	own := *d
	own.Tables = []difference.Table{t}
	g := newGrid(Subject{Workload: concluded.OfWorkload(d.Workload), Sides: &own}, false)
	g.detailed = true
	return g.Named(g.Only(workload.MetricName(t.Name))).Table
}
