// Package record is what was measured: one plain type for each thing that the
// archive keeps, which every table, chart, page and document prints.
//
// It holds values and says their units; it reads, computes and writes nothing.
// Times within a run count from the run's zero, the moment at which its load
// began. What one side of the program alone interprets (setups, guarantees,
// plans) is JSON here. docs/format/json.md describes the JSON of these types.
package record

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// State says how far a run has come.
type State string

// The states of a run.
const (
	Running     State = "running"
	Complete    State = "complete"
	Failed      State = "failed"      // an error ended it
	Interrupted State = "interrupted" // somebody ended it, or its process is gone
)

// Environment is the machine that runs are executed on, as far as it bears on
// what is measured.
type Environment struct {
	ID             int64  `json:"-"`   // in the archive
	CPU            string `json:"cpu"` // model
	Cores          int    `json:"cores"`
	MemoryBytes    int64  `json:"memory_bytes"`
	Kernel         string `json:"kernel"`
	OS             string `json:"os"`
	Filesystem     string `json:"filesystem"`               // of the folder in which nodes keep their data
	Virtualization string `json:"virtualization,omitempty"` // container or virtual machine; empty for neither
	ClockSource    string `json:"clock_source"`
	// What the group of processes that benchctl belongs to may use; 0: no limit.
	CPULimit         float64 `json:"cpu_limit,omitempty"` // cores
	MemoryLimitBytes int64   `json:"memory_limit_bytes,omitempty"`
	// RunFsync repeats Run.Fsync in the environment of an Account, where scripts written for
	// the first release read it. It is nil everywhere else, and is not archived.
	RunFsync *time.Duration `json:"fsync_ns,omitempty"`
}

// Known reports whether anything is known of the machine, as it is of every one that
// benchctl was on.
func (e Environment) Known() bool { return e.Cores > 0 || e.CPU != "" }

// Workload is one version of a workload definition.
type Workload struct {
	Name       string          `json:"name"`
	Version    int             `json:"version"`
	SHA256     string          `json:"sha256"`     // of the canonical form, in hexadecimal; it tells workloads apart
	Definition json.RawMessage `json:"definition"` // the canonical form
	Source     string          `json:"source"`     // as it was written
}

// Experiment is a set of runs that were planned together.
type Experiment struct {
	ID        int64           `json:"id"`            // in the archive
	UID       string          `json:"uid,omitempty"` // in every archive
	CreatedAt time.Time       `json:"created_at"`
	Seed      uint64          `json:"seed"`
	Plan      json.RawMessage `json:"plan"`
	Command   string          `json:"command"` // the command line
}

// Run is one run: what is known before it starts, and what became of it.
type Run struct {
	ID              int64             `json:"id"`            // in the archive
	UID             string            `json:"uid,omitempty"` // in every archive
	Experiment      int64             `json:"experiment"`
	Position        int               `json:"position"` // in the experiment's plan; -1 if it was not archived
	State           State             `json:"state"`
	Error           string            `json:"error,omitempty"` // why it failed
	StartedAt       time.Time         `json:"started_at"`      // to the millisecond
	EndedAt         time.Time         `json:"ended_at,omitzero"`
	Zero            time.Time         `json:"zero,omitzero"` // the moment from which samples count; zero if the load never began
	Store           string            `json:"store"`
	StoreVersion    string            `json:"store_version,omitempty"`
	PluginVersion   string            `json:"plugin_version"`
	PluginSHA256    string            `json:"plugin_sha256"`
	Nodes           int               `json:"nodes"`
	Threads         int               `json:"threads"`
	Generators      int               `json:"generators,omitempty"` // load generators that executed it together; 0: one alone
	Watchers        int               `json:"watchers,omitempty"`   // sessions beside the threads; they number on behind them
	Setup           json.RawMessage   `json:"setup"`                // a driver.Setup
	Guarantees      json.RawMessage   `json:"guarantees"`           // a driver.Guarantees
	Workload        string            `json:"workload"`
	WorkloadVersion int               `json:"workload_version"`
	WorkloadSHA256  string            `json:"workload_sha256"`
	Params          map[string]string `json:"params"`
	Repeat          int               `json:"repeat"` // from 0
	Seed            uint64            `json:"seed"`
	Environment     int64             `json:"-"`                    // its id
	Fsync           time.Duration     `json:"fsync_ns,omitempty"`   // median of a small write and fsync in the data folder, just before; 0: no node keeps data there
	LostNodes       int               `json:"lost_nodes,omitempty"` // that ended by themselves while it lasted
	Labels          map[string]string `json:"labels,omitempty"`
	Warnings        []string          `json:"warnings"`
	WarningDetails  []Warning         `json:"warning_details,omitempty"` // structured forms of Warnings, matched by Text; older runs have none
	Client          *Client           `json:"client,omitempty"`          // nil until the plugin has said it
	Origin          *Origin           `json:"origin,omitempty"`          // nil: benchctl measured it
	PrunedAt        time.Time         `json:"pruned_at,omitzero"`
}

