package mystore

import (
	"context"
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// These are the optional interfaces. benchctl detects them by their methods, so uncomment
// and implement the ones that your store supports. Each enables more workloads and more
// conformance tests. For a method's contract, run for example `go doc
// github.com/benchctl/benchctl/core/driver Watcher`. Declare in Guarantees.Features which of
// them the store has built in.

// Putter: write a key whether or not it exists. Without it, benchctl calls Set or Create for a put.
// Name the request in Info.Requests, so that reports can state it.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return errors.ErrUnsupported
}

// CompareAndSetter: write a key only if it has not changed since it was read.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	return nil, 0, errors.ErrUnsupported
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	return 0, errors.ErrUnsupported
}

// Transactor: set several keys atomically.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return errors.ErrUnsupported
}

// SequentialCreator: create a key with a sequence number that the store assigns.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	return "", errors.ErrUnsupported
}

// EphemeralCreator: create a key that is deleted when its session ends. The driver must
// also declare the option driver.OptionSessionTimeout.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return errors.ErrUnsupported
}

// EphemeralSequentialCreator: create a key that is both ephemeral and sequential. The recipe
// for locks and elections needs it.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	return "", errors.ErrUnsupported
}

// Watcher: report changes as they happen.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	return nil, errors.ErrUnsupported
}

// Awaiter: wait until a key is present or absent. Locks, elections and barriers need it.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return errors.ErrUnsupported
}

func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return errors.ErrUnsupported
}

// Syncer: wait until the session sees all acknowledged writes.
func (s *session) Sync(ctx context.Context) error {
	return errors.ErrUnsupported
}

// RangeReader: read keys with their values, in pages from one snapshot.
func (s *session) Range(ctx context.Context, prefix []byte, limit, pageSize int, visit func(key, value []byte)) (int, error) {
	return 0, errors.ErrUnsupported
}

// VersionedWriter: write or delete a key only if its version is the one that the caller passes.
func (s *session) CreateVersioned(ctx context.Context, key, value []byte) (version int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) Update(ctx context.Context, key, value []byte, version int64) (current int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) DeleteVersion(ctx context.Context, key []byte, version int64) (current int64, err error) {
	return 0, errors.ErrUnsupported
}

// LeasedCreator: create a key that expires. Import "time" for it.
func (s *session) CreateLeased(ctx context.Context, key, value []byte, ttl time.Duration) (version int64, err error) {
	return 0, errors.ErrUnsupported
}

// LeasedUpdater: update a key and give it a new lifetime. Import "time" for it.
func (s *session) UpdateLeased(ctx context.Context, key, value []byte, version int64, ttl time.Duration) (current int64, err error) {
	return 0, errors.ErrUnsupported
}

// MultiWriter: create, set, delete and check several keys atomically.
func (s *session) Multi(ctx context.Context, steps []driver.Step) error {
	return errors.ErrUnsupported
}

// HistoryCompactor: discard old revisions on a schedule.
func (s *session) CompactHistory(ctx context.Context, prefix []byte) (compacted bool, err error) {
	return false, errors.ErrUnsupported
}

// Sharer: have several requests in flight on one session.
func (s *session) Share() (driver.Session, error) {
	return nil, errors.ErrUnsupported
}

// KubernetesClient: read and watch with the requests of kube-apiserver.
func (s *session) UseKubernetesRequests() {}

// Abandoner: drop the session without cleanup, as a crashed client would.
func (s *session) Abandon() error {
	return errors.ErrUnsupported
}

// Silencer: like Abandon, but leave the connections open, as if the client's machine had failed.
func (s *session) Silence() (disconnect func(), err error) {
	return nil, errors.ErrUnsupported
}

