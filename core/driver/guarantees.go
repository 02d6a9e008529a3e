package driver

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// AskWithin is the timeout for querying a program or an external cluster in
// Driver.Guarantees. It is long because busy servers respond slowly.
const AskWithin = 20 * time.Second

// Guarantees describes the durability and consistency of a setup, and the driver
// capabilities that the setup does not support. It is archived with every run and printed
// with the results. Declare only what you can prove, and use NotKnown for the rest.
type Guarantees struct {
	// Durability is where a write is stored when it is acknowledged, and HeldBy is the set
	// of nodes that have stored it by then.
	Durability Durability `json:"durability"`
	HeldBy     Holders    `json:"held_by"`
	// Window is the sync interval for DurableInterval.
	Window time.Duration `json:"window_ns,omitempty"`
	// Reads is the read consistency.
	Reads Consistency `json:"reads"`
	// Connections is the number of network connections per session. If sessions share
	// connections instead, SharedConnections is the number of shared connections. -1 means
	// unknown.
	Connections       int `json:"connections"`
	SharedConnections int `json:"shared_connections,omitempty"`
	// LeaseConnections and WatchConnections are the further connections that a session opens to
	// renew its lease, and for each watch. They are not archived.
	LeaseConnections int `json:"lease_connections,omitempty"`
	WatchConnections int `json:"watch_connections,omitempty"`
	// TLS means that the sessions' connections are encrypted.
	TLS bool `json:"tls,omitempty"`
	// Provisional means that an existing cluster has not answered yet, so that TLS is unknown. Before a run,
	// benchctl then waits for the cluster and asks again. It is not archived.
	Provisional bool `json:"provisional,omitempty"`
	// Heap is set if the driver deploys servers with a fixed heap. It is not archived, because
	// the setup's options determine it.
	Heap *Heap `json:"heap,omitempty"`
	// Ineffective maps the options that do not take effect, such as "sync" or "env.NAME", to the reason.
	// Outside maps those that reach beyond the run to their effect, such as "sends traces to a collector".
	// benchctl archives them as warnings, if the user gave the option.
	Ineffective map[string]string `json:"ineffective,omitempty"`
	Outside     map[string]string `json:"outside,omitempty"`

	// Lacks lists the session capabilities that the driver has but this setup does not
	// support, for example because the servers are too old. A refusal quotes the Notes that
	// begin with "no ", such as "no watches: the user may not subscribe".
	Lacks []Capability `json:"lacks,omitempty"`
	// WatchCoalesces means that a watch may miss changes that follow each other closely.
	// The watch reports the misses that it knows of in WatchEvent.Missed.
	WatchCoalesces bool `json:"watch_coalesces,omitempty"`
	// LargestValue is the maximum size of a value in bytes. The same limit applies to the
	// size of a transaction, counted as the sum of its values plus 250 bytes per key. 0
	// means 16 MiB, the most that a workload can use.
	LargestValue int `json:"largest_value,omitempty"`
	// LargestTransaction is the maximum number of keys in a transaction. 0 means 100, the
	// most that a workload can use.
	LargestTransaction int `json:"largest_transaction,omitempty"`

	// SessionTimeout is the timeout that the servers grant, if it differs from [OptionSessionTimeout]. Fair
	// settings and comparisons then use it instead of the option.
	SessionTimeout time.Duration `json:"session_timeout_ns,omitempty"`

	// NativeLocks says where the store keeps the locks of a [Locker] or an [Elector]. Leave it empty if the
	// driver has neither, or if you do not know. Locks and elections of stores that differ in it are not
	// like for like. Gates, targets, histories and sizings ignore it.
	NativeLocks LockStorage `json:"native_locks,omitempty"`
	// LockTimer is the period of a timer that a waiter of a [Locker] or an [Elector] must await, so that a thread gets about
	// one contended lock in each period on any machine. Results at that limit give no ratio. Gates ignore it.
	LockTimer time.Duration `json:"lock_timer_ns,omitempty"`

	// NoFailover means that no node takes over by itself if the leader or primary fails. Results then say so, and
	// a sizing credits the setup with no spare node. Leave it false if that is unknown, as for an existing cluster
	// that a separate tool may manage. It does not keep stores from being ranked.
	NoFailover bool `json:"no_failover,omitempty"`
	// FailureDetection is the setting that determines how soon the nodes replace an
	// unresponsive leader, such as "election timeout 1s". It is shown next to outage
	// times. It is empty if the setting is unknown or the store has no failover.
	FailureDetection string `json:"failure_detection,omitempty"`
	// FailureDetectionOption names the driver's option that changes this setting, if there is one.
	FailureDetectionOption string `json:"failure_detection_option,omitempty"`
	// FailureTimeout is the length of that setting, or 0 if it has no single length. It only describes a
	// run: comparisons and histories ignore it.
	FailureTimeout time.Duration `json:"failure_timeout_ns,omitempty"`

	// Servers lists the programs that a [ServerFinder] found on remote node hosts. A driver does not
	// set this field.
	Servers []InstalledServer `json:"servers,omitempty"`

	// PutRequest names the request that the run's puts sent: see Info.Requests. It is empty if the
	// workload has no put. A driver does not set this field.
	PutRequest string `json:"put_request,omitempty"`

	// DataMount and LogMount are the mount points of the disks that held the nodes' data and, with
	// Setup.LogDir, their logs. They are empty if that is unknown. A driver does not set these fields.
	DataMount string `json:"data_mount,omitempty"`
	LogMount  string `json:"log_mount,omitempty"`
	// MemoryIncludesProgram means that Setup.NodeMemory included the pages of the server's program. It is false
	// without a limit, and in runs before 0.15.0. A driver does not set this field.
	MemoryIncludesProgram bool `json:"memory_includes_program,omitempty"`

	// ClientLibrary names the library that the sessions use, with its version, such as "clientv3 3.7.4".
	// It only describes a run: comparisons and histories ignore it.
	ClientLibrary string `json:"client_library,omitempty"`
	// Features describes the store, and changes no verdict.
	Features Features `json:"features,omitzero"`

	// Notes are one-line remarks that are shown with every comparison.
	Notes []string `json:"notes,omitempty"`
}

