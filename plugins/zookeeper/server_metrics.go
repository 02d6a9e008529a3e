package zookeeper

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns an mntr request for each endpoint.
func (zookeeper) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	external, err := setup.TLS()
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	sources := servermetric.Sources(setup, driver.MetricsMntr, func(node int) driver.Probe {
		request := driver.Probe{Address: setup.Endpoints[node], Send: "mntr"}
		if external != nil || clustertls.Enabled(setup) {
			request.Address, request.TLS = "tls://"+request.Address, clustertls.ProbeFiles(setup)
		}
		return request
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

// curatedMetrics covers ZooKeeper 3.6 and later. Earlier versions have only the packet
// counts and most of the gauges.
func curatedMetrics() []driver.ServerMetric {
	return []driver.ServerMetric{
		servermetric.Disk.Histogram("log_fsync", "log fsync time", servermetric.Milliseconds, "zk_fsynctime"),
		servermetric.Disk.Histogram("log_queue", "wait for the log", servermetric.Milliseconds, "zk_sync_processor_queue_time_ms"),
		servermetric.Batching.Counter("log_fsyncs", "log fsyncs", servermetric.Count, "zk_fsynctime_count"),
		servermetric.Batching.Histogram("log_batch", "log batch size", servermetric.Count, "zk_sync_processor_batch_size"),

		servermetric.Consensus.Counter("proposals", "proposals", servermetric.Count, "zk_proposal_count"),
		servermetric.Consensus.Histogram("quorum_ack", "quorum acknowledgement time", servermetric.Milliseconds, "zk_quorum_ack_latency"),
		servermetric.Consensus.Counter("elections", "elections", servermetric.Count, "zk_looking_count"),

		servermetric.Requests.Histogram("read", "read time", servermetric.Milliseconds, "zk_readlatency"),
		servermetric.Requests.Histogram("write", "write time", servermetric.Milliseconds, "zk_updatelatency"),
		servermetric.Requests.Histogram("prepare_queue", "wait for request preparation", servermetric.Milliseconds, "zk_prep_processor_queue_time_ms"),
		servermetric.Requests.Counter("requests", "requests", servermetric.Count, "zk_packets_received"),
		servermetric.Requests.Gauge("requests_pending", "pending requests", servermetric.Count, "zk_outstanding_requests"),
		servermetric.Requests.Counter("throttle_waits", "waits for the request throttle", servermetric.Count, "zk_request_throttle_wait_count"),
		servermetric.Requests.Counter("cache_misses", "response cache misses", servermetric.Count, "zk_response_packet_cache_misses"),

		servermetric.Watches.Gauge("watches", "watches", servermetric.Count, "zk_watch_count"),
		servermetric.Watches.Counter("change_events", "watch events for changed znodes", servermetric.Count, "zk_node_changed_watch_count_sum"),
		servermetric.Watches.Counter("children_events", "watch events for children", servermetric.Count, "zk_node_children_watch_count_sum"),

		servermetric.Leases.Gauge("sessions", "sessions", servermetric.Count, "zk_global_sessions"),
		servermetric.Leases.Gauge("ephemerals", "ephemeral znodes", servermetric.Count, "zk_ephemerals_count"),
		servermetric.Leases.Counter("sessions_expired", "expired sessions", servermetric.Count, "zk_stale_sessions_expired"),

		servermetric.Network.Gauge("connections", "client connections", servermetric.Count, "zk_num_alive_connections"),
		servermetric.Network.Counter("client_received_bytes", "bytes received from clients", servermetric.Bytes, "zk_bytes_received_count"),
		servermetric.Network.Counter("client_sent_bytes", "bytes sent to clients", servermetric.Bytes, "zk_response_bytes"),

		servermetric.Snapshots.Histogram("snapshot_save", "snapshot save time", servermetric.Milliseconds, "zk_snapshottime"),
		servermetric.Snapshots.Counter("snapshots", "snapshots", servermetric.Count, "zk_snapshottime_count"),
		servermetric.Snapshots.Counter("snapshots_sent", "snapshots sent to peers", servermetric.Count, "zk_snap_count"),

		servermetric.Storage.Gauge("data_bytes", "data size", servermetric.Bytes, "zk_approximate_data_size"),
		servermetric.Storage.Gauge("znodes", "znodes", servermetric.Count, "zk_znode_count"),
	}
}
