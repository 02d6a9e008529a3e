// Package published holds benchmark results published by others, each with its source and
// caveats. A zero value means that the source does not give it.
//
// It also says what the archived runs of bundled sets and of earlier releases imply, where they recorded nothing.
//
// A set contains only values stated in its source. Nothing is estimated or filled in from
// elsewhere.
package published

import (
	"slices"
	"time"
)

// Set holds the results of one publication.
type Set struct {
	Name   string    // name for Find
	Source string    // citation
	Lacks  string    // missing details, and differences from benchctl's method
	Year   time.Time // approximate publication date
	// The workload of the results: either Load, the name@version of a shipped workload, or
	// Definition, the text of a custom one.
	Load, Definition string
	Results          []Result
	// Versions lists the versions of Load's workload that describe the published load equally
	// well. Selections and comparisons use the results for each of them.
	Versions []int
}

// Result holds the results of one store in one setup.
type Result struct {
	Store, Version string
	Label          string // short form of the name in the source
	Nodes, Threads int
	CPU            string
	Cores          int
	MemoryBytes    int64
	Figures        []Figure
}

// Figure holds the metrics of one operation. Throughput is the total of all threads.
type Figure struct {
	Phase, Op                string
	Ops, Errors              int64
	Throughput               float64
	P50, P90, P99, P999, Max time.Duration
}

// Find finds a set by its name.
func Find(name string) (Set, bool) {
	if i := slices.IndexFunc(Sets, func(s Set) bool { return s.Name == name }); i >= 0 {
		return Sets[i], true
	}
	return Set{}, false
}

// Names returns the names of all sets.
func Names() []string {
	names := make([]string, len(Sets))
	for i, s := range Sets {
		names[i] = s.Name
	}
	return names
}

// Sets lists all published result sets.
var Sets = []Set{
	{
		Name:   "zookeeper-vs-etcd",
		Source: `"Zookeeper vs Etcd" (about 2014)`,
		Lacks:  "the machine, the versions and the size of a value are not given",
		Year:   time.Date(2014, 1, 1, 0, 0, 0, 0, time.UTC),
		Load:   "create-set-delete@1",
		Results: []Result{
			{Store: "etcd", Label: "etcd", Threads: 10, Figures: perThread(10, 0.9, 1.9, 1.9)},
			{Store: "zookeeper", Label: "ZooKeeper, 1 node", Nodes: 1, Threads: 10, Figures: perThread(10, 50, 110, 125)},
			{Store: "zookeeper", Label: "ZooKeeper, 3 nodes", Nodes: 3, Threads: 10, Figures: perThread(10, 5.2, 11, 10)},
		},
		Versions: []int{1, 2}, // they differ only in the warm-up
	},
	{
		Name:   "dbtester-2018q1-02",
		Source: "dbtester 2018Q1-02 (github.com/etcd-io/dbtester, test-results/2018Q1-02-etcd-zookeeper-consul)",
		Lacks:  "the client count differed by store; clients ran on a separate machine, and etcd's clients shared 100 connections",
		Year:   time.Date(2018, 1, 1, 0, 0, 0, 0, time.UTC),
		Definition: `name: dbtester-write
version: 1
summary: Hundreds of clients write a million keys
source: dbtester 2018Q1-02 (github.com/etcd-io/dbtester)
description: |
  What dbtester measured: 1,000,000 writes of values of 1 KiB. Its keys had 256
  bytes, which a definition cannot say.
keys: {space: thread, choose: sequential}
values: {size: 1024}
phases:
  - {name: write, mix: {put: 1}, ops: 1000}
answers: {figures: [throughput, p50, p99, p999]}
`,
		Results: []Result{
			ofDbtester("etcd", "3.3.0", 1000, Figure{
				Ops: 1_000_000, Throughput: 35_258, P50: 22_170 * time.Microsecond, P90: 54_610 * time.Microsecond,
				P99: 74_140 * time.Microsecond, P999: 97_390 * time.Microsecond, Max: 117_500 * time.Microsecond,
			}),
			ofDbtester("zookeeper", "3.5.3-beta", 700, Figure{
				Ops: 1_000_000 - 2652, Errors: 2652, Throughput: 16_842, P50: 10_090 * time.Microsecond, P90: 28_500 * time.Microsecond,
				P99: 273_220 * time.Microsecond, P999: 2_526_870 * time.Microsecond, Max: 4_564_700 * time.Microsecond,
			}),
			ofDbtester("consul", "1.0.2", 500, Figure{
				Ops: 1_000_000, Throughput: 5_588, P50: 39_880 * time.Microsecond, P90: 118_340 * time.Microsecond,
				P99: 1_495_660 * time.Microsecond, P999: 3_499_230 * time.Microsecond, Max: 4_616_300 * time.Microsecond,
			}),
		},
	},
}

// perThread converts per-thread create, set and delete rates to total throughput.
func perThread(threads int, create, set, remove float64) []Figure {
	all := float64(threads)
	return []Figure{
		{Phase: "create", Op: "create", Throughput: create * all},
		{Phase: "set", Op: "set", Throughput: set * all},
		{Phase: "delete", Op: "delete", Throughput: remove * all},
	}
}

// ofDbtester returns a result on dbtester's hardware: three servers and one client
// machine, all identical.
func ofDbtester(store, version string, clients int, write Figure) Result {
	write.Phase, write.Op = "write", "put"
	return Result{
		Store: store, Version: version, Label: store + " " + version, Nodes: 3, Threads: clients,
		CPU: "a virtual machine of 16 vCPU", Cores: 16, MemoryBytes: 60e9, Figures: []Figure{write},
	}
}

// Election is a published time to elect a new leader after a failure.
type Election struct {
	Label  string // short name of the system and statistic
	Took   time.Duration
	Source string
	Lacks  string // see Set.Lacks
}

// Elections lists the published election times in ascending order.
var Elections = []Election{
	{
		Label: "ZooKeeper, less than", Took: 200 * time.Millisecond,
		Source: `ZooKeeper's overview (github.com/apache/zookeeper, zookeeper-docs, zookeeperOver.md), section Reliability`,
		Lacks:  "7 machines; until a leader was elected, not until a write was acknowledged",
	},
	{
		Label: "Raft, median", Took: 287 * time.Millisecond,
		Source: `Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)" (2014), section 9.3`,
		Lacks:  "5 servers, election timeouts from 150 to 155 ms; until a leader was elected, not until a write was acknowledged",
	},
}
