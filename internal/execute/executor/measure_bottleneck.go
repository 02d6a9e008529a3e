package executor

import (
	"cmp"
	"context"
	"math"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

func (r *running) readUsage(ctx context.Context) monitor.UsageReading {
	d, now := r.deployment, monitor.UsageReading{Nodes: math.NaN(), Generator: math.NaN()}
	if r.execution.plan.LoadIsLocal() {
		if used, known := node.CPUSeconds(ctx, nil, d.pluginHost(), d.plugin.Identity.PIDs); known {
			now.Generator = used
		}
	}
	if cluster, _ := d.cluster.(*node.Cluster); r.run.Here() {
		if used, known := node.CPUSeconds(ctx, cluster, nil, nil); known || r.withoutServers {
			now.Nodes = used
		}
		if cluster != nil && r.run.NodeCPU != "" {
			now.Throttled = readThrottling(cluster)
		}
	}
	if d.disk != nil {
		now.Syncs, now.Failure = d.disk.Counters()
	}
	now.At = time.Now()
	return now
}

// phaseMeter returns the function to call at both ends of each phase, with the time on the run's clock.
// A paired run's usage is read around its slices instead.
func (r *running) phaseMeter(ctx context.Context) func(load.Stage, time.Duration, bool) {
	var from monitor.UsageReading
	return func(stage load.Stage, at time.Duration, end bool) {
		switch {
		case stage.Warmup:
			r.liftQuota(!end)
		case end:
			if r.side == nil {
				r.used.Add(stage.Name, from, r.readUsage(ctx))
			}
			r.used.Mu.Lock()
			defer r.used.Mu.Unlock()
			if r.used.Lasted == nil {
				r.used.Lasted = map[string]time.Duration{}
			}
			r.used.Lasted[stage.Name] = at - r.used.Began[stage.Name]
		default:
			r.used.Begin(stage.Name, at)
			if r.side == nil {
				from = r.readUsage(ctx)
			}
		}
	}
}

// archiveLimits archives how busy the cores and the disk were in each measured phase, and what the
// emulated disk achieved. It fails if that disk was lost.
func (r *running) archiveLimits(p prepared, servers *serverMetrics) error {
	r.used.Mu.Lock()
	defer r.used.Mu.Unlock()
	if r.used.Failure != nil {
		return r.used.Failure
	}
	var syncs syncdelay.Counters
	unsynced := false
	loadCores := math.NaN() // in the busiest phase
	for _, stage := range r.run.Bound.Stages() {
		used := r.used.Of[stage.Name]
		used.Wall = min(used.Wall, r.used.Lasted[stage.Name]) // the load idles at the boundaries of a phase
		syncs.AddGrowth(syncdelay.Counters{}, used.Syncs)
		r.archiveHostValues(stage.Name)
		if used.Wall < monitor.ShortestUsage && r.deployment.disk == nil {
			continue
		}
		values := r.cpuValues(p, used)
		values[metric.CPUThrottled] = used.Throttled.Share(used.Wall)
		cores := used.Generator / used.Wall.Seconds()
		if used.Wall >= monitor.ShortestUsage && (math.IsNaN(loadCores) || cores > loadCores) {
			loadCores = cores
		}
		values[metric.FsyncTime], values[metric.DiskBusy] = diskValues(used, r.run.Nodes, servers, stage.Name)
		if r.deployment.disk == nil {
			values[metric.DiskLatency] = servers.diskLatency(stage.Name)
		}
		values[metric.RoundTrip] = r.roundTrip(servers, stage.Name)
		for name, value := range values {
			if used.Wall > 0 && value >= 0 && !math.IsInf(value, 0) {
				monitor.WritePhaseValue(r.writer, record.PhaseValue{Phase: stage.Name, Name: name, Value: value})
			}
		}
		unsynced = unsynced || used.Wall >= monitor.ShortestUsage && used.Syncs.Syncs == 0 && len(stage.Faults) == 0 && experiment.MustSync(stage.Phase, p.guarantees)
	}
	monitor.Warn(r.writer, r.run, quotaWarnings(r.run, loadCores, monitor.Usable(r.execution.environment))...)
	if d := r.deployment.disk; d != nil {
		monitor.Warn(r.writer, r.run, experiment.SyncWarnings(r.run.Latencies(), syncs, r.used.Missed, unsynced)...)
	}
	return nil
}

// archiveHostValues archives the CPU usage of remote hosts in a measured phase, and the distance to an
// existing cluster.
func (r *running) archiveHostValues(phase string) {
	lasted, measured := r.used.Lasted[phase]
	if !measured {
		return
	}
	began := r.used.Began[phase]
	values := r.used.Hosts.Values(began, began+lasted)
	if r.used.LoadDistance > 0 {
		values[metric.LoadRoundTrip] = float64(r.used.LoadDistance)
	}
	for name, value := range values {
		monitor.WritePhaseValue(r.writer, record.PhaseValue{Phase: phase, Name: name, Value: value})
	}
}

// cpuValues returns the metrics of CPU usage. Unknown values are NaN or absent.
func (r *running) cpuValues(p prepared, used monitor.PhaseUsage) map[string]float64 {
	values := map[string]float64{}
	if used.Wall < monitor.ShortestUsage || len(r.used.Hosts.Processes) > 0 { // see archiveHostValues
		return values
	}
	share := func(seconds, cores float64) float64 { return min(1, seconds/used.Wall.Seconds()/cores) }
	cores := monitor.Usable(r.execution.environment)
	if cores == 0 {
		return values
	}
	switch {
	case r.run.NodeCores > 0:
		values[metric.CPUBusy] = share(used.Nodes, float64(r.run.NodeCores*r.run.Nodes))
	case !p.setup.External:
		values[metric.CPUBusy] = share(used.Nodes+used.Generator+used.Syncs.CPU.Seconds(), cores)
	}
	if !p.inGenerator() {
		own := cmp.Or(r.used.GeneratorCores, cores)
		if n, err := strconv.Atoi(r.run.Env["GOMAXPROCS"]); err == nil && n > 0 {
			own = min(own, float64(n))
		}
		values[metric.GeneratorBusy] = share(used.Generator, own)
	}
	return values
}

// inGenerator reports whether the store runs inside the load generator.
func (p prepared) inGenerator() bool {
	return !p.setup.External && p.guarantees.Connections == 0 && p.guarantees.SharedConnections == 0
}

// histograms returns each node's reading of a server metric in a phase, if it has observations.
func (m *serverMetrics) histograms(phase, name string) (all []record.Reading) {
	if m == nil {
		return nil
	}
	for _, readings := range m.collector.Complete(phase) {
		if r := readings[name]; r.Count > 0 {
			all = append(all, r)
		}
	}
	return all
}

// diskValues returns the mean duration of a sync, and the fraction of the time in which a node was
// syncing. They come from the emulated disk or else from the servers, and are NaN if unknown.
func diskValues(used monitor.PhaseUsage, nodes int, servers *serverMetrics, phase string) (syncTime, busy float64) {
	if s := used.Syncs; s.Timed > 0 {
		each := float64(s.Took) / float64(s.Timed)
		return each, min(1, each*float64(s.Syncs)/float64(used.Wall)/float64(nodes))
	}
	wal := servers.histograms(phase, "wal_fsync")
	// Some servers round log_fsync to milliseconds, which is too coarse to state as a duration.
	logs, seconds := append(servers.histograms(phase, "log_fsync"), wal...), 0.0
	for _, r := range logs {
		seconds += r.Value
	}
	return monitor.MeanNanoseconds(wal), min(1, seconds/used.Wall.Seconds()/float64(len(logs)))
}

// diskLatency estimates the latency of the servers' disks from the syncs of their write-ahead logs, in
// nanoseconds. It returns NaN unless they report both the time and the bytes of those syncs.
func (m *serverMetrics) diskLatency(phase string) float64 {
	if m == nil {
		return math.NaN()
	}
	var seconds, syncs float64
	for _, readings := range m.collector.Complete(phase) {
		wal := readings["wal_fsync"]
		bytes := readings["wal_bytes"].Value
		if wal.Count > 0 && bytes > 0 {
			seconds += hardware.DiskFromLog(wal.Value, bytes/wal.Count)
			syncs += wal.Count
		}
	}
	return seconds / syncs * float64(time.Second)
}

// roundTrip returns the round-trip time between the nodes in nanoseconds, or NaN. For an existing
// cluster it is an upper bound, because half of etcd's probes include a TCP and a TLS handshake.
func (r *running) roundTrip(servers *serverMetrics, phase string) float64 {
	switch {
	case r.run.Networked() && r.run.Nodes > 1:
		return float64(r.run.Latencies().Distance)
	case r.used.RoundTrip > 0:
		return float64(r.used.RoundTrip)
	case len(r.run.Endpoints) > 0:
		return monitor.MeanNanoseconds(servers.histograms(phase, "peer_round_trip"))
	}
	return math.NaN()
}
