// Package nats is the driver for NATS JetStream's key-value buckets. The plugin bundles a
// server, so nothing else has to be installed. Each node of a deployed cluster runs as a
// separate process.
package nats

import (
	"github.com/nats-io/nats-server/v2/server"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "nats"
	driverVersion = "0.1.0"
	always        = "always" // the sync-interval that fsyncs before every acknowledgement
)

// Driver returns the NATS driver.
func Driver() driver.Driver { return natsDriver{} }

type natsDriver struct{}

func (natsDriver) SharesConnections() {}

func (natsDriver) Info() driver.Info {
	return driver.Info{
		Name:         name,
		Version:      driverVersion,
		StoreVersion: "nats-server " + server.VERSION,
		Summary:      "NATS JetStream's key-value store, using the bundled server or another binary",
		Options: append([]driver.Option{
			{
				Name: "binary",
				Type: driver.Program,
				Help: "nats-server to deploy (2.12 or later), as a path or a name on PATH; empty: the bundled server, " + server.VERSION,
			},
			{
				Name:    "sync-interval",
				Type:    driver.String,
				Default: always,
				Help:    "when servers fsync: always (before each write is acknowledged), or at an interval such as 2m, the NATS default",
			},
			sharedconn.Option(""),
			{
				Name: optionPing,
				Type: driver.String,
				Help: "in a sizing's failovers, the interval of nats.go's pings (PingInterval), such as 2s; empty: 2m, the library's default",
			},
			{Name: optionStorage, Type: driver.String, Help: "where deployed servers keep the bucket: file or memory; empty: file"},
			{Name: serverConfig.Option, Type: driver.String, Help: "any other setting of the deployed servers, such as config.jetstream.max_file_store=8GB"},
		}, driver.ExternalOptions(name)...),
		Session:  (*session)(nil),
		Requests: map[string]string{"put": "a JetStream publish"},
		Secrets:  secretSettings,
	}
}
