package nats

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	c "github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// ServerMetrics returns the location of /varz on the monitoring port of each deployed
// node. The monitoring ports of an external cluster are not known.
func (natsDriver) ServerMetrics(_ context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	if setup.External {
		return driver.ServerMetrics{}, errors.New("the monitoring ports of an existing NATS cluster are not known")
	}
	sources := c.Sources(setup, driver.MetricsJSON, func(node int) driver.Probe {
		return driver.Probe{Address: "http://" + places[node].Address(portHealth) + "/varz"}
	})
	return driver.ServerMetrics{Sources: sources, Curated: curatedMetrics()}, nil
}

func curatedMetrics() []driver.ServerMetric {
	const jetstream = "jetstream.stats."
	return []driver.ServerMetric{
		c.Disk.Counter("disk_waits", "waits for a disk I/O slot", c.Count, "disk_io_wait_stats.waits"),
		c.Disk.Counter("disk_wait", "disk I/O slot wait time", c.Nanoseconds, "disk_io_wait_stats.wait_time"),

		c.Requests.Counter("api_requests", "JetStream API requests", c.Count, jetstream+"api.total"),
		c.Requests.Counter("api_errors", "JetStream API errors", c.Count, jetstream+"api.errors"),

		c.Watches.Gauge("subscriptions", "subscriptions", c.Count, "subscriptions"),
		c.Watches.Counter("slow_consumers", "slow consumers", c.Count, "slow_consumers"),

		c.Network.Counter("received_messages", "messages received", c.Count, "in_msgs"),
		c.Network.Counter("sent_messages", "messages sent", c.Count, "out_msgs"),
		c.Network.Counter("received_bytes", "bytes received", c.Bytes, "in_bytes"),
		c.Network.Counter("sent_bytes", "bytes sent", c.Bytes, "out_bytes"),
		c.Network.Counter("client_stalls", "client stalls", c.Count, "stalled_clients"),
		c.Network.Gauge("connections", "client connections", c.Count, "connections"),

		c.Storage.Gauge("stored_bytes", "stream size on disk", c.Bytes, jetstream+"storage"),
		c.Memory.Gauge("resident_bytes", "resident memory", c.Bytes, "mem"),
	}
}
