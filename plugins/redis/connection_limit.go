package redis

import (
	"bytes"
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	limitSetting      = "maxclients"
	defaultMaxClients = 10_000
)

// ConnectionLimit returns the primary's maxclients, which INFO shows since Redis 7.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Max: defaultMaxClients, Setting: limitSetting, Assumed: true, OneServer: true, PerWatch: 1}
	fields, _ := info(ctx, s.shared, "clients") // without the permission, the default applies
	primary := &node{info: fields}
	if maxConnections, err := primary.number(limitSetting); err == nil {
		limit.Max, limit.Assumed = int(maxConnections), false
	}
	if connected, err := primary.number("connected_clients"); err == nil {
		limit.InUse = int(connected)
	}
	return limit, nil
}

// Read looks for a refusal in the first response, because the client library also opens connections by itself.
func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	switch s := c.of.store; {
	case err != nil:
		s.servers.Failed(c.address, err)
	case c.used:
	case bytes.HasPrefix(b[:n], []byte("-ERR max number of clients")):
		s.Tell(driver.SessionRefused, c.address, limitSetting)
	default:
		c.used = true
		s.servers.Answered(c.address)
	}
	return n, err
}
