package runcmd

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

func TestRunsAreNumberedAsTheyEnd(t *testing.T) {
	plan := &experiment.Plan{Runs: make([]experiment.PlannedRun, 4)}
	for name, c := range map[string]struct {
		earlier int
		rounds  [][]int // positions
		want    [][2]int
	}{
		"out of order":   {0, [][]int{{3}, {0}, {2}}, [][2]int{{1, 4}, {2, 4}, {3, 4}}},
		"resumed":        {2, [][]int{{0}, {2}}, [][2]int{{3, 4}, {4, 4}}},
		"repeated round": {0, [][]int{{0, 1}, {0, 1}, {2, 3}}, [][2]int{{1, 4}, {2, 4}, {3, 6}, {4, 6}, {5, 6}, {6, 6}}},
		"added round":    {4, [][]int{{4, 5}}, [][2]int{{5, 6}, {6, 6}}},
	} {
		count := runCount{earlier: c.earlier}
		var got [][2]int
		for _, positions := range c.rounds {
			round := make([]experiment.PlannedRun, len(positions))
			for i, position := range positions {
				round[i].Position = position
			}
			count.start(round...)
			for range round {
				count.ended++
				got = append(got, [2]int{count.number(), count.total(plan)})
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestARunOfClientsIsNamedByThem(t *testing.T) {
	for workload, want := range map[string]string{"cache-directory": "a, 1 node, 50 clients", "dbtester": "a, 1 node, 1,000 threads"} {
		definition, err := workloads.Find(workload)
		testenv.Must(t, err)
		s := experiment.Defaults()
		s.Stores = []string{"a"}
		s.Setups[0].Nodes = []int{1}
		s.Workloads = []experiment.Workload{{Definition: definition}}
		plan, err := experiment.NewPlan(s)
		testenv.Must(t, err)
		if got := plan.Runs[0].String(); got != want {
			t.Errorf("%s: got %q, want %q", workload, got, want)
		}
	}
}
