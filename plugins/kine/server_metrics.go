package kine

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/servermetric"
)

// servesMetrics reports whether the node has a metrics port, which also serves profiles.
func servesMetrics(setup driver.Setup) bool { return !setup.NoServerMetrics || len(setup.Profile) > 0 }

// metricsAddress returns the address of the metrics port, which is the node's last port.
func metricsAddress(place driver.Place) string { return place.Loopback(len(place.Ports) - 1) }

// ServerMetrics returns the location of a deployed node's /metrics page. The metrics port
// of an external server is not known.
func (kine) ServerMetrics(_ context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	if setup.External {
		return driver.ServerMetrics{}, errors.New("the metrics port of an existing kine server is not known")
	}
	if !servesMetrics(setup) {
		return driver.ServerMetrics{}, nil
	}
	sources := servermetric.Sources(setup, driver.MetricsPrometheus, func(node int) driver.Probe {
		return driver.Probe{Address: "http://" + metricsAddress(places[node]) + "/metrics"}
	})
	return driver.ServerMetrics{Sources: sources, Curated: append([]driver.ServerMetric{
		servermetric.Requests.Histogram("sql", "SQL statement time", servermetric.Seconds, "kine_sql_time_seconds"),
		servermetric.Requests.Histogram("sql_insert", "SQL insert time", servermetric.Seconds, `kine_sql_time_seconds{name="Insert"}`),
		servermetric.Requests.Counter("sql_statements", "SQL statements", servermetric.Count, "kine_sql_total"),
		servermetric.Requests.Gauge("sql_connections", "database connections in use", servermetric.Count, "go_sql_in_use_connections"),
		servermetric.Requests.Counter("sql_connection_wait", "database connection wait time", servermetric.Seconds, "go_sql_wait_duration_seconds_total"),
	}, servermetric.Go()...)}, nil
}
