// Package driver defines the interfaces that a plugin author implements to add a kind of
// store.
//
// A driver has three types: [Driver] describes itself and connects, [Store] is an open
// connection, and [Session] is one client, which executes the operations. A plugin is a
// binary whose main function serves the driver:
//
//	func main() { plugin.Serve(mystore.Driver()) }
//
// `benchctl plugin new` generates all of this for a placeholder store, and docs/reference/plugins.md
// describes the next steps. The first example below is a minimal driver. Package
// drivertest runs the conformance suite from a driver's own tests.
//
// # Optional features
//
// Every other feature is an optional interface, which is detected by type assertion. If a
// workload needs a feature that the driver does not support, benchctl rejects it before
// anything starts. `benchctl plugin check` names those that the review still needs.
//
//   - Session operations: [Putter], [CompareAndSetter], [Transactor],
//     [SequentialCreator], [EphemeralCreator], [EphemeralSequentialCreator].
//   - The requests of production clients: [RangeReader], [VersionedWriter],
//     [LeasedCreator], [LeasedUpdater], [MultiWriter], [HistoryCompactor], [Sharer], [KubernetesClient].
//   - Watching and waiting: [Watcher], [Awaiter], [Syncer].
//   - The store's native locks and elections: [Locker], [Elector].
//   - Simulating a client that crashes or goes silent: [Abandoner], [Silencer].
//   - On a store: the server version ([Versioner]), session incidents
//     ([Notifier]), and cleanup after a run ([Cleaner]).
//   - Protecting an existing cluster: [SpaceReporter], [WriteCoster], [MemberLister],
//     [ClusterIdentifier], [DataInspector], [AccessChecker], [ConnectionLimiter],
//     [HealthChecker], [HazardInspector].
//   - Checking one endpoint of an existing cluster: [EndpointChecker].
//   - Finding the leader, to make it fail or to place clients: [LeaderFinder] or [Node.Leads].
//   - Maintenance operations: [LeaderMover], [Compactor], [Defragmenter], [Snapshotter],
//     [MemberReplacer].
//   - Deploying the store: [Provisioner] and, for a few stores,
//     [ServerFinder], [DurabilityInspector], [Initiator], [NodeController] and [Commander].
//   - Clients of the store's own library in a failover: [LibraryOpener].
//   - Sharing connections among sessions: [ConnectionSharer].
//   - Profiling the deployed nodes: [Profiler].
//
// # Keys and values
//
// A key is a slash-separated path of ASCII letters, digits, '-', '_' and '.' that begins
// with a slash, such as "/benchctl/17/t3/00000042". It has up to 20 segments and 250
// bytes, and its parents are never keys of the same workload. A prefix is a key followed
// by a slash. A value is 0 to 16 MiB of arbitrary bytes. If the store rejects a value, the
// operation fails with class [Other].
//
// A driver must not retain the keys and values passed to it after the call returns. Its
// results need to stay valid only until the session's next call.
//
// # Threads, time and contexts
//
// Each thread of a run has its own session, and executes one operation on it at a time.
// The sessions of a store are opened and used concurrently.
//
// An operation must end within [Setup.Timeout], and so must opening a session or a watch.
// Waits and established watches last as long as their context. Operations receive the
// run's context, and must return within a second after it ends. A [Guard] enforces both
// limits if the client library does not.
//
// Everything that a driver does during an operation counts towards its latency, so it
// should send one request, and should not batch, cache or retry. All other methods may
// take seconds.
//
// # Errors
//
// Every error of an operation has a class. [ErrExists], [ErrNotFound] and [ErrConflict]
// mean that the operation had no effect. After [ErrTimeout] or [ErrUnavailable] it may
// have had one. [Classed] attaches a class to the store's own error. See [Error].
package driver

import (
	"context"
	"time"
)

// SDKVersion is the version of the SDK that a plugin was built with. The SDK is this
// package, core/plugin and core/driver/drivertest.
const SDKVersion = "0.16.0"