// Origin is where the figures of a run come from that benchctl did not measure. Such a
// run has no samples, phases without times, and 0 or nothing where its source is silent:
// of its nodes, machine and operations too.
type Origin struct {
	Kind   OriginKind `json:"kind"`
	Source string     `json:"source"` // the file, or the address where they were published
}

// OriginKind tells figures of another tool from those that somebody published.
type OriginKind string

// The kinds.
const (
	External  OriginKind = "external"
	Published OriginKind = "published"
)

// Client is what the load generator says of itself at the end of a run.
type Client struct {
	CPUSeconds   float64       `json:"cpu_seconds"`   // user and system, while the load ran
	Stalls       int64         `json:"stalls"`        // times that a thread waited for its samples to be encoded
	Stalled      time.Duration `json:"stalled_ns"`    // how long, summed over the threads
	SpilledBytes int64         `json:"spilled_bytes"` // of samples that waited in a file for benchctl
	// Hop is how long the way to a driver in another process and back took before the
	// load; 0: the driver is in the load generator's own.
	Hop time.Duration `json:"hop_ns,omitempty"`
}

// Phase is a part of a run.
type Phase struct {
	RunID   int64         `json:"-"`
	Index   int           `json:"-"` // in the run, from 0
	Name    string        `json:"name"`
	Warmup  bool          `json:"warmup"`
	Begun   bool          `json:"-"`
	Started time.Duration `json:"started_ns"` // from the run's zero
	Ended   time.Duration `json:"ended_ns"`   // 0 until it ends
	Samples int64         `json:"samples"`    // archived, successful or not
	// Unstarted counts the arrivals of an open loop that were due in the phase
	// and were not started before it ended.
	Unstarted int64    `json:"unstarted,omitempty"`
	Offered   *Offered `json:"offered,omitempty"` // nil in a closed loop
	// Idle is the longest time in which no operation was on its way.
	Idle         time.Duration `json:"idle_ns,omitempty"`
	Surroundings *Surroundings `json:"surroundings,omitempty"` // nil where they are not known
	// Hosts is the same of the other hosts that load generators and nodes were on, by name;
	// those of which it is not known are missing.
	Hosts map[string]Surroundings `json:"hosts,omitempty"`
}

// Offered is what arrives in a phase of an open loop, whether or not the store
// keeps up.
type Offered struct {
	Rate  float64 `json:"rate"`            // arrivals a second, on average
	Bound Bound   `json:"bound,omitempty"` // of a search that this rate came of
}

// Bound is what became of the bound that a search keeps.
type Bound string

// What became of it.
const (
	BoundKept   Bound = "kept"   // at the rate that was found
	BoundBroken Bound = "broken" // by every rate that was tried
)

