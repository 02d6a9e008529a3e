package protocol

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// RunRequest describes one run for a plugin to execute.
type RunRequest struct {
	Setup        driver.Setup
	Load         *load.Load
	Threads      int  // total across all load generators
	Part         Part // the threads that this load generator runs; zero means all
	Seed         uint64
	KeyPrefix    string        // every key of the run begins with it
	SpillDir     string        // where samples spill when benchctl cannot keep up; empty means the temporary directory
	StartTimeout time.Duration // limit for connecting and opening the sessions
	Verify       load.Verify   // empty: VerifyNone
	Hold         bool          // wait before and after each measured phase: see HoldSink
	Storage      *StorageTerms // nil unless benchctl has inspected an existing cluster

	// ReplacePut is for a plugin without the operation put. The client then asks for the equivalent
	// set or create, and reports it to the sink as put. The plugin does not receive this field.
	ReplacePut bool
}

// Part is the range of a run's threads that one load generator executes. A thread's number
// and operations do not depend on how the threads are divided.
type Part struct {
	First   int // number of the first thread
	Threads int
}

// Divide divides threads among load generators as evenly as possible.
func Divide(threads, generators int) []Part {
	parts := make([]Part, generators)
	for i := range parts {
		first := i * threads / generators
		parts[i] = Part{first, (i+1)*threads/generators - first}
	}
	return parts
}

// Own returns the threads that the load generator runs. That is all of them if the run has
// only one load generator.
func (r RunRequest) Own() Part {
	if r.Alone() {
		return Part{0, r.Threads}
	}
	return r.Part
}

// Watchers returns the index of the load generator's first watcher, and how many watchers
// the generator runs. Watchers are distributed in proportion to threads.
func (r RunRequest) Watchers() (first, n int) {
	all, threads := r.Load.Watchers(), max(r.Threads, 1)
	before := func(thread int) int { return (thread*all + threads - 1) / threads }
	own := r.Own()
	first = before(own.First)
	return first, before(own.First+own.Threads) - first
}

// Alone reports whether the load generator is the only one of its run.
func (r RunRequest) Alone() bool { return r.Part == Part{} }

// Message encodes the request.
func (r RunRequest) Message() (*driverpb.RunRequest, error) {
	if r.Threads < 0 || r.Threads > MaxThreads { // the plugin rejects 0
		return nil, fmt.Errorf("invalid thread count %d: want 1 to %d", r.Threads, MaxThreads)
	}
	if p := r.Part; p.First < 0 || p.Threads < 0 || p.First+p.Threads > MaxThreads {
		return nil, fmt.Errorf("%d threads starting at thread %d exceed the limit of %d threads", p.Threads, p.First, MaxThreads)
	}
	setup, err := json.Marshal(r.Setup)
	if err != nil {
		return nil, fmt.Errorf("setup: %w", err)
	}
	document, err := json.Marshal(r.Load)
	if err != nil {
		return nil, fmt.Errorf("workload: %w", err)
	}
	var storage []byte
	if r.Storage != nil {
		if storage, err = json.Marshal(r.Storage); err != nil {
			return nil, fmt.Errorf("storage terms: %w", err)
		}
	}
	return &driverpb.RunRequest{
		SetupJson: setup, WorkloadJson: document, Threads: int32(r.Threads), Seed: r.Seed, KeyPrefix: r.KeyPrefix,
		SpillDir: r.SpillDir, StartTimeoutNs: int64(r.StartTimeout), Verify: string(r.Verify), Hold: r.Hold,
		FirstThread: int32(r.Part.First), OwnThreads: int32(r.Part.Threads), StorageJson: storage,
	}, nil
}

// ReadRunRequest decodes a RunRequest. It checks only the syntax.
func ReadRunRequest(m *driverpb.RunRequest) (RunRequest, error) {
	r := RunRequest{
		Load: new(load.Load), Threads: int(m.Threads), Seed: m.Seed, KeyPrefix: m.KeyPrefix,
		SpillDir: m.SpillDir, StartTimeout: time.Duration(m.StartTimeoutNs), Verify: load.Verify(m.Verify), Hold: m.Hold,
		Part: Part{int(m.FirstThread), int(m.OwnThreads)},
	}
	if err := json.Unmarshal(m.SetupJson, &r.Setup); err != nil {
		return r, fmt.Errorf("setup: %w", err)
	}
	if err := json.Unmarshal(m.WorkloadJson, r.Load); err != nil {
		return r, fmt.Errorf("workload: %w", err)
	}
	if len(m.StorageJson) > 0 {
		if err := json.Unmarshal(m.StorageJson, &r.Storage); err != nil {
			return r, fmt.Errorf("storage terms: %w", err)
		}
	}
	return r, nil
}
