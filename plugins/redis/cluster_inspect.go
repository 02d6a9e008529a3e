package redis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// The fields of INFO that describe a replica and a database.
var (
	replicaField  = regexp.MustCompile(`^slave[0-9]+$`)
	databaseField = regexp.MustCompile(`^db[0-9]+$`)
)

// attribute returns one value of an INFO field of the form a=1,b=2.
func attribute(field, name string) string {
	for pair := range strings.SplitSeq(field, ",") {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value
		}
	}
	return ""
}

// Members returns the primary and the replicas that are connected to it.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	fields, err := info(ctx, s.shared, "replication")
	if err != nil {
		return nil, fmt.Errorf("INFO replication: %w", err)
	}
	return (&node{endpoint: s.primary(), info: fields}).members()
}

func (n *node) members() ([]driver.Member, error) {
	connected, err := n.number("connected_slaves")
	if err != nil {
		return nil, err
	}
	if n.info["role"] != "master" {
		return nil, errors.New("the server is not the primary")
	}
	members := []driver.Member{{Name: n.endpoint}}
	for _, field := range slices.Sorted(maps.Keys(n.info)) {
		if replica := n.info[field]; replicaField.MatchString(field) {
			members = append(members, driver.Member{
				Name:      replicaAddress(replica),
				NonVoting: attribute(replica, "state") != "online", // it is still copying the data
			})
		}
	}
	if listed := int64(len(members) - 1); listed != connected {
		return nil, fmt.Errorf("INFO lists %d of %d connected replicas", listed, connected)
	}
	return members, nil
}

// longestLag is how many seconds a replica may go without its acknowledgement, which is due every second.
// It is the default of min-replicas-max-lag.
const longestLag = 10

// LostMembers returns the replicas that are silent, or still copying the data. A primary forgets a
// replica that has disconnected, so only the check of its endpoint can find that one.
func (s *store) LostMembers(ctx context.Context) ([]string, error) {
	fields, err := info(ctx, s.shared, "replication")
	if err != nil {
		return nil, fmt.Errorf("INFO replication: %w", err)
	}
	return (&node{endpoint: s.primary(), info: fields}).lostReplicas()
}

func (n *node) lostReplicas() (lost []string, err error) {
	_, err = n.members() // INFO may hide replicas
	for _, field := range slices.Sorted(maps.Keys(n.info)) {
		if !replicaField.MatchString(field) {
			continue
		}
		replica := n.info[field]
		lag, lagErr := strconv.Atoi(attribute(replica, "lag"))
		switch {
		case attribute(replica, "state") != "online", lag > longestLag:
			lost = append(lost, replicaAddress(replica))
		case lagErr != nil:
			err = fmt.Errorf("INFO does not give the lag of the replica %s", replicaAddress(replica))
		}
	}
	return lost, err
}

func replicaAddress(field string) string {
	return net.JoinHostPort(attribute(field, "ip"), attribute(field, "port"))
}

// ClusterIDs returns the primary's run_id. The endpoints always include the primary.
func (s *store) ClusterIDs(ctx context.Context) ([]string, error) {
	fields, err := info(ctx, s.shared, "server")
	if err != nil || fields["run_id"] == "" {
		return nil, err
	}
	return []string{"redis/" + fields["run_id"]}, nil
}

// errOtherKey ends the scan of HoldsOtherData.
var errOtherKey = errors.New("found another client's key")

// HoldsOtherData scans database 0 until it finds another client's key, and then looks for keys
// in other databases. It reads no values.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	var seen int64
	err := scan(ctx, s.shared, "", func(keys []string) error {
		seen += int64(len(keys))
		if slices.ContainsFunc(keys, s.isForeign) {
			return errOtherKey
		}
		return nil
	})
	if errors.Is(err, errOtherKey) {
		return true, nil
	} else if err != nil {
		return false, fmt.Errorf("SCAN: %w", err)
	}
	fields, err := info(ctx, s.shared, "keyspace")
	if err != nil {
		return false, fmt.Errorf("INFO keyspace: %w", err)
	}
	return otherKeys(fields, seen)
}

// isForeign reports whether a key belongs neither to a run nor to the driver.
func (s *store) isForeign(key string) bool {
	if strings.HasPrefix(key, s.private("probe")+"/") {
		return false
	}
	_, ours := s.setup.RunPrefix(s.subjectOf(key))
	return !ours
}

// subjectOf returns the key that an owner key or a counter belongs to, and any other key
// unchanged.
func (s *store) subjectOf(key string) string {
	if subject, ok := strings.CutPrefix(key, s.owners); ok {
		return subject
	}
	return strings.TrimPrefix(key, s.counters)
}

// otherKeys reports whether INFO keyspace counts keys besides the ones seen in database 0.
func otherKeys(keyspace map[string]string, seen int64) (other bool, err error) {
	for field, value := range keyspace {
		if !databaseField.MatchString(field) {
			continue
		}
		switch keys, parseErr := strconv.ParseInt(attribute(value, "keys"), 10, 64); {
		case parseErr != nil:
			err = fmt.Errorf("INFO has the invalid %s %.40q", field, value)
		case field != "db0" && keys > 0:
			return true, nil
		case keys > seen:
			err = fmt.Errorf("SCAN shows only %d of %d keys", seen, keys)
		}
	}
	return false, err
}

// InspectDurability implements driver.DurabilityInspector.
func (redis) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{HeldBy: driver.Primary}
	s, err := newStore(setup)
	if err != nil {
		return g, err
	}
	primary, replicas, err := s.survey(ctx)
	if err != nil {
		return g, err
	}
	servers := replicaSet{primary: primary.fsync(), online: int64(len(replicas))}
	for _, replica := range replicas {
		servers.replicas = append(servers.replicas, replica.fsync())
	}
	servers.declareWrites(setup, &g)
	return g, nil
}

// InspectServers implements driver.ServerInspector. Only the primary evicts keys.
func (redis) InspectServers(ctx context.Context, setup driver.Setup) (state driver.ServerState) {
	s, err := newStore(setup)
	if err != nil {
		return state
	}
	primary, _, err := s.survey(ctx)
	if err != nil {
		return state
	}
	state.Ignored = serverConfig.Ignored(setup, primary.config)
	evictions, err := primary.number("evicted_keys")
	if err == nil {
		state.Evictions = &evictions
	}
	return state
}
