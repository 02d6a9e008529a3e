package redis

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns an INFO request for each endpoint. It avoids INFO ALL, which
// computes latency percentiles on the server's only command thread.
func (redis) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	s, err := newStore(setup)
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	commands := "INFO\r\nINFO commandstats\r\nQUIT\r\n"
	if s.user != "" { // an array, because a password may contain spaces and quotes
		commands = fmt.Sprintf("*3\r\n$4\r\nAUTH\r\n$%d\r\n%s\r\n$%d\r\n%s\r\n", len(s.user), s.user, len(s.password), s.password) + commands
	}
	sources := servermetric.Sources(setup, driver.MetricsInfo, func(node int) driver.Probe {
		request := driver.Probe{Address: setup.Endpoints[node], Send: commands}
		if s.tls != nil {
			request.Address, request.TLS = "tls://"+request.Address, clustertls.ProbeFiles(setup)
		}
		return request
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

// curatedMetrics covers Redis 7 and Valkey. A command's statistics appear after its first
// call.
func curatedMetrics() []driver.ServerMetric {
	return []driver.ServerMetric{
		servermetric.Disk.Counter("delayed_fsyncs", "delayed fsyncs", servermetric.Count, "aof_delayed_fsync"),
		servermetric.Batching.Counter("socket_reads", "socket reads", servermetric.Count, "total_reads_processed"),
		servermetric.Batching.Counter("socket_writes", "socket writes", servermetric.Count, "total_writes_processed"),

		servermetric.Requests.Counter("commands", "commands", servermetric.Count, "total_commands_processed"),
		servermetric.Requests.Counter("errors", "error replies", servermetric.Count, "total_error_replies"),
		servermetric.Requests.Counter("get", "GET execution time", servermetric.Microseconds, "cmdstat_get.usec"),
		servermetric.Requests.Counter("set", "SET execution time", servermetric.Microseconds, "cmdstat_set.usec"),
		servermetric.Requests.Gauge("blocked_clients", "blocked clients", servermetric.Count, "blocked_clients"),

		servermetric.Compaction.Counter("aof_rewrites", "append-only file rewrites", servermetric.Count, "aof_rewrites"),
		servermetric.Watches.Gauge("channels", "subscribed channels", servermetric.Count, "pubsub_channels"),
		servermetric.Watches.Gauge("patterns", "subscribed patterns", servermetric.Count, "pubsub_patterns"),
		servermetric.Leases.Counter("keys_expired", "expired keys", servermetric.Count, "expired_keys"),

		servermetric.Network.Gauge("connections", "client connections", servermetric.Count, "connected_clients"),
		servermetric.Network.Counter("received_bytes", "bytes received", servermetric.Bytes, "total_net_input_bytes"),
		servermetric.Network.Counter("sent_bytes", "bytes sent", servermetric.Bytes, "total_net_output_bytes"),
		servermetric.Network.Counter("peer_sent_bytes", "bytes sent to replicas", servermetric.Bytes, "total_net_repl_output_bytes"),
		servermetric.Snapshots.Counter("snapshots_sent", "snapshots sent to replicas", servermetric.Count, "sync_full"),
		servermetric.Snapshots.Counter("backups", "RDB snapshots", servermetric.Count, "rdb_saves"),

		servermetric.Storage.Gauge("aof_bytes", "append-only file size", servermetric.Bytes, "aof_current_size"),
		servermetric.Storage.Gauge("keys", "keys", servermetric.Count, "db0.keys"),
		servermetric.Memory.Gauge("heap_bytes", "memory in use", servermetric.Bytes, "used_memory"),
		servermetric.Memory.Gauge("resident_bytes", "resident memory", servermetric.Bytes, "used_memory_rss"),
		servermetric.Memory.Counter("keys_evicted", "evicted keys", servermetric.Count, "evicted_keys"),
		servermetric.Runtime.Counter("cpu_user", "server user CPU time", servermetric.Seconds, "used_cpu_user"),
		servermetric.Runtime.Counter("cpu_system", "server system CPU time", servermetric.Seconds, "used_cpu_sys"),
	}
}
