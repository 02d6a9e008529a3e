package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// configZnode holds the configuration of an ensemble since ZooKeeper 3.5. Everyone may read it
// by default.
const configZnode = "/zookeeper/config"

// Members returns the servers in the ensemble's configuration. A standalone server has no
// configuration, or the outdated one of an ensemble to which its data once belonged.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	opened, err := s.session(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	opened.mu.Lock()
	server := opened.server
	opened.mu.Unlock()
	status, err := s.status(ctx, server)
	if err != nil {
		return nil, fmt.Errorf("read the role of %s: %w", server, err)
	}
	if mode(status) == "standalone" {
		return []driver.Member{{Name: "standalone"}}, nil
	}
	znode := configZnode
	if fromKeeper(status) {
		znode = keeperConfigZnode
	}
	config, err := opened.Get(ctx, []byte(znode))
	if errors.Is(err, driver.ErrNotFound) && znode == configZnode {
		return nil, errors.New("servers before ZooKeeper 3.5 do not publish their members")
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", znode, err)
	}
	return parseMembers(string(config))
}

// ClusterIDs identifies each endpoint's server by its session IDs, and an ensemble by the quorum
// addresses of its members. ZooKeeper has no ID for either.
func (s *store) ClusterIDs(ctx context.Context) (ids []string, err error) {
	standalone := false
	for _, m := range s.members(ctx) {
		standalone = standalone || m.mode == "standalone"
		if m.sessionID != 0 {
			ids = append(ids, sessionBases(m.sessionID)...)
		}
	}
	if standalone {
		return ids, nil
	}
	opened, err := s.session(ctx, 0)
	if err != nil {
		return nil, err
	}
	defer opened.Close()
	config, _ := opened.Get(ctx, []byte(configZnode)) // if it is missing or hidden, the sessions must do
	return append(ids, quorumAddresses(string(config))...), nil
}

// sessionBases returns the upper bits of a session ID, which hold the server's ID and start time. The
// lowest 16 bits count sessions and carry into them, so a base that is about to follow is included.
func sessionBases(id int64) []string {
	const soon = 1 << 12 // sessions
	return slices.Compact([]string{fmt.Sprint("zookeeper/", id>>16), fmt.Sprint("zookeeper/", (id+soon)>>16)})
}

// quorumAddresses returns an ID for each server of a configuration. It skips a wildcard address,
// which a server in a container often has in its own line.
func quorumAddresses(config string) (ids []string) {
	for line := range strings.Lines(config) {
		server, _, _ := strings.Cut(strings.TrimSpace(line), ";")
		wildcard := strings.Contains(server, "=0.0.0.0:") || strings.Contains(server, "=[0:0:0:0:0:0:0:0]:")
		if strings.HasPrefix(server, "server.") && !wildcard {
			ids = append(ids, "zookeeper/"+server)
		}
	}
	return ids
}

// parseMembers parses lines of the form server.ID=ADDRESSES:ROLE;CLIENT-ADDRESS, in which the
// role and the client address are optional. ClickHouse Keeper writes server.ID=ADDRESS;ROLE;PRIORITY.
func parseMembers(config string) ([]driver.Member, error) {
	var members []driver.Member
	voters := 0
	for line := range strings.Lines(config) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		if !strings.HasPrefix(name, "server.") {
			continue
		}
		addresses, rest, _ := strings.Cut(value, ";")
		if !strings.Contains(addresses, ":") {
			return nil, fmt.Errorf("invalid line %.60q in %s", line, configZnode)
		}
		observer := strings.HasSuffix(addresses, ":observer") || strings.HasPrefix(rest, "learner;")
		if !observer {
			voters++
		}
		members = append(members, driver.Member{Name: name, NonVoting: observer})
	}
	if voters == 0 {
		return nil, fmt.Errorf("%s lists no voting server", configZnode)
	}
	return members, nil
}
