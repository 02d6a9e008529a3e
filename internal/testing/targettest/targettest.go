// Package targettest builds runs for the tests that judge targets and the steps of a search.
package targettest

import (
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// RunAtRate returns a run of three local nodes that were offered 1,000 sets per second.
func RunAtRate(threads int, cpu float64, service, p99 time.Duration) *targetcheck.CheckedRun {
	a := &record.Account{
		State: record.Complete, Nodes: 3, Threads: threads,
		PhaseValues: []record.PhaseValue{{Phase: "p", Name: metric.CPUBusy, Value: cpu}, {Phase: "p", Name: metric.DiskSize, Value: 1 << 30}},
		Summaries: []record.Summary{{
			Phase: "p", Op: "set", Ops: 10_000, Throughput: min(1000, float64(threads)/service.Seconds()), P99NS: int64(p99),
			ServiceMeanNS: int64(service), ServiceP90NS: int64(service), ServiceP99NS: int64(service),
		}},
	}
	return &targetcheck.CheckedRun{
		ComparedRun: &comparison.ComparedRun{Run: &a.Run, Setup: &driver.Setup{}, Guarantees: &driver.Guarantees{Connections: 1}},
		Account:     a,
		Input:       metric.Input{Run: &a.Run, Values: a.PhaseValues},
		Clients:     []target.Clients{{Phase: "p", Ops: []string{"set"}, Threads: threads, Offered: 1000}},
	}
}

// Place puts the load on the first of some hosts, and a node on each other. "a/1" is a pod with half
// of the cores of machine a. A distance of 0 is unknown.
func Place(r *targetcheck.CheckedRun, names string, distance time.Duration, busy map[string]float64) {
	var hosts []record.Host
	for i, name := range strings.Fields(names) {
		h := record.Host{Process: fmt.Sprint("node-", i), Host: name, Environment: record.Environment{Cores: 4}}
		if machine, _, pod := strings.Cut(name, "/"); pod {
			h.Environment.HostID = machine
			h.Environment.CPULimit = 2
		}
		hosts = append(hosts, h)
	}
	hosts[0].Process = record.ClientNode
	if distance > 0 {
		hosts[0].RoundTrips = map[string]time.Duration{"node-1": distance, "node-2": time.Second}
	}
	r.Bed = testbed.Of(map[int64][]record.Host{1: hosts}, 0)[1]
	for host, value := range busy {
		r.Account.PhaseValues = append(r.Account.PhaseValues, record.PhaseValue{Phase: "p", Name: metric.CPUBusyOn(host), Value: value})
	}
}