// A Driver implements one kind of store. It lives as long as the plugin's process.
//
// Optional interfaces: Provisioner, ServerFinder, DurabilityInspector, NodeController, Initiator, Commander, LeaderMover,
// Compactor, Defragmenter, Snapshotter, EndpointChecker, LeaderFinder, LibraryOpener, ConnectionSharer.
type Driver interface {
	// Info describes the driver. It must work without a store.
	Info() Info
	// Guarantees returns the guarantees that a setup gives its clients. It returns an
	// error if the setup cannot work here, for example because a program is missing or an
	// option is invalid. It is called before anything starts, and may take a few seconds.
	Guarantees(ctx context.Context, setup Setup) (Guarantees, error)
	// Open connects to the store. It returns once the store is ready or ctx ends. benchctl
	// allows 30 seconds for Open and for opening the run's sessions together. ctx applies
	// only to this call.
	//
	// benchctl opens a store again while it is in use, for example for a failover's probe,
	// and possibly with another timeout or another order of the endpoints. That must change
	// nothing for existing clients, including those of a LibraryOpener. So Open may create
	// what is missing, but must not reset or reconfigure what exists.
	Open(ctx context.Context, setup Setup) (Store, error)
}

// A Store is an open connection to a store, shared by all threads of a run.
//
// Optional interfaces: Versioner, Notifier, Cleaner, SpaceReporter, WriteCoster,
// MemberLister, ClusterIdentifier, DataInspector, AccessChecker, ConnectionLimiter,
// HealthChecker, HazardInspector.
type Store interface {
	// Session opens a session. The argument `number` is the session's index in the run,
	// from 0; to spread sessions across nodes, take it modulo the node count. Session is
	// called concurrently, and several sessions may have the same number, even at the same
	// time. ctx applies only to this call.
	Session(ctx context.Context, number int) (Session, error)
	// Close releases everything that this Store holds, and nothing that another Store of the
	// same cluster uses. It may be called twice.
	Close() error
}

// A Session is one client of the store. Only one goroutine uses it at a time.
//
// A driver must not retain or modify the keys and values passed to it after the call
// returns. Its results need to stay valid only until the session's next call.
//
// A failed operation returns an error with a class: see Error. An operation that takes
// longer than Setup.Timeout fails with ErrTimeout: see Guard. Operations receive the run's
// context, which ends when the run is stopped. They must then return within a second, with
// any error.
//
// Optional interfaces: Putter, EphemeralCreator, SequentialCreator,
// EphemeralSequentialCreator, CompareAndSetter, Transactor, Watcher, Awaiter, Syncer,
// Abandoner, Silencer, Locker, Elector, RangeReader, VersionedWriter, LeasedCreator,
// MultiWriter, HistoryCompactor, Sharer, KubernetesClient.
type Session interface {
	// Create writes a new key. It fails with ErrExists if the key is present.
	Create(ctx context.Context, key, value []byte) error
	// Set overwrites an existing key. If the key is absent, it fails with ErrNotFound and
	// does not create it.
	Set(ctx context.Context, key, value []byte) error
	// Get reads a key. It fails with ErrNotFound if the key is absent. An empty
	// value may come back as nil.
	Get(ctx context.Context, key []byte) (value []byte, err error)
	// Delete removes a key. It fails with ErrNotFound if the key is absent.
	Delete(ctx context.Context, key []byte) error
	// List returns the full names of all keys that begin with prefix, at any depth, in
	// ascending order. prefix ends in a slash. An empty result is not an error.
	List(ctx context.Context, prefix []byte) (keys []string, err error)
	// Close ends the session. It may be called twice.
	Close() error
}