// Locker: take a lock as the store's own client library does. Declare in Guarantees.NativeLocks
// whether the store keeps it like a write, or only in memory.
func (s *session) Lock(ctx context.Context, prefix []byte) (token int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) Unlock(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// UnorderedLocker: mark locks and elections that are not first come, first served.
func (s *session) Unordered() {}

// Elector: elect a leader as the store's own client library does.
func (s *session) Campaign(ctx context.Context, prefix []byte) (token int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) Resign(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// SpaceReporter: report storage usage and its limit, or that there is no limit. Without it, a
// run may write only a few megabytes to an existing cluster.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	return driver.Space{}, errors.ErrUnsupported
}

// WriteCoster: say how much space a server needs for a write. Err on the high side.
func (s *store) WriteCost() driver.WriteCost {
	return driver.WriteCost{Copies: 1, Overhead: 256, History: true}
}

// MemberLister: ask an existing cluster for its members, because an endpoint may be a proxy.
func (s *store) Members(ctx context.Context) ([]driver.Member, error) {
	return nil, errors.ErrUnsupported
}

// HealthChecker: name the members that are down. Without it, every member needs an endpoint.
func (s *store) LostMembers(ctx context.Context) ([]string, error) {
	return nil, errors.ErrUnsupported
}

// HazardInspector: report the server settings under which an ordinary load harms others.
func (s *store) Hazards(ctx context.Context) ([]driver.Hazard, error) {
	return nil, errors.ErrUnsupported
}

// ClusterIdentifier: identify an existing cluster, so that it gets one budget under all its addresses.
func (s *store) ClusterIDs(ctx context.Context) ([]string, error) {
	return nil, errors.ErrUnsupported
}

// DataInspector: find out whether other clients use an existing cluster. Without it,
// compaction and maintenance operations always need the user's consent.
func (s *store) HoldsOtherData(ctx context.Context) (bool, error) {
	return false, errors.ErrUnsupported
}

// AccessChecker: reject wrong credentials without writing, if Open and Session accept them.
func (s *store) CheckAccess(ctx context.Context) error {
	return errors.ErrUnsupported
}

// ConnectionLimiter: say how many connections a server accepts, so that other clients keep some.
func (s *store) ConnectionLimit(ctx context.Context) (driver.ConnectionLimit, error) {
	return driver.ConnectionLimit{}, errors.ErrUnsupported
}

// EndpointChecker: check a node that cannot be opened alone, such as a read-only replica.
func (mystore) CheckEndpoint(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// LeaderFinder: find the leader, so that benchctl can measure a failover and place clients by role.
func (mystore) Leader(ctx context.Context, setup driver.Setup) (int, error) {
	return 0, errors.ErrUnsupported
}

// MetricsProvider: say where the nodes publish their metrics, which are then archived.
func (mystore) ServerMetrics(ctx context.Context, setup driver.Setup, places []driver.Place) (driver.ServerMetrics, error) {
	return driver.ServerMetrics{}, errors.ErrUnsupported
}

// Profiler: check that the nodes can produce the profiles in setup.Profile.
func (mystore) CheckProfile(setup driver.Setup) error {
	return errors.ErrUnsupported
}

// Versioner: report the server version, which is archived with every run.
func (s *store) Version(ctx context.Context) (string, error) {
	return "my-store 1.0.0", nil
}

// Cleaner: remove a run's data from an external cluster. Implement it if the driver writes
// more than the keys, or if the store can delete in bulk.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// Notifier: report lost sessions. A store can embed driver.Incidents to implement it.
func (s *store) Notify(tell func(driver.Incident)) {}

// Provisioner: start the store's nodes on this machine, so that every run has a fresh
// cluster and `benchctl run --store my-store --nodes 1,3` works.
func (mystore) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	return 1, nil // ports per node
}

func (mystore) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	var nodes []driver.Node
	for i, place := range places {
		address := place.Address(0)
		nodes = append(nodes, driver.Node{
			Name:     driver.NodeName(i),
			Endpoint: address,
			Command:  []string{"my-store-server", "--listen", address, "--data", place.Dir},
			Ready:    driver.Probe{Address: address},
		})
	}
	return nodes, nil
}

// ServerFinder: report the installed server, so that each remote host may have it under its own path.
func (mystore) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	return nil // for each program, its name and either its path and version or why it is missing
}

// DurabilityInspector: ask the deployed servers whether a user's binary or setting has turned fsync off.
func (mystore) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	return driver.Guarantees{}, errors.ErrUnsupported
}

// ServerInspector: report the settings that the running servers did not apply as given. It needs InspectDurability too.
func (mystore) InspectServers(ctx context.Context, setup driver.Setup) driver.ServerState {
	return driver.ServerState{}
}

// Initiator: form a cluster from the nodes, once all of them are ready.
func (mystore) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	return errors.ErrUnsupported
}

// NodeController: control nodes that run in the plugin's own process.
func (mystore) StartNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

func (mystore) StopNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

func (mystore) KillNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

// Commander: add subcommands to the plugin binary, such as one that runs a node.
func (mystore) Commands() []driver.Command {
	return nil
}

// ConnectionSharer: let all sessions share as many connections as the option `connections` says.
func (mystore) SharesConnections() {}

// LibraryOpener: open clients as an application would, so that a sizing can show their failover.
func (mystore) Library(setup driver.Setup) driver.Library {
	return driver.Library{Name: "the library's name and version"}
}

func (mystore) OpenLibraryClient(ctx context.Context, setup driver.Setup) (driver.LibraryClient, error) {
	return &libraryClient{}, errors.ErrUnsupported
}

// LibraryClient: one such client, with all endpoints and the library's own reconnection.
type libraryClient struct{}

func (c *libraryClient) Put(ctx context.Context, key string, value []byte) error {
	return errors.ErrUnsupported
}

func (c *libraryClient) Get(ctx context.Context, key string) error {
	return errors.ErrUnsupported
}

func (c *libraryClient) Close() error {
	return nil
}

// LibraryMember: hold an ephemeral key, which the library keeps alive.
func (c *libraryClient) Join(ctx context.Context, key string) error {
	return errors.ErrUnsupported
}

func (c *libraryClient) Expired() bool {
	return false
}

// Maintenance operations, which workloads can trigger during a measurement.

// LeaderMover: transfer leadership to another node.
func (mystore) MoveLeader(ctx context.Context, setup driver.Setup) error {
	return errors.ErrUnsupported
}

// Compactor: discard the store's old revisions.
func (mystore) Compact(ctx context.Context, setup driver.Setup) error {
	return errors.ErrUnsupported
}

// Defragmenter: make a node reclaim the disk space of deleted data.
func (mystore) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// Snapshotter: take a snapshot of a node's data.
func (mystore) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// WriteAwaiter: return once a restarted node has acknowledged a write.
func (mystore) AwaitWrite(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// CatchUpAwaiter: return once a new member serves everything that was committed before.
func (mystore) AwaitCatchUp(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// MemberReplacer: prepare the cluster for a new, empty node that succeeds a lost one.
func (mystore) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}
