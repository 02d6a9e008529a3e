package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

// noSyncOnRewrite is the setting that suspends fsync while a server saves in the background.
const noSyncOnRewrite = "no-appendfsync-on-rewrite"

// replicaWait is the timeout of the WAIT command that is used to count replicas when the
// user may not call INFO.
const replicaWait = 500 * time.Millisecond

// errHiddenSettings describes a hosted server whose CONFIG GET omits settings.
var errHiddenSettings = errors.New("CONFIG GET does not show the settings")

// replicaSet holds the server settings that determine a setup's guarantees.
type replicaSet struct {
	primary  string   // the primary's effective appendfsync; "" if unknown
	replicas []string // the effective appendfsync of each replica that is listed as an endpoint
	online   int64    // number of online replicas, whether listed or not

	uncounted bool // there may be more replicas
}

var features = driver.Features{
	EphemeralKeys:  driver.ByDriver, // a TTL that the driver renews for each key
	SequentialKeys: driver.ByDriver, // a script with a counter
	Watches:        driver.BuiltIn,  // keyspace notifications
	CompareAndSet:  driver.BuiltIn,  // WATCH, although the driver uses a script
	Transactions:   driver.BuiltIn,  // MULTI and scripts
	Locks:          driver.ByDriver,
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Sequential, // a deposed primary goes on answering
	DefaultReads:   driver.Sequential,
}

// Guarantees leaves FailureDetection empty. A deployed cluster has no failover. In an
// external cluster, a separate tool promotes replicas, and the servers do not know that
// tool's settings.
func (redis) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g := driver.Guarantees{HeldBy: driver.Primary, Reads: driver.Linearizable, Connections: 1, WatchConnections: 1, WatchCoalesces: true}
	g.ClientLibrary = clientlibrary.Name("rueidis", "github.com/redis/rueidis")
	g.Features = features
	err := cmp.Or(
		checkAddresses(setup),
		setup.CheckEndpoints(6379),
		setup.CheckExternal(name),
		serverConfig.Check(setup),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential, driver.Stale),
	)
	if err != nil {
		return g, err
	}
	if setup.Duration(driver.OptionSessionTimeout) < time.Second {
		return g, errors.New("redis.session-timeout should be at least 1s")
	}
	g.Notes = evictionNotes(setup)
	g.Ineffective = map[string]string{}
	for option := range setup.Options {
		if serverConfig.Value(setup, "appendonly") == no && (strings.Contains(option, "appendfsync") || strings.Contains(option, "aof-")) {
			g.Ineffective[option] = "redis.config.appendonly=no turns the append-only file off"
		}
	}
	fsync := deployedFsync(setup)
	replicas := max(setup.Nodes-1, 0)
	servers := replicaSet{primary: fsync, replicas: slices.Repeat([]string{fsync}, replicas), online: int64(replicas)}
	if setup.External {
		servers, err = inspectExternal(ctx, setup, &g)
		switch {
		case driver.IsRefused(err):
			return g, fmt.Errorf("%s at %s: %w", name, strings.Join(setup.Endpoints, ", "), err)
		case err != nil: // Open waits for servers that do not answer yet
			servers = replicaSet{online: int64(replicas), uncounted: true}
			g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the servers fsync their logs: %v", err))
		}
	} else if _, err := server(setup); err != nil && serverbinary.NeededHere(setup) {
		return g, err
	}
	servers.declareWrites(setup, &g)
	switch {
	case servers.online == 0 && replicas == 0 && !servers.uncounted: // a single server has no failover to describe
	case setup.External:
		g.Reads = driver.Sequential
		g.Notes = append(g.Notes, "after a failover a deposed primary may serve stale reads, and acknowledged writes may be lost")
	default:
		g.NoFailover = true
	}
	if replicas > 0 && setup.Reads == driver.Stale {
		g.Reads, g.Connections = driver.Stale, 2
	}
	err = declareSharing(&g, setup)
	return g, err
}

// declareSharing states whether sessions share connections, and what follows from that.
func declareSharing(g *driver.Guarantees, setup driver.Setup) error {
	err := sharedconn.Declare(g, setup, name)
	if g.SharedConnections > 0 && copies(setup) > 0 {
		g.Notes = append(g.Notes, "WAIT blocks a shared connection, so its threads wait for each other's writes")
	}
	if g.SharedConnections > 0 && g.Reads == driver.Stale {
		g.Notes = append(g.Notes, "each shared connection to the primary has a second one for stale reads")
	}
	return err
}

