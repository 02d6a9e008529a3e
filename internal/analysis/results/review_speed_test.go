package results

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/scorecard"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestEveryRowMarksTheStoresThatAreNotLikeForLike(t *testing.T) {
	for name, c := range map[string]struct {
		durabilities []driver.Durability
		marked       []bool
	}{
		"all alike":     {[]driver.Durability{driver.DurableFsync, driver.DurableFsync}, []bool{false, false}},
		"no two alike":  {[]driver.Durability{driver.DurableFsync, driver.DurableMemory}, []bool{true, true}},
		"one set apart": {[]driver.Durability{driver.DurableFsync, driver.DurableFsync, driver.DurableMemory}, []bool{false, false, true}},
	} {
		for _, hasTail := range []bool{true, false} {
			var setups []comparisontest.Record
			for i, durability := range c.durabilities {
				for _, nodes := range []int{1, 3} {
					setups = append(setups, comparisontest.Record{Store: []string{"a", "b", "c"}[i], Nodes: nodes, Threads: 8, Durability: durability})
				}
			}
			records := pairedRounds(1, setups)
			for i := range records {
				if !hasTail && records[i].Store == "a" {
					records[i].Ops = 50
				}
			}
			_, rows, _ := speedViews(t, records)
			if len(rows) < 2 {
				t.Fatalf("%s: got the rows %+v", name, rows)
			}
			for _, row := range rows {
				isAlone := row.Cells[0].State != scorecard.Measured && slices.Contains(c.marked, true) // b has lost its like
				for column, cell := range row.Cells {
					if (cell.Incomparable != "") != ((c.marked[column] || isAlone) && cell.State == scorecard.Measured) {
						t.Errorf("%s, %s: column %d has %+v", name, row.Name, column, cell)
					}
				}
			}
		}
	}
}

func TestOnlyTheCellsOfASubstituteHaveItsCaution(t *testing.T) {
	records := pairedRounds(1, []comparisontest.Record{{Store: "etcd", Nodes: 3, Threads: 8}, {Store: "zookeeper", Nodes: 3, Threads: 8}})
	for i := range records {
		if records[i].Op == "put" {
			records[i].Op = "create-sequential"
		}
	}
	l, rows, _ := speedViews(t, records)
	var marked []string
	for _, row := range rows {
		if row.Cells[0].Caution == warning.BuiltByDriver.Code {
			marked = append(marked, row.Name)
		}
		if row.Cells[1].Caution != "" {
			t.Errorf("the native side of %s has %+v", row.Name, row.Cells[1])
		}
	}
	if !slices.Equal(marked, []string{"create-sequential/s", "p99 of create-sequential"}) || unlikeWatches(l, "etcd") != "" {
		t.Errorf("the marked rows are %q, of %+v", marked, rows)
	}
}