// Surroundings is what the machine did beside the run while a phase was on.
type Surroundings struct {
	ForeignCPUSeconds float64       `json:"foreign_cpu_seconds"` // of processes that are not the run's
	StolenCPUSeconds  float64       `json:"stolen_cpu_seconds"`  // that the host took from this virtual machine
	Throttled         time.Duration `json:"throttled_ns"`        // in which the limit of processor time held the run up
	Pressure          time.Duration `json:"pressure_ns"`         // in which something waited for a processor
}

// Failure is what operations of one kind failed of in one phase.
type Failure struct {
	RunID  int64         `json:"-"`
	Phase  string        `json:"phase"`
	Warmup bool          `json:"warmup"`
	Op     string        `json:"op"`
	Status string        `json:"status"` // the class
	Count  int64         `json:"count"`
	First  time.Duration `json:"first_ns"`        // from the run's zero, when the first one ended
	Error  string        `json:"error,omitempty"` // what that one said
}

// Said writes of what the first one failed.
func (f Failure) Said() string {
	if f.Error == "" || f.Error == f.Status {
		return f.Status
	}
	return f.Status + ": " + f.Error
}

// Summary is what the samples of one operation in one phase come to. The
// latencies, from the intended start, and the service times, from the start,
// are those of operations that succeeded, and 0 if none did.
type Summary struct {
	RunID               int64   `json:"-"`
	Phase               string  `json:"phase"`
	Warmup              bool    `json:"warmup"`
	Op                  string  `json:"op"`
	Ops                 int64   `json:"ops"`        // that succeeded
	Errors              int64   `json:"errors"`     // that failed
	Seconds             float64 `json:"seconds"`    // from the phase's start to the end of its last operation
	Throughput          float64 `json:"throughput"` // Ops ÷ Seconds
	ThroughputPerThread float64 `json:"throughput_per_thread"`
	MeanNS              int64   `json:"mean_ns"`
	P50NS               int64   `json:"p50_ns"`
	P90NS               int64   `json:"p90_ns"`
	P95NS               int64   `json:"p95_ns"`
	P99NS               int64   `json:"p99_ns"`
	P999NS              int64   `json:"p999_ns"`
	MaxNS               int64   `json:"max_ns"`
	ServiceMeanNS       int64   `json:"service_mean_ns"`
	ServiceP50NS        int64   `json:"service_p50_ns"`
	ServiceP90NS        int64   `json:"service_p90_ns"`
	ServiceP95NS        int64   `json:"service_p95_ns"`
	ServiceP99NS        int64   `json:"service_p99_ns"`
	ServiceP999NS       int64   `json:"service_p999_ns"`
	ServiceMaxNS        int64   `json:"service_max_ns"`
	ErrorMeanNS         int64   `json:"error_mean_ns,omitempty"` // of operations that failed
	ErrorMaxNS          int64   `json:"error_max_ns,omitempty"`  // of operations that failed
	HDR                 []byte  `json:"-"`                       // all latencies as a compressed histogram; nil if Ops is 0 or it was not asked for
}

// ThreadSecond is what one thread finished of one operation within a second.
type ThreadSecond struct {
	RunID  int64  `json:"-"`
	Phase  string `json:"phase"`
	Warmup bool   `json:"warmup"`
	Thread int    `json:"thread"`
	Op     string `json:"op"`
	Second int    `json:"second"` // from the run's zero
	Ops    int64  `json:"ops"`
	Errors int64  `json:"errors"`
	MeanNS int64  `json:"mean_ns"`
	P50NS  int64  `json:"p50_ns"`
	P99NS  int64  `json:"p99_ns"`
	MaxNS  int64  `json:"max_ns"`
}

// LoadSecond is what all threads of a run finished within a second.
type LoadSecond struct {
	Second      int // from the run's zero
	Ops, Errors int64
}

// ClientNode is the name under which the load generator's own process is
// sampled beside the nodes.
const ClientNode = "client"

// ClientName is the name of one of several load generators, from 0: client, client-2,
// client-3 and so on.
func ClientName(i int) string {
	if i == 0 {
		return ClientNode
	}
	return ClientNode + "-" + strconv.Itoa(i+1)
}

