package jsondoc

import (
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// Sizing is the result of a sizing experiment: which candidates meet the targets at the stated load, up to which
// multiple of it, and how long their failovers take.
type Sizing struct {
	Workload string  `json:"workload"`          // name@version
	Writes   float64 `json:"writes_per_second"` // of the stated load
	Reads    float64 `json:"reads_per_second"`
	// RaisedWrites and `raised_reads_per_second` are the rates that were measured instead, if the stated ones yield too few
	// samples. Otherwise both are 0.
	RaisedWrites float64 `json:"raised_writes_per_second,omitempty"`
	RaisedReads  float64 `json:"raised_reads_per_second,omitempty"`
	// Pooled means that the runs of a step are judged together. Otherwise each must meet the targets.
	Pooled bool `json:"pooled,omitempty"`
	// Recommendation is set once the experiment has ended.
	Recommendation string   `json:"recommendation,omitempty"`
	Details        []string `json:"details,omitempty"` // what qualifies the results of single candidates
	// Conditions says what the results depend on, such as the read mode and emulated hardware.
	Conditions []string `json:"conditions,omitempty"`
	// Machines describes the hosts of the nodes and of the load. It is empty for a local experiment.
	Machines string `json:"machines,omitempty"`
	// Command repeats the experiment on remote hosts, if this machine was the limit or the load was too far away.
	Command    string            `json:"command,omitempty"`
	Measures   []CapacityMeasure `json:"measures"` // one for each target
	Candidates []*Candidate      `json:"candidates"`
}

func newSizing(s *sizing.Sizing) *Sizing {
	if s == nil {
		return nil
	}
	return &Sizing{
		Workload:       s.Workload,
		Writes:         s.Writes,
		Reads:          s.Reads,
		RaisedWrites:   s.RaisedWrites,
		RaisedReads:    s.RaisedReads,
		Pooled:         s.Pooled,
		Recommendation: s.Recommendation,
		Details:        s.Details,
		Conditions:     s.Conditions,
		Machines:       s.Machines,
		Command:        s.Command,
		Measures:       moreslices.Map(s.Measures, newCapacityMeasure),
		Candidates:     moreslices.Map(s.Candidates, newCandidate),
	}
}

// Candidate is one store and setup of a sizing experiment.
type Candidate struct {
	Store string `json:"store"`
	Setup string `json:"setup"` // such as "3 nodes"
	Nodes int    `json:"nodes"`
	// Result covers the stated load, and the failover if a target applies to it.
	Result sizing.StepResult `json:"result"`
	// Headroom is the largest multiple of the load that passed, or null.
	Headroom *float64 `json:"headroom"`
	// MissedAt is the next multiple after `headroom`, if the store is known to miss a target there.
	MissedAt *float64 `json:"missed_at,omitempty"`
	// MachineLimited means that the machine had too few cores to judge that next multiple.
	MachineLimited bool `json:"machine_limited,omitempty"`
	// Observed is the time for which all runs together measured the stated load.
	Observed time.Duration  `json:"observed_ns,omitempty"`
	Steps    []CapacityStep `json:"steps"` // in ascending order; their sizes are multiples of the load
	Outages  []Outage       `json:"outages,omitempty"`
	// Failover holds the runs in which a target applied to the failover, or which failed in it.
	Failover []CapacityRun `json:"failover,omitempty"`
	// Survives is the number of nodes that may fail, according to the store's declared guarantees. It counts hosts if several
	// nodes share a remote host.
	Survives *int `json:"survives_failed_nodes,omitempty"`
	// Cores and `memory_bytes` are the highest usage of all nodes together in any run at the stated load.
	Cores  *float64 `json:"cpu_cores,omitempty"`
	Memory *float64 `json:"memory_bytes,omitempty"`
	// NodeCores and `node_memory_bytes` are the highest usage of a single node in any run at the stated load.
	NodeCores  *float64 `json:"node_cpu_cores,omitempty"`
	NodeMemory *float64 `json:"node_memory_bytes,omitempty"`
}

func newCandidate(c *sizing.Candidate) *Candidate {
	if c == nil {
		return nil
	}
	return &Candidate{
		Store:          c.Store,
		Setup:          c.Setup,
		Nodes:          c.Nodes,
		Result:         c.Result,
		Headroom:       c.Headroom,
		MissedAt:       c.MissedAt,
		MachineLimited: c.MachineLimited,
		Observed:       c.Observed,
		Steps:          moreslices.Map(c.Steps, newCapacityStep),
		Outages:        moreslices.Map(c.Outages, newOutage),
		Failover:       moreslices.Map(c.Failover, newCapacityRun),
		Survives:       c.Survives,
		Cores:          c.Cores,
		Memory:         c.Memory,
		NodeCores:      c.NodeCores,
		NodeMemory:     c.NodeMemory,
	}
}

// Outage is the longest time without an acknowledged write after the leader failed. A pooled sizing measures it for a
// client that retries promptly.
type Outage struct {
	Run      int64                     `json:"run"`
	Failure  targetcheck.LeaderFailure `json:"failure,omitempty"`
	Duration time.Duration             `json:"duration_ns"`
	// AtLeast means that writes did not resume while the old leader was down.
	AtLeast bool `json:"at_least,omitempty"`
	// IsTimeout means that the outage reflects the operation timeout rather than the store.
	IsTimeout bool `json:"is_timeout,omitempty"`
	// Clients is set in a pooled experiment, if the run has its evidence or its samples.
	Clients *ClientImpact `json:"clients,omitempty"`
	// Library is absent unless the driver can open clients as the store's own library sets them up.
	Library *LibraryImpact `json:"library,omitempty"`
	// Remedied describes a second group of such clients, which use the library's `remedy`.
	Remedied *LibraryImpact `json:"library_with_remedy,omitempty"`
	// LibraryError says why there is no result for the library's clients, although the driver has them.
	LibraryError string `json:"library_error,omitempty"`
	// RemedyError says the same of the clients with the remedy.
	RemedyError string `json:"remedy_error,omitempty"`
	// Adapters has the other libraries if `library` is absent. Otherwise they are in `library.adapters`.
	Adapters []AdapterImpact `json:"adapters,omitzero"`
	// PacketsDropped means that the silent leader ignored all packets, as a machine without power does. Otherwise it was a
	// frozen process, whose kernel still acknowledged them.
	PacketsDropped bool `json:"packets_dropped,omitempty"`
	// LeaderAccepted means that such a frozen process is known to have accepted new connections too.
	LeaderAccepted bool `json:"leader_accepted,omitempty"`
	// Loopback means that the leader went silent on a loopback interface, whose large socket buffers benchctl could not
	// limit. They can prolong the clients' recovery.
	Loopback bool `json:"loopback,omitempty"`
	// SessionTimeout applies to the members' ephemeral keys.
	SessionTimeout time.Duration `json:"session_timeout_ns,omitempty"`
}

func newOutage(o targetcheck.Outage) Outage {
	return Outage{
		Run:            o.Run,
		Failure:        o.Failure,
		Duration:       o.Duration,
		AtLeast:        o.AtLeast,
		IsTimeout:      o.IsTimeout,
		Clients:        newClientImpact(o.Clients),
		Library:        newLibraryImpact(o.Library),
		Remedied:       newLibraryImpact(o.Remedied),
		LibraryError:   o.LibraryError,
		RemedyError:    o.RemedyError,
		Adapters:       mapPointee(o.Adapters, newAdapterImpact),
		PacketsDropped: o.PacketsDropped,
		LeaderAccepted: o.LeaderAccepted,
		Loopback:       o.Loopback,
		SessionTimeout: o.SessionTimeout,
	}
}

// ClientImpact describes what the clients of the stated load went through in one failover.
type ClientImpact struct {
	// Back is the time from the failure until the last failed or stalled request was due. A recipe, such as a lock,
	// also counts until one timeout before its end.
	Back time.Duration `json:"back_ns"`
	// AtLeast means that the clients did not recover while the old leader was down.
	AtLeast bool          `json:"at_least,omitempty"`
	Timeout time.Duration `json:"timeout_ns"`
	Failed  int64         `json:"failed"`
	// Hung counts the requests that waited for their timeout although the store was back.
	Hung int64 `json:"hung"`
	// WithoutReads is the longest time without a served read, if the load has reads.
	WithoutReads  *time.Duration `json:"without_reads_ns,omitempty"`
	ReadsTimedOut int64          `json:"reads_timed_out,omitempty"`
	// how many held an ephemeral key; `members_lost` of them lost it
	Members     int  `json:"members,omitempty"`
	MembersLost *int `json:"members_lost,omitempty"`
}

func newClientImpact(i *targetcheck.ClientImpact) *ClientImpact {
	if i == nil {
		return nil
	}
	return &ClientImpact{
		Back:          i.Back,
		AtLeast:       i.AtLeast,
		Timeout:       i.Timeout,
		Failed:        i.Failed,
		Hung:          i.Hung,
		WithoutReads:  i.WithoutReads,
		ReadsTimedOut: i.ReadsTimedOut,
		Members:       i.Members,
		MembersLost:   i.MembersLost,
	}
}

// LibraryImpact describes what the clients of one library went through in one failover. They have all endpoints, and
// reconnect only as the library does.
type LibraryImpact struct {
	Name string `json:"name"` // with its version, such as "clientv3 3.7.4"
	// Settings names the departures from the library's defaults, such as "keep-alive pings every 10s".
	Settings string `json:"settings,omitempty"`
	// Remedy is a client setting that helps and is not in use. `remedy_option` has the values of --option that measure it,
	// separated by spaces.
	Remedy       string `json:"remedy,omitempty"`
	RemedyOption string `json:"remedy_option,omitempty"`
	// Caveat says how applications may fare differently, such as with another library.
	Caveat string `json:"caveat,omitempty"`
	// Rate is the number of requests per second that the clients sent in all.
	Rate float64 `json:"rate,omitempty"`
	// Back is the time from the failure until the last request that failed or stalled was due.
	Back time.Duration `json:"back_ns"`
	// AtLeast means that the clients had not recovered when the observation ended, after `back_ns`.
	AtLeast bool `json:"at_least,omitempty"`
	// how many were due between the failure and `back_ns`; `failed` of them were not served within the timeout
	Requests int64 `json:"requests"`
	Failed   int64 `json:"failed"`
	// how many held an ephemeral key; `members_lost` of them lost it
	Members     int  `json:"members,omitempty"`
	MembersLost *int `json:"members_lost,omitempty"`
	// Adapters has the other libraries that met the same failure, in the user's order. It is set only in `Outage.library`.
	Adapters []AdapterImpact `json:"adapters,omitempty"`
}

func newLibraryImpact(i *targetcheck.LibraryImpact) *LibraryImpact {
	if i == nil {
		return nil
	}
	return &LibraryImpact{
		Name:         i.Name,
		Settings:     i.Settings,
		Remedy:       i.Remedy,
		RemedyOption: i.RemedyOption,
		Caveat:       i.Caveat,
		Rate:         i.Rate,
		Back:         i.Back,
		AtLeast:      i.AtLeast,
		Requests:     i.Requests,
		Failed:       i.Failed,
		Members:      i.Members,
		MembersLost:  i.MembersLost,
		Adapters:     moreslices.Map(i.Adapters, newAdapterImpact),
	}
}

// AdapterImpact describes the clients that an adapter supplied in one failover.
type AdapterImpact struct {
	Adapter string `json:"adapter"` // as the user named it
	// Library is absent if the clients were not measured, and `error` then has the cause.
	Library *LibraryImpact `json:"library,omitempty"`
	Error   string         `json:"error,omitempty"`
}

func newAdapterImpact(i targetcheck.AdapterImpact) AdapterImpact {
	return AdapterImpact{
		Adapter: i.Adapter,
		Library: newLibraryImpact(i.Library),
		Error:   i.Error,
	}
}
