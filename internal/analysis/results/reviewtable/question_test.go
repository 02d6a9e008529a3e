package reviewtable

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/derivedtables"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/workloads"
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
		var setups []comparisontest.Record
		for i, durability := range c.durabilities {
			for _, nodes := range []int{1, 3} {
				setups = append(setups, comparisontest.Record{Store: []string{"a", "b", "c"}[i], Nodes: nodes, Threads: 8, Durability: durability})
			}
		}
		_, rows, _ := speedViews(t, comparisontest.PairedRounds(1, setups))
		if len(rows) == 0 {
			t.Fatalf("%s: there are no rows", name)
		}
		for _, row := range rows {
			for column, cell := range row.Cells {
				if (cell.Incomparable != "") != c.marked[column] {
					t.Errorf("%s, %s: column %d has %+v", name, row.Name, column, cell)
				}
			}
		}
	}
}

func TestOnlyTheCellsOfASubstituteHaveItsCaution(t *testing.T) {
	records := comparisontest.PairedRounds(1, []comparisontest.Record{{Store: "etcd", Nodes: 3, Threads: 8}, {Store: "zookeeper", Nodes: 3, Threads: 8}})
	for i := range records {
		if records[i].Op == "put" {
			records[i].Op = "create-sequential"
		}
	}
	w, rows, _ := speedViews(t, records)
	var marked []string
	for _, row := range rows {
		if row.Cells[0].Caution == warning.BuiltByDriver.Code {
			marked = append(marked, row.Name)
		}
		if row.Cells[1].Caution != "" {
			t.Errorf("the native side of %s has %+v", row.Name, row.Cells[1])
		}
	}
	if !slices.Equal(marked, []string{"sequential keys/s"}) || unlikeWatches(w, "etcd") != "" {
		t.Errorf("the marked rows are %q, of %+v", marked, rows)
	}
}

// withOutages returns runs of leader-kill for the stores a and b. A store whose outage is 0 never resumes its writes.
func withOutages(t *testing.T, outages map[string]time.Duration, inMemory string) []comparisontest.Record {
	d, err := workloads.Find("leader-kill")
	if err != nil {
		t.Fatal(err)
	}
	records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"a", "b"}, Repeats: 6}, 1)
	for i := range records {
		r := &records[i]
		recovery := r.Faults[0].Recovery
		recovery.Outage = outages[r.Store] + time.Duration(r.Repeat)*time.Millisecond
		if outages[r.Store] == 0 {
			recovery.Outage = time.Minute
			recovery.FirstAck = nil
		}
		if r.Store == inMemory {
			r.Durability = driver.DurableMemory
		}
	}
	return records
}

func TestNeitherTheReviewNorSQLRanksPausesThatAreNoOutage(t *testing.T) {
	for unit, ranked := range map[time.Duration]bool{10 * time.Millisecond: false, time.Second: true} {
		w, rows, _ := speedViews(t, withOutages(t, map[string]time.Duration{"a": unit, "b": 4 * unit}, ""))
		first := rows[0].Cells[0]
		if first.Best != ranked || first.Undecided != "" || (first.Text == "no outage") == ranked {
			t.Errorf("%v: the cell is %+v", unit, first)
		}
		leads := derivedtables.LeadRows(results.HistoryResultOf(w, nil))
		if len(leads) != 1 || (leads[0].Ratio > 0) != ranked || (leads[0].High > 0) != ranked {
			t.Errorf("%v: the leads are %+v", unit, leads)
		}
	}
}

func TestUnrankedOutagesAreMarkedIfTheyAreNotLikeForLike(t *testing.T) {
	for inMemory, unlike := range map[string]bool{"": false, "b": true} {
		w, rows, _ := speedViews(t, withOutages(t, map[string]time.Duration{"a": time.Second, "b": 0}, inMemory))
		if w.Summarize().LikeForLike() == unlike {
			t.Errorf("the summary is like for like: %t", unlike)
		}
		for _, cell := range rows[0].Cells {
			if (cell.Incomparable != "") != unlike {
				t.Errorf("unlike is %t, and a cell is %+v", unlike, cell)
			}
		}
	}
}

func TestAFaultsOutageIsTheFigureOfAWorkloadThatDeclaresNone(t *testing.T) {
	var runs comparisontest.ScoredRuns
	for store, outage := range map[string]time.Duration{"a": time.Second, "b": 4 * time.Second} {
		runs.Add("w", store, 100, func(r *comparisontest.Record) {
			lasted := outage + time.Duration(r.Repeat)*time.Millisecond
			r.Faults = []record.Fault{{Phase: "load", Action: "kill", Target: "leader", Recovery: &record.Recovery{Outage: lasted, FirstAck: &lasted}}}
		})
	}
	_, rows, _ := speedViews(t, runs)
	if len(rows) != 1 || rows[0].Metric != "outage" || rows[0].Cells[0].Text != "1.00 s" || rows[0].Cells[1].Text != "4.00 s" {
		t.Errorf("got %+v", rows)
	}
}

func TestAnUnlistedTableTakesTheNewestComparisonOfEachQuestion(t *testing.T) {
	experiment := func(id int64, q topic, stores ...string) *reviewedExperiment {
		e := &reviewedExperiment{questions: map[topic]bool{q: true}, versions: map[string]string{}}
		e.Experiment = id
		for _, store := range stores {
			name, version, _ := strings.Cut(store, "@")
			e.versions[name] = version
		}
		return e
	}
	c := reviewChoice{all: []*reviewedExperiment{
		experiment(7, topic{workload: "tried"}, "a"),
		experiment(6, topic{workload: "lock"}, "a", "b"),
		experiment(5, topic{workload: "lock", faults: true}, "a", "b", "c"),
		experiment(4, topic{workload: "lock"}, "a", "b"),
		experiment(3, topic{workload: "old"}, "a@0", "b"),
		experiment(2, topic{workload: "foreign"}, "a", "d"),
		experiment(1, topic{workload: "watch"}, "b", "c"),
	}}
	idsOf := func(all []*reviewedExperiment) (ids []int64) {
		for _, e := range all {
			ids = append(ids, e.Experiment)
		}
		return ids
	}
	unlisted := idsOf(c.furtherAnswers(nil))
	if !slices.Equal(unlisted, []int64{1, 5, 6}) {
		t.Errorf("got %v", unlisted)
	}
	typed, err := selection.Parse("experiment:4,7,1")
	if err != nil {
		t.Fatal(err)
	}
	listed := idsOf(c.inTypedOrder(typed))
	if !slices.Equal(listed[:3], []int64{4, 7, 1}) {
		t.Errorf("the listed order is %v", listed)
	}
}

func TestTheWorstFaultHasTheRowThatEverySlideKeeps(t *testing.T) {
	d, err := workloads.Find("lease-survival")
	if err != nil {
		t.Fatal(err)
	}
	for worst := range 3 {
		records := comparisontest.ShippedRecords(t, d, comparisontest.Shape{Stores: []string{"a", "b"}, Repeats: 1}, 1)
		for _, r := range records {
			for _, fault := range r.Faults {
				fault.Recovery.Outage = time.Second
			}
			if len(r.Faults) > worst {
				r.Faults[worst].Recovery.Outage = 3 * time.Second
			}
		}
		_, rows, _ := speedViews(t, records)
		for i, row := range rows[:3] {
			if (row.Detail <= scorecard.Decisive) != (i == worst) {
				t.Errorf("fault %d is the worst, but %s has %s and the detail %d", worst, row.Name, row.Cells[0].Text, row.Detail)
			}
		}
	}
}