// IsClient reports whether a process is a load generator.
func IsClient(process string) bool {
	number, several := strings.CutPrefix(process, ClientNode+"-")
	_, err := strconv.Atoi(number)
	return process == ClientNode || several && err == nil
}

// Host is where a process of a run was.
type Host struct {
	RunID       int64       `json:"-"`
	Process     string      `json:"process"` // as the node of a NodeSecond
	Host        string      `json:"host"`
	Threads     *Threads    `json:"threads,omitempty"` // nil: it is a node
	Environment Environment `json:"environment"`
	// RoundTrips are those to the nodes on other hosts that answered before the load began, by name.
	RoundTrips map[string]time.Duration `json:"round_trips_ns,omitempty"`
}

// Threads are those of a load generator.
type Threads struct {
	First int `json:"first"` // number of the first one
	Count int `json:"count"`
}

// Clock is by how much the times of a load generator may be ahead of those of its run, at
// least and at most, all through the phase that begins or ends there.
type Clock struct {
	RunID     int64         `json:"-"`
	Process   string        `json:"process"`
	At        time.Duration `json:"at_ns"` // from the run's zero
	Least     time.Duration `json:"least_ns"`
	Most      time.Duration `json:"most_ns"`
	RoundTrip time.Duration `json:"round_trip_ns"` // of a question to it, the shortest until then
}

// NodeSecond is what the process of a node used within a second.
type NodeSecond struct {
	RunID        int64   `json:"-"`
	Node         string  `json:"node"`
	Second       int     `json:"second"`      // from the run's zero
	Seconds      float64 `json:"seconds"`     // that it covers: less than 1 where the run or the process began or ended in it, more where nobody could look in time
	CPUSeconds   float64 `json:"cpu_seconds"` // user and system
	RSSBytes     int64   `json:"rss_bytes"`   // of memory, at its end
	ReadBytes    int64   `json:"read_bytes"`
	WrittenBytes *int64  `json:"written_bytes,omitempty"` // that reached storage; nil where the system does not say it truly
	HandedBytes  *int64  `json:"handed_bytes,omitempty"`  // that it handed to the system, for files and sockets; nil where it is not known
	// What passed its link, headers included; nil unless it has a host of a network for itself.
	SentBytes     *int64 `json:"sent_bytes,omitempty"`
	ReceivedBytes *int64 `json:"received_bytes,omitempty"`
}

// Cost is what the processes of all nodes used in the whole seconds of a measured
// phase, in which Ops operations ended.
type Cost struct {
	RunID        int64   `json:"-"`
	Phase        string  `json:"phase"`
	Ops          int64   `json:"ops"`                     // that succeeded
	CPUSeconds   float64 `json:"cpu_seconds"`             // user and system
	RSSBytes     int64   `json:"rss_bytes"`               // the most memory of each node, added up
	WrittenBytes *int64  `json:"written_bytes,omitempty"` // as of a NodeSecond
}

// Process is what a process used in a whole run: its seconds put together.
type Process struct {
	Name          string  `json:"name"`    // of the node, or ClientNode
	Seconds       float64 `json:"seconds"` // in which it was sampled
	CPUSeconds    float64 `json:"cpu_seconds"`
	MaxRSSBytes   int64   `json:"max_rss_bytes"`
	ReadBytes     int64   `json:"read_bytes"`
	WrittenBytes  *int64  `json:"written_bytes,omitempty"` // as of a NodeSecond
	HandedBytes   *int64  `json:"handed_bytes,omitempty"`
	SentBytes     *int64  `json:"sent_bytes,omitempty"`
	ReceivedBytes *int64  `json:"received_bytes,omitempty"`
}

// Event is something that happened during a run.
type Event struct {
	RunID  int64         `json:"-"`
	At     time.Duration `json:"at_ns"` // from the run's zero
	Kind   string        `json:"kind"`
	Node   string        `json:"node,omitempty"` // empty if it concerns none
	Detail string        `json:"detail,omitempty"`
}

