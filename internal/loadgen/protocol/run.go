package protocol

import (
	"encoding/json"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol/driverpb"
	"github.com/benchctl/benchctl/internal/model/load"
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