// Setup describes how a store is deployed and how clients connect to it.
type Setup struct {
	// Nodes is the number of the store's nodes, at least 1.
	Nodes int `json:"nodes"`
	// Reads is the minimum read consistency. A store that has only stronger reads accepts
	// the setup, and declares the consistency that it provides.
	Reads Consistency `json:"reads"`
	// Options has every option that the driver declares, defaults filled in.
	Options map[string]string `json:"options,omitempty"`
	// Env holds the extra environment variables of every deployed node. Those of --env, but not of STORE.env.NAME,
	// are also set for the plugin. benchctl sets them, so a driver does not have to. Plugins and nodes inherit only a
	// few other variables, which docs/reference/behaviour.md lists.
	Env map[string]string `json:"env,omitempty"`
	// Places has the places that were passed to Provision. It is set only for a [DurabilityInspector].
	Places []Place `json:"places,omitempty"`
	// PeakConnections is the most connections that the cluster's runs open to one node, for a server that must be
	// configured for them. It follows from the driver's Guarantees. It is set only for Provision, and is 0 if unknown.
	PeakConnections int `json:"peak_connections,omitempty"`
	// Endpoints has one client address per node, taken from Node.Endpoint. If External is
	// set, it holds the user's endpoints verbatim: host:port, or any other form that the
	// driver documents, such as a URL. It is empty if nothing is deployed.
	Endpoints []string `json:"endpoints,omitempty"`
	// External means that the cluster already exists, and benchctl does not start or stop
	// its nodes.
	External bool `json:"external,omitempty"`
	// KeyPrefix is the directory that the user chose for the keys of all runs, without a
	// trailing slash. It is empty if the user kept the default, so call [Setup.Root]
	// instead of reading this field.
	KeyPrefix string `json:"key_prefix,omitempty"`
	// NodeHosts names the remote hosts to which the nodes are assigned round-robin. It is
	// empty if the nodes run on the plugin's machine.
	NodeHosts []string `json:"node_hosts,omitempty"`
	// OnNodeHost means that this process of the plugin runs on one of NodeHosts: see [ServerFinder].
	OnNodeHost bool `json:"on_node_host,omitempty"`
	// Servers repeats Guarantees.Servers for a load generator, whose machine may lack the servers.
	Servers []InstalledServer `json:"servers,omitempty"`
	// Hosts names the machines that generate the load. It is empty if only benchctl's
	// machine does.
	Hosts []string `json:"hosts,omitempty"`
	// Distance is the emulated round-trip time between nodes, such as 2ms, which is added
	// to the network's real latency. It is empty if none was requested.
	Distance string `json:"distance,omitempty"`
	// Disk is the mean sync time of etcd's fio test on the nodes' emulated disks, such as 3ms. It is
	// empty if none was requested. A driver may ignore this field.
	Disk string `json:"disk,omitempty"`
	// Fsync is the emulated minimum duration of the nodes' syncs, such as 3ms. It is empty if none
	// was requested. A driver may ignore this field.
	Fsync string `json:"fsync,omitempty"`
	// NodeCores is the number of cores that each node has to itself, or 0 if all processes share
	// the machine's cores. A driver may ignore this field.
	NodeCores int `json:"node_cores,omitempty"`
	// NodeCPU is each node's CPU quota in cores, such as 0.5, and NodeMemory its memory limit, such as 256MiB.
	// They are empty without a limit. benchctl enforces them, so a driver may ignore these fields.
	NodeCPU    string `json:"node_cpu,omitempty"`
	NodeMemory string `json:"node_memory,omitempty"`
	// LogDir is the directory that the user chose for the write-ahead logs. A node uses its [Place.LogDir].
	LogDir string `json:"log_dir,omitempty"`
	// Clients is "leader" or "followers" if the sessions connect only to those nodes, and otherwise
	// "spread" or empty. The load generator chooses session numbers accordingly, so a driver may
	// ignore this field.
	Clients string `json:"clients,omitempty"`
	// ByRole means that sessions are placed relative to the leader, if it can be identified. During
	// the load, Endpoints may then start with the leader. A driver may ignore this field.
	ByRole bool `json:"by_role,omitempty"`
	// Paired means that the run alternates with other runs in short slices. The run's
	// sessions are idle between slices, for minutes if another run is warming up. A driver
	// may ignore this field.
	Paired bool `json:"paired,omitempty"`
	// NoServerMetrics means that benchctl will not collect server metrics, so a
	// MetricsProvider need not enable them.
	NoServerMetrics bool `json:"no_server_metrics,omitempty"`
	// Bulk means that the workload measures how much data the store can hold, so a driver should
	// lift the limits that suit only small data sets. A driver may ignore this field.
	Bulk bool `json:"bulk,omitempty"`
	// Profile lists the kinds of profile to capture from the nodes: see [Profiler].
	Profile []ProfileKind `json:"profile,omitempty"`
	// Without names the effects on other clients, such as compaction, that were removed from
	// the workload because the user did not allow them. A driver may ignore this field.
	Without []string `json:"without,omitempty"`
	// Inspecting means that the store is opened only to be examined, as by a dry run. Open and
	// Session must then create nothing on the cluster, such as a bucket or a directory.
	Inspecting bool `json:"inspecting,omitempty"`
	// Secret is a random alphanumeric string, generated for each deployed cluster, for the
	// passwords and keys of its nodes. Provision, Initiate and Open receive the same
	// value. The secret is never archived, and is redacted from logs. Pass it through
	// Node.Files or Node.Env.
	// benchctl rejects a command line that contains the secret, because every user of the
	// machine could read it there.
	Secret string `json:"secret,omitempty"`
	// Timeout limits each operation of a session, including opening the session or a
	// watch. The driver must abort a slower operation with ErrTimeout. The limit does not
	// apply to an Awaiter's waits or to an established watch. Use a Guard if the client
	// library cannot enforce it cheaply.
	Timeout time.Duration `json:"timeout_ns"`
}

