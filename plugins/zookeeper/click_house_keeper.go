package zookeeper

import (
	"context"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// ClickHouse Keeper speaks ZooKeeper's protocol, but is no Java program and has its own settings.
const (
	keeperProduct     = "ClickHouse Keeper"
	keeperConfigZnode = "/keeper/config"
	keeperForceSync   = "force_sync" // in the response to conf
)

// fromKeeper reports whether a response to srvr, or a version, is ClickHouse Keeper's.
func fromKeeper(text string) bool { return strings.HasPrefix(text, keeperProduct) }

// isKeeper reports whether the servers are known to be ClickHouse Keeper. It asks them again only
// if they ran out of time.
func (s *store) isKeeper(ctx context.Context) bool {
	if known := s.keeper.Load(); known != nil {
		return *known
	}
	version, _ := s.Version(ctx) // without a version, the stricter limits of a JVM apply
	keeper := fromKeeper(version)
	if ctx.Err() == nil {
		s.keeper.Store(&keeper)
	}
	return keeper
}

// keeperDurability reads the setting of every voting server, because Keeper does not count its fsyncs.
func (s *store) keeperDurability(ctx context.Context, endpoints []member, all []driver.Member) (driver.Durability, error) {
	synced := map[string]bool{} // by the name in `all`
	for _, m := range endpoints {
		if m.mode == "observer" {
			continue
		}
		resp, err := s.ask(ctx, m.endpoint, "conf")
		if err != nil {
			return "", fmt.Errorf("probe %s: %w", m.endpoint, err)
		}
		settings := fields(resp)
		switch {
		case settings[keeperForceSync] == "false":
			return driver.DurableMemory, nil
		case settings[keeperForceSync] != "true":
			return "", fmt.Errorf("%s does not report %s", m.endpoint, keeperForceSync)
		case m.mode == "standalone":
			return driver.DurableFsync, nil
		}
		synced["server."+settings["server_id"]] = true
	}
	if len(all) == 0 {
		return "", fmt.Errorf("cannot read the voting servers from %s", keeperConfigZnode)
	}
	for _, m := range all {
		if !m.NonVoting && !synced[m.Name] {
			return "", fmt.Errorf("the endpoints do not include the voting %s", m.Name)
		}
	}
	return driver.DurableFsync, nil
}
