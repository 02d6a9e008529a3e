// Package postgres is the driver for PostgreSQL, as one server or as a primary with standbys.
// It uses the database as an application would: schema.sql describes the tables.
package postgres

import (
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

const (
	name          = "postgres"
	driverVersion = "0.2.0"
)

// Driver returns the PostgreSQL driver.
func Driver() driver.Driver { return postgres{} }

type postgres struct{}

func (postgres) SharesConnections() {}

func (postgres) Info() driver.Info {
	return driver.Info{
		Name:    name,
		Version: driverVersion,
		Summary: "PostgreSQL, one server or a primary with standbys",
		Options: append([]driver.Option{
			sharedconn.Option("0"),
			locksOption,
			databaseOption,
			schemaOption,
			tlsOption,
			{
				Name:    driver.OptionSessionTimeout,
				Type:    driver.Duration,
				Default: "5s",
				Help:    "lease duration: ephemeral keys expire this long after their client's last renewal",
			},
		}, append(serverOptions(), driver.ExternalOptions(name)...)...),
		Session:     (*session)(nil),
		WatchEffect: "delay the commits of other clients that use NOTIFY, in all databases of the server",
		Requests:    map[string]string{"put": "INSERT ON CONFLICT DO UPDATE"},
		SeparateLog: true,

		CleansWithoutKeys: true,
	}
}
