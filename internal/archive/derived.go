package archive

import "time"

// This file defines the rows of the tables leads and sizings, which copy the conclusions of experiments
// for SQL. Package derivedtables computes them and package archive stores them. No verdict reads them.
// migrations/README.md describes the columns.

// DerivedExperiment is an experiment whose rows are to be written.
type DerivedExperiment struct {
	ID          int64
	Fingerprint string // of its runs, taken before they were read
	Sides       int    // the number of its stores and named setups
	Executor    string // identifies the process that last ran it, if that is still alive
	OtherRules  bool   // its rows describe its present runs, but by the rules of another release

	Leads   []DerivedLead
	Sizings []DerivedSizing
	Error   string // why it has no rows, if its runs could not be judged
}

// DerivedSource identifies the result that a row comes from.
type DerivedSource struct {
	Experiment      int64
	Started         time.Time
	Workload        string
	WorkloadVersion int
	SharedSettings  map[string]string
	Incomplete      bool
}

// DerivedLead is a row of the table leads. Its ratio and interval are 0 if they are unknown.
type DerivedLead struct {
	DerivedSource
	Metric                        string
	Nodes, Threads                int
	Settings                      string
	MainSetup                     bool
	Phase, Group, Op, OpName      string
	Ahead, Behind                 DerivedSide
	Ratio, Low, High, Confidence  float64
	Outcome                       string
	Paired, Invalid, Incomparable bool
}

// DerivedSide is one of the two sides of a lead.
type DerivedSide struct {
	Name, Version string
	Value         *float64
}

// DerivedSizing is a row of the table sizings.
type DerivedSizing struct {
	DerivedSource
	Candidate, Store, Version string
	Nodes                     int
	Verdict, Measure          string
	Value, Headroom, MissedAt *float64
	Targets, Library, Remedy  string
	PacketsDropped            *bool // nil if the leader did not go silent
	Crash, Silence            DerivedOutage
	Libraries                 []DerivedLibrary
}

// DerivedLibrary is a row of the view sizing_libraries, which reads it from JSON.
type DerivedLibrary struct {
	Failure  string `json:"failure"`
	Adapter  string `json:"adapter,omitempty"`
	Remedy   string `json:"remedy,omitempty"`
	Name     string `json:"library,omitempty"`
	Settings string `json:"settings,omitempty"`
	Repeats  int    `json:"repeats,omitempty"`
	Members  int    `json:"members,omitempty"`
	Error    string `json:"error,omitempty"`
	DerivedClients
}

// DerivedOutage is the outage after one kind of failure. Its fields are nil if they were not measured.
type DerivedOutage struct {
	Duration *time.Duration
	AtLeast  *bool
	// Clients are those of the store's own library, and Remedied are those with its remedy.
	Clients, Remedied DerivedClients
}

// DerivedClients describes what one group of clients went through. Its fields are nil if they were not measured.
type DerivedClients struct {
	Back        *time.Duration `json:"back_ns"`
	AtLeast     *bool          `json:"at_least"`
	Failed      *int64         `json:"failed"`
	MembersLost *int           `json:"members_lost"`
}
