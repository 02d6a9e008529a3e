package executor

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestLostLeases(t *testing.T) {
	const lease, none = 6 * time.Second, -1
	type report = protocol.LiveClientsReport
	missing := func(byNode ...int64) report {
		return report{Opened: []int64{10, 10, 10}, Missing: byNode, Lease: lease}
	}
	stalled := func(r report, long time.Duration) report { r.Stalled = long; return r }
	nodes := []string{"n1", "n2", "n3"}
	phase := load.Phase{Name: "p", Faults: []load.PlannedFault{{Do: load.Partition, To: "1"}, {Do: load.Partition, To: "1", From: load.FromNodes}}}
	fault := func(action, target string, from, until time.Duration, nodes ...string) record.Fault {
		return record.Fault{Phase: "p", Action: action, Target: target, Nodes: nodes, Injected: from * time.Second, Undone: until * time.Second}
	}
	partition := fault("partition", "1", 4, 10, "n1")
	for name, c := range map[string]struct {
		reports      []report
		faults       []record.Fault
		short, moves bool
		uninjected   bool
		want         float64
		codes        []string // after the note that describes the clients
	}{
		"healthy":            {reports: []report{missing(0, 0, 0)}},
		"lost":               {reports: []report{missing(1, 2, 0)}, want: 0.1, codes: []string{"leases-lost"}},
		"two generators":     {reports: []report{missing(1, 2, 0), stalled(missing(0, 0, 0), lease)}, want: 0.05, codes: []string{"leases-lost"}},
		"brief stall":        {reports: []report{stalled(missing(3, 0, 0), time.Second)}, want: 0.1, codes: []string{"leases-lost"}},
		"stalled generator":  {reports: []report{stalled(missing(9, 9, 9), lease/2)}, want: none, codes: []string{"generator-limit"}},
		"unreadable":         {reports: []report{missing(0, 0, 0), {Opened: []int64{1}, Lease: lease, Error: "denied"}}, want: none, codes: []string{"leases-not-measured"}},
		"unknown lease":      {reports: []report{{Opened: []int64{1}, Missing: []int64{0}}}, want: none, codes: []string{"leases-not-measured"}},
		"short phase":        {reports: []report{missing(0, 0, 0)}, short: true, want: none, codes: []string{"leases-not-measured"}},
		"partition":          {reports: []report{missing(7, 5, 0)}, faults: []record.Fault{partition}, want: 0.25, codes: []string{"leases-cut-off", "leases-lost"}},
		"survived partition": {reports: []report{missing(0, 0, 0)}, faults: []record.Fault{partition}},
		"sessions that move": {reports: []report{missing(0, 5, 0)}, faults: []record.Fault{partition}, moves: true, want: none, codes: []string{"leases-cut-off", "leases-not-measured"}},
		"moved by a fault":   {reports: []report{missing(0, 5, 0)}, faults: []record.Fault{fault("kill", "2", 1, 2, "n2"), partition}, want: none, codes: []string{"leases-cut-off", "leases-not-measured"}},
		"brief partition":    {reports: []report{missing(3, 0, 0)}, faults: []record.Fault{fault("partition", "1", 1, 2, "n1")}, want: 0.1, codes: []string{"leases-lost"}},
		"only from nodes":    {reports: []report{missing(3, 0, 0)}, faults: []record.Fault{fault("partition", "1:nodes", 1, 9, "n1")}, want: 0.1, codes: []string{"leases-lost"}},
		"hung disk":          {reports: []report{missing(10, 10, 10)}, faults: []record.Fault{fault("hang-disk", "all", 1, 9, nodes...)}, want: 1, codes: []string{"leases-lost"}},
		"paused node":        {reports: []report{missing(10, 5, 0)}, faults: []record.Fault{fault("pause", "1", 1, 9, "n1")}, want: 0.25, codes: []string{"leases-cut-off", "leases-lost"}},
		"skipped fault":      {reports: []report{missing(0, 0, 0)}, uninjected: true, want: none, codes: []string{"leases-not-measured"}},
		"lost early":         {reports: []report{missing(3, 0, 0)}, short: true, want: 0.1, codes: []string{"leases-lost", "partly-tested"}},
		"one node down":      {reports: []report{missing(3, 0, 0)}, faults: []record.Fault{fault("kill", "1", 1, 9, "n1")}, want: 0.1, codes: []string{"leases-lost"}},
		"all nodes down":     {reports: []report{missing(3, 0, 0)}, faults: []record.Fault{fault("kill", "1", 1, 9, "n1"), fault("pause", "majority", 3, 8, "n2", "n3")}, want: none, codes: []string{"leases-cut-off", "leases-not-measured"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := leasePhase{ended: 2 * lease, reports: c.reports}
			if c.uninjected {
				p.phase = phase
			}
			if c.short {
				p.ended = lease - time.Second
			}
			got, known, warnings := p.judge(cutOffNodes(phase, c.faults, nodes, !c.moves, lease))
			if !known {
				got = none
			}
			var codes []string
			for _, w := range warnings[1:] {
				codes = append(codes, w.Code)
			}
			if got != c.want || !slices.Equal(codes, c.codes) {
				t.Errorf("got %v with %v, want %v with %v", got, codes, c.want, c.codes)
			}
		})
	}
}
