// Package derived defines the rows of the tables leads and sizings, which copy the conclusions of experiments
// for SQL. Package results computes them and package archive stores them. No verdict reads them.
// migrations/README.md describes the columns.
package derived

import "time"

// Experiment is an experiment whose rows are to be written.
type Experiment struct {
	ID          int64
	Fingerprint string // of its runs, taken before they were read
	Sides       int    // the number of its stores and named setups
	Executor    string // identifies the process that last ran it, if that is still alive

	Leads   []Lead
	Sizings []Sizing
	Error   string // why it has no rows, if its runs could not be judged
}

// Source identifies the result that a row comes from.
type Source struct {
	Experiment      int64
	Started         time.Time
	Workload        string
	WorkloadVersion int
	SharedSettings  map[string]string
	Incomplete      bool
}

// Lead is a row of the table leads. Its ratio and interval are 0 if they are unknown.
type Lead struct {
	Source
	Metric                        string
	Nodes, Threads                int
	Settings                      string
	MainSetup                     bool
	Phase, Group, Op, OpName      string
	Ahead, Behind                 Side
	Ratio, Low, High, Confidence  float64
	Outcome                       string
	Paired, Invalid, Incomparable bool
}

// Side is one of the two sides of a lead.
type Side struct {
	Name, Version string
	Value         *float64
}

// Sizing is a row of the table sizings.
type Sizing struct {
	Source
	Candidate, Store, Version string
	Nodes                     int
	Verdict, Measure          string
	Value, Headroom, MissedAt *float64
	Targets, Library, Remedy  string
	PacketsDropped            *bool // nil if the leader did not go silent
	Crash, Silence            Outage
	Libraries                 []Library
}

// Library is a row of the view sizing_libraries, which reads it from JSON.
type Library struct {
	Failure  string `json:"failure"`
	Adapter  string `json:"adapter,omitempty"`
	Remedy   string `json:"remedy,omitempty"`
	Name     string `json:"library,omitempty"`
	Settings string `json:"settings,omitempty"`
	Repeats  int    `json:"repeats,omitempty"`
	Members  int    `json:"members,omitempty"`
	Error    string `json:"error,omitempty"`
	Clients
}

// Outage is the outage after one kind of failure. Its fields are nil if they were not measured.
type Outage struct {
	Duration *time.Duration
	AtLeast  *bool
	// Clients are those of the store's own library, and Remedied are those with its remedy.
	Clients, Remedied Clients
}

// Clients describes what one group of clients went through. Its fields are nil if they were not measured.
type Clients struct {
	Back        *time.Duration `json:"back_ns"`
	AtLeast     *bool          `json:"at_least"`
	Failed      *int64         `json:"failed"`
	MembersLost *int           `json:"members_lost"`
}