// Info describes a driver.
type Info struct {
	Name         string // the store's name: lower-case letters, digits and hyphens, starting with a letter
	Version      string // the driver's version
	StoreVersion string // the version of the bundled server, if any
	Summary      string // one line
	Options      []Option
	// Session is a nil pointer of the driver's session type. The optional interfaces that
	// it implements are reported to benchctl as capabilities.
	Session Session
	// WatchCoalesces declares Guarantees.WatchCoalesces for every setup. It is part
	// of the plugin's description, which is available without a setup.
	WatchCoalesces bool
	// MinWarmUp is the minimum warm-up for JIT-compiled servers.
	MinWarmUp WarmUp
	// TypicalWarmUp is how long the automatic warm-up of a fresh cluster usually lasts, or 0 if
	// that is unknown. benchctl uses it only to estimate the duration of an experiment.
	TypicalWarmUp time.Duration
	// MaxNodes is the most nodes that the driver deploys, or 0 if it does not limit the
	// default cluster sizes. Guarantees must still reject larger setups.
	MaxNodes int
	// SeparateLog declares that Provision puts each node's write-ahead log into [Place.LogDir], if that
	// is set. benchctl rejects a log directory for any other driver.
	SeparateLog bool
	// Requests maps operations to the store's names for the requests that they send, such as "put"
	// to "PUT /v1/kv". Reports state the entry for "put" or, if the session is no [Putter], the
	// entry for "set" or "create", whichever replaced it.
	Requests map[string]string
	// Secrets names the settings whose values benchctl must not archive or print: options such as
	// "license" or "config.cipher-key", and variables such as "env.MYSTORE_SEED". A * stands for any
	// text, as in "config.*.seed". benchctl also masks the settings whose names suggest a password.
	Secrets []string
	// WatchEffect is a clause that says how watches and waits affect the other clients of an existing cluster,
	// beyond their load, such as "delay other clients' commits". A workload that has any needs the user's consent.
	WatchEffect string
	// CleansWithoutKeys means that something of the driver's, such as a schema, can outlast the keys of all runs. If
	// `benchctl clean --remove` finds no run, it then calls the [Cleaner] with Setup.Inspecting and a prefix without keys.
	CleansWithoutKeys bool
}

// WarmUp is the minimum load that a freshly deployed cluster needs to reach full speed. An
// automatic warm-up lasts until both the minimum duration and the minimum operation count
// are reached, even if performance looks steady earlier.
type WarmUp struct {
	Time time.Duration `json:"time_ns,omitempty"`
	Ops  int64         `json:"ops,omitempty"` // successful operations of all threads together
}

// A Versioner is a store that can report its server version.
type Versioner interface {
	// Version returns the product name and version of the servers, such as "etcd 3.6.1".
	Version(ctx context.Context) (string, error)
}

// A Cleaner is a store with its own cleanup. Implement it if there is a better way than
// listing and deleting keys one by one, or if the driver writes keys of its own.
type Cleaner interface {
	// Clean removes every key that begins with prefix, and anything that the driver wrote
	// for those keys, such as counters and parents. prefix ends in a slash. Clean returns
	// once the keys are gone. It is called after a run on an external cluster. If it can take
	// more than a minute, it must call [ReportProgress] after each batch.
	Clean(ctx context.Context, prefix []byte) error
}
