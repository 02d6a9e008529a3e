package redis

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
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
	sources := c.Sources(setup, driver.MetricsInfo, func(node int) driver.Probe {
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
		c.Disk.Counter("delayed_fsyncs", "delayed fsyncs", c.Count, "aof_delayed_fsync"),
		c.Batching.Counter("socket_reads", "socket reads", c.Count, "total_reads_processed"),
		c.Batching.Counter("socket_writes", "socket writes", c.Count, "total_writes_processed"),

		c.Requests.Counter("commands", "commands", c.Count, "total_commands_processed"),
		c.Requests.Counter("errors", "error replies", c.Count, "total_error_replies"),
		c.Requests.Counter("get", "GET execution time", c.Microseconds, "cmdstat_get.usec"),
		c.Requests.Counter("set", "SET execution time", c.Microseconds, "cmdstat_set.usec"),
		c.Requests.Gauge("blocked_clients", "blocked clients", c.Count, "blocked_clients"),

		c.Compaction.Counter("aof_rewrites", "append-only file rewrites", c.Count, "aof_rewrites"),
		c.Watches.Gauge("channels", "subscribed channels", c.Count, "pubsub_channels"),
		c.Watches.Gauge("patterns", "subscribed patterns", c.Count, "pubsub_patterns"),
		c.Leases.Counter("keys_expired", "expired keys", c.Count, "expired_keys"),

		c.Network.Gauge("connections", "client connections", c.Count, "connected_clients"),
		c.Network.Counter("received_bytes", "bytes received", c.Bytes, "total_net_input_bytes"),
		c.Network.Counter("sent_bytes", "bytes sent", c.Bytes, "total_net_output_bytes"),
		c.Network.Counter("peer_sent_bytes", "bytes sent to replicas", c.Bytes, "total_net_repl_output_bytes"),
		c.Snapshots.Counter("snapshots_sent", "snapshots sent to replicas", c.Count, "sync_full"),
		c.Snapshots.Counter("backups", "RDB snapshots", c.Count, "rdb_saves"),

		c.Storage.Gauge("aof_bytes", "append-only file size", c.Bytes, "aof_current_size"),
		c.Storage.Gauge("keys", "keys", c.Count, "db0.keys"),
		c.Memory.Gauge("heap_bytes", "memory in use", c.Bytes, "used_memory"),
		c.Memory.Gauge("resident_bytes", "resident memory", c.Bytes, "used_memory_rss"),
		c.Memory.Counter("keys_evicted", "evicted keys", c.Count, "evicted_keys"),
		c.Runtime.Counter("cpu_user", "server user CPU time", c.Seconds, "used_cpu_user"),
		c.Runtime.Counter("cpu_system", "server system CPU time", c.Seconds, "used_cpu_sys"),
	}
}
