package mystore

import (
	"context"
	"errors"

	"github.com/benchctl/benchctl/core/driver"
)

// All that a store may also do. benchctl finds out by the methods which of it yours can:
// take the comment marks from those that it offers, and have them ask the store. Each
// lets more workloads run, and is tried by cases of the conformance suite that were
// skipped before. `go doc github.com/benchctl/benchctl/core/driver Watcher`, and so on,
// is what a method promises.

// Putter: write a key whether or not it is there.
func (s *session) Put(ctx context.Context, key, value []byte) error {
	return errors.ErrUnsupported
}

// CompareAndSetter: write a key if nobody has written it since it was read.
func (s *session) GetVersion(ctx context.Context, key []byte) (value []byte, version int64, err error) {
	return nil, 0, errors.ErrUnsupported
}

func (s *session) CompareAndSet(ctx context.Context, key, value []byte, version int64) (int64, error) {
	return 0, errors.ErrUnsupported
}

// Transactor: set several keys at one moment, or none.
func (s *session) SetAll(ctx context.Context, keys, values [][]byte) error {
	return errors.ErrUnsupported
}

// SequentialCreator: create a key under a number that the store gives.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	return "", errors.ErrUnsupported
}

// EphemeralCreator: create a key that vanishes with the session. Such a driver has the
// option driver.OptionSessionTimeout.
func (s *session) CreateEphemeral(ctx context.Context, key, value []byte) error {
	return errors.ErrUnsupported
}

// EphemeralSequentialCreator: both of these in one key. Locks and elections need it.
func (s *session) CreateEphemeralSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	return "", errors.ErrUnsupported
}

// Watcher: report changes as they happen.
func (s *session) Watch(ctx context.Context, prefix []byte) (<-chan driver.WatchEvent, error) {
	return nil, errors.ErrUnsupported
}

// Awaiter: wait until a key is there, or is not. Locks, elections and barriers need it.
func (s *session) AwaitPresent(ctx context.Context, key []byte) error {
	return errors.ErrUnsupported
}

func (s *session) AwaitAbsent(ctx context.Context, key []byte) error {
	return errors.ErrUnsupported
}

// Syncer: wait until the session sees all that was acknowledged.
func (s *session) Sync(ctx context.Context) error {
	return errors.ErrUnsupported
}

// Abandoner: leave the session as a client that dies.
func (s *session) Abandon() error {
	return errors.ErrUnsupported
}

// Locker: take a lock as the store's own client library does.
func (s *session) Lock(ctx context.Context, prefix []byte) (token int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) Unlock(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// Elector: elect a leader as the store's own client library does.
func (s *session) Campaign(ctx context.Context, prefix []byte) (token int64, err error) {
	return 0, errors.ErrUnsupported
}

func (s *session) Resign(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// SpaceReporter: report storage usage, so that a run stops before it fills an external cluster.
func (s *store) Space(ctx context.Context) (driver.Space, error) {
	return driver.Space{}, errors.ErrUnsupported
}

// EndpointChecker: check a node that cannot be opened alone, such as a read-only replica.
func (mystore) CheckEndpoint(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// Versioner: say which version the servers run, to be archived with every run.
func (s *store) Version(ctx context.Context) (string, error) {
	return "my-store 1.0.0", nil
}

// Cleaner: remove what a run has written to a cluster that others own, where it is
// more than the keys, or can be done at once.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	return errors.ErrUnsupported
}

// Notifier: tell of sessions that were lost. driver.Incidents does it for a store that
// embeds it.
func (s *store) Notify(tell func(driver.Incident)) {}

// Provisioner: start the store's nodes on this machine, so that every run has a fresh
// cluster and `benchctl run --store my-store --nodes 1,3` works.
func (mystore) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	return 1, nil // of each node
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

// Initiator: make one store of the nodes, once all of them serve.
func (mystore) Initiate(ctx context.Context, setup driver.Setup, places []driver.Place) error {
	return errors.ErrUnsupported
}

// NodeController: nodes that live in the plugin's own process.
func (mystore) StartNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

func (mystore) StopNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

func (mystore) KillNode(ctx context.Context, node string) error {
	return errors.ErrUnsupported
}

// Commander: commands of the plugin's binary, such as one that runs a node.
func (mystore) Commands() []driver.Command {
	return nil
}

// What operators do to the store, so that workloads can do it while they measure.

// LeaderMover: have a node lead that did not.
func (mystore) MoveLeader(ctx context.Context, setup driver.Setup) error {
	return errors.ErrUnsupported
}

// Compactor: take away the history of the store.
func (mystore) Compact(ctx context.Context, setup driver.Setup) error {
	return errors.ErrUnsupported
}

// Defragmenter: have a node give back the room of what was deleted.
func (mystore) Defragment(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// Snapshotter: take a copy of a node's data.
func (mystore) Snapshot(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}

// MemberReplacer: have the other nodes expect a new one in the place of one that was lost.
func (mystore) ReplaceMember(ctx context.Context, setup driver.Setup, endpoint string) error {
	return errors.ErrUnsupported
}
