// Package driver is what the author of a plugin implements: the driver of one
// kind of store.
//
// A driver has three types: [Driver], which says what it is and connects; [Store],
// an open connection; and [Session], one client of the store, which executes the
// operations. A plugin is a binary whose main serves the driver:
//
//	func main() { plugin.Serve(mystore.Driver()) }
//
// `benchctl plugin new` writes all of this on a stand-in for the store, and
// docs/plugins.md leads on from there. The first example below is the smallest driver.
// Package drivertest puts a driver through the conformance suite in its author's tests.
//
// # What is optional
//
// Whatever else a store can do is a method more. It is found by type assertion and told
// to benchctl, which refuses a workload that needs one the driver lacks before anything
// starts.
//
//   - Operations of a session: [Putter], [CompareAndSetter], [Transactor],
//     [SequentialCreator], [EphemeralCreator], [EphemeralSequentialCreator].
//   - To be told, and to wait: [Watcher], [Awaiter], [Syncer].
//   - The store's own lock and election: [Locker], [Elector].
//   - The death of a client: [Abandoner].
//   - Of a store: its servers' version ([Versioner]), what befalls sessions
//     ([Notifier]), and removing what a run has left ([Cleaner]).
//   - What operators do: [LeaderMover], [Compactor], [Defragmenter], [Snapshotter].
//   - Deploying the store on this machine: [Provisioner], and for few stores
//     [Initiator], [NodeController] and [Commander].
//
// # Keys and values
//
// A key is a path of ASCII letters, digits, '-', '_' and '.', in parts that each
// begin with a slash, such as "/benchctl/17/t3/00000042". It has up to 20 parts
// and 250 bytes, and its parents are never keys of the same workload. A prefix is
// a key followed by a slash. A value is any bytes, from none to 16 MiB; one that
// the store does not take fails as [Other].
//
// Keys and values that a driver is handed are the caller's again when the call
// returns. What it returns is valid until the session's next call.
//
// # Threads, time and contexts
//
// Each thread of a run has a session of its own, and uses it for one operation at a time.
// Sessions of a store are opened and used at once.
//
// An operation ends within [Setup.Timeout], the opening of a session or watch too; waits
// and watches last as long as their context. The context of an operation is the run's:
// when it ends the operation returns within a second. A [Guard] sees to both for a client
// library that does not.
//
// What a driver does in an operation is measured with it: it should ask the store once,
// and neither batch, cache nor retry. Everything else may take seconds.
//
// # Errors
//
// An operation fails with a class: one of [ErrExists], [ErrNotFound], [ErrConflict],
// which had no effect, [ErrTimeout] and [ErrUnavailable], which may have had one, or the
// store's own error, given a class by [Classed]. See [Error].
package driver

import (
	"context"
	"time"
)

// SDKVersion is the version of the SDK that a plugin was built with: of this
// package, core/plugin and core/driver/drivertest.
const SDKVersion = "0.1.0"

// A Driver knows one kind of store. It lives as long as the plugin's process.
//
// Optional interfaces: Provisioner, NodeController, Initiator, Commander, LeaderMover,
// Compactor, Defragmenter, Snapshotter, EndpointChecker.
type Driver interface {
	// Info says what the driver is. It must work without a store.
	Info() Info
	// Guarantees says what a setup promises its clients, or why the setup is
	// impossible here: what is missing on this machine, which option is wrong. It
	// is called before anything is started, and may take some seconds.
	Guarantees(ctx context.Context, setup Setup) (Guarantees, error)
	// Open connects to the store. It returns once the store serves requests or
	// ctx ends, which benchctl lets happen after half a minute, the opening of the
	// run's sessions included. ctx bounds only the call.
	Open(ctx context.Context, setup Setup) (Store, error)
}

// A Store is an open connection to a store, shared by all threads of a run.
//
// Optional interfaces: Versioner, Notifier, Cleaner, SpaceReporter.
type Store interface {
	// Session opens one more session. The number says which of the run's it is,
	// from 0: a driver that spreads sessions over nodes takes it modulo their
	// number. More than one session may be opened under a number, one after the
	// other or at once, and several are opened at once. ctx bounds only the call.
	Session(ctx context.Context, number int) (Session, error)
	// Close releases everything. It may be called twice.
	Close() error
}

// A Session is one client of the store. One goroutine uses it at a time.
//
// A driver must not keep or change the keys and values that it is handed after
// the call returns; what it returns is valid until the session's next call.
//
// An operation that fails returns an error with its class: see Error. One that
// takes longer than Setup.Timeout fails with ErrTimeout: see Guard. The ctx of an
// operation is the run's; it ends when the run is stopped, and the operation
// returns soon after, within a second, with whatever error.
//
// Optional interfaces: Putter, EphemeralCreator, SequentialCreator,
// EphemeralSequentialCreator, CompareAndSetter, Transactor, Watcher, Awaiter,
// Syncer, Abandoner, Locker, Elector.
type Session interface {
	// Create writes a new key. It fails with ErrExists if the key is present.
	Create(ctx context.Context, key, value []byte) error
	// Set writes a key that is present. It fails with ErrNotFound if it is absent,
	// and creates none.
	Set(ctx context.Context, key, value []byte) error
	// Get reads a key. It fails with ErrNotFound if the key is absent. An empty
	// value may come back as nil.
	Get(ctx context.Context, key []byte) (value []byte, err error)
	// Delete removes a key. It fails with ErrNotFound if the key is absent.
	Delete(ctx context.Context, key []byte) error
	// List returns the keys that begin with prefix, which ends in a slash: whole
	// keys, at whatever depth, in ascending order. Where there are none it returns
	// none, and no error.
	List(ctx context.Context, prefix []byte) (keys []string, err error)
	// Close ends the session. It may be called twice.
	Close() error
}

