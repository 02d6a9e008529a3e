package consul

import (
	"context"
	"errors"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clustertls"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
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
	sources := c.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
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
		c.Disk.Histogram("log_write", "leader's log write time", c.Milliseconds, raft+"leader_dispatchLog"),
		c.Batching.Counter("log_writes", "leader's log writes", c.Count, raft+"leader_dispatchLog_count"),

		c.Consensus.Counter("proposals", "proposals", c.Count, raft+"apply"),
		c.Consensus.Histogram("commit", "commit time", c.Milliseconds, raft+"commitTime"),
		c.Consensus.Counter("elections", "elections", c.Count, raft+"state_candidate"),
		c.Consensus.Histogram("leader_check", "leadership check time", c.Milliseconds, rpc+"consistentRead"),

		c.Requests.Histogram("kv_write", "key write time", c.Milliseconds, "consul_kvs_apply"),
		c.Requests.Histogram("transaction", "transaction time", c.Milliseconds, "consul_txn_apply"),
		c.Requests.Counter("rpc_requests", "RPC requests", c.Count, rpc+"request"),
		c.Requests.Counter("queries", "queries", c.Count, rpc+"query"),

		c.Watches.Gauge("blocking_queries", "blocking queries", c.Count, rpc+"queries_blocking"),
		c.Leases.Histogram("session_write", "session write time", c.Milliseconds, "consul_session_apply"),
		c.Leases.Counter("sessions_expired", "expired sessions", c.Count, "consul_session_ttl_invalidate_count"),

		c.Snapshots.Histogram("snapshot_save", "snapshot save time", c.Milliseconds, raft+"snapshot_persist"),
		c.Snapshots.Counter("snapshots", "snapshots", c.Count, raft+"snapshot_persist_count"),
	}, c.Go()...)
}
