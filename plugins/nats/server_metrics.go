package nats

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns the location of /varz on the monitoring port of each deployed
// node. The monitoring ports of an external cluster are not known.
func (natsDriver) ServerMetrics(_ context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	if setup.External {
		return driver.ServerMetrics{}, errors.New("the monitoring ports of an existing NATS cluster are not known")
	}
	sources := servermetric.Sources(setup, driver.MetricsJSON, func(node int) driver.Probe {
		return driver.Probe{Address: "http://" + places[node].Address(portHealth) + "/varz"}
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

func curatedMetrics() []driver.ServerMetric {
	const jetstream = "jetstream.stats."
	return []driver.ServerMetric{
		servermetric.Disk.Counter("disk_waits", "waits for a disk I/O slot", servermetric.Count, "disk_io_wait_stats.waits"),
		servermetric.Disk.Counter("disk_wait", "disk I/O slot wait time", servermetric.Nanoseconds, "disk_io_wait_stats.wait_time"),

		servermetric.Requests.Counter("api_requests", "JetStream API requests", servermetric.Count, jetstream+"api.total"),
		servermetric.Requests.Counter("api_errors", "JetStream API errors", servermetric.Count, jetstream+"api.errors"),

		servermetric.Watches.Gauge("subscriptions", "subscriptions", servermetric.Count, "subscriptions"),
		servermetric.Watches.Counter("slow_consumers", "slow consumers", servermetric.Count, "slow_consumers"),

		servermetric.Network.Counter("received_messages", "messages received", servermetric.Count, "in_msgs"),
		servermetric.Network.Counter("sent_messages", "messages sent", servermetric.Count, "out_msgs"),
		servermetric.Network.Counter("received_bytes", "bytes received", servermetric.Bytes, "in_bytes"),
		servermetric.Network.Counter("sent_bytes", "bytes sent", servermetric.Bytes, "out_bytes"),
		servermetric.Network.Counter("client_stalls", "client stalls", servermetric.Count, "stalled_clients"),
		servermetric.Network.Gauge("connections", "client connections", servermetric.Count, "connections"),

		servermetric.Storage.Gauge("stored_bytes", "stream size on disk", servermetric.Bytes, jetstream+"storage"),
		servermetric.Memory.Gauge("resident_bytes", "resident memory", servermetric.Bytes, "mem"),
	}
}
