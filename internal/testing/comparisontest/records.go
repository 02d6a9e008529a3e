package comparisontest

import (
	"cmp"
	"encoding/json"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
)

// Record is one operation in one phase of a run. If several records have the same Run
// field, the first supplies the run's attributes.
type Record struct {
	Run                      int64
	Started                  time.Time
	State                    record.State // defaults to complete
	Store, StoreVersion      string
	Nodes, Threads           int
	Workload                 string   // defaults to "w"
	WorkloadSHA256           string   // defaults to the workload's name
	Without                  []string // omitted effects
	Params, Options, Labels  map[string]string
	Reads, Promised          driver.Consistency // Promised defaults to Reads, or else linearizable
	Durability               driver.Durability  // defaults to fsync
	HeldBy                   driver.Holders     // defaults to a majority
	Window                   time.Duration
	Connections              int
	Notes, Warnings          []string
	Verified                 record.Result
	Phase, Op                string
	Warmup                   bool
	Ops, Errors              int64
	Failures                 []record.Failure // only Status, Count and Error need to be set
	LostNodes                int              // per run
	Throughput               float64
	P50, P90, P99, P999, Max time.Duration

	Experiment       int64
	Repeat, Position int
	Paired           bool
	Imported         bool
	Source           string      // of an import; defaults to "a test"
	Disk             string      // emulated
	Fsync, Distance  string      // emulated
	Cost             record.Cost // the phase's resource usage
	Plugin           string      // the SHA-256 of the plugin binary
	Machine, Folder  string      // the CPU model, and the filesystem of the nodes' data, if any
	Hosts, Endpoints []string    // load generator hosts, and an external cluster's endpoints
	Definition       string      // the workload's source text
	Offered          record.Offered
	Faults           []record.Fault // per run
	Timeout          time.Duration  // the operation timeout
	FailureDetection string
	WarningDetails   []record.Warning   // the structured forms of Warnings
	Group            record.Group       // the client group that the record belongs to, if it has a name
	Values           map[string]float64 // of the per-phase metrics that are archived, by name
}

// Measured converts records to the input of a comparison.
func Measured(t testing.TB, records []Record) comparison.Measured {
	t.Helper()
	m := comparison.Measured{
		Verified: map[int64]record.Result{}, Latency: true, Environments: map[int64]record.Environment{},
		Definitions: map[string]*workload.Definition{}, Offered: map[int64]map[string]record.Offered{}, Costs: map[int64]map[string]record.Cost{},
	}
	m.Groups = map[int64]map[string][]record.Group{}
	m.Values = map[int64][]record.PhaseValue{}
	seen := map[int64]bool{}
	for _, r := range records {
		for name, value := range r.Values {
			m.Values[r.Run] = append(m.Values[r.Run], record.PhaseValue{RunID: r.Run, Phase: r.Phase, Name: name, Value: value})
		}
		if r.Group.Name != "" && !slices.Contains(m.Groups[r.Run][r.Phase], r.Group) {
			if m.Groups[r.Run] == nil {
				m.Groups[r.Run] = map[string][]record.Group{}
			}
			m.Groups[r.Run][r.Phase] = append(m.Groups[r.Run][r.Phase], r.Group)
		}
		if r.Offered.Rate > 0 {
			if m.Offered[r.Run] == nil {
				m.Offered[r.Run] = map[string]record.Offered{}
			}
			m.Offered[r.Run][r.Phase] = r.Offered
		}
		if r.Cost.Ops > 0 {
			if m.Costs[r.Run] == nil {
				m.Costs[r.Run] = map[string]record.Cost{}
			}
			m.Costs[r.Run][r.Phase] = r.Cost
		}
		if !seen[r.Run] {
			seen[r.Run] = true
			made := run(t, r)
			made.Environment = environment(m.Environments, r)
			if r.Definition != "" {
				d, err := workload.Parse(r.Workload, []byte(r.Definition))
				testenv.Must(t, err)
				m.Definitions[made.WorkloadSHA256] = d
			}
			m.Runs = append(m.Runs, made)
			for i, f := range r.Faults {
				f.RunID, f.Number = r.Run, i
				m.Faults = append(m.Faults, f)
			}
			if r.Verified != "" {
				m.Verified[r.Run] = r.Verified
			}
		}
		for _, f := range r.Failures {
			f.RunID = r.Run
			f.Phase = r.Phase
			f.Op = r.Op
			m.Failures = append(m.Failures, f)
		}
		m.Summaries = append(m.Summaries, record.Summary{
			RunID: r.Run, Phase: r.Phase, Warmup: r.Warmup, Group: r.Group.Name, Op: r.Op, Ops: r.Ops, Errors: r.Errors, Seconds: 1, Throughput: r.Throughput,
			P50NS: int64(r.P50), P90NS: int64(r.P90), P99NS: int64(r.P99), P999NS: int64(r.P999), MaxNS: int64(r.Max),
		})
	}
	return m
}

