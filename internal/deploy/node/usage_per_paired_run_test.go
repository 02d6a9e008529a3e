package node

import (
	"context"
	"testing"
)

func TestAccountsChargeEachRunForItsOwnTurns(t *testing.T) {
	var now usage
	reach := func(pid int, cpu float64) {
		now = usage{CPUSeconds: cpu, RSSBytes: int64(cpu), WrittenBytes: new(int64(10 * cpu)), group: zeroUsage(), pid: pid}
	}
	a := newAccounts(func(context.Context) map[string]usage { return map[string]usage{"node-1": now} })
	reach(7, 100) // the node's startup belongs to no run
	a.Charge(t.Context(), 1)
	reach(7, 101)
	a.Charge(t.Context(), 2)
	reach(7, 121)
	a.Charge(t.Context(), 1)
	reach(8, 2) // the node has restarted
	for run, want := range map[int64]float64{1: 3, 2: 20} {
		got := a.of(t.Context(), run)["node-1"]
		if got.CPUSeconds != want || *got.WrittenBytes != int64(10*want) || got.RSSBytes != 2 || got.HandedBytes != nil || got.sent != nil {
			t.Errorf("run %d: %+v, want %v s of CPU time", run, got, want)
		}
	}
}
