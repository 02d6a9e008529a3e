package record

import "time"

// Line is an entry in the list of runs.
type Line struct {
	ID              int64
	Experiment      int64
	State           State
	StartedAt       time.Time
	Store           string
	Nodes           int
	Threads         int
	Workload        string
	WorkloadVersion int
	Ops             int64      // successful operations in the measured phases, without watch events and those that end others
	Errors          int64      // failed operations in the measured phases
	Uncounted       bool       // no totals yet, because the run is in progress or its process was killed
	Verified        Result     // overall verification result; empty if verification was absent or incomplete
	Warnings        int        // number of warnings
	Invalid         bool       // a warning of the run invalidates its results
	Origin          OriginKind // empty unless the run was imported

	// Throughput is Ops per second over all measured phases, and WorstP99
	// is the highest p99 latency of any operation in them. Each is 0 if it is unknown or the run
	// is not complete.
	Throughput float64
	WorstP99   time.Duration

	// Runs with equal settings share these maps.
	Params, Options, Env, Labels map[string]string
	// Dimensions holds the other settings of the setup by their selection keys, such as fsync.
	Dimensions map[string]string
}

// Account holds all details of a run except its samples.
type Account struct {
	Run
	ExperimentUID string       `json:"experiment_uid,omitempty"`
	Command       string       `json:"command,omitempty"` // the experiment's command line
	Note          string       `json:"note,omitempty"`    // the experiment's note
	Environment   *Environment `json:"environment,omitempty"`
	Phases        []Phase      `json:"phases,omitempty"` // only phases that started
	Summaries     []Summary    `json:"summaries"`
	Failures      []Failure    `json:"failures,omitempty"`
	Verdicts      []Verdict    `json:"verdicts,omitempty"`
	Faults        []Fault      `json:"faults,omitempty"`
	Events        []Event      `json:"events,omitempty"`
	Processes     []Process    `json:"processes,omitempty"`
	Hosts         []Host       `json:"hosts,omitempty"` // empty if everything ran on the local machine
	Clocks        []Clock      `json:"clocks,omitempty"`
	// GroupSummaries splits Summaries by client group. It is empty for a run without groups.
	GroupSummaries []Summary `json:"group_summaries,omitempty"`
	// PhaseValues holds the values that were measured once per phase.
	PhaseValues []PhaseValue `json:"phase_values,omitempty"`
}
