package consul

import (
	"context"
	"errors"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// telemetry returns an agent's telemetry settings. Consul drops a series that has not
// changed within the retention time, and a retention time of 0 turns the endpoint off.
func telemetry(setup driver.Setup) map[string]any {
	if setup.NoServerMetrics {
		return map[string]any{}
	}
	return map[string]any{"prometheus_retention_time": "8760h", "disable_hostname": true}
}

// ServerMetrics returns where each endpoint publishes its Prometheus telemetry.
func (consul) ServerMetrics(_ context.Context, setup driver.Setup, _ []driver.Place) (driver.ServerMetrics, error) {
	s, err := newStore(setup)
	if err != nil {
		return driver.ServerMetrics{}, err
	}
	if s.token != "" { // a metrics request cannot carry headers, and a token in the URL could be logged
		return driver.ServerMetrics{}, errors.New("metrics are not collected from Consul agents that need an ACL token")
	}
	sources := servermetric.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
		endpoint := strings.TrimRight(setup.Endpoints[node], "/")
		scheme, address, found := strings.Cut(endpoint, "://")
		if !found {
			scheme, address = "http", endpoint
		}
		if s.tls != nil {
			scheme = "https"
		}
		return driver.Probe{Address: scheme + "://" + address + "/v1/agent/metrics?format=prometheus", TLS: clustertls.ProbeFiles(setup)}
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

// curatedMetrics lists Consul's metrics. Many appear only after their first event.
func curatedMetrics() []driver.ServerMetric {
	const raft, rpc = "consul_raft_", "consul_rpc_"
	return append([]driver.ServerMetric{
		servermetric.Disk.Histogram("log_write", "leader's log write time", servermetric.Milliseconds, raft+"leader_dispatchLog"),
		servermetric.Batching.Counter("log_writes", "leader's log writes", servermetric.Count, raft+"leader_dispatchLog_count"),

		servermetric.Consensus.Counter("proposals", "proposals", servermetric.Count, raft+"apply"),
		servermetric.Consensus.Histogram("commit", "commit time", servermetric.Milliseconds, raft+"commitTime"),
		servermetric.Consensus.Counter("elections", "elections", servermetric.Count, raft+"state_candidate"),
		servermetric.Consensus.Histogram("leader_check", "leadership check time", servermetric.Milliseconds, rpc+"consistentRead"),

		servermetric.Requests.Histogram("kv_write", "key write time", servermetric.Milliseconds, "consul_kvs_apply"),
		servermetric.Requests.Histogram("transaction", "transaction time", servermetric.Milliseconds, "consul_txn_apply"),
		servermetric.Requests.Counter("rpc_requests", "RPC requests", servermetric.Count, rpc+"request"),
		servermetric.Requests.Counter("queries", "queries", servermetric.Count, rpc+"query"),

		servermetric.Watches.Gauge("blocking_queries", "blocking queries", servermetric.Count, rpc+"queries_blocking"),
		servermetric.Leases.Histogram("session_write", "session write time", servermetric.Milliseconds, "consul_session_apply"),
		servermetric.Leases.Counter("sessions_expired", "expired sessions", servermetric.Count, "consul_session_ttl_invalidate_count"),

		servermetric.Snapshots.Histogram("snapshot_save", "snapshot save time", servermetric.Milliseconds, raft+"snapshot_persist"),
		servermetric.Snapshots.Counter("snapshots", "snapshots", servermetric.Count, raft+"snapshot_persist_count"),
	}, servermetric.Go()...)
}
