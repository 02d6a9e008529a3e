package consul

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverconfig"
)

// raftPeer is a server in the Raft configuration.
type raftPeer struct {
	ID      string // empty if the token may not see it
	Address string
	Voter   bool
}

// raftPeers returns the servers. A client agent forwards the request to a server.
func (s *store) raftPeers(ctx context.Context) ([]raftPeer, error) {
	var raft struct{ Servers []raftPeer }
	err := s.get(ctx, "/v1/operator/raft/configuration", &raft)
	if hasStatus(err, http.StatusForbidden) { // without operator:read, non-voters cannot be told apart
		var peers []string
		err = s.get(ctx, peersPath, &peers)
		for _, address := range peers {
			raft.Servers = append(raft.Servers, raftPeer{Address: address, Voter: true})
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the Raft peers: %w", err)
	}
	return raft.Servers, nil
}

// ClusterIDs returns the addresses of the Raft peers, with their IDs if the token may see them.
func (s *store) ClusterIDs(ctx context.Context) (ids []string, err error) {
	peers, err := s.raftPeers(ctx)
	for _, peer := range peers {
		ids = append(ids, path.Join("consul", peer.Address, peer.ID))
	}
	return ids, err
}

// Members returns the Raft peers.
func (s *store) Members(ctx context.Context) (members []driver.Member, err error) {
	peers, err := s.raftPeers(ctx)
	if err != nil {
		return nil, err
	}
	for _, peer := range peers {
		members = append(members, driver.Member{Name: peer.Address, NonVoting: !peer.Voter})
	}
	if !slices.ContainsFunc(members, func(m driver.Member) bool { return !m.NonVoting }) {
		return nil, errors.New("the agent reports no voting server")
	}
	return members, nil
}

// HoldsOtherData looks for the keys, services, sessions and prepared queries of other clients.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	if other, err := s.holdsOtherKeys(ctx); other || err != nil {
		return other, err
	}
	var services map[string][]string
	if err := s.get(ctx, "/v1/catalog/services", &services); err != nil {
		return false, fmt.Errorf("list the services: %w", err)
	}
	delete(services, "consul") // the servers register themselves
	sessions, err := s.leases(ctx)
	if err != nil {
		return false, err
	}
	var queries []struct{}
	if err := s.get(ctx, "/v1/query", &queries); err != nil {
		return false, fmt.Errorf("list the prepared queries: %w", err)
	}
	foreign := func(l listedLease) bool { _, own := s.setup.RunPrefix(l.Name); return !own }
	if len(services) > 0 || len(queries) > 0 || slices.ContainsFunc(sessions, foreign) {
		return true, nil
	}
	return false, s.checkSeesAll(ctx)
}

// holdsOtherKeys lists one level at a time, from / down to the key prefix, which keeps the responses small.
func (s *store) holdsOtherKeys(ctx context.Context) (bool, error) {
	root := s.setup.Root() + "/"
	for dir := "/"; dir != ""; {
		var names []string
		err := s.get(ctx, "/v1/kv"+dir+"?keys&separator=/&consistent", &names)
		if err != nil && !hasStatus(err, http.StatusNotFound) {
			return false, fmt.Errorf("list the keys below %s: %w", dir, err)
		}
		next := ""
		for _, name := range names {
			key := "/" + name
			_, own := s.setup.RunPrefix(key)
			switch {
			case own, key == dir && dir == root, key == s.counterOf([]byte(root)): // it belongs to benchctl
			case key != dir && strings.HasSuffix(key, "/") && strings.HasPrefix(root, key): // the root or one of its parents
				next = key
			default:
				return true, nil
			}
		}
		dir = next
	}
	return false, nil
}

// managementPolicy is the ID of the built-in policy global-management.
const managementPolicy = "00000000-0000-0000-0000-000000000001"

// checkSeesAll returns an error if lists may be incomplete. Consul silently omits what a token
// may not read, and what belongs to another namespace.
func (s *store) checkSeesAll(ctx context.Context) error {
	type policy struct{ ID string }
	var token struct{ Policies []policy }
	switch err := s.get(ctx, "/v1/acl/token/self", &token); {
	case hasStatus(err, http.StatusUnauthorized) && strings.Contains(err.Error(), "ACL support disabled"):
	case err != nil && !hasStatus(err, http.StatusForbidden):
		return fmt.Errorf("read the token's policies: %w", err)
	case !slices.Equal(token.Policies, []policy{{managementPolicy}}): // another policy could deny access
		return errors.New("ACLs may hide data from a token that is not a management token")
	}
	var namespaces []struct{}
	switch err := s.get(ctx, "/v1/namespaces", &namespaces); {
	case hasStatus(err, http.StatusNotFound): // only Consul Enterprise has namespaces
		return nil
	case err != nil:
		return fmt.Errorf("list the namespaces: %w", err)
	}
	return errors.New("other namespaces or partitions may hold data")
}

// InspectDurability implements driver.DurabilityInspector.
func (consul) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority}
	s, err := newStore(setup)
	if err != nil {
		return g, err
	}
	s.readSettings(ctx, &g, setup.Nodes)
	return g, nil
}

// InspectServers implements driver.ServerInspector.
func (consul) InspectServers(ctx context.Context, setup driver.Setup) driver.ServerState {
	var self struct{ DebugConfig json.RawMessage }
	s, err := newStore(setup)
	if err == nil && !setup.External {
		_ = s.get(ctx, agentPath, &self) // unreported keys are left alone
	}
	report := serverconfig.Flatten(self.DebugConfig)
	return driver.ServerState{Ignored: serverConfig.Ignored(setup, report, "limits.", "", "performance.", "", "raft_logstore.", "raft_logstore_config.")}
}
