package raftembed

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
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
	sources := c.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
		return driver.Probe{Address: "http://" + places[node].Address(portMetrics) + "/metrics"}
	})
	return driver.ServerMetrics{Sources: sources, Curated: append([]driver.ServerMetric{
		c.Disk.Histogram("log_fsync", "log fsync time", c.Seconds, "raftembed_fsync_seconds"),
		c.Batching.Counter("log_fsyncs", "log fsyncs", c.Count, "raftembed_fsync_seconds_count"),
		c.Batching.Counter("log_entries", "log entries", c.Count, "raftembed_commit_seconds_count"),
		c.Consensus.Histogram("commit", "commit time", c.Seconds, "raftembed_commit_seconds"),
		c.Consensus.Counter("proposals", "committed proposals", c.Count, "raftembed_proposals_committed_total"),
		c.Consensus.Counter("proposals_failed", "failed proposals", c.Count, "raftembed_proposals_failed_total"),
		c.Consensus.Gauge("proposals_pending", "queued proposals", c.Count, "raftembed_proposals_queued"),
		c.Watches.Gauge("awaited_keys", "awaited keys", c.Count, "raftembed_awaited_keys"),
		c.Leases.Gauge("sessions", "sessions", c.Count, "raftembed_sessions"),
		c.Storage.Gauge("keys", "keys", c.Count, "raftembed_keys"),
	}, c.Go()...)}, nil
}
