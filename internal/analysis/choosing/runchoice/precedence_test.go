package runchoice

import (
	"testing"
	"time"
)

func TestAFinishedExperimentPrecedesALargerOneThatWasStopped(t *testing.T) {
	setups := Setups{Keys: []string{"store", "threads"}, Values: [][]string{{"a", "1"}, {"b", "1"}, {"a", "2"}, {"b", "2"}, {"a", "4"}, {"b", "4"}}}
	experiment := func(id int64, numbers ...int) *Experiment {
		e := &Experiment{ID: id, Newest: time.Unix(id, 0), Paired: true, FewestRepeats: 2}
		for _, setup := range numbers {
			e.Cells = append(e.Cells, &Cell{Setup: setup, Runs: []int64{int64(2 * setup), int64(2*setup + 1)}})
		}
		return e
	}
	for stopped, want := range map[bool]int64{false: 2, true: 1} {
		newer := experiment(2, 2, 3, 4, 5)
		newer.Stopped = stopped
		chosen := New(setups, []*Experiment{experiment(1, 0, 1), newer}, Request{}).Choose(Question{})
		if got := chosen[0].experiments[0].ID; got != want {
			t.Errorf("stopped %t: experiment %d was chosen, want %d", stopped, got, want)
		}
	}
}
