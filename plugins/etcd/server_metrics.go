package etcd

import (
	"context"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns the location of the /metrics page of each client endpoint. It
// skips Unix sockets.
func (etcd) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	s, err := newStore(setup)
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	sources := servermetric.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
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
	compaction := servermetric.Compaction.Histogram("compaction_duration", "compaction duration", servermetric.Milliseconds,
		debugging+"db_compaction_total_duration_milliseconds")
	compaction.Begun = "index_compaction"
	return append([]driver.ServerMetric{
		servermetric.Disk.Histogram("wal_fsync", "WAL fsync time", servermetric.Seconds, disk+"wal_fsync_duration_seconds"),
		servermetric.Disk.Histogram("backend_commit", "backend commit time", servermetric.Seconds, disk+"backend_commit_duration_seconds"),
		servermetric.Disk.Counter("wal_bytes", "WAL bytes", servermetric.Bytes, disk+"wal_write_bytes_total"),
		servermetric.Batching.Counter("wal_fsyncs", "WAL fsyncs", servermetric.Count, disk+"wal_fsync_duration_seconds_count"),
		servermetric.Batching.Counter("backend_commits", "backend commits", servermetric.Count, disk+"backend_commit_duration_seconds_count"),

		servermetric.Consensus.Index("proposals", "committed proposals", server+"proposals_committed_total"),
		servermetric.Consensus.Counter("proposals_failed", "failed proposals", servermetric.Count, server+"proposals_failed_total"),
		servermetric.Consensus.Gauge("proposals_pending", "pending proposals", servermetric.Count, server+"proposals_pending"),
		servermetric.Consensus.Counter("leader_changes", "leader changes", servermetric.Count, server+"leader_changes_seen_total"),
		servermetric.Consensus.Counter("late_heartbeats", "late heartbeats", servermetric.Count, server+"heartbeat_send_failures_total"),
		servermetric.Consensus.Counter("slow_read_indexes", "slow read indexes", servermetric.Count, server+"slow_read_indexes_total"),
		servermetric.Consensus.Counter("failed_read_indexes", "failed read indexes", servermetric.Count, server+"read_indexes_failed_total"),

		servermetric.Requests.Histogram("apply", "apply time", servermetric.Seconds, server+"apply_duration_seconds"),
		servermetric.Requests.Index("applies", "applied proposals", server+"proposals_applied_total"),
		servermetric.Requests.Counter("slow_applies", "slow applies", servermetric.Count, server+"slow_apply_total"),
		servermetric.Requests.Histogram("range", "range read time", servermetric.Seconds, server+"range_duration_seconds"),
		servermetric.Requests.Histogram("grpc_handling", "gRPC handling time", servermetric.Seconds, `grpc_server_handling_seconds{grpc_type="unary"}`),
		servermetric.Requests.Counter("grpc_requests", "gRPC requests", servermetric.Count, "grpc_server_msg_received_total"),
		servermetric.Requests.Counter("ranges", "range reads and comparisons", servermetric.Count, mvcc+"range_total", debugging+"range_total"),
		servermetric.Requests.Counter("puts", "puts", servermetric.Count, mvcc+"put_total", debugging+"put_total"),

		servermetric.Compaction.Histogram("compaction_pause", "compaction pause", servermetric.Milliseconds,
			debugging+"db_compaction_pause_duration_milliseconds"),
		servermetric.Compaction.Counter("compaction_pauses", "compaction pauses", servermetric.Count,
			debugging+"db_compaction_pause_duration_milliseconds_count"),
		servermetric.Compaction.Histogram("index_compaction", "index compaction time", servermetric.Milliseconds,
			debugging+"index_compaction_pause_duration_milliseconds"),
		compaction,
		servermetric.Compaction.Counter("compacted_keys", "compacted keys", servermetric.Count, debugging+"db_compaction_keys_total"),
		servermetric.Compaction.Index("compacted_revisions", "compacted revisions", debugging+"compact_revision"),

		servermetric.Watches.Gauge("watchers", "watchers", servermetric.Count, debugging+"watcher_total"),
		servermetric.Watches.Gauge("slow_watchers", "slow watchers", servermetric.Count, debugging+"slow_watcher_total"),
		servermetric.Watches.Gauge("pending_events", "pending watch events", servermetric.Count, debugging+"pending_events_total"),
		servermetric.Watches.Counter("watch_events", "watch events", servermetric.Count, debugging+"events_total"),

		servermetric.Leases.Counter("leases_granted", "granted leases", servermetric.Count, "etcd_debugging_lease_granted_total"),
		servermetric.Leases.Counter("leases_renewed", "lease renewals", servermetric.Count, "etcd_debugging_lease_renewed_total"),
		servermetric.Leases.Counter("leases_expired", "expired leases", servermetric.Count, "etcd_debugging_server_lease_expired_total"),

		servermetric.Network.Counter("peer_sent_bytes", "bytes sent to peers", servermetric.Bytes, network+"peer_sent_bytes_total"),
		servermetric.Network.Counter("peer_send_failures", "failed sends to peers", servermetric.Count, network+"peer_sent_failures_total"),
		servermetric.Network.Histogram("peer_round_trip", "peer round-trip time", servermetric.Seconds, network+"peer_round_trip_time_seconds"),
		servermetric.Network.Counter("client_sent_bytes", "bytes sent to clients", servermetric.Bytes, network+"client_grpc_sent_bytes_total"),

		servermetric.Snapshots.Histogram("snapshot_save", "snapshot save time", servermetric.Seconds, "etcd_debugging_snap_save_total_duration_seconds"),
		servermetric.Snapshots.Counter("snapshots", "snapshots", servermetric.Count, "etcd_debugging_snap_save_total_duration_seconds_count"),
		servermetric.Snapshots.Counter("snapshots_sent", "snapshots sent to peers", servermetric.Count, network+"snapshot_send_success"),
		servermetric.Snapshots.Counter("backups", "backups", servermetric.Count, disk+"backend_snapshot_duration_seconds_count"),

		servermetric.Storage.Gauge("db_bytes", "database size", servermetric.Bytes, mvcc+"db_total_size_in_bytes", debugging+"db_total_size_in_bytes"),
		servermetric.Storage.Gauge("db_used_bytes", "database space in use", servermetric.Bytes, mvcc+"db_total_size_in_use_in_bytes"),
		servermetric.Storage.Counter("defragmentations", "defragmentations", servermetric.Count, disk+"backend_defrag_duration_seconds_count"),
		servermetric.Storage.Gauge("keys", "keys", servermetric.Count, debugging+"keys_total"),
	}, servermetric.Go()...)
}
