package etcd

import (
	"context"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns the location of the /metrics page of each client endpoint. It
// skips Unix sockets.
func (etcd) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	s, err := newStore(setup)
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	sources := c.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
		if !strings.HasPrefix(s.endpoints[node], "http") {
			return driver.Probe{}
		}
		return driver.Probe{Address: strings.TrimRight(s.endpoints[node], "/") + "/metrics", TLS: clustertls.ProbeFiles(setup)}
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

// curatedMetrics covers etcd 3.4 to 3.7. If the server's version lacks a metric, no rows
// are archived for that metric.
func curatedMetrics() []driver.ServerMetric {
	const (
		disk, server, network = "etcd_disk_", "etcd_server_", "etcd_network_"
		mvcc, debugging       = "etcd_mvcc_", "etcd_debugging_mvcc_"
	)
	compaction := c.Compaction.Histogram("compaction_duration", "compaction duration", c.Milliseconds, debugging+"db_compaction_total_duration_milliseconds")
	compaction.Begun = "index_compaction"
	return append([]driver.ServerMetric{
		c.Disk.Histogram("wal_fsync", "WAL fsync time", c.Seconds, disk+"wal_fsync_duration_seconds"),
		c.Disk.Histogram("backend_commit", "backend commit time", c.Seconds, disk+"backend_commit_duration_seconds"),
		c.Disk.Counter("wal_bytes", "WAL bytes", c.Bytes, disk+"wal_write_bytes_total"),
		c.Batching.Counter("wal_fsyncs", "WAL fsyncs", c.Count, disk+"wal_fsync_duration_seconds_count"),
		c.Batching.Counter("backend_commits", "backend commits", c.Count, disk+"backend_commit_duration_seconds_count"),

		c.Consensus.Index("proposals", "committed proposals", server+"proposals_committed_total"),
		c.Consensus.Counter("proposals_failed", "failed proposals", c.Count, server+"proposals_failed_total"),
		c.Consensus.Gauge("proposals_pending", "pending proposals", c.Count, server+"proposals_pending"),
		c.Consensus.Counter("leader_changes", "leader changes", c.Count, server+"leader_changes_seen_total"),
		c.Consensus.Counter("late_heartbeats", "late heartbeats", c.Count, server+"heartbeat_send_failures_total"),
		c.Consensus.Counter("slow_read_indexes", "slow read indexes", c.Count, server+"slow_read_indexes_total"),
		c.Consensus.Counter("failed_read_indexes", "failed read indexes", c.Count, server+"read_indexes_failed_total"),

		c.Requests.Histogram("apply", "apply time", c.Seconds, server+"apply_duration_seconds"),
		c.Requests.Index("applies", "applied proposals", server+"proposals_applied_total"),
		c.Requests.Counter("slow_applies", "slow applies", c.Count, server+"slow_apply_total"),
		c.Requests.Histogram("range", "range read time", c.Seconds, server+"range_duration_seconds"),
		c.Requests.Histogram("grpc_handling", "gRPC handling time", c.Seconds, `grpc_server_handling_seconds{grpc_type="unary"}`),
		c.Requests.Counter("grpc_requests", "gRPC requests", c.Count, "grpc_server_msg_received_total"),
		c.Requests.Counter("ranges", "range reads and comparisons", c.Count, mvcc+"range_total", debugging+"range_total"),
		c.Requests.Counter("puts", "puts", c.Count, mvcc+"put_total", debugging+"put_total"),

		c.Compaction.Histogram("compaction_pause", "compaction pause", c.Milliseconds, debugging+"db_compaction_pause_duration_milliseconds"),
		c.Compaction.Counter("compaction_pauses", "compaction pauses", c.Count, debugging+"db_compaction_pause_duration_milliseconds_count"),
		c.Compaction.Histogram("index_compaction", "index compaction time", c.Milliseconds, debugging+"index_compaction_pause_duration_milliseconds"),
		compaction,
		c.Compaction.Counter("compacted_keys", "compacted keys", c.Count, debugging+"db_compaction_keys_total"),
		c.Compaction.Index("compacted_revisions", "compacted revisions", debugging+"compact_revision"),

		c.Watches.Gauge("watchers", "watchers", c.Count, debugging+"watcher_total"),
		c.Watches.Gauge("slow_watchers", "slow watchers", c.Count, debugging+"slow_watcher_total"),
		c.Watches.Gauge("pending_events", "pending watch events", c.Count, debugging+"pending_events_total"),
		c.Watches.Counter("watch_events", "watch events", c.Count, debugging+"events_total"),

		c.Leases.Counter("leases_granted", "granted leases", c.Count, "etcd_debugging_lease_granted_total"),
		c.Leases.Counter("leases_renewed", "lease renewals", c.Count, "etcd_debugging_lease_renewed_total"),
		c.Leases.Counter("leases_expired", "expired leases", c.Count, "etcd_debugging_server_lease_expired_total"),

		c.Network.Counter("peer_sent_bytes", "bytes sent to peers", c.Bytes, network+"peer_sent_bytes_total"),
		c.Network.Counter("peer_send_failures", "failed sends to peers", c.Count, network+"peer_sent_failures_total"),
		c.Network.Histogram("peer_round_trip", "peer round-trip time", c.Seconds, network+"peer_round_trip_time_seconds"),
		c.Network.Counter("client_sent_bytes", "bytes sent to clients", c.Bytes, network+"client_grpc_sent_bytes_total"),

		c.Snapshots.Histogram("snapshot_save", "snapshot save time", c.Seconds, "etcd_debugging_snap_save_total_duration_seconds"),
		c.Snapshots.Counter("snapshots", "snapshots", c.Count, "etcd_debugging_snap_save_total_duration_seconds_count"),
		c.Snapshots.Counter("snapshots_sent", "snapshots sent to peers", c.Count, network+"snapshot_send_success"),
		c.Snapshots.Counter("backups", "backups", c.Count, disk+"backend_snapshot_duration_seconds_count"),

		c.Storage.Gauge("db_bytes", "database size", c.Bytes, mvcc+"db_total_size_in_bytes", debugging+"db_total_size_in_bytes"),
		c.Storage.Gauge("db_used_bytes", "database space in use", c.Bytes, mvcc+"db_total_size_in_use_in_bytes"),
		c.Storage.Counter("defragmentations", "defragmentations", c.Count, disk+"backend_defrag_duration_seconds_count"),
		c.Storage.Gauge("keys", "keys", c.Count, debugging+"keys_total"),
	}, c.Go()...)
}
