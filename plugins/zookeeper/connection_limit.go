package zookeeper

import (
	"context"
	"strconv"

	"github.com/benchctl/benchctl/core/driver"
)

const defaultMaxClientCnxns = 60

// ConnectionLimit returns the lowest maxClientCnxns of the endpoints. It assumes the default for
// an endpoint that does not allow the command conf.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	limit := driver.ConnectionLimit{Setting: "maxClientCnxns", PerAddress: true}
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
		most, err := strconv.Atoi(fields(resp)[limit.Setting])
		if err != nil {
			most = defaultMaxClientCnxns
		}
		if most > 0 && (limit.Max == 0 || most < limit.Max) {
			limit.Max, limit.Assumed = most, err != nil
		}
	}
	if !answered {
		limit.Max, limit.Assumed = defaultMaxClientCnxns, true
	}
	return limit, nil
}
