package executor

import (
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// This file executes the fault of a phase with [load.Phase.Failover].

// probeTimeout limits opening and closing the probe.
const probeTimeout = 10 * time.Second

// probe waits for a condition of the probe, which runs in the first load generator.
func (f *faults) probe(ctx context.Context, until protocol.Condition, leader string) error {
	l, ok := f.loaders[0].(recoveryLoader)
	if !ok {
		return errors.ErrUnsupported
	}
	return l.Await(ctx, f.store.setup, until, f.store.endpoint(leader))
}

// openProbe opens the probe, and gives the clients of libraries the time to show that they still work.
func (f *faults) openProbe(leader string) error {
	ctx, cancel := context.WithTimeout(f.coming, probeTimeout)
	defer cancel()
	err := f.probe(ctx, protocol.ProbeOpened, leader)
	if err != nil || !f.hasLibrary {
		return err
	}
	if !sleepUntil(f.coming, time.Now().Add(failover.Baseline)) {
		f.closeProbe(leader)
		return f.coming.Err()
	}
	return nil
}

func (f *faults) closeProbe(leader string) {
	ctx, cancel := context.WithTimeout(f.running, probeTimeout)
	defer cancel()
	_ = f.probe(ctx, protocol.ProbeClosed, leader) // the outage is already measured
}

// dropPackets drops the packets of a paused leader, as if its machine had lost power, and returns the fault's detail.
// If that fails, the detail has the cause, and the results speak of a frozen process.
func (f *faults) dropPackets(leader string) string {
	cluster, deployed := f.store.cluster.(*node.Cluster)
	if !deployed {
		return ""
	}
	err := cluster.DropPackets(leader)
	if err != nil {
		return "only frozen: " + protocol.Line(err.Error())
	}
	return ramp.PacketsDropped
}

// limitBuffers keeps loopback's large socket buffers from hiding that some nodes are paused. Where that is
// impossible, the phase lacks the value metric.SendBuffer, and the results name loopback as a condition.
func (f *faults) limitBuffers(stage load.Stage, nodes []string) (release func()) {
	cluster, deployed := f.store.cluster.(*node.Cluster)
	if !deployed {
		return func() {}
	}
	release, err := cluster.LimitBuffers(nodes)
	if err == nil {
		writePhaseValue(f.writer, record.PhaseValue{Phase: stage.Name, Name: metric.SendBuffer, Value: host.EthernetSendBuffer})
	}
	return release
}

// startOutageTimer starts the probe for a leader that is about to fail. Stop the timer before the probe is closed.
func (f *faults) startOutageTimer(fault load.PlannedFault, r record.Fault, leader string) *failover.OutageTimer {
	return failover.StartOutageTimer(f.coming, f.zero.Add(r.Injected), fault.For, f.transit.generator, func(ctx context.Context) error {
		return f.probe(ctx, protocol.ProbeWritten, leader)
	})
}

// awaitFailover archives the store's outage, and returns when the leader may come back. If the store has
// recovered, that is after the phase, because the leader's return would release the clients that wait for it.
// The phase of a held fault ends at the fault's limit, so that fault always outlasts it.
func (f *faults) awaitFailover(stage load.Stage, fault load.PlannedFault, r record.Fault) {
	done := f.contact.timeOutage(f.zero.Add(r.Injected))
	outage, ended, err := f.awaitWrites(fault)
	done()
	switch {
	case err != nil:
		f.warn(warning.RecoveryUnmeasured.New(warning.String("fault", fault.String()), warning.String("reason", err.Error())))
	case ended:
		writePhaseValue(f.writer, record.PhaseValue{Phase: stage.Name, Name: metric.StoreOutage, Value: float64(outage)})
		if fault.Held {
			sleepUntil(f.coming, time.Now().Add(f.store.setup.Timeout+load.RecoveryWatch))
		}
		f.allowEnd(stage)
		<-f.coming.Done()
		f.observeLibrary(r, outage, true)
	case fault.Held:
		<-f.coming.Done()
		if f.running.Err() == nil { // an interrupted run does not show that the store fails to recover
			writePhaseValue(f.writer, record.PhaseValue{Phase: stage.Name, Name: metric.StoreOutageAtLeast, Value: float64(outage)})
		}
	default:
		writePhaseValue(f.writer, record.PhaseValue{Phase: stage.Name, Name: metric.StoreOutageAtLeast, Value: float64(outage)})
		f.observeLibrary(r, outage, false)
	}
}

// awaitWrites returns the results of the outage timer. A single node has none, because no other can take over.
func (f *faults) awaitWrites(fault load.PlannedFault) (outage time.Duration, ended bool, err error) {
	if f.outageTimer == nil {
		return fault.For, false, nil
	}
	return f.outageTimer.Wait()
}

// archiveMembers archives how many clients lost their ephemeral key. Unlike the metric lost-leases, it
// counts the losses that the store's guarantees allow, because they affect the application too.
func (p *leasePhase) archiveMembers(into RunWriter) {
	all := p.merged()
	opened, missing := all.Total()
	unrenewed, _ := p.unrenewed()
	if all.Error != "" || opened == 0 || unrenewed > 0 {
		return
	}
	writePhaseValue(into, record.PhaseValue{Phase: p.phase.Name, Name: metric.Members, Value: float64(opened)})
	writePhaseValue(into, record.PhaseValue{Phase: p.phase.Name, Name: metric.MembersLost, Value: float64(missing)})
}
