package generators

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// streams merges the members' output into one run. All members share the run start and the
// thread numbering, so samples are forwarded unchanged.
type streams struct {
	members []Member
	request protocol.RunRequest
	over    <-chan struct{} // closed when the run ends
	sink    protocol.Sink

	mu       sync.Mutex
	zero     time.Time // run start
	started  bool
	offered  int           // last phase whose offered load was forwarded
	phase    joined        // most recently started phase
	ended    chan struct{} // signalled when all members have ended a phase
	finished []protocol.Finished
	warnings []record.Warning // from the coordinator and all members
}

// joined is the state of one phase across all members.
type joined struct {
	index              int
	ended              int // number of members that have ended the phase
	at                 time.Duration
	samples, unstarted int64
	failures           []record.Failure
	ops, failed        []int64       // latest Progress counts, by member
	delays             *delays       // watch delays; nil until a watcher receives an event
	whole              chan struct{} // closed when the cluster is healthy again after a phase with faults
}

func newStreams(over <-chan struct{}, members []Member, r protocol.RunRequest, sink protocol.Sink) *streams {
	return &streams{over: over, members: members, request: r, sink: sink, offered: -1, phase: joined{index: -1}, ended: make(chan struct{}, 1)}
}

// await waits until all samples of the phase have arrived.
func (s *streams) await(ctx context.Context) error {
	select {
	case <-s.ended:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (s *streams) begin(zero time.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.zero = zero
}

func (s *streams) warn(w record.Warning) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.warnings = append(s.warnings, w)
}

// stream is the sink of one member.
type stream struct {
	*streams
	member int
}

var (
	_ protocol.FreshnessSink   = (*stream)(nil)
	_ protocol.LiveClientsSink = (*stream)(nil)
	_ protocol.StorageSink     = (*stream)(nil)
)

// Started forwards the run start chosen by the coordinator. It uses the local wall clock,
// because the hosts' wall clocks are not compared.
func (s *stream) Started(_ time.Time, storeVersion string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.started {
		return nil
	}
	s.started = true
	return s.sink.Started(s.zero, storeVersion)
}

// Offered forwards the total offered load of all members, once per phase.
func (s *stream) Offered(phase int, o record.Offered) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.offered == phase {
		return nil
	}
	s.offered = phase
	return s.sink.Offered(phase, o)
}

// PhaseStarted forwards the start of a phase when the first member reports it.
func (s *stream) PhaseStarted(phase int, at time.Duration) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phase.index == phase {
		return nil
	}
	s.phase = joined{index: phase, whole: make(chan struct{}), ops: make([]int64, len(s.members)), failed: make([]int64, len(s.members))}
	return s.sink.PhaseStarted(phase, at)
}

// Chunk forwards samples.
func (s *stream) Chunk(header sample.Header, data []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if header.Thread >= s.request.Threads { // the chunk is from a watcher
		if s.phase.delays == nil {
			s.phase.delays = newDelays()
		}
		if err := s.phase.delays.add(data); err != nil {
			return err
		}
	}
	return s.sink.Chunk(header, data)
}

// Progress forwards the sum of the members' progress.
func (s *stream) Progress(phase int, at time.Duration, ops, failed int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j := &s.phase
	j.ops[s.member], j.failed[s.member] = ops, failed
	if s.member != 0 {
		return
	}
	ops, failed = 0, 0
	for i := range j.ops {
		ops, failed = ops+j.ops[i], failed+j.failed[i]
	}
	s.sink.Progress(phase, at, ops, failed)
}

// Failure aggregates failures by operation and status.
func (s *stream) Failure(_ int, f record.Failure) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	j := &s.phase
	i := slices.IndexFunc(j.failures, func(known record.Failure) bool { return known.Op == f.Op && known.Status == f.Status })
	if i < 0 {
		j.failures = append(j.failures, f)
		return nil
	}
	known := &j.failures[i]
	known.Count += f.Count
	if f.First < known.First {
		known.First, known.Error = f.First, f.Error
	}
	return nil
}

// PhaseEnded ends the phase once all members have ended it. After a phase with faults, it
// blocks each member until the cluster is healthy again.
func (s *stream) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	whole, err := s.endPhase(phase, at, samples, unstarted)
	if err == nil && s.request.Load.Stages()[phase].Faulty {
		select {
		case <-whole:
		case <-s.over:
		}
	}
	return err
}

func (s *stream) endPhase(phase int, at time.Duration, samples, unstarted int64) (whole <-chan struct{}, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j := &s.phase
	j.ended++
	j.at = max(j.at, at)
	j.samples += samples
	j.unstarted += unstarted
	if j.ended < len(s.members) {
		return j.whole, nil
	}
	for _, f := range j.failures {
		if err := s.sink.Failure(phase, f); err != nil {
			return nil, err
		}
	}
	if err := s.sink.PhaseEnded(phase, j.at, j.samples, j.unstarted); err != nil {
		return nil, err
	}
	close(j.whole)
	s.ended <- struct{}{}
	return j.whole, nil
}

// Incident forwards a session incident.
func (s *stream) Incident(at time.Duration, i driver.Incident) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sink.Incident(at, i)
}

// StorageUsed forwards a member's account of its writes.
func (s *stream) StorageUsed(use protocol.StorageUse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sink, ok := s.sink.(protocol.StorageSink); ok {
		sink.StorageUsed(use)
	}
}

// LiveClients forwards a member's report on its own live clients.
func (s *stream) LiveClients(phase int, r protocol.LiveClientsReport) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sink, ok := s.sink.(protocol.LiveClientsSink); ok {
		return sink.LiveClients(phase, r)
	}
	return nil
}

// Freshness forwards the first member's report on the reads of all members.
func (s *stream) Freshness(phase int, r protocol.FreshnessReport) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if sink, ok := s.sink.(protocol.FreshnessSink); ok {
		return sink.Freshness(phase, r)
	}
	return nil
}

// Verdict forwards the verification result, which the first member computes on behalf of
// all members.
func (s *stream) Verdict(phase int, v record.Verdict) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.sink.Verdict(phase, v)
}

// Finished ends the run once all members have finished.
func (s *stream) Finished(f protocol.Finished) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range warning.Join(f.Warnings, f.WarningDetails) {
		w.Generator = s.members[s.member].Name
		s.warnings = append(s.warnings, warning.Named("", w))
	}
	s.finished = append(s.finished, f)
	if len(s.finished) < len(s.members) {
		return nil
	}
	all := protocol.Finished{Warnings: warning.Texts(s.warnings), WarningDetails: s.warnings}
	for _, f := range s.finished {
		all.Samples += f.Samples
		all.Stopped = all.Stopped || f.Stopped
		all.Client.CPUSeconds += f.Client.CPUSeconds
		all.Client.Stalls += f.Client.Stalls
		all.Client.Stalled += f.Client.Stalled
		all.Client.SpilledBytes += f.Client.SpilledBytes
		all.Client.Hop = max(all.Client.Hop, f.Client.Hop)
	}
	return s.sink.Finished(all)
}
