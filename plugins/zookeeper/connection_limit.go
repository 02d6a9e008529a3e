package zookeeper

import (
	"context"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/connlimit"
)

const (
	limitSetting          = "maxClientCnxns"
	defaultMaxClientCnxns = 60
)

// ConnectionLimit returns the lowest maxClientCnxns of the endpoints. It assumes the default for
// an endpoint that does not allow the command conf.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Setting: limitSetting, PerAddress: true}
	answered := false
	for _, endpoint := range s.setup.Endpoints {
		resp, err := s.ask(ctx, endpoint, "conf")
		if err != nil {
			continue // a server that is down gets no connections
		}
		answered = true
		if fields(resp)[keeperForceSync] != "" {
			continue // ClickHouse Keeper has no maxClientCnxns
		}
		maxConnections, err := strconv.Atoi(fields(resp)[limit.Setting])
		if err != nil {
			maxConnections = defaultMaxClientCnxns
		}
		if maxConnections > 0 && (limit.Max == 0 || maxConnections < limit.Max) {
			limit.Max, limit.Assumed = maxConnections, err != nil
		}
	}
	if !answered {
		limit.Max, limit.Assumed = defaultMaxClientCnxns, true
	}
	return limit, nil
}

// checkRefusal reports a new connection that an existing server has closed because of its limit. A server also closes
// that of a client that has seen newer data, but it then answers srvr.
func (s *store) checkRefusal(ctx context.Context, address string, err error) {
	if !s.setup.External || !s.servers.Refused(address, err) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, minAttempt)
	defer cancel()
	status, err := srvr(ctx, address, s.tls)
	if status == "" && connlimit.HungUp(err) {
		s.Tell(driver.SessionRefused, address, limitSetting)
	}
}

// noteDropped notes the end of an established connection, unless the session has asked for it.
func (s *session) noteDropped(address string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed {
		s.store.servers.Failed(address, err)
	}
}