// NoteSyncedReads is the entry of Guarantees.Notes for a setup that sends a sync before
// each read. Comparisons recognize it in archived runs, so its text must not change.
const NoteSyncedReads = "each read is a sync and a read, two requests"

// NotKnown is a Durability, Holders or Consistency that cannot be determined, for example
// on an external cluster that does not expose its settings. Comparisons treat NotKnown as
// different from every value, even from itself, so they never rank a setup with unknown
// guarantees against another setup. Empty fields of Guarantees also count as NotKnown.
const NotKnown = "not-known"

// Durability is where a write is stored when it is acknowledged.
type Durability string

// The durabilities, strongest first.
const (
	DurableFsync    Durability = "fsync"    // on stable storage
	DurableInterval Durability = "interval" // in memory, and on stable storage within the Window
	DurableMemory   Durability = "memory"   // in memory; reaches stable storage at an unspecified time, if ever
)

// Durabilities lists the valid values of Durability.
var Durabilities = []Durability{DurableFsync, DurableInterval, DurableMemory, NotKnown}

// Holders are the nodes that hold a write when it is acknowledged.
type Holders string

// The values of Holders. With a single deployed node they all mean the same, and the
// archive records Majority.
const (
	AllNodes Holders = "all"
	Majority Holders = "majority"
	Primary  Holders = "primary" // only the node that accepts writes
	OneNode  Holders = "one"     // any one node
)

// AllHolders lists the valid values of Holders.
var AllHolders = []Holders{AllNodes, Majority, Primary, OneNode, NotKnown}

// Consistency is the consistency guarantee of reads.
type Consistency string

// The read consistencies, strongest first.
const (
	Linearizable Consistency = "linearizable" // sees every write acknowledged before it began
	Sequential   Consistency = "sequential"   // sees writes in order, but may lag behind
	Stale        Consistency = "stale"        // may go back in time
)

// ReadConsistencies lists the values that a setup can request, and Consistencies the
// values that a driver can declare.
var (
	ReadConsistencies = []Consistency{Linearizable, Sequential, Stale}
	Consistencies     = append(slices.Clone(ReadConsistencies), NotKnown)
)

func (d Durability) known() bool {
	return d != NotKnown && slices.Contains(Durabilities, d)
}
func (h Holders) known() bool     { return h != NotKnown && slices.Contains(AllHolders, h) }
func (c Consistency) known() bool { return c != NotKnown && slices.Contains(Consistencies, c) }

// Known reports whether Durability, HeldBy and Reads are all known.
func (g Guarantees) Known() bool { return g.Durability.known() && g.HeldBy.known() && g.Reads.known() }

// Of normalizes the guarantees for a setup, so that equivalent setups compare equal. For
// example, with a single deployed node, Majority, AllNodes and Primary mean the same.
func (g Guarantees) Of(setup Setup) Guarantees {
	if setup.Nodes == 1 && !setup.External && g.HeldBy.known() {
		g.HeldBy = Majority
	}
	return g
}

// Check reports mistakes by the driver's author, such as an unknown value or
// DurableInterval without a Window.
func (g Guarantees) Check() error {
	switch {
	case !slices.Contains(Durabilities, g.Durability):
		return fmt.Errorf("invalid durability %q: want one of %v", g.Durability, Durabilities)
	case !slices.Contains(AllHolders, g.HeldBy):
		return fmt.Errorf("invalid held_by %q: want one of %v", g.HeldBy, AllHolders)
	case !slices.Contains(Consistencies, g.Reads):
		return fmt.Errorf("invalid read consistency %q: want one of %v", g.Reads, Consistencies)
	case (g.Durability == DurableInterval) != (g.Window > 0):
		return fmt.Errorf("durability %s is declared with a window of %v: "+
			"interval durability requires a window, and other kinds of durability must not have one", g.Durability, g.Window)
	case g.NativeLocks != "" && g.NativeLocks != LocksStored && g.NativeLocks != LocksInMemory:
		return fmt.Errorf("invalid native_locks %q: want %s or %s", g.NativeLocks, LocksStored, LocksInMemory)
	case g.LockTimer < 0:
		return fmt.Errorf("invalid lock_timer_ns %d: want a positive period, or none", g.LockTimer)
	case g.SessionTimeout < 0:
		return fmt.Errorf("invalid session timeout %v: want a positive duration", g.SessionTimeout)
	case g.NoFailover && (g.FailureDetection != "" || g.FailureTimeout != 0):
		return errors.New("no_failover contradicts failure_detection and failure_timeout_ns, which say how soon a leader is replaced")
	}
	return g.Features.check()
}

