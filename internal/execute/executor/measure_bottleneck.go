package executor

import (
	"cmp"
	"context"
	"math"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/testbed"
)

// meanNanoseconds returns the mean of observations in seconds, or NaN if there are none.
func meanNanoseconds(readings []record.Reading) float64 {
	var sum, n float64
	for _, r := range readings {
		sum, n = sum+r.Value, n+r.Count
	}
	return sum / n * float64(time.Second)
}

func (r *running) readUsage(ctx context.Context) usageReading {
	d, now := r.deployment, usageReading{nodes: math.NaN(), generator: math.NaN()}
	if r.execution.plan.LoadIsLocal() {
		if used, known := node.CPUSeconds(ctx, nil, d.pluginHost(), d.plugin.Identity.PIDs); known {
			now.generator = used
		}
	}
	if cluster, _ := d.cluster.(*node.Cluster); r.run.Here() {
		if used, known := node.CPUSeconds(ctx, cluster, nil, nil); known || r.withoutServers {
			now.nodes = used
		}
		if cluster != nil && r.run.NodeCPU != "" {
			now.throttled = readThrottling(cluster)
		}
	}
	if d.disk != nil {
		now.syncs, now.failure = d.disk.Counters()
	}
	now.at = time.Now()
	return now
}

// phaseMeter returns the function to call at both ends of each phase, with the time on the run's clock.
// A paired run's usage is read around its slices instead.
func (r *running) phaseMeter(ctx context.Context) func(load.Stage, time.Duration, bool) {
	var from usageReading
	return func(stage load.Stage, at time.Duration, end bool) {
		switch {
		case stage.Warmup:
			r.liftQuota(!end)
		case end:
			if r.side == nil {
				r.used.add(stage.Name, from, r.readUsage(ctx))
			}
			r.used.mu.Lock()
			defer r.used.mu.Unlock()
			if r.used.lasted == nil {
				r.used.lasted = map[string]time.Duration{}
			}
			r.used.lasted[stage.Name] = at - r.used.began[stage.Name]
		default:
			r.used.begin(stage.Name, at)
			if r.side == nil {
				from = r.readUsage(ctx)
			}
		}
	}
}

// archiveLimits archives how busy the cores and the disk were in each measured phase, and what the
// emulated disk achieved. It fails if that disk was lost.
func (r *running) archiveLimits(p prepared, servers *serverMetrics) error {
	r.used.mu.Lock()
	defer r.used.mu.Unlock()
	if r.used.failure != nil {
		return r.used.failure
	}
	var syncs syncdelay.Counters
	unsynced := false
	loadCores := math.NaN() // in the busiest phase
	for _, stage := range r.run.Load.Stages() {
		used := r.used.of[stage.Name]
		used.wall = min(used.wall, r.used.lasted[stage.Name]) // the load idles at the boundaries of a phase
		syncs.AddGrowth(syncdelay.Counters{}, used.syncs)
		r.archiveHostValues(stage.Name)
		if used.wall < shortestUsage && r.deployment.disk == nil {
			continue
		}
		values := r.cpuValues(p, used)
		values[metric.CPUThrottled] = used.throttled.share(used.wall)
		cores := used.generator / used.wall.Seconds()
		if used.wall >= shortestUsage && (math.IsNaN(loadCores) || cores > loadCores) {
			loadCores = cores
		}
		values[metric.FsyncTime], values[metric.DiskBusy] = diskValues(used, r.run.Nodes, servers, stage.Name)
		if r.deployment.disk == nil {
			values[metric.DiskLatency] = servers.diskLatency(stage.Name)
		}
		values[metric.RoundTrip] = r.roundTrip(servers, stage.Name)
		for name, value := range values {
			if used.wall > 0 && value >= 0 && !math.IsInf(value, 0) {
				writePhaseValue(r.writer, record.PhaseValue{Phase: stage.Name, Name: name, Value: value})
			}
		}
		expectsSyncs := used.wall >= shortestUsage && len(stage.Faults) == 0 && mustSync(stage.Phase, p.guarantees)
		if expectsSyncs && used.syncs.Syncs == 0 {
			unsynced = true
		}
	}
	r.warn(quotaWarnings(r.run, loadCores, testbed.UsableCores(r.execution.environment))...)
	if d := r.deployment.disk; d != nil {
		r.warn(syncWarnings(r.run.Latencies(), syncs, r.used.missed, unsynced)...)
	}
	return nil
}

// archiveHostValues archives the CPU usage of remote hosts in a measured phase, and the distance to an
// existing cluster.
func (r *running) archiveHostValues(phase string) {
	lasted, measured := r.used.lasted[phase]
	if !measured {
		return
	}
	began := r.used.began[phase]
	values := r.used.hosts.Values(began, began+lasted)
	if r.used.loadDistance > 0 {
		values[metric.LoadRoundTrip] = float64(r.used.loadDistance)
	}
	for name, value := range values {
		writePhaseValue(r.writer, record.PhaseValue{Phase: phase, Name: name, Value: value})
	}
}

// cpuValues returns the metrics of CPU usage. Unknown values are NaN or absent.
func (r *running) cpuValues(p prepared, used phaseUsage) map[string]float64 {
	values := map[string]float64{}
	if used.wall < shortestUsage || r.used.hosts.HasProcesses() { // see archiveHostValues
		return values
	}
	share := func(seconds, cores float64) float64 { return min(1, seconds/used.wall.Seconds()/cores) }
	cores := testbed.UsableCores(r.execution.environment)
	if cores == 0 {
		return values
	}
	switch {
	case r.run.NodeCores > 0:
		values[metric.CPUBusy] = share(used.nodes, float64(r.run.NodeCores*r.run.Nodes))
	case !p.setup.External:
		values[metric.CPUBusy] = share(used.nodes+used.generator+used.syncs.CPU.Seconds(), cores)
	}
	if !p.inGenerator() {
		own := cmp.Or(r.used.generatorCores, cores)
		if n, err := strconv.Atoi(r.run.Env["GOMAXPROCS"]); err == nil && n > 0 {
			own = min(own, float64(n))
		}
		values[metric.GeneratorBusy] = share(used.generator, own)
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
func diskValues(used phaseUsage, nodes int, servers *serverMetrics, phase string) (syncTime, busy float64) {
	if s := used.syncs; s.Timed > 0 {
		each := float64(s.Took) / float64(s.Timed)
		return each, min(1, each*float64(s.Syncs)/float64(used.wall)/float64(nodes))
	}
	wal := servers.histograms(phase, "wal_fsync")
	// Some servers round log_fsync to milliseconds, which is too coarse to state as a duration.
	logs, seconds := append(servers.histograms(phase, "log_fsync"), wal...), 0.0
	for _, r := range logs {
		seconds += r.Value
	}
	return meanNanoseconds(wal), min(1, seconds/used.wall.Seconds()/float64(len(logs)))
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
	case r.used.roundTrip > 0:
		return float64(r.used.roundTrip)
	case len(r.run.Endpoints) > 0:
		return meanNanoseconds(servers.histograms(phase, "peer_round_trip"))
	}
	return math.NaN()
}
