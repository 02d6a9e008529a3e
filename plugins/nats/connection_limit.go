package nats

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// ConnectionLimit returns the default of max_connections, which only the system account can see.
func (*store) ConnectionLimit(context.Context) (driver.ConnectionLimit, error) {
	return driver.ConnectionLimit{Max: 1 << 16, Setting: "max_connections", Assumed: true}, nil
}
