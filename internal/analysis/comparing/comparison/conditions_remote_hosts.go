package comparison

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file gives a run with remote hosts the machines of its nodes and its load, in place of the controller.

// remoteSource is a Source that knows the hosts of its runs.
type remoteSource interface {
	RemoteHosts(ctx context.Context) (map[int64][]record.Host, error)
}

// WithoutControllers is a Source in which the key `machine` of a remote run matches only the number of its hosts.
type WithoutControllers struct{ Source }

// Values is like [Source.Values], but gives the key "controller" the value of the key "machine".
func (c WithoutControllers) Values(ctx context.Context, keys []string, take func(run int64, values []string)) error {
	machine := slices.Index(keys, "machine")
	controller := slices.Index(keys, "controller")
	return c.Source.Values(ctx, keys, func(run int64, values []string) {
		if machine >= 0 && controller >= 0 {
			values[controller] = values[machine]
		}
		take(run, values)
	})
}

// HasRemoteNodes reports whether a setup places a node on a host other than the controller.
func HasRemoteNodes(s *driver.Setup) bool {
	return slices.ContainsFunc(s.NodeHosts, func(name string) bool { return name != selection.OnNetwork && name != testbed.Controller })
}

func usesRemoteHosts(s *driver.Setup) bool { return len(s.Hosts) > 0 || HasRemoteNodes(s) }

// ReadRemoteHosts reads the hosts of all runs, if any selected run is remote.
func (m *Measured) ReadRemoteHosts(ctx context.Context, from Source) (err error) {
	setups := map[string]*driver.Setup{}
	isRemote := func(r record.Run) bool {
		setup, invalid := decode(setups, r.Setup) // Aggregate reports the error
		return invalid == nil && usesRemoteHosts(setup)
	}
	if source, ok := from.(remoteSource); ok && slices.ContainsFunc(m.Runs, isRemote) {
		m.RemoteHosts, err = source.RemoteHosts(ctx)
	}
	return err
}

// testbeds holds the test beds of the remote runs.
type testbeds struct {
	byRun     map[int64]*testbed.Bed
	described map[int64]*history.Host // by number
}

// testbeds numbers the test beds after the single machines, whose numbers are given by environment.
func (m *Measured) testbeds(machines map[int64]int64) testbeds {
	last := int64(0)
	for id, number := range machines {
		last = max(last, number, id%runchoice.BaselineOffset)
	}
	return testbeds{testbed.Of(m.RemoteHosts, last), map[int64]*history.Host{}}
}

func (t testbeds) assign(r *ComparedRun) {
	r.Bed = t.byRun[r.ID]
	if r.Bed == nil {
		return
	}
	r.Machine = r.Bed.Number
	if t.described[r.Machine] == nil {
		t.described[r.Machine] = history.HostOfTestbed(r.Bed)
	}
	r.Host = t.described[r.Machine]
	r.cores = 0
	for _, node := range r.Bed.Nodes {
		r.cores = max(r.cores, int(math.Ceil(node.Shape.Cores)))
	}
	onController := func(p testbed.Process) bool { return p.Host.Host == testbed.Controller }
	if slices.ContainsFunc(r.WarningDetails, aboutController) && !slices.ContainsFunc(r.Bed.Processes(), onController) {
		archived := *r.Run
		archived.WarningDetails = slices.DeleteFunc(warning.Join(r.Warnings, r.WarningDetails), aboutController)
		archived.Warnings = warning.Texts(archived.WarningDetails)
		r.Run = &archived
	}
}

// aboutController reports whether a warning is about benchctl's own machine. Earlier releases archived
// those even if that machine took no part in the run.
func aboutController(w record.Warning) bool {
	switch warning.Lookup(w.Code) {
	case warning.BackgroundLoad, warning.BackgroundOrStoreLoad, warning.CPUSteal, warning.CPUThrottled, warning.CPUAccounting, warning.MachineChanged:
		return w.Strings["host"] == ""
	}
	return false
}

// LoadDistance returns the round-trip time from the load to the nearest node, or 0 if it was not
// measured. `values` are the run's per-phase values.
func (r *ComparedRun) LoadDistance(values []record.PhaseValue) time.Duration {
	for _, v := range values {
		if v.Name == metric.LoadRoundTrip {
			return time.Duration(v.Value)
		}
	}
	if r.Bed == nil {
		return 0
	}
	distance, _ := r.Bed.LoadDistance()
	return distance
}

// longestRoundTrip returns the round-trip time between the nodes, or that from the load if it is longer.
// The result is in nanoseconds, or NaN.
func (r *ComparedRun) longestRoundTrip(phase string) float64 {
	nodes := r.evidenceOf(phase, metric.RoundTrip)
	load := float64(r.LoadDistance(r.evidence))
	if load == 0 || nodes > load {
		return nodes
	}
	return load
}
