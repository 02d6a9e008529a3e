package design

import (
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
)

var runDimensions = dimension.FieldsOf[RunTerms]()

// RunTerms is one planned run.
type RunTerms struct {
	Position  int                `json:"position"` // in the plan, from 0
	Repeat    int                `json:"repeat"`   // from 0
	Store     string             `json:"store"`
	Setup     string             `json:"setup,omitempty"` // setup name, if any
	Nodes     int                `json:"nodes"`
	Reads     driver.Consistency `json:"reads"`
	Options   map[string]string  `json:"options,omitempty"`    // driver options, as the user gave them
	Env       map[string]string  `json:"env,omitempty"`        // variables added to the environment of plugin and nodes
	Endpoints []string           `json:"endpoints,omitempty"`  // external cluster; if empty, one is deployed
	NodeHosts []string           `json:"node_hosts,omitempty"` // hosts for the nodes, assigned round-robin; empty means this machine
	Distance  string             `json:"distance,omitempty"`   // emulated round-trip time between nodes, such as 2ms; optional
	Disk      string             `json:"disk,omitempty"`       // latency of the emulated disks, such as 3ms; optional
	Fsync     string             `json:"fsync,omitempty"`      // emulated minimum duration of a sync, such as 3ms; optional
	NodeCores int                `json:"node_cores,omitempty"` // cores that each node is pinned to; optional
	Clients   string             `json:"clients,omitempty"`    // spread, leader or followers; empty means spread
	Threads   int                `json:"threads"`
	Workload  string             `json:"workload"` // name@version
	Params    map[string]string  `json:"params"`   // every parameter, defaults included
	Seed      uint64             `json:"seed"`
	// Paired is set for the paired runs of a plan that also has unpaired runs.
	Paired bool `json:"paired,omitempty"`
	// Span is set if the run's paired round has several thread counts or cluster sizes.
	Span Span `json:"round_span,omitempty"`
	// Guest means that the run uses the cluster of another run in its round, which has more threads
	// or lower emulated latencies.
	Guest bool `json:"guest,omitempty"`
	// BriefWarmUp makes the run's automatic warm-ups brief: see [load.Auto].
	BriefWarmUp bool `json:"brief_warm_up,omitempty"`

	NodeCPU    string `json:"node_cpu,omitempty"`    // each node's CPU quota in cores, such as 0.5; optional
	NodeMemory string `json:"node_memory,omitempty"` // each node's memory limit, such as 256MiB; optional
	LogDir     string `json:"log_dir,omitempty"`     // parent of the nodes' write-ahead logs; optional

	NoServerMetrics bool `json:"no_server_metrics,omitempty"`

	// Axis names the axis of a step of a capacity search.
	Axis string `json:"axis,omitempty"`

	// EarlierLooks is set for a run that an extension added. It lists how many repeats of the
	// combination were complete at each extension so far: see experiment.Plan.Extend.
	EarlierLooks []int `json:"earlier_looks,omitempty"`

	// Focused means that the plan spends its time on its main setup. That makes the automatic warm-ups brief.
	Focused bool `json:"focused,omitempty"`
	// WarmUpFactor stands for Focused in plans before version 9. It also multiplies the driver's minimum of operations.
	WarmUpFactor int `json:"warm_up_factor,omitempty"`
	// DefaultWarmUp means that the user has not chosen the warm-up. Plans before version 9 do not record that.
	DefaultWarmUp bool `json:"default_warm_up,omitempty"`
	// ClusterWarmUp, unless it is zero, is the least warm-up at full speed that the run's cluster gets.
	ClusterWarmUp driver.WarmUp `json:"cluster_warm_up,omitzero"`
	// ShortWarmUp makes each automatic warm-up with the default bounds short, and adds such a warm-up to a workload without any.
	ShortWarmUp bool `json:"short_warm_up,omitempty"`
	// MeasureFor, unless it is 0, limits the duration of each measured phase.
	MeasureFor time.Duration `json:"measure_for_ns,omitempty"`
	// ShortReads halves each measured phase that only reads and follows one that writes. Reads are less noisy.
	ShortReads bool `json:"short_reads,omitempty"`
	// Once means that the run is the only one of its combination, however often the others are repeated.
	Once bool `json:"once,omitempty"`
	// SharesConnections means that the plan added the option `connections`, which does not concern the cluster.
	SharesConnections bool `json:"shares_connections,omitempty"`
	// Libraries lists the adapters whose clients also meet the run's failovers: see experiment.Setup.Libraries.
	Libraries []string `json:"libraries,omitempty"`
}

// WarmsUpCluster reports whether the run has a [RunTerms.ClusterWarmUp].
func (r RunTerms) WarmsUpCluster() bool { return r.ClusterWarmUp != driver.WarmUp{} }

// IsFocused reports [RunTerms.Focused] for a plan of any version.
func (r RunTerms) IsFocused() bool { return r.Focused || r.WarmUpFactor > 0 }

// ShowsTrend reports whether the run is the only one at another value of a workload's sweep. Unlike a brief single
// node, it has another load than the repeated runs, so it cannot borrow their noise for a verdict.
func (r RunTerms) ShowsTrend() bool { return r.Once && !r.BriefWarmUp }

// Canonical returns the run as a plan's document has it, which omits implied defaults.
func (r RunTerms) Canonical() RunTerms {
	runDimensions.OmitImplied(&r)
	return r
}

// Span says which settings may vary within a paired round, in addition to the store and the
// setup. The empty span is a round of one comparison.
type Span string

// The spans of rounds that hold several comparisons.
const (
	SpanThreads Span = "threads"
	SpanMatrix  Span = "threads+nodes"
)
