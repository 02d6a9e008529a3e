package exchange_test

import (
	"encoding/json"
	"path/filepath"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/workloads"
)

// hostile is a string that needs escaping in every format.
const hostile = "a \"b\", 'c';\n<i>d</i> \\ 100 %, e=f"

// measured returns a new archive with the given number of runs for each of two stores.
// Each run has two threads, a warm-up, and a phase of sets and gets with some failures.
func measured(t *testing.T, repeats int) *archive.Archive {
	t.Helper()
	return measuredBy(t, repeats, `{"version":1,"runs":[]}`)
}

// measuredBy is like measured, for an experiment with the given plan.
func measuredBy(t *testing.T, repeats int, plan string) *archive.Archive {
	t.Helper()
	a := opened(t)
	environment, err := a.Environment(t.Context(), record.Environment{CPU: "test, \"cpu\"", Cores: 2, MemoryBytes: 4 << 30, Kernel: "6.1", OS: "linux", Filesystem: "ext4", ClockSource: "tsc"})
	if err != nil {
		t.Fatal(err)
	}
	load, _ := shipped("read-write@1")
	if err := a.Workload(t.Context(), load); err != nil {
		t.Fatal(err)
	}
	experiment, err := a.BeginExperiment(t.Context(), record.Experiment{Seed: 7, Plan: json.RawMessage(plan), Command: "benchctl run"})
	if err != nil {
		t.Fatal(err)
	}
	for repeat := range repeats {
		for i, store := range []string{"etcd", "zoo=keeper/2"} {
			w, err := a.BeginRun(t.Context(), record.Run{
				Experiment: experiment, Position: 2*repeat + i, Repeat: repeat, Store: store, StoreVersion: "1", PluginVersion: "0.1", PluginSHA256: "def",
				Nodes: 3, Threads: 2, Setup: json.RawMessage(`{"nodes":3,"reads":"linearizable"}`),
				Guarantees: json.RawMessage(`{"durability":"fsync","held_by":"majority","reads":"linearizable","connections":1}`),
				Workload:   load.Name, WorkloadVersion: load.Version, WorkloadSHA256: load.SHA256, Params: map[string]string{"reads": "50"},
				Environment: environment, Fsync: time.Millisecond, Labels: map[string]string{"Note 1": hostile}, Warnings: []string{"a warning"},
			}, []record.Phase{{Name: "warm-up", Warmup: true}, {Name: "mix"}})
			if err != nil {
				t.Fatal(err)
			}
			execute(t, w, int64(1+i)*int64(time.Millisecond)+int64(repeat))
		}
	}
	return a
}

func opened(t *testing.T) *archive.Archive {
	t.Helper()
	a, err := archive.Open(t.Context(), filepath.Join(t.TempDir(), "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Close() })
	return a
}

// execute writes 600 consecutive operations for each thread and phase.
func execute(t *testing.T, w *archive.RunWriter, latency int64) {
	t.Helper()
	const operations = 600
	encoder, now := sample.NewEncoder(), int64(0)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(w.Started(time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), ""))
	for phase := range 2 {
		check(w.PhaseStarted(phase, time.Duration(now)))
		end := now
		for thread := range 2 {
			at, samples := now, make([]sample.Sample, operations)
			for i := range samples {
				samples[i] = sample.Sample{Intended: at, Start: at, Latency: latency + int64(i), Op: sample.OpSet}
				if i%2 == 1 {
					samples[i].Op = sample.OpGet
				}
				if i%100 == 0 {
					samples[i].Status = sample.Timeout
				}
				at = samples[i].End()
			}
			check(w.Chunk(sample.Header{Phase: phase, Thread: thread, Count: operations}, encoder.Append(nil, samples)))
			end = max(end, at)
		}
		now = end
		check(w.PhaseEnded(phase, time.Duration(now), 2*operations, 0))
	}
	check(w.Finish(t.Context(), record.Complete, ""))
}

// shipped finds a workload as the command does.
func shipped(ref string) (record.Workload, bool) {
	d, err := workloads.Find(ref)
	if err != nil {
		return record.Workload{}, false
	}
	return exchange.LoadOf(d), true
}

// ids returns the ids of all runs.
func ids(t *testing.T, a *archive.Archive) []int64 {
	t.Helper()
	var all []int64
	if err := a.Values(t.Context(), nil, func(run int64, _ []string) { all = append(all, run) }); err != nil {
		t.Fatal(err)
	}
	return all
}