// environment returns the ID of a record's environment. A new environment is added to
// `known`.
func environment(known map[int64]record.Environment, r Record) int64 {
	e := record.Environment{CPU: r.Machine, Cores: 2, Filesystem: r.Folder}
	for id, one := range known {
		e.ID = id
		if one == e {
			return id
		}
	}
	e.ID = int64(len(known) + 1)
	known[e.ID] = e
	return e.ID
}

func run(t testing.TB, r Record) record.Run {
	t.Helper()
	setup, err := json.Marshal(driver.Setup{Nodes: r.Nodes, Timeout: r.Timeout, Paired: r.Paired, Disk: r.Disk, Fsync: r.Fsync, Distance: r.Distance,
		Reads: r.Reads, Options: r.Options, Without: r.Without, Hosts: r.Hosts, Endpoints: r.Endpoints, External: len(r.Endpoints) > 0})
	testenv.Must(t, err)
	guarantees, err := json.Marshal(driver.Guarantees{
		SharedConnections: driver.Setup{Options: r.Options}.Int(driver.OptionConnections),

		Durability: cmp.Or(r.Durability, driver.DurableFsync), HeldBy: cmp.Or(r.HeldBy, driver.Majority), Window: r.Window,
		Reads: cmp.Or(r.Promised, r.Reads, driver.Linearizable), Connections: r.Connections, Notes: r.Notes, FailureDetection: r.FailureDetection,
	})
	testenv.Must(t, err)
	if r.State == "" {
		r.State = record.Complete
	}
	if r.Workload == "" {
		r.Workload = "w"
	}
	if r.WorkloadSHA256 == "" {
		r.WorkloadSHA256 = r.Workload
	}
	var fsync time.Duration
	if r.Folder != "" {
		fsync = time.Millisecond
	}
	var origin *record.Origin
	if r.Imported {
		origin = &record.Origin{Kind: record.External, Source: cmp.Or(r.Source, "a test")}
	}
	return record.Run{
		Experiment: r.Experiment, Repeat: r.Repeat, Position: r.Position, PluginSHA256: r.Plugin, Fsync: fsync, Origin: origin,
		ID: r.Run, State: r.State, StartedAt: r.Started, Store: r.Store, StoreVersion: r.StoreVersion, Nodes: r.Nodes, Threads: r.Threads,
		Setup: setup, Guarantees: guarantees, Workload: r.Workload, WorkloadVersion: 1, WorkloadSHA256: r.WorkloadSHA256,
		Params: r.Params, Labels: r.Labels, Warnings: r.Warnings, WarningDetails: r.WarningDetails, LostNodes: r.LostNodes,
	}
}

// Compare compares records.
func Compare(t testing.TB, records []Record) *concluded.Comparison {
	t.Helper()
	c, err := concluded.OfRead(reader.Of(Measured(t, records)))
	testenv.Must(t, err)
	return c
}

// Workload compares records of one workload.
func Workload(t testing.TB, records []Record) *concluded.Workload {
	t.Helper()
	c := Compare(t, records)
	if len(c.Workloads) != 1 {
		t.Fatalf("%d workloads", len(c.Workloads))
	}
	return c.Workloads[0]
}

// NewRecord returns a record with a new run ID.
func NewRecord(store string, nodes, threads int, op string, throughput float64) Record {
	return Record{
		Run: NextRunID(), Store: store, Nodes: nodes, Threads: threads, Op: op, Throughput: throughput, Ops: 100,
		Durability: "fsync", Reads: "linearizable", Connections: 1,
		Params: map[string]string{"size": "100"}, Labels: map[string]string{"host": "x y"},
	}
}

var lastRunID atomic.Int64

// NextRunID returns a run ID that no earlier call has returned.
func NextRunID() int64 { return lastRunID.Add(1) }

// Changed returns a shallow copy of the records, with a change applied to each.
func Changed(records []Record, change func(*Record)) []Record {
	records = slices.Clone(records)
	for i := range records {
		change(&records[i])
	}
	return records
}
