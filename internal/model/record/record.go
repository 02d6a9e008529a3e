// Package record defines the plain data types that the archive stores and that tables,
// charts, the web UI and JSON output display. It does no I/O or analysis.
//
// Times within a run are offsets from the run start (Run.Zero), when the load began.
// Setups, guarantees and plans are raw JSON here, because other packages interpret them.
// docs/reference/json.md describes the JSON encoding of these types.
package record

import (
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// State is the lifecycle state of a run.
type State string

// The states of a run.
const (
	Running     State = "running"
	Complete    State = "complete"
	Failed      State = "failed"      // ended by an error
	Interrupted State = "interrupted" // cancelled, or its process died
)

// Environment holds the properties of a machine that can affect measurements.
type Environment struct {
	ID             int64  `json:"-"`   // local to one archive
	CPU            string `json:"cpu"` // model
	Cores          int    `json:"cores"`
	MemoryBytes    int64  `json:"memory_bytes"`
	Kernel         string `json:"kernel"`
	OS             string `json:"os"`
	Filesystem     string `json:"filesystem"`               // filesystem of the nodes' data directory
	Virtualization string `json:"virtualization,omitempty"` // container or virtual machine; empty for neither
	ClockSource    string `json:"clock_source"`
	// The limits of benchctl's cgroup. 0 means no limit.
	CPULimit         float64 `json:"cpu_limit,omitempty"` // cores
	MemoryLimitBytes int64   `json:"memory_limit_bytes,omitempty"`
	// HostID is equal for the processes of a run that shared a machine. It is the Kubernetes node of
	// a pod, or else an address. Only the environment of a remote [Host] has it.
	HostID string `json:"host_id,omitempty"`
	// RunFsync is a copy of Run.Fsync. It is set only in the environment of an [Account],
	// because scripts written for the first release read the value there. It is not
	// archived.
	RunFsync *time.Duration `json:"fsync_ns,omitempty"`
}

// Known reports whether the environment describes a machine. The result is always true for
// runs that benchctl measured.
func (e Environment) Known() bool { return e.Cores > 0 || e.CPU != "" }

// Workload is one version of a workload definition.
type Workload struct {
	Name       string          `json:"name"`
	Version    int             `json:"version"`
	SHA256     string          `json:"sha256"`     // hex digest of the canonical form; identifies the workload
	Definition json.RawMessage `json:"definition"` // the canonical form
	Source     string          `json:"source"`     // the original text
	// UsersText is set if Source is known to be the user's own text, even if a built-in workload has the same hash.
	UsersText bool `json:"-"`
}

// Experiment is a set of runs that were planned together.
type Experiment struct {
	ID        int64           `json:"id"`            // local to one archive
	UID       string          `json:"uid,omitempty"` // unique across archives
	CreatedAt time.Time       `json:"created_at"`
	Seed      uint64          `json:"seed"`
	Plan      json.RawMessage `json:"plan"`
	Command   string          `json:"command"` // the command line
	// Note is the user's remark from `archive note`: one line of plain text.
	Note string `json:"note,omitempty"`
}

// Design is the plan of an experiment that runs until it is decided, reuses clusters or was
// extended. Each changes which statistics are valid for its runs.
type Design struct {
	Experiment int64
	Plan       json.RawMessage
	Runs       []int64 // all attempts, in order of execution
}

// Run holds the configuration and the outcome of one run.
type Run struct {
	ID              int64             `json:"id"`            // local to one archive
	UID             string            `json:"uid,omitempty"` // unique across archives
	Experiment      int64             `json:"experiment"`
	Position        int               `json:"position"` // index in the experiment's plan; -1 if not recorded
	State           State             `json:"state"`
	Error           string            `json:"error,omitempty"` // why it failed
	StartedAt       time.Time         `json:"started_at"`      // to the millisecond
	EndedAt         time.Time         `json:"ended_at,omitzero"`
	Zero            time.Time         `json:"zero,omitzero"` // the time origin of the samples; zero if the load never began
	Store           string            `json:"store"`
	StoreVersion    string            `json:"store_version,omitempty"`
	PluginVersion   string            `json:"plugin_version"`
	PluginSHA256    string            `json:"plugin_sha256"`
	Nodes           int               `json:"nodes"`
	Threads         int               `json:"threads"`
	Generators      int               `json:"generators,omitempty"`   // number of load generators; 0 means one
	Watchers        int               `json:"watchers,omitempty"`     // watch sessions, numbered after the threads
	Setup           json.RawMessage   `json:"setup"`                  // a driver.Setup
	Guarantees      json.RawMessage   `json:"guarantees"`             // a driver.Guarantees
	Capabilities    []string          `json:"capabilities,omitempty"` // as the plugin declared them for the setup; nil if not recorded
	Workload        string            `json:"workload"`
	WorkloadVersion int               `json:"workload_version"`
	WorkloadSHA256  string            `json:"workload_sha256"`
	Params          map[string]string `json:"params"`
	Repeat          int               `json:"repeat"` // from 0
	Seed            uint64            `json:"seed"`
	Environment     int64             `json:"-"` // an Environment.ID
	// median time of a small write and fsync on the disk of the nodes' logs before the run; 0 if no node uses a directory
	Fsync          time.Duration     `json:"fsync_ns,omitempty"`
	LostNodes      int               `json:"lost_nodes,omitempty"` // nodes that exited unexpectedly during the run
	Labels         map[string]string `json:"labels,omitempty"`
	Warnings       []string          `json:"warnings"`
	WarningDetails []Warning         `json:"warning_details,omitempty"` // structured forms of Warnings, matched by Text; older runs have none
	Client         *Client           `json:"client,omitempty"`          // nil until the plugin reports it
	Origin         *Origin           `json:"origin,omitempty"`          // nil unless the run was imported
	PrunedAt       time.Time         `json:"pruned_at,omitzero"`
}

// Origin is the source of an imported run. An imported run has no samples or phase times.
// Anything that the source omits is zero, including the node count, the machine and the
// operation counts.
type Origin struct {
	Kind   OriginKind `json:"kind"`
	Source string     `json:"source"` // the file name, or where the results were published
}

// OriginKind distinguishes the output of another tool from published results.
type OriginKind string

// The kinds of origin.
const (
	External  OriginKind = "external"
	Published OriginKind = "published"
)

// Client holds the statistics that the load generator reports about itself at the end of a
// run.
type Client struct {
	CPUSeconds   float64       `json:"cpu_seconds"`   // user and system, while the load ran
	Stalls       int64         `json:"stalls"`        // times that a thread waited for its samples to be encoded
	Stalled      time.Duration `json:"stalled_ns"`    // total wait time of all threads
	SpilledBytes int64         `json:"spilled_bytes"` // sample data buffered on disk until benchctl read it
	// Hop is the IPC overhead: the round-trip time to an out-of-process driver, measured
	// before the load. It is 0 for an in-process driver.
	Hop time.Duration `json:"hop_ns,omitempty"`
}

// Phase is a part of a run.
type Phase struct {
	RunID   int64         `json:"-"`
	Index   int           `json:"-"` // in the run, from 0
	Name    string        `json:"name"`
	Warmup  bool          `json:"warmup"`
	Begun   bool          `json:"-"`
	Started time.Duration `json:"started_ns"` // offset from the run start
	Ended   time.Duration `json:"ended_ns"`   // 0 until it ends
	Samples int64         `json:"samples"`    // number of archived samples, including failures
	// Unstarted counts the open-loop operations that were due during the phase but had not
	// started when the phase ended.
	Unstarted int64    `json:"unstarted,omitempty"`
	Offered   *Offered `json:"offered,omitempty"` // nil in a closed loop
	// Idle is the longest time with no operation in flight.
	Idle         time.Duration `json:"idle_ns,omitempty"`
	Surroundings *Surroundings `json:"surroundings,omitempty"` // nil if unknown
	// Hosts holds the interference on the remote hosts of load generators and nodes, by
	// host name. Hosts without measurements are omitted.
	Hosts map[string]Surroundings `json:"hosts,omitempty"`
	// Groups lists the client groups that take part in the phase.
	Groups []Group `json:"groups,omitempty"`
}

// Offered is the offered load of an open-loop phase, whether or not the store keeps up.
type Offered struct {
	Rate  float64 `json:"rate"`            // mean arrivals per second
	Bound Bound   `json:"bound,omitempty"` // set if a rate search chose this rate
}

// Bound is whether a rate search met its latency target (SLO).
type Bound string

// The outcomes of a rate search.
const (
	BoundKept   Bound = "kept"   // the target was met at the rate found
	BoundBroken Bound = "broken" // the target was missed at every rate tried
)

// Surroundings measures the interference on a host during a phase.
type Surroundings struct {
	ForeignCPUSeconds float64       `json:"foreign_cpu_seconds"` // CPU time of unrelated processes
	StolenCPUSeconds  float64       `json:"stolen_cpu_seconds"`  // CPU steal
	Throttled         time.Duration `json:"throttled_ns"`        // CPU throttling by the cgroup quota
	Pressure          time.Duration `json:"pressure_ns"`         // time in which some task waited for a CPU
}

// Failure counts the failures of one operation with one error class in one phase.
type Failure struct {
	RunID  int64         `json:"-"`
	Phase  string        `json:"phase"`
	Warmup bool          `json:"warmup"`
	Op     string        `json:"op"`
	Status string        `json:"status"` // the error class
	Count  int64         `json:"count"`
	First  time.Duration `json:"first_ns"`        // end of the first failure, as an offset from the run start
	Error  string        `json:"error,omitempty"` // message of the first failure
}

// Said returns the error class and the message of the first failure.
func (f Failure) Said() string {
	if f.Error == "" || f.Error == f.Status {
		return f.Status
	}
	return f.Status + ": " + f.Error
}

// Summary aggregates the samples of one operation in one phase. Latency is measured from
// the intended start, and service time from the actual start. Both cover only successful
// operations, and are 0 if there were none.
type Summary struct {
	RunID               int64   `json:"-"`
	Phase               string  `json:"phase"`
	Warmup              bool    `json:"warmup"`
	Group               string  `json:"group,omitempty"` // the client group; empty if the summary covers all threads
	Op                  string  `json:"op"`
	Ops                 int64   `json:"ops"`        // successful operations
	Errors              int64   `json:"errors"`     // failed operations
	Seconds             float64 `json:"seconds"`    // from the phase's start to the end of its last operation, or that of the client group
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
	ErrorMeanNS         int64   `json:"error_mean_ns,omitempty"` // mean latency of failed operations
	ErrorMaxNS          int64   `json:"error_max_ns,omitempty"`  // maximum latency of failed operations
	HDR                 []byte  `json:"-"`                       // compressed HDR histogram of the latencies; nil if Ops is 0 or the histogram was not read
}

// ThreadSecond aggregates the operations of one kind that one thread completed in one
// second.
type ThreadSecond struct {
	RunID  int64  `json:"-"`
	Phase  string `json:"phase"`
	Warmup bool   `json:"warmup"`
	Thread int    `json:"thread"`
	Op     string `json:"op"`
	Second int    `json:"second"` // offset from the run start
	Ops    int64  `json:"ops"`
	Errors int64  `json:"errors"`
	MeanNS int64  `json:"mean_ns"`
	P50NS  int64  `json:"p50_ns"`
	P99NS  int64  `json:"p99_ns"`
	MaxNS  int64  `json:"max_ns"`
}

// LoadSecond counts the operations that all threads of a run completed in one second.
type LoadSecond struct {
	Second      int // offset from the run start
	Ops, Errors int64
}

// ClientNode is the node name under which the load generator's resource usage is recorded.
const ClientNode = "client"

// ClientName returns the name of load generator i, counted from 0: client, client-2,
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

// Host describes the machine on which one of a run's processes ran.
type Host struct {
	RunID       int64       `json:"-"`
	Process     string      `json:"process"` // matches NodeSecond.Node
	Host        string      `json:"host"`
	Threads     *Threads    `json:"threads,omitempty"` // nil for a node
	Environment Environment `json:"environment"`
	// RoundTrips holds the round-trip times to nodes on other hosts, by name. They are
	// measured before the load, and nodes that did not respond are omitted.
	RoundTrips map[string]time.Duration `json:"round_trips_ns,omitempty"`
}

// Threads is the range of thread numbers that one load generator runs.
type Threads struct {
	First int `json:"first"`
	Count int `json:"count"`
}

// Clock bounds the offset of a load generator's clock from the run's clock. A positive
// offset means that the generator is ahead. The bounds hold throughout the phase that
// begins or ends at the time Clock.At.
type Clock struct {
	RunID     int64         `json:"-"`
	Process   string        `json:"process"`
	At        time.Duration `json:"at_ns"` // offset from the run start
	Min       time.Duration `json:"least_ns"`
	Max       time.Duration `json:"most_ns"`
	RoundTrip time.Duration `json:"round_trip_ns"` // shortest round trip of a clock probe so far
}

// NodeSecond is the resource usage of a node's process during one second.
type NodeSecond struct {
	RunID        int64   `json:"-"`
	Node         string  `json:"node"`
	Second       int     `json:"second"`      // offset from the run start
	Seconds      float64 `json:"seconds"`     // time covered: below 1 at the start or end of the run or process, above 1 if sampling was late
	CPUSeconds   float64 `json:"cpu_seconds"` // user and system
	RSSBytes     int64   `json:"rss_bytes"`   // resident memory at the end of the second
	ReadBytes    int64   `json:"read_bytes"`
	WrittenBytes *int64  `json:"written_bytes,omitempty"` // bytes that reached storage; nil if the OS does not report them reliably
	HandedBytes  *int64  `json:"handed_bytes,omitempty"`  // bytes passed to write calls on files and sockets; nil if unknown
	// SentBytes and ReceivedBytes count network traffic, including headers. Both are nil
	// unless the process has its own host on an emulated network.
	SentBytes     *int64 `json:"sent_bytes,omitempty"`
	ReceivedBytes *int64 `json:"received_bytes,omitempty"`
}

// Cost is the total resource usage of all nodes during the whole seconds of a measured
// phase.
type Cost struct {
	RunID        int64   `json:"-"`
	Phase        string  `json:"phase"`
	Ops          int64   `json:"ops"`                     // successful operations that ended in those seconds
	CPUSeconds   float64 `json:"cpu_seconds"`             // user and system
	RSSBytes     int64   `json:"rss_bytes"`               // sum of the nodes' peak memory
	WrittenBytes *int64  `json:"written_bytes,omitempty"` // see NodeSecond

	// NodeCores and NodeMemory are the highest mean CPU usage and peak memory of a single node. They are nil
	// if some node was not sampled, because that node may have been the busiest.
	NodeCores  *float64 `json:"-"`
	NodeMemory *float64 `json:"-"`
}

// Process is the total resource usage of a process during a run.
type Process struct {
	Name          string  `json:"name"`    // a node name, or ClientNode
	Seconds       float64 `json:"seconds"` // time covered by the measurements
	CPUSeconds    float64 `json:"cpu_seconds"`
	MaxRSSBytes   int64   `json:"max_rss_bytes"`
	ReadBytes     int64   `json:"read_bytes"`
	WrittenBytes  *int64  `json:"written_bytes,omitempty"` // see NodeSecond
	HandedBytes   *int64  `json:"handed_bytes,omitempty"`
	SentBytes     *int64  `json:"sent_bytes,omitempty"`
	ReceivedBytes *int64  `json:"received_bytes,omitempty"`
}

// Event is something that happened during a run.
type Event struct {
	RunID  int64         `json:"-"`
	At     time.Duration `json:"at_ns"` // offset from the run start
	Kind   string        `json:"kind"`
	Node   string        `json:"node,omitempty"` // empty if no node is involved
	Detail string        `json:"detail,omitempty"`
}

// Verdict is the result of verifying one of the store's guarantees.
type Verdict struct {
	RunID    int64  `json:"-"`
	Phase    string `json:"phase"`
	Property string `json:"property"` // such as read-back or linearizable
	Result   Result `json:"result"`
	Checked  int64  `json:"checked"`           // number of keys, operations or events checked
	Detail   string `json:"detail"`            // one sentence
	History  string `json:"history,omitempty"` // multi-line evidence of a violation
}

// Result is the outcome of a verification check. Held means that the check passed.
type Result string

// The outcomes of a check.
const (
	Held      Result = "held"
	Violated  Result = "violated"
	Undecided Result = "undecided" // the check hit its time or memory limit
)

// InAll returns the overall result of a run whose worst verdict is r and whose state is s.
// An incomplete run was not fully verified, so its result is empty instead of [Held].
func (r Result) InAll(s State) Result {
	if r == Held && s != Complete {
		return ""
	}
	return r
}
