package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// probeDurability checks every voting server, because any of them may be part of the
// majority that acknowledges a write.
func (s *store) probeDurability(ctx context.Context) (driver.Durability, error) {
	voters, quorum := 0, "" // not every server reports the number of voters
	for _, endpoint := range s.setup.Endpoints {
		m, err := s.metricsAfterWrite(ctx, endpoint)
		switch {
		case err != nil:
			return "", fmt.Errorf("probe %s: %w", endpoint, err)
		case m["server_state"] == "observer":
			continue
		case m["cnt_fsynctime"] == "0":
			return driver.DurableMemory, nil
		}
		if m["server_state"] == "standalone" { // all endpoints are addresses of this server
			return driver.DurableFsync, nil
		}
		voters, quorum = voters+1, cmp.Or(m["quorum_size"], quorum)
	}
	switch {
	case voters == 0:
		return "", errors.New("all endpoints are observers")
	case quorum == "":
		return "", errors.New("no endpoint reports the number of voting servers")
	case quorum != strconv.Itoa(voters):
		return "", fmt.Errorf("the endpoints include %d of the %s voting servers", voters, quorum)
	}
	return driver.DurableFsync, nil
}

// metricsAfterWrite returns a server's metrics once the server has written to its log. If
// it has not written yet, metricsAfterWrite causes a write.
func (s *store) metricsAfterWrite(ctx context.Context, endpoint string) (map[string]string, error) {
	for {
		m, err := s.metrics(ctx, endpoint)
		switch {
		case err != nil:
			return nil, err
		case m["server_state"] == "observer": // an observer need not keep a log
			return m, nil
		case m["cnt_fsynctime"] == "" || m["cnt_sync_processor_queue_flush_time_ms"] == "":
			return nil, errors.New("the server publishes no transaction log metrics")
		case m["cnt_sync_processor_queue_flush_time_ms"] != "0":
			return s.metrics(ctx, endpoint) // the first answer may have counted the fsyncs just before the first flush
		}
		opened, err := s.session(ctx, 0)
		if err != nil {
			return nil, err
		}
		err = opened.Sync(ctx) // a transaction that changes nothing
		opened.pause(ctx)
		opened.Close()
		if err != nil {
			return nil, err
		}
	}
}

// metrics returns a server's metrics.
func (s *store) metrics(ctx context.Context, endpoint string) (map[string]string, error) {
	return s.query(ctx, endpoint, "mntr", "monitor")
}

// synced reports whether the servers sync a write before they acknowledge it.
func synced(setup driver.Setup) bool {
	return property(setup, "zookeeper.forceSync") != "no"
}

// deployedDurability returns the durability of servers that benchctl deploys.
func deployedDurability(setup driver.Setup) (durability driver.Durability, notes []string) {
	fromFile := func(s serverconfig.Setting) bool {
		return strings.HasPrefix(s.Key, "@") || s.Key == "-XX:VMOptionsFile"
	}
	switch {
	case setup.Family(optionConfig)["forceSync"] == "" && slices.ContainsFunc(jvmSettings(setup), fromFile):
		return driver.NotKnown, []string{"a file of JVM flags may set forceSync: set zookeeper.config.forceSync to override it"}
	case synced(setup):
		return driver.DurableFsync, nil
	}
	return driver.DurableMemory, nil
}

// InspectDurability implements driver.DurabilityInspector.
func (zookeeper) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{HeldBy: driver.Majority}
	s, err := newStore(setup)
	if err != nil {
		return g, err
	}
	g.Durability, err = s.probeDurability(ctx)
	return g, err
}

// InspectServers implements driver.ServerInspector. A standalone server has no local sessions.
func (zookeeper) InspectServers(ctx context.Context, setup driver.Setup) (state driver.ServerState) {
	state.LocalSessions = setup.Nodes > 1 && strings.EqualFold(strings.TrimSpace(serverConfig.Value(setup, "localSessionsEnabled")), "true")
	s, err := newStore(setup)
	if err == nil && !setup.External {
		report, _ := s.query(ctx, setup.Endpoints[0], "conf", "configuration") // unreported keys are left alone
		state.Ignored = serverConfig.Ignored(setup, report)
	}
	return state
}
