package clitest

import (
	"cmp"
	"encoding/json"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

// PastWork is a synthetic experiment with the workload create-set-delete.
type PastWork struct {
	Speeds         map[string]float64 // by store
	Nodes, Threads []int
	Repeats        int
	Paired         bool
	Duration       string
	Labels         map[string]string
	Plugin         string              // one hexadecimal digit, which fills the hash
	LessMemory     int64               // as after a reboot
	State          record.State        // of every run; complete by default
	StopAfter      int                 // if set, the run with this number is interrupted, and is the last
	Settings       []map[string]string // the swept values of dimensions
	Require        []string
	Warnings       []record.Warning // of every run
}

// ArchiveInto writes the experiment, and returns its number.
func (p PastWork) ArchiveInto(t testing.TB, into *archive.Archive) int64 {
	t.Helper()
	ctx := t.Context()
	d, err := workloads.Find("create-set-delete@2")
	testenv.Must(t, err)
	archived := record.Workload{Name: d.Name, Version: d.Version, SHA256: d.SHA256(), Definition: d.Canonical(), Source: string(d.Text())}
	testenv.Must(t, into.Workload(ctx, archived))
	machine, err := into.Environment(ctx, record.Environment{
		CPU: "a processor", Cores: 2, MemoryBytes: 8<<30 - p.LessMemory, Kernel: "6.1.0", OS: "debian 12 amd64", Filesystem: "ext4",
	})
	testenv.Must(t, err)
	planned := p.plan()
	plan, err := json.Marshal(struct {
		Version int           `json:"version"`
		Timeout time.Duration `json:"timeout_ns"`
		Runs    []plannedRun  `json:"runs"`
		Require []string      `json:"require,omitempty"`
	}{1, time.Second, planned, p.Require})
	testenv.Must(t, err)
	id, err := into.BeginExperiment(ctx, record.Experiment{Seed: 1, Plan: plan, Command: "benchctl run"})
	testenv.Must(t, err)
	for i, run := range planned {
		given := driver.Setup{Nodes: run.Nodes, Reads: run.Reads, Paired: p.Paired, Timeout: time.Second}
		for key, value := range run.settings {
			dimension.FieldsOf[driver.Setup]().SetList(&given, dimension.Find(key), strings.Split(value, ","))
		}
		setup, err := json.Marshal(given)
		testenv.Must(t, err)
		r := record.Run{
			Experiment: id, Position: i, Repeat: run.Repeat, Store: run.Store, StoreVersion: run.Store + " 1.0", PluginVersion: "0.1.0",
			PluginSHA256: strings.Repeat(cmp.Or(p.Plugin, "a"), 64), Nodes: run.Nodes, Threads: run.Threads, Setup: setup, Labels: p.Labels,
			Guarantees: json.RawMessage(`{"durability":"fsync","held_by":"majority","reads":"linearizable","connections":1}`),
			Workload:   d.Name, WorkloadVersion: d.Version, WorkloadSHA256: d.SHA256(), Environment: machine, Params: run.Params,
		}
		latency := 0.1 * math.Sqrt(float64(run.Nodes*run.Threads)) / p.Speeds[run.Store] * (1 + 0.02*math.Sin(float64(i+1)*float64(id)))
		if i+1 == p.StopAfter {
			archiveRun(t, into, r, latency, record.Interrupted)
			break
		}
		archiveRun(t, into, r, latency, cmp.Or(p.State, record.Complete), p.Warnings...)
	}
	return id
}

// plannedRun is a run in an archived plan.
type plannedRun struct {
	Position int                `json:"position"`
	Repeat   int                `json:"repeat"`
	Store    string             `json:"store"`
	Nodes    int                `json:"nodes"`
	Reads    driver.Consistency `json:"reads"`
	Threads  int                `json:"threads"`
	Workload string             `json:"workload"`
	Params   map[string]string  `json:"params"`

	settings map[string]string
}

func (p PastWork) plan() (runs []plannedRun) {
	params := map[string]string{"duration": p.Duration, "size": "100", "warmup": "2s"}
	if p.Settings == nil {
		p.Settings = []map[string]string{nil}
	}
	for repeat := range p.Repeats {
		for _, store := range slices.Sorted(maps.Keys(p.Speeds)) {
			for _, nodes := range p.Nodes {
				for _, threads := range p.Threads {
					for _, settings := range p.Settings {
						runs = append(runs, plannedRun{len(runs), repeat, store, nodes, driver.Linearizable, threads, "create-set-delete@2", params, settings})
					}
				}
			}
		}
	}
	return runs
}

// archiveRun writes a run whose operations all take the same number of seconds.
func archiveRun(t testing.TB, into *archive.Archive, r record.Run, seconds float64, state record.State, warnings ...record.Warning) {
	t.Helper()
	const each = 40
	ops, latency := []sample.Op{sample.OpCreate, sample.OpSet, sample.OpDelete}, int64(seconds*1e9)
	w, err := into.BeginRun(t.Context(), r, []record.Phase{{Name: "create"}, {Name: "set"}, {Name: "delete"}})
	testenv.Must(t, err)
	testenv.Must(t, w.Started(time.Now(), r.StoreVersion))
	for phase, op := range ops {
		start := int64(phase) * each * latency
		testenv.Must(t, w.PhaseStarted(phase, time.Duration(start)))
		samples := make([]sample.Sample, each)
		for i := range samples {
			at := start + int64(i)*latency
			samples[i] = sample.Sample{Op: op, Intended: at, Start: at, Latency: latency}
		}
		for thread := range r.Threads {
			testenv.Must(t, w.Chunk(sample.Header{Phase: phase, Thread: thread, Count: each}, sample.NewEncoder().Append(nil, samples)))
		}
		testenv.Must(t, w.PhaseEnded(phase, time.Duration(start+each*latency), int64(each*r.Threads), 0))
	}
	testenv.Must(t, w.Client(record.Client{CPUSeconds: 0.1}))
	if len(warnings) > 0 {
		testenv.Must(t, w.AddWarnings(warnings...))
	}
	failure := ""
	if state == record.Failed {
		failure = "node-1 exited"
	}
	testenv.Must(t, w.Finish(t.Context(), state, failure))
}
