package redis

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

const defaultMaxClients = 10_000

// ConnectionLimit returns the primary's maxclients, which INFO shows since Redis 7.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Max: defaultMaxClients, Setting: "maxclients", Assumed: true, OneServer: true, PerWatch: 1}
	fields, _ := info(ctx, s.shared, "clients") // without the permission, the default applies
	primary := &node{info: fields}
	if most, err := primary.number("maxclients"); err == nil {
		limit.Max, limit.Assumed = int(most), false
	}
	if connected, err := primary.number("connected_clients"); err == nil {
		limit.InUse = int(connected)
	}
	return limit, nil
}
