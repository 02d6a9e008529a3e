package executor

import (
	"cmp"
	"context"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// placed is a load generator or node together with its host.
type placed struct {
	record.Host
	on host.Host
}

// archiveHosts archives the hosts of a run's load generators and nodes, and the round-trip
// times between them. It does nothing for a plain local run.
func (r *running) archiveHosts(ctx context.Context, p prepared) (err error) {
	if r.execution.plan.LoadIsLocal() && len(r.run.NodeHosts) == 0 {
		return nil
	}
	nodes := r.placedNodes(p.site)
	all := append(r.placedGenerators(), nodes...)
	measureRoundTrips(ctx, all, nodes)
	r.used.roundTrip = meanRoundTrip(nodes)
	remote := slices.ContainsFunc(all, func(p *placed) bool { return !p.on.About().Here })
	for _, process := range all {
		if process.Environment, err = r.execution.environmentOf(ctx, process.Host.Host, process.on); err != nil {
			return err
		}
		process.Environment.HostID = monitor.HostID(process.on.About())
		if remote {
			r.used.hosts.AddProcess(process.Host)
		}
		if err := r.writer.Host(process.Host); err != nil {
			return err
		}
	}
	return nil
}

func (r *running) placedGenerators() (all []*placed) {
	generators := r.deployment.generators
	if r.execution.plan.LoadIsLocal() {
		on := r.deployment.pluginHost()
		generators = []loadGenerator{{host: cmp.Or(on.About().Name, experiment.Local), on: on}}
	}
	for i, part := range protocol.Divide(r.run.Threads, len(generators)) {
		threads := &record.Threads{First: part.First, Count: part.Threads}
		all = append(all, &placed{record.Host{Process: record.ClientName(i), Host: generators[i].host, Threads: threads}, generators[i].on})
	}
	return all
}

func (r *running) placedNodes(at site) (all []*placed) {
	d := r.deployment
	if d.cluster == nil {
		return nil
	}
	for i, node := range d.cluster.Running() {
		name, on := experiment.Local, host.This
		if n := len(at.hosts); n > 0 { // nodes are assigned round-robin
			name, on = at.names[i%n], at.hosts[i%n]
		} else if d.links != nil {
			on = d.links.Hosts()[i]
			name = on.About().Name
		}
		all = append(all, &placed{record.Host{Process: node, Host: name}, on})
	}
	return all
}

// roundTripsWithin is the timeout for measuring round-trip times, in case a firewall drops
// packets.
const roundTripsWithin = 10 * time.Second

// measureRoundTrips measures the round-trip time from each process to the nodes on other
// hosts. It probes an unused port in the nodes' port range, because other hosts can reach
// that range and an unused port disturbs no node.
func measureRoundTrips(ctx context.Context, from, nodes []*placed) {
	ctx, cancel := context.WithTimeout(ctx, roundTripsWithin)
	defer cancel()
	var asking sync.WaitGroup
	var mu sync.Mutex
	for _, node := range nodes {
		ports, err := node.on.TakePorts(ctx, 1)
		if err != nil {
			continue // a lost host shows up as lost nodes
		}
		defer node.on.ReleasePorts(ports...)
		address := net.JoinHostPort(node.on.About().Address, strconv.Itoa(ports[0]))
		for _, process := range from {
			if process.on == node.on {
				continue
			}
			asking.Go(func() {
				took, err := process.on.RoundTrip(ctx, address)
				if err != nil {
					return
				}
				mu.Lock()
				defer mu.Unlock()
				if process.RoundTrips == nil {
					process.RoundTrips = map[string]time.Duration{}
				}
				process.RoundTrips[node.Process] = took
			})
		}
	}
	asking.Wait()
}

// meanRoundTrip returns the mean of the measured round-trip times between nodes, or 0.
func meanRoundTrip(nodes []*placed) time.Duration {
	var sum, n time.Duration
	for _, node := range nodes {
		for _, took := range node.RoundTrips {
			sum += took
			n++
		}
	}
	return sum / max(n, 1)
}

// environmentOf returns the description of a host's machine. The result is cached.
func (e *execution) environmentOf(ctx context.Context, name string, on host.Host) (record.Environment, error) {
	if on.About().Here {
		return e.environment, nil
	}
	known, ok := e.machines[name]
	if !ok {
		machine, err := on.Machine(ctx, "")
		if err != nil {
			return known, err
		}
		known = machine.Environment
		e.machines[name] = known
	}
	return known, nil
}
