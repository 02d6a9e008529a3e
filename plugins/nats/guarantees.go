package nats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
	"github.com/benchctl/benchctl/plugins/internal/sharedconn"
)

var features = driver.Features{
	SequentialKeys: driver.ByDriver, // a counter stream and a second request
	Watches:        driver.BuiltIn,
	CompareAndSet:  driver.BuiltIn,
	Transactions:   driver.ByDriver, // a bucket has none, so the driver sends an atomic batch to its stream
	Sessions:       driver.ByDriver,
	StrongestReads: driver.Sequential, // the leader answers without a quorum check
	DefaultReads:   driver.Stale,      // any replica answers a direct get
}

func (natsDriver) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	g, err := serverGuarantees(ctx, setup)
	g.ClientLibrary = libraryName()
	g.Features = features
	err = cmp.Or(err, sharedconn.Declare(&g, setup, name))
	return g, err
}

// serverGuarantees validates a setup, and returns the guarantees of its servers and streams.
func serverGuarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	err := cmp.Or(
		checkSchemes(setup),
		setup.CheckEndpoints(4222),
		setup.CheckExternal(name),
		checkConfig(setup),
		checkNodes(setup),
		setup.CheckReads(name, driver.Linearizable, driver.Sequential, driver.Stale),
	)
	if err != nil {
		return driver.Guarantees{}, err
	}
	err = clientlibrary.CheckSetting(setup, name, optionPing, shortestPing)
	if err != nil {
		return driver.Guarantees{}, err
	}
	planned := newLayout(setup)
	g := planned.guarantees(setup, driver.DurableFsync)
	g.LargestTransaction = configInt(setup, "jetstream.limits.batch.max_msgs")
	if setup.Option(optionStorage) == inMemory {
		g.Ineffective = map[string]string{"sync-interval": "with nats.storage=memory, the bucket is never synced"}
	}
	if interval := setup.Option("sync-interval"); interval != always {
		window, err := time.ParseDuration(interval)
		if err != nil || window <= 0 {
			return g, fmt.Errorf("invalid nats.sync-interval %q: want \"always\" or a duration such as 2m", interval)
		}
		if g.Durability == driver.DurableFsync { // a bucket in memory is never synced
			g.Durability = driver.DurableInterval
			g.Window = window
		}
	}
	if serverbinary.NeededHere(setup) {
		_, err = setup.Server(name, "binary", commandServer)
	}
	if !setup.External {
		return g, err
	}
	found, err := inspect(ctx, setup)
	switch {
	case driver.IsRefused(err):
		return g, err
	case err != nil: // Open waits for the servers, and fails if they stay unreachable
		g = planned.guarantees(setup, driver.NotKnown)
		g.HeldBy = driver.NotKnown
		g.Reads = driver.NotKnown
		g.Notes = append(g.Notes, fmt.Sprintf("the bucket's settings are not known: %v", err))
		return g, nil
	}
	return found.guarantees(setup, driver.NotKnown), nil
}

// checkSchemes does not repeat an endpoint in its error, because a URL may contain a password.
func checkSchemes(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		scheme, address, schemed := strings.Cut(endpoint, "://")
		if !schemed {
			address = endpoint
		} else if !slices.Contains([]string{"nats", "tls", "ws", "wss"}, scheme) {
			return fmt.Errorf("an endpoint has the scheme %s: write host:port, optionally after nats://, tls://, ws:// or wss://", scheme)
		}
		if user, _, found := strings.CutLast(address, "@"); found && strings.Contains(user, ":") {
			return errors.New("an endpoint contains a password: write host:port, and use the option nats.credentials")
		}
	}
	return nil
}

func checkNodes(setup driver.Setup) error {
	if !setup.External && (setup.Nodes > maxReplicas || setup.Nodes%2 == 0) {
		return fmt.Errorf("nats runs on 1, 3 or 5 nodes, not %d: a bucket has at most %d replicas, and an even number adds no fault tolerance",
			setup.Nodes, maxReplicas)
	}
	return nil
}

// guarantees returns the guarantees of the streams, given the durability of the servers.
func (l *layout) guarantees(setup driver.Setup, durability driver.Durability) driver.Guarantees {
	b := l.bucket
	largest := l.maxPayload
	if b.MaxMsgSize > 0 { // otherwise the stream has no limit of its own
		largest = min(largest, int(b.MaxMsgSize))
	}
	g := driver.Guarantees{
		Durability: durability, HeldBy: driver.Majority, Reads: driver.Linearizable,
		Connections: 1, WatchCoalesces: true, LargestValue: max(largest-headerBytes, largest/2),
		Notes: []string{"set and delete each take two requests, a read and a write"},
	}
	if b.Replicas > 1 {
		g.FailureDetection = "election timeout 4s to 9s" // fixed in nats-server
		g.Reads = driver.Stale
		if !l.readsDirect(setup.Reads) {
			g.Reads = driver.Sequential
			g.Notes = append(g.Notes, "reads are not declared linearizable: "+
				"the leader serves them without confirming its leadership, and lists come from any replica, which may lag")
		}
	}
	if b.Replicas != setup.Nodes {
		g.Notes = append(g.Notes, fmt.Sprintf("the bucket's replica count is %d, and the endpoint count is %d", b.Replicas, setup.Nodes))
	}
	if b.Replicas/2 < setup.Nodes/2 { // a majority of the replicas is not a majority of the nodes
		g.HeldBy = driver.NotKnown
		if b.Replicas == 1 {
			g.HeldBy = driver.Primary
		}
	}
	if b.Storage == jetstream.MemoryStorage || b.PersistMode == jetstream.AsyncPersistMode {
		g.Durability = driver.DurableMemory
	}
	if b.MaxMsgsPerSubject != 1 {
		g.Notes = append(g.Notes, fmt.Sprintf("the bucket keeps earlier revisions of each key (max_msgs_per_subject %d)", b.MaxMsgsPerSubject))
	}
	if !b.AllowAtomicPublish {
		g.Lacks = append(g.Lacks, driver.CapabilityTransaction)
		g.Notes = append(g.Notes, "no transactions: the bucket does not have allow_atomic")
	}
	if l.counters == nil {
		g.Lacks = append(g.Lacks, driver.CapabilityCreateSequential)
		g.Notes = append(g.Notes, fmt.Sprintf("no sequential keys: %v", l.noCounters))
	}
	return g
}