// Setup is how a store is deployed and spoken to.
type Setup struct {
	// Nodes is the number of the store's nodes, at least 1.
	Nodes int `json:"nodes"`
	// Reads is the consistency that is asked of reads, at least: a store that has
	// only stronger ones serves the setup, and declares what it gives.
	Reads Consistency `json:"reads"`
	// Options has every option that the driver declares, defaults filled in.
	Options map[string]string `json:"options,omitempty"`
	// Env has the environment variables that were added for the plugin and for every
	// node that is deployed: benchctl adds them, a driver need not. Beside them both
	// have few: docs/command.md lists them.
	Env map[string]string `json:"env,omitempty"`
	// Endpoints is where the nodes are reached, one entry for each: what Provision
	// gave as Node.Endpoint, or if External is set what the user gave, as she wrote
	// it: host:port, or whatever else the driver's documentation says, such as a
	// URL. It is empty where nothing is deployed.
	Endpoints []string `json:"endpoints,omitempty"`
	// External says that the nodes are not ours to start or stop.
	External bool `json:"external,omitempty"`
	// KeyPrefix is the directory that the user chose for the keys of all runs, without a
	// trailing slash. It is empty for the default: call Root instead of reading it.
	KeyPrefix string `json:"key_prefix,omitempty"`
	// NodeHosts names the machines that the nodes live on, in turn, where that is not the
	// plugin's own.
	NodeHosts []string `json:"node_hosts,omitempty"`
	// Hosts names the machines that the load comes from, where that is not benchctl's alone.
	Hosts []string `json:"hosts,omitempty"`
	// Distance is how long it takes from node to node and back, such as 2ms, beside what the
	// network takes by itself; empty: nothing was asked for.
	Distance string `json:"distance,omitempty"`
	// Paired says that the run alternates with other runs in short slices. Its sessions are
	// idle in between, for minutes while another run warms up. A driver need not act on it.
	Paired bool `json:"paired,omitempty"`
	// Secret is a random text of letters and digits that is made anew for every
	// cluster that is deployed, for the passwords and keys of its nodes. Provision,
	// Initiate and Open are given the same. It is never archived. It belongs into
	// Node.Files or an Env: a command with it, which everybody on the machine could
	// read, is refused.
	Secret string `json:"secret,omitempty"`
	// Timeout bounds each operation of a session, the opening of a watch and of a
	// session included: the driver ends what takes longer, with ErrTimeout. It
	// does not bound an Awaiter's waits, nor a watch once it is set. A Guard does
	// this for drivers whose client library does not, or not cheaply.
	Timeout time.Duration `json:"timeout_ns"`
}

// Info is what a driver says of itself.
type Info struct {
	Name         string // of the store: lower-case letters, digits and hyphens, a letter first
	Version      string // of the driver
	StoreVersion string // of the store that it carries, if any
	Summary      string // one line
	Options      []Option
	// Session is a nil pointer of the type of the driver's sessions: its
	// optional interfaces are the capabilities that are told to benchctl.
	Session Session
	// WatchCoalesces declares Guarantees.WatchCoalesces for every setup. It is part
	// of the plugin's description, which is available without a setup.
	WatchCoalesces bool
	// MinWarmUp is for servers that are compiled just in time.
	MinWarmUp WarmUp
}

// WarmUp is the least load after which a freshly deployed cluster can be at its full speed.
// An automatic warm-up does not end before both minimums are reached, however steady
// performance looks.
type WarmUp struct {
	Time time.Duration `json:"time_ns,omitempty"`
	Ops  int64         `json:"ops,omitempty"` // successful operations of all threads together
}

// A Versioner is a store that knows what its servers run.
type Versioner interface {
	// Version returns the version of the store's servers with the name of what
	// they are, such as "etcd 3.6.1".
	Version(ctx context.Context) (string, error)
}

// A Cleaner is a store that removes what was written to it by other means than
// listing keys and deleting each, or writes more than the keys that it is asked to.
type Cleaner interface {
	// Clean removes every key that begins with prefix, which ends in a slash, and
	// what the driver has written for those keys: counters, parents. It returns once
	// they are gone. It is called when a run on a cluster that is not ours has ended.
	Clean(ctx context.Context, prefix []byte) error
}

// A Notifier is a store that tells what befalls its sessions.
type Notifier interface {
	// Notify is called once, before any session is opened. The store calls
	// tell, from any goroutine, until it is closed.
	Notify(tell func(Incident))
}

// Incident is something that befell a session. It is archived as an event.
type Incident struct {
	Kind   IncidentKind
	Node   string // the endpoint that the session was connected to, if known
	Detail string
}

// IncidentKind is the kind of an incident.
type IncidentKind string

// The kinds of incidents.
const (
	SessionLost    IncidentKind = "session-lost"    // its connection broke; the session may live on
	SessionResumed IncidentKind = "session-resumed" // it is connected again
	SessionExpired IncidentKind = "session-expired" // the store has given it up; a new one takes its place
	SessionAdded   IncidentKind = "session-added"   // it has reached a limit of the store, and the driver has opened an extra one for it
)
