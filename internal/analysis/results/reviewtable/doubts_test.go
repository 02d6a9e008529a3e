package reviewtable

import (
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestAnInvalidValueKeepsItsLeadButGetsNoStar(t *testing.T) {
	for load, invalid := range map[float64]bool{0.2: false, 0.8: true} {
		w := warning.BackgroundLoad.New(warning.Fraction(load))
		records := comparisontest.PairedRounds(1, []comparisontest.Record{{Store: "etcd", Nodes: 3, Threads: 8}, {Store: "zookeeper", Nodes: 3, Threads: 8}})
		for i := range records {
			records[i].Warnings = []string{w.Text}
			records[i].WarningDetails = []record.Warning{w}
			if records[i].Store == "zookeeper" {
				records[i].Throughput *= 20
			}
		}
		c := comparisontest.Compare(t, records)
		c.Summarize(nil, nil)
		p := &reviewPart{ReviewSource: &concluded.ReviewSource{Workload: c.Workloads[0]}, columns: map[string]int{}}
		p.of = &reviewedExperiment{own: &results.Result{Comparison: c}}
		b := reviewBuilder{Review: &concluded.Review{}, parts: []*reviewPart{p}}
		b.addComparedColumns(p)
		b.addRows(p)
		cell := b.Rows[0].Cells[1]
		if cell.Invalid != invalid || cell.Best == invalid || cell.Lead == "" || (len(p.unscoped) == 1) != invalid {
			t.Errorf("a background load of %v: got %+v and the doubts %q", load, cell, p.unscoped)
		}
	}
}
