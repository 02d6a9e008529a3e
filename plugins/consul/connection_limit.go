package consul

import (
	"bytes"
	"context"
	"net/http"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	limitSetting             = "http_max_conns_per_client"
	defaultMaxConnsPerClient = 200
)

// ConnectionLimit returns the lowest http_max_conns_per_client of the agents. It assumes the
// default for an agent that does not show its configuration to the token.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Setting: limitSetting, PerAddress: true, PerLease: 1, PerWatch: 1}
	for i := range s.setup.Endpoints {
		var found agent
		maxConnections, assumed := defaultMaxConnsPerClient, true
		if err := s.only(i).get(ctx, agentPath, &found); err == nil && found.DebugConfig.HTTPMaxConnsPerClient != nil {
			maxConnections, assumed = *found.DebugConfig.HTTPMaxConnsPerClient, false
		}
		if maxConnections > 0 && (limit.Max == 0 || maxConnections < limit.Max) {
			limit.Max, limit.Assumed = maxConnections, assumed
		}
	}
	return limit, nil
}

// overLimit reports whether a reply refuses the connection. Older agents only close it, and rate limits have the same status.
func (r reply) overLimit() bool {
	return r.status == http.StatusTooManyRequests && bytes.Contains(r.body, []byte("too many concurrent connections"))
}

func (s *store) checkRefusal(host string, err error) {
	if s.agents.Refused(host, err) {
		s.Tell(driver.SessionRefused, host, limitSetting)
	}
}

// greet sends a request on a new session, because only that shows whether an existing agent has refused the connection. It skips
// a number's later sessions, which are used immediately, and whose opening may be a measured operation.
func (s *store) greet(ctx context.Context, c *connection, number int) {
	if !s.setup.External {
		return
	}
	if _, greeted := s.greeted.LoadOrStore(number, true); greeted {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	_, _ = c.sendContext(ctx, http.MethodGet, "/v1/status/leader", nil) // after any other failure, the first operation reconnects
}