// Fault is one fault that was injected into the store of a run, and what it cost.
type Fault struct {
	RunID    int64         `json:"-"`
	Number   int           `json:"number"` // in the run, from 0
	Phase    string        `json:"phase"`
	Action   string        `json:"action"`              // what was done, such as kill
	Target   string        `json:"target,omitempty"`    // to whom, as it was planned, such as leader
	Nodes    []string      `json:"nodes"`               // whom it befell
	Detail   string        `json:"detail,omitempty"`    // how much of it, such as a delay
	Injected time.Duration `json:"injected_ns"`         // from the run's zero, when it began to be done
	Lifted   time.Duration `json:"lifted_ns,omitempty"` // when it began to be undone: links passed again, a killed node was started; 0: it was not, or that took no time of its own
	Undone   time.Duration `json:"undone_ns,omitempty"` // when it was over, and its nodes served again; 0: it was not
	Recovery *Recovery     `json:"recovery,omitempty"`  // nil: the samples do not tell
}

// Recovery is what a fault cost the clients, from the samples of its phase until the next
// fault or the phase's end. Writes are all operations that change the store.
type Recovery struct {
	Outage          time.Duration  `json:"outage_ns"`              // the longest time in which no write was acknowledged
	ThreadOutage    time.Duration  `json:"thread_outage_ns"`       // the same of the thread that waited longest
	OutageBefore    time.Duration  `json:"outage_before_ns"`       // the longest such time before the injection, for comparison
	FirstAck        *time.Duration `json:"first_ack_ns,omitempty"` // from the injection to the first acknowledgement of a write that began after it; nil: there was none
	Recovered       *time.Duration `json:"recovered_ns,omitempty"` // from the injection until the rate was back; nil: it was not, or nobody can tell
	RateBefore      float64        `json:"rate_before"`            // successful operations a second; 0: the fault came too early to tell
	LostOps         float64        `json:"lost_ops"`               // that would have succeeded at that rate until it was back
	Failed          int64          `json:"failed"`                 // operations that had no effect
	Unknown         int64          `json:"unknown"`                // writes that may have had one: they timed out, or the store was unavailable
	Reads           int64          `json:"reads"`                  // that succeeded within the outage
	SessionsLost    int64          `json:"sessions_lost"`          // connections that broke
	SessionsExpired int64          `json:"sessions_expired"`       // that the store has given up
	// Changes that watchers were to be told of; nil: there were no watchers.
	WatchesMissed    *int64         `json:"watches_missed,omitempty"`        // of which one was never told
	WatchesLate      *int64         `json:"watches_late,omitempty"`          // told later than any before the injection
	WatchDelay       *time.Duration `json:"watch_delay_ns,omitempty"`        // the longest until one was told
	WatchDelayBefore *time.Duration `json:"watch_delay_before_ns,omitempty"` // the same before the injection
	P99Before        time.Duration  `json:"p99_before_ns"`                   // of latencies; of fewer than 100 it is the greatest, of none 0
	P99During        time.Duration  `json:"p99_during_ns"`                   // of what met the fault, until the rate was back
	P99After         time.Duration  `json:"p99_after_ns,omitempty"`
}

// Verdict is what came of checking that the store did what it said.
type Verdict struct {
	RunID    int64  `json:"-"`
	Phase    string `json:"phase"`
	Property string `json:"property"` // such as read-back or linearizable
	Result   Result `json:"result"`
	Checked  int64  `json:"checked"`           // keys, operations or events that were looked at
	Detail   string `json:"detail"`            // one sentence
	History  string `json:"history,omitempty"` // what shows a violation, in lines
}

// Result is whether a property held.
type Result string

// The results.
const (
	Held      Result = "held"
	Violated  Result = "violated"
	Undecided Result = "undecided" // it would have taken more time or memory than it may
)

// InAll is what the checks of a run come to, of which this is the worst result: one that was
// not executed to its end was not checked to its end either, so that nothing has held.
func (r Result) InAll(s State) Result {
	if r == Held && s != Complete {
		return ""
	}
	return r
}
