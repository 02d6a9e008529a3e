package metric

import "github.com/benchctl/benchctl/internal/model/record"

// The units of curated metrics. Counts have an empty unit.
const (
	seconds = "seconds"
	bytes   = "bytes"
)

// curated lists the server metrics of the bundled drivers, so that their names can be checked and
// completed without a plugin or an archive. Neither direction is better for a metric that mostly
// reflects the workload.
var curated = []struct {
	name                       string
	kind                       record.MetricKind
	unit, topic, label, better string
}{
	{"wal_fsync", record.Histogram, seconds, "disk", "WAL fsync time", Lower},
	{"backend_commit", record.Histogram, seconds, "disk", "backend commit time", Lower},
	{"wal_bytes", record.Counter, bytes, "disk", "WAL bytes", Lower},
	{"log_fsync", record.Histogram, seconds, "disk", "log fsync time", Lower},
	{"log_queue", record.Histogram, seconds, "disk", "wait for the log", Lower},
	{"log_write", record.Histogram, seconds, "disk", "leader's log write time", Lower},
	{"delayed_fsyncs", record.Counter, "", "disk", "delayed fsyncs", Lower},
	{"disk_waits", record.Counter, "", "disk", "waits for a disk I/O slot", Lower},
	{"disk_wait", record.Counter, seconds, "disk", "disk I/O slot wait time", Lower},

	{"wal_fsyncs", record.Counter, "", "batching", "WAL fsyncs", Lower},
	{"backend_commits", record.Counter, "", "batching", "backend commits", Lower},
	{"log_fsyncs", record.Counter, "", "batching", "log fsyncs", Lower},
	{"log_batch", record.Histogram, "", "batching", "log batch size", ""},
	{"log_writes", record.Counter, "", "batching", "leader's log writes", Lower},
	{"socket_reads", record.Counter, "", "batching", "socket reads", Lower},
	{"socket_writes", record.Counter, "", "batching", "socket writes", Lower},
	{"log_entries", record.Counter, "", "batching", "log entries", ""},

	{"proposals", record.Counter, "", "consensus", "committed proposals", ""},
	{"proposals_failed", record.Counter, "", "consensus", "failed proposals", Lower},
	{"proposals_pending", record.Gauge, "", "consensus", "pending proposals", Lower},
	{"leader_changes", record.Counter, "", "consensus", "leader changes", Lower},
	{"late_heartbeats", record.Counter, "", "consensus", "late heartbeats", Lower},
	{"slow_read_indexes", record.Counter, "", "consensus", "slow read indexes", Lower},
	{"failed_read_indexes", record.Counter, "", "consensus", "failed read indexes", Lower},
	{"quorum_ack", record.Histogram, seconds, "consensus", "quorum acknowledgement time", Lower},
	{"elections", record.Counter, "", "consensus", "elections", Lower},
	{"commit", record.Histogram, seconds, "consensus", "commit time", Lower},
	{"leader_check", record.Histogram, seconds, "consensus", "leadership check time", Lower},

	{"apply", record.Histogram, seconds, "requests", "apply time", Lower},
	{"applies", record.Counter, "", "requests", "applied proposals", ""},
	{"slow_applies", record.Counter, "", "requests", "slow applies", Lower},
	{"range", record.Histogram, seconds, "requests", "range read time", Lower},
	{"grpc_handling", record.Histogram, seconds, "requests", "gRPC handling time", Lower},
	{"grpc_requests", record.Counter, "", "requests", "gRPC requests", Lower},
	{"ranges", record.Counter, "", "requests", "range reads and comparisons", Lower},
	{"puts", record.Counter, "", "requests", "puts", ""},
	{"read", record.Histogram, seconds, "requests", "read time", Lower},
	{"write", record.Histogram, seconds, "requests", "write time", Lower},
	{"prepare_queue", record.Histogram, seconds, "requests", "wait for request preparation", Lower},
	{"requests", record.Counter, "", "requests", "requests", Lower},
	{"requests_pending", record.Gauge, "", "requests", "pending requests", Lower},
	{"throttle_waits", record.Counter, "", "requests", "waits for the request throttle", Lower},
	{"cache_misses", record.Counter, "", "requests", "response cache misses", Lower},
	{"kv_write", record.Histogram, seconds, "requests", "key write time", Lower},
	{"transaction", record.Histogram, seconds, "requests", "transaction time", Lower},
	{"rpc_requests", record.Counter, "", "requests", "RPC requests", Lower},
	{"queries", record.Counter, "", "requests", "queries", Lower},
	{"commands", record.Counter, "", "requests", "commands", Lower},
	{"errors", record.Counter, "", "requests", "error replies", Lower},
	{"get", record.Counter, seconds, "requests", "GET execution time", Lower},
	{"set", record.Counter, seconds, "requests", "SET execution time", Lower},
	{"blocked_clients", record.Gauge, "", "requests", "blocked clients", ""},
	{"api_requests", record.Counter, "", "requests", "JetStream API requests", Lower},
	{"api_errors", record.Counter, "", "requests", "JetStream API errors", Lower},
	{"sql", record.Histogram, seconds, "requests", "SQL statement time", Lower},
	{"sql_insert", record.Histogram, seconds, "requests", "SQL insert time", Lower},
	{"sql_statements", record.Counter, "", "requests", "SQL statements", Lower},
	{"sql_connections", record.Gauge, "", "requests", "database connections in use", ""},
	{"sql_connection_wait", record.Counter, seconds, "requests", "database connection wait time", Lower},

	{"compaction_duration", record.Histogram, seconds, "compaction", "compaction duration", Lower},
	{"compaction_pause", record.Histogram, seconds, "compaction", "compaction pause", Lower},
	{"compaction_pauses", record.Counter, "", "compaction", "compaction pauses", ""},
	{"index_compaction", record.Histogram, seconds, "compaction", "index compaction time", Lower},
	{"compacted_keys", record.Counter, "", "compaction", "compacted keys", ""},
	{"compacted_revisions", record.Counter, "", "compaction", "compacted revisions", ""},
	{"aof_rewrites", record.Counter, "", "compaction", "append-only file rewrites", ""},

	{"watchers", record.Gauge, "", "watches", "watchers", ""},
	{"slow_watchers", record.Gauge, "", "watches", "slow watchers", Lower},
	{"pending_events", record.Gauge, "", "watches", "pending watch events", Lower},
	{"watch_events", record.Counter, "", "watches", "watch events", ""},
	{"watches", record.Gauge, "", "watches", "watches", ""},
	{"change_events", record.Counter, "", "watches", "watch events for changed znodes", ""},
	{"children_events", record.Counter, "", "watches", "watch events for children", ""},
	{"blocking_queries", record.Gauge, "", "watches", "blocking queries", ""},
	{"channels", record.Gauge, "", "watches", "subscribed channels", ""},
	{"patterns", record.Gauge, "", "watches", "subscribed patterns", ""},
	{"subscriptions", record.Gauge, "", "watches", "subscriptions", ""},
	{"slow_consumers", record.Counter, "", "watches", "slow consumers", Lower},
	{"awaited_keys", record.Gauge, "", "watches", "awaited keys", ""},

	{"leases_granted", record.Counter, "", "leases", "granted leases", ""},
	{"leases_renewed", record.Counter, "", "leases", "lease renewals", ""},
	{"leases_expired", record.Counter, "", "leases", "expired leases", ""},
	{"sessions", record.Gauge, "", "leases", "sessions", ""},
	{"ephemerals", record.Gauge, "", "leases", "ephemeral znodes", ""},
	{"sessions_expired", record.Counter, "", "leases", "expired sessions", ""},
	{"session_write", record.Histogram, seconds, "leases", "session write time", Lower},
	{"keys_expired", record.Counter, "", "leases", "expired keys", ""},

	{"peer_sent_bytes", record.Counter, bytes, "network", "bytes sent to peers", Lower},
	{"peer_send_failures", record.Counter, "", "network", "failed sends to peers", Lower},
	{"peer_round_trip", record.Histogram, seconds, "network", "peer round-trip time", Lower},
	{"client_sent_bytes", record.Counter, bytes, "network", "bytes sent to clients", Lower},
	{"connections", record.Gauge, "", "network", "client connections", ""},
	{"client_received_bytes", record.Counter, bytes, "network", "bytes received from clients", Lower},
	{"received_bytes", record.Counter, bytes, "network", "bytes received", Lower},
	{"sent_bytes", record.Counter, bytes, "network", "bytes sent", Lower},
	{"received_messages", record.Counter, "", "network", "messages received", Lower},
	{"sent_messages", record.Counter, "", "network", "messages sent", Lower},
	{"client_stalls", record.Counter, "", "network", "client stalls", Lower},

	{"snapshot_save", record.Histogram, seconds, "snapshots", "snapshot save time", Lower},
	{"snapshots", record.Counter, "", "snapshots", "snapshots", Lower},
	{"snapshots_sent", record.Counter, "", "snapshots", "snapshots sent to peers", Lower},
	{"backups", record.Counter, "", "snapshots", "backups", ""},

	{"db_bytes", record.Gauge, bytes, "storage", "database size", Lower},
	{"db_used_bytes", record.Gauge, bytes, "storage", "database space in use", Lower},
	{"defragmentations", record.Counter, "", "storage", "defragmentations", ""},
	{"keys", record.Gauge, "", "storage", "keys", ""},
	{"data_bytes", record.Gauge, bytes, "storage", "data size", Lower},
	{"znodes", record.Gauge, "", "storage", "znodes", ""},
	{"aof_bytes", record.Gauge, bytes, "storage", "append-only file size", Lower},
	{"stored_bytes", record.Gauge, bytes, "storage", "stream size on disk", Lower},

	{"allocated_bytes", record.Counter, bytes, "memory", "bytes allocated", Lower},
	{"allocations", record.Counter, "", "memory", "allocations", Lower},
	{"heap_bytes", record.Gauge, bytes, "memory", "heap in use", Lower},
	{"resident_bytes", record.Gauge, bytes, "memory", "resident memory", Lower},
	{"gc_cycles", record.Counter, "", "memory", "garbage collections", Lower},
	{"gc_pause", record.Histogram, seconds, "memory", "GC pause", Lower},
	{"keys_evicted", record.Counter, "", "memory", "evicted keys", Lower},

	{"goroutines", record.Gauge, "", "runtime", "goroutines", Lower},
	{"cpu", record.Counter, seconds, "runtime", "server CPU time", Lower},
	{"cpu_user", record.Counter, seconds, "runtime", "server user CPU time", Lower},
	{"cpu_system", record.Counter, seconds, "runtime", "server system CPU time", Lower},
}
