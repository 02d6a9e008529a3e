package sizing

import (
	"slices"
	"testing"
)

func TestStateDoubtsSaysEachOnce(t *testing.T) {
	a := &Candidate{Store: "etcd", Setup: "3 nodes"}
	b := &Candidate{Store: "zookeeper", Setup: "mode a: b"}
	got := StateDoubts([]Doubt{{a, "busy"}, {nil, "unlike: x"}, {b, "cold"}, {b, "busy"}})
	want := []string{"etcd (3 nodes) and ZooKeeper (mode a: b): busy", "unlike: x", "ZooKeeper (mode a: b): cold"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
