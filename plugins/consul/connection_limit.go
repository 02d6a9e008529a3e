package consul

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

const defaultMaxConnsPerClient = 200

// ConnectionLimit returns the lowest http_max_conns_per_client of the agents. It assumes the
// default for an agent that does not show its configuration to the token.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Setting: "http_max_conns_per_client", PerAddress: true, PerLease: 1, PerWatch: 1}
	for i := range s.setup.Endpoints {
		var found agent
		most, assumed := defaultMaxConnsPerClient, true
		if err := s.only(i).get(ctx, agentPath, &found); err == nil && found.DebugConfig.HTTPMaxConnsPerClient != nil {
			most, assumed = *found.DebugConfig.HTTPMaxConnsPerClient, false
		}
		if most > 0 && (limit.Max == 0 || most < limit.Max) {
			limit.Max, limit.Assumed = most, assumed
		}
	}
	return limit, nil
}