// Promise describes the write and read guarantees, such as "writes acknowledged after
// fsync on a majority, linearizable reads". Two setups have the same guarantees if their
// texts are equal and both are Known.
func (g Guarantees) Promise() string {
	writes, reads := g.PromiseParts()
	return writes + ", " + reads
}

// PromiseParts returns the two clauses of [Guarantees.Promise]: write durability and read
// consistency.
func (g Guarantees) PromiseParts() (writes, reads string) {
	if !g.Reads.known() {
		return g.writes(), "read consistency not known"
	}
	return g.writes(), string(g.Reads) + " reads"
}

func (g Guarantees) writes() string {
	nodes := map[Holders]string{AllNodes: "all nodes", Majority: "a majority", Primary: "the primary", OneNode: "one node"}[g.HeldBy]
	of := func(where, by string) string {
		if nodes == "" {
			return "writes acknowledged " + where + " " + by + " an unknown number of nodes"
		}
		return "writes acknowledged " + where + " " + by + " " + nodes
	}
	switch {
	case g.Durability == DurableFsync:
		return of("after fsync", "on")
	case g.Durability == DurableInterval:
		return of("in memory", "of") + ", synced every " + short(g.Window)
	case g.Durability == DurableMemory:
		return of("in memory", "of")
	case nodes == "":
		return "write durability not known"
	}
	return "writes acknowledged on " + nodes + " (fsync not known)"
}

// String returns the text shown with results: the guarantees, the connections and the
// notes.
func (g Guarantees) String() string {
	connections := g.connections()
	if g.TLS {
		connections += ", over TLS"
	}
	return strings.Join(append([]string{g.Promise() + ", " + connections}, g.Notes...), "; ")
}

func (g Guarantees) connections() string {
	number, of := g.Connections, " per thread"
	if g.SharedConnections != 0 {
		number, of = g.SharedConnections, " for all threads"
	}
	switch {
	case number < 0:
		return "connection count not known"
	case number == 0:
		return "no connections"
	case number == 1:
		return "1 connection" + of
	}
	return fmt.Sprintf("%d connections%s", number, of)
}

// short formats a duration without trailing zero units: 2m instead of 2m0s.
func short(d time.Duration) string {
	text := d.String()
	for _, zero := range []string{"m0s", "h0m"} {
		if strings.HasSuffix(text, zero) {
			text = text[:len(text)-2]
		}
	}
	return text
}

// UnmarshalJSON also accepts the JSON of SDKs that predate HeldBy. Those SDKs assumed a
// majority. For an external cluster they declared the durability from the setup's options
// and added a note that it was unchecked.
func (g *Guarantees) UnmarshalJSON(document []byte) error {
	type plain Guarantees // without this method
	read := struct {
		plain
		HeldBy      *Holders `json:"held_by"`
		Connections *int     `json:"connections"`
	}{}
	if err := json.Unmarshal(document, &read); err != nil {
		return err
	}
	*g = Guarantees(read.plain)
	g.Connections = -1
	if read.Connections != nil {
		g.Connections = *read.Connections
	}
	switch {
	case read.HeldBy != nil:
		g.HeldBy = *read.HeldBy
	case g.Durability == "":
		g.Durability, g.HeldBy = NotKnown, NotKnown
	case g.Durability == DurableFsync && slices.Contains(g.Notes, unchecked):
		g.Durability, g.HeldBy = NotKnown, Majority
	default:
		g.HeldBy = Majority
	}
	return nil
}

// unchecked is the note that old SDKs added for external clusters.
const unchecked = "whether the servers sync their logs is as they were started, not checked"

// Heap is the memory in which each deployed server must hold all values. benchctl rejects a
// workload that cannot fit, and names the setting if a server runs out of memory.
type Heap struct {
	Bytes int64 `json:"bytes"`
	// KeyOverhead is the heap that a key takes in addition to its value.
	KeyOverhead int `json:"key_overhead,omitempty"`
	// A server also holds RecentCopies more copies of the values of its last Recent writes.
	Recent       int     `json:"recent,omitempty"`
	RecentCopies float64 `json:"recent_copies,omitempty"`
	// Advice is a clause that names the setting and says how to raise it.
	Advice string `json:"advice"`
}