// checkAddresses rejects endpoints that are URLs, although CheckEndpoints accepts them.
// The returned error omits any password.
func checkAddresses(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		if !strings.ContainsAny(endpoint, "/@") {
			continue
		}
		if !strings.Contains(endpoint, "://") {
			endpoint = "//" + endpoint
		}
		example := "localhost:6379"
		if u, err := url.Parse(endpoint); err == nil && u.Hostname() != "" {
			example = net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "6379"))
		}
		return fmt.Errorf("a redis endpoint cannot be a URL or a socket: "+
			"write host:port, such as %s, and use the options redis.credentials and redis.tls-ca for a password and TLS", example)
	}
	return nil
}

// declareWrites sets g.Durability and g.HeldBy.
func (r replicaSet) declareWrites(setup driver.Setup, g *driver.Guarantees) {
	fsync := r.primary
	switch copies := copies(setup); {
	case copies == 0 && r.online > 0 && setup.Option("wait") != none:
		g.Notes = append(g.Notes, "writes wait for no replica, because only the primary is among the endpoints")
	case copies == 0:
	case fsync != everysec && fsync != no, r.online > int64(len(r.replicas)):
		// WAIT confirms only that a write is in memory, and also counts replicas that are
		// not listed as endpoints.
		g.Notes = append(g.Notes, fmt.Sprintf("an acknowledged write is also in the memory of %d of %d replicas", copies, max(r.online, int64(setup.Nodes-1))))
	default:
		g.HeldBy = driver.Majority
		if setup.Option("wait") == all {
			g.HeldBy = driver.AllNodes
		}
		// Any replica may be among those that acknowledge a write, so the least durable
		// replica determines the guarantee.
		if slices.Contains(r.replicas, no) {
			fsync = no
		} else if fsync != no && slices.Contains(r.replicas, "") {
			fsync = ""
		}
	}
	switch fsync {
	case always:
		g.Durability = driver.DurableFsync
	case everysec:
		g.Durability, g.Window = driver.DurableInterval, time.Second
	case no:
		g.Durability = driver.DurableMemory
	default:
		g.Durability = driver.NotKnown
	}
}

// inspectExternal inspects an external cluster, and adds notes and missing capabilities to g.
func inspectExternal(ctx context.Context, setup driver.Setup, g *driver.Guarantees) (replicaSet, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	s, err := newStore(setup)
	if err != nil {
		return replicaSet{}, err
	}
	primary, others, err := s.survey(ctx)
	if err != nil {
		return replicaSet{}, err
	}
	if err := checkMemory(primary, others, g); err != nil {
		return replicaSet{}, err
	}
	r := replicaSet{primary: primary.fsync(), online: primary.replicas()}
	for _, n := range others {
		if n.info["master_link_status"] == "up" && primary.info != nil && n.info["master_replid"] != primary.info["master_replid"] {
			return r, driver.Refused(fmt.Errorf("%s replicates a primary other than %s: name one primary and its replicas", n.endpoint, primary.endpoint))
		}
		r.replicas = append(r.replicas, n.fsync())
	}
	err = s.visit(ctx, primary.endpoint, func(client rueidis.Client) error {
		if _, err := primary.members(); err != nil {
			timeoutMS := min(replicaWait, setup.Timeout).Milliseconds() + 1
			online, err := client.Do(background, client.B().Wait().Numreplicas(max(s.copies, 1)).Timeout(timeoutMS).Build()).AsInt64()
			if err != nil && (s.copies > 0 || errorCode(err) == "") {
				return diagnose(err)
			}
			r.online, r.uncounted = online, err != nil
		}
		if err := s.checkReplicas(r.online); err != nil {
			return driver.Refused(err)
		}
		return s.probePermissions(client, g)
	})
	if err != nil {
		return r, err
	}
	if r.primary == "" {
		g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the servers fsync their logs: %v", cmp.Or(primary.configErr, errHiddenSettings)))
	} else if primary.config[noSyncOnRewrite] == "yes" {
		g.Notes = append(g.Notes, "the primary does not sync its log while it saves in the background ("+noSyncOnRewrite+")")
	}
	return r, nil
}

// fsync returns the value of appendfsync that a server honours at all times, or "" if that
// is unknown.
func (n *node) fsync() string {
	if n.config["appendonly"] == "no" || n.config[noSyncOnRewrite] == "yes" {
		return no
	}
	if n.config["appendonly"] != "yes" {
		return ""
	}
	return n.config["appendfsync"]
}
