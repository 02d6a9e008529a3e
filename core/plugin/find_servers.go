package plugin

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
)

// findServers returns the installed servers, if the plugin runs on a node host.
func (s *server) findServers(ctx context.Context, setup driver.Setup) (servers []driver.InstalledServer, missing bool) {
	finder, ok := s.driver.(driver.ServerFinder)
	if !ok || !setup.OnNodeHost {
		return nil, false
	}
	servers = finder.FindServers(ctx, setup)
	return servers, slices.ContainsFunc(servers, func(found driver.InstalledServer) bool { return found.Missing != "" })
}
