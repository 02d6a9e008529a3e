package zookeeper

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns an mntr request for each endpoint.
func (zookeeper) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	external, err := setup.TLS()
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	sources := c.Sources(setup, driver.MetricsMntr, func(node int) driver.Probe {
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
		c.Disk.Histogram("log_fsync", "log fsync time", c.Milliseconds, "zk_fsynctime"),
		c.Disk.Histogram("log_queue", "wait for the log", c.Milliseconds, "zk_sync_processor_queue_time_ms"),
		c.Batching.Counter("log_fsyncs", "log fsyncs", c.Count, "zk_fsynctime_count"),
		c.Batching.Histogram("log_batch", "log batch size", c.Count, "zk_sync_processor_batch_size"),

		c.Consensus.Counter("proposals", "proposals", c.Count, "zk_proposal_count"),
		c.Consensus.Histogram("quorum_ack", "quorum acknowledgement time", c.Milliseconds, "zk_quorum_ack_latency"),
		c.Consensus.Counter("elections", "elections", c.Count, "zk_looking_count"),

		c.Requests.Histogram("read", "read time", c.Milliseconds, "zk_readlatency"),
		c.Requests.Histogram("write", "write time", c.Milliseconds, "zk_updatelatency"),
		c.Requests.Histogram("prepare_queue", "wait for request preparation", c.Milliseconds, "zk_prep_processor_queue_time_ms"),
		c.Requests.Counter("requests", "requests", c.Count, "zk_packets_received"),
		c.Requests.Gauge("requests_pending", "pending requests", c.Count, "zk_outstanding_requests"),
		c.Requests.Counter("throttle_waits", "waits for the request throttle", c.Count, "zk_request_throttle_wait_count"),
		c.Requests.Counter("cache_misses", "response cache misses", c.Count, "zk_response_packet_cache_misses"),

		c.Watches.Gauge("watches", "watches", c.Count, "zk_watch_count"),
		c.Watches.Counter("change_events", "watch events for changed znodes", c.Count, "zk_node_changed_watch_count_sum"),
		c.Watches.Counter("children_events", "watch events for children", c.Count, "zk_node_children_watch_count_sum"),

		c.Leases.Gauge("sessions", "sessions", c.Count, "zk_global_sessions"),
		c.Leases.Gauge("ephemerals", "ephemeral znodes", c.Count, "zk_ephemerals_count"),
		c.Leases.Counter("sessions_expired", "expired sessions", c.Count, "zk_stale_sessions_expired"),

		c.Network.Gauge("connections", "client connections", c.Count, "zk_num_alive_connections"),
		c.Network.Counter("client_received_bytes", "bytes received from clients", c.Bytes, "zk_bytes_received_count"),
		c.Network.Counter("client_sent_bytes", "bytes sent to clients", c.Bytes, "zk_response_bytes"),

		c.Snapshots.Histogram("snapshot_save", "snapshot save time", c.Milliseconds, "zk_snapshottime"),
		c.Snapshots.Counter("snapshots", "snapshots", c.Count, "zk_snapshottime_count"),
		c.Snapshots.Counter("snapshots_sent", "snapshots sent to peers", c.Count, "zk_snap_count"),

		c.Storage.Gauge("data_bytes", "data size", c.Bytes, "zk_approximate_data_size"),
		c.Storage.Gauge("znodes", "znodes", c.Count, "zk_znode_count"),
	}
}
