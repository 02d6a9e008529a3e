package rundetails

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// hosts lists the host of each load generator and node, with its round-trip times to remote
// nodes.
func hosts(r record.Account) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "process"},
		{Name: "threads"},
		{Name: "host"},
		{Name: "machine"},
		{Name: "RTT to nearest node", Right: true},
		{Name: "RTT to furthest node", Right: true},
	}}
	for _, h := range r.Hosts {
		threads := "–"
		nearest := "–"
		furthest := "–"
		if of := h.Threads; of != nil {
			threads = fmt.Sprintf("%d to %d", of.First, of.First+of.Count-1)
		}
		if trips := slices.Sorted(maps.Values(h.RoundTrips)); len(trips) > 0 {
			nearest, furthest = format.Duration(trips[0]), format.Duration(trips[len(trips)-1])
		}
		e := h.Environment
		machine := format.JoinNames(format.Machine(e.CPU, e.Cores, e.MemoryBytes), format.Limits(e.CPULimit, e.MemoryLimitBytes))
		t.Rows = append(t.Rows, []string{h.Process, threads, h.Host, machine, nearest, furthest})
	}
	return t
}

// machineLabel names the role of the machine that benchctl ran on.
func machineLabel(r record.Account) string {
	if slices.ContainsFunc(r.Hosts, testbed.IsRemote) {
		return "controller"
	}
	return "machine"
}

// clocks returns the maximum clock offset between any two load generators, and the longest round
// trip of a clock probe.
func clocks(r record.Account) (off, trip time.Duration) {
	most := map[string]time.Duration{}
	for _, c := range r.Clocks {
		most[c.Process] = max(most[c.Process], c.Max, -c.Min)
		trip = max(trip, c.RoundTrip)
	}
	all := slices.Sorted(maps.Values(most))
	for _, of := range all[max(0, len(all)-2):] {
		off += of
	}
	return off, trip
}
