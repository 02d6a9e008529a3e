package raftembed

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// servesMetrics reports whether the nodes have a metrics port. Embedded nodes have none,
// because they share their process with the load generator.
func servesMetrics(setup driver.Setup) bool {
	return !setup.External && separate(setup) && !setup.NoServerMetrics
}

// ServerMetrics returns the location of the /metrics page of each node that benchctl
// deploys as a separate process.
func (*raftembed) ServerMetrics(_ context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	if !servesMetrics(setup) {
		return driver.ServerMetrics{}, nil
	}
	sources := servermetric.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
		return driver.Probe{Address: "http://" + places[node].Address(portMetrics) + "/metrics"}
	})
	return driver.ServerMetrics{Sources: sources, Curated: append([]driver.ServerMetric{
		servermetric.Disk.Histogram("log_fsync", "log fsync time", servermetric.Seconds, "raftembed_fsync_seconds"),
		servermetric.Batching.Counter("log_fsyncs", "log fsyncs", servermetric.Count, "raftembed_fsync_seconds_count"),
		servermetric.Batching.Counter("log_entries", "log entries", servermetric.Count, "raftembed_commit_seconds_count"),
		servermetric.Consensus.Histogram("commit", "commit time", servermetric.Seconds, "raftembed_commit_seconds"),
		servermetric.Consensus.Counter("proposals", "committed proposals", servermetric.Count, "raftembed_proposals_committed_total"),
		servermetric.Consensus.Counter("proposals_failed", "failed proposals", servermetric.Count, "raftembed_proposals_failed_total"),
		servermetric.Consensus.Gauge("proposals_pending", "queued proposals", servermetric.Count, "raftembed_proposals_queued"),
		servermetric.Watches.Gauge("awaited_keys", "awaited keys", servermetric.Count, "raftembed_awaited_keys"),
		servermetric.Leases.Gauge("sessions", "sessions", servermetric.Count, "raftembed_sessions"),
		servermetric.Storage.Gauge("keys", "keys", servermetric.Count, "raftembed_keys"),
	}, servermetric.Go()...)}, nil
}
