package executor

import (
	"context"
	"fmt"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/execute/monitor"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// sink receives the output of a run's load, archives it and checks it for measurement
// problems.
type sink struct {
	run      experiment.PlannedRun
	side     *side // nil: the run is not paired
	stages   []load.Stage
	writer   RunWriter
	observer RunObserver
	journal  *journal
	losses   *monitor.Losses
	faults   *faults
	metrics  *serverMetrics
	nodeCPU  *nodeCPUMeter
	disk     diskMeter // may be nil
	meter    func(stage load.Stage, at time.Duration, end bool)
	sample   func(ctx context.Context, zero time.Time, report func(record.NodeSecond))

	contact       *contact
	storeFailures *storeFailures

	asked              time.Time            // when the run was requested from the plugin
	remoteStart        *monitor.RemoteStart // nil unless the run has one remote load generator
	interference       *monitor.Interference
	remoteInterference *monitor.RemoteInterference
	sampling           monitor.Sampling
	profiling          *monitor.Profiling
	trend              *monitor.Trend // of the current phase; nil in a warm-up
	measured           []measuredPhase
	warmUp             pastWarmUp
	slowest            monitor.SlowestSeconds
	count              monitor.OpCount
	decoder            *sample.Decoder
	decoded            []sample.Sample
	leases             leases
	readers            readerPlacement
	begun              int              // the latest phase that has started
	began              time.Duration    // the start of the latest phase
	ended              time.Duration    // the end of the latest phase
	violations         []error          // violated guarantees
	evicted            func() bool      // whether the servers have evicted keys
	unverified         []error          // checks that could not be made
	troubled           bool             // a request failed, and no fault explains it
	measuredFailure    bool             // a request failed in a measured phase without faults
	failed             []record.Failure // failures in the current phase
	empty              []error          // measured phases in which no operation succeeded
	offered            map[int]float64  // the rates of the stages so far
	unconfirmed        *unconfirmedRate // see checkConfirmed
}

var (
	_ protocol.FreshnessSink   = (*sink)(nil)
	_ protocol.HoldSink        = (*sink)(nil)
	_ protocol.LiveClientsSink = (*sink)(nil)
)

// Started archives the run start and starts the recorders whose times are relative to it.
func (s *sink) Started(zero time.Time, storeVersion string) error {
	if s.remoteStart != nil {
		zero = s.remoteStart.Observe(0, time.Now())
	} else {
		zero = toLocalClock(zero, s.asked, time.Now())
	}
	if err := s.writer.Started(zero, storeVersion); err != nil {
		return err
	}
	s.journal.begin(zero, s.writer)
	s.losses.Start(zero)
	s.faults.zero = zero
	s.metrics.started(zero)
	measure := func(ctx context.Context, report func(record.NodeSecond)) { s.sample(ctx, zero, report) }
	s.sampling.Begin(measure, func(second record.NodeSecond) { _ = s.writer.NodeSecond(second) }) // see RunWriter
	return nil
}

// PhaseStarted archives the start of a phase.
func (s *sink) PhaseStarted(phase int, at time.Duration) error {
	if s.remoteStart != nil { // no fault is active between phases
		s.faults.zero = s.remoteStart.Observe(at, time.Now())
	}
	s.begun = phase
	s.nodeCPU.phaseStarted(s.stages[phase], s.faults.zero, at)
	s.contact.phaseStarted(s.faults.zero.Add(at), len(s.stages[phase].Faults) > 0 && !s.stages[phase].Failover)
	s.observer.PhaseStarted(s.stages[phase].Phase)
	s.sampling.Phase(s.stages[phase].Warmup)
	s.profiling.Begin(s.stages[phase])
	s.beginTrend(s.stages[phase], at)
	s.count = monitor.OpCount{}
	s.slowest.Begin(s.stages[phase].Phase, at, s.side != nil)
	s.leases.begin(phase, s.stages[phase].Phase, at)
	s.failed = nil
	s.losses.Phase(s.stages[phase].Name, at)
	s.interference.Start(at)
	s.meter(s.stages[phase], at, false)
	s.remoteInterference.Start(at)
	if err := s.writer.PhaseStarted(phase, at); err != nil {
		return err
	}
	s.faults.begin(s.stages[phase], at)
	s.metrics.phaseStarted(s.stages[phase], at)
	s.metrics.beginPriming(s.stages[phase])
	s.metrics.boundary(s.stages[phase], false, false)
	return nil
}

// Held scrapes the server metrics while the load waits at the boundary of a phase. The nodes' CPU
// time is read between the two scrapes, so that it excludes them.
func (s *sink) Held(phase int, end bool) {
	if end {
		s.nodeCPU.heldAtEnd(s.stages[phase], s.ended)
	}
	s.metrics.boundary(s.stages[phase], end, true)
	if !end {
		s.nodeCPU.heldAtStart()
	}
}

// Offered archives the offered load of a phase.
func (s *sink) Offered(phase int, o record.Offered) error {
	s.offered[phase] = o.Rate
	return s.writer.Offered(phase, o)
}

// Chunk archives samples.
func (s *sink) Chunk(header sample.Header, data []byte) error {
	s.metrics.chunk(s.stages[header.Phase], header.Thread, data)
	s.countChunk(header, data)
	return s.writer.Chunk(header, data)
}

// countChunk adds a chunk to the totals of its phase.
func (s *sink) countChunk(header sample.Header, data []byte) {
	if s.decoder == nil {
		s.decoder = sample.NewDecoder()
	}
	var err error
	s.decoded, err = s.decoder.Decode(s.decoded[:0], data)
	if err != nil { // the archive reports the corrupt chunk
		return
	}
	marked := s.count.Ends() > 0
	s.count.Add(s.decoded)
	if !marked && s.count.Ends() > 0 {
		writePhaseValue(s.writer, record.PhaseValue{Phase: s.stages[header.Phase].Name, Name: metric.CountedOnce, Value: 1})
	}
	s.nodeCPU.counted(s.count.Succeeded())
	s.slowest.Chunk(header.Thread, s.decoded)
	if s.trend != nil {
		s.trend.Add(s.decoded)
	}
}

// PhaseEnded archives the end of a phase. It returns once the cluster has recovered from
// the phase's faults.
func (s *sink) PhaseEnded(phase int, at time.Duration, samples, unstarted int64) error {
	stage := s.stages[phase]
	if stage.Climbs && s.begun != phase { // it was skipped
		return s.writer.PhaseEnded(phase, at, 0, 0)
	}
	s.nodeCPU.phaseEnded(stage, s.faults.zero, at)
	s.meter(stage, at, true)
	s.profiling.End()
	s.ended = at
	s.slowest.End(stage.Name, at)
	s.leases.end(phase, at)
	s.metrics.phaseEnded(stage, at)
	interference, warnings := s.interference.End(at)
	if interference != nil {
		if err := s.writer.Surroundings(phase, *interference); err != nil {
			return err
		}
	}
	others, more := s.remoteInterference.End(at)
	if len(others) > 0 {
		if err := s.writer.OtherHosts(phase, others); err != nil {
			return err
		}
	}
	warnings = append(warnings, more...)
	if !stage.Warmup {
		s.warn(inPhase(stage.Name, warnings)...)
	}
	s.warnOfUnstarted(stage, s.count.Started(), unstarted)
	s.succeeded(stage, samples)
	s.warn(inPhase(stage.Name, s.faults.end())...)
	s.metrics.endPriming()
	s.metrics.boundary(stage, true, false)
	if s.disk != nil {
		s.disk(stage, at)
	}
	s.endTrend(stage, at, warnings)
	return s.writer.PhaseEnded(phase, at, samples, unstarted)
}

// Failure archives a group of failed operations.
func (s *sink) Failure(phase int, f record.Failure) error {
	s.failed = append(s.failed, f)
	s.measuredFailure = s.measuredFailure || !s.stages[phase].Warmup && !s.stages[phase].Faulty
	s.troubled = s.troubled || mayBeLackOfSpace(f, s.stages[phase].Faulty)
	return s.writer.Failure(phase, f)
}

// Progress shows the run's progress.
func (s *sink) Progress(phase int, at time.Duration, ops, failures int64) {
	if s.remoteStart != nil {
		s.remoteStart.Observe(at, time.Now())
	}
	s.observer.Progress(s.stages[phase].Phase, at, s.count.WithoutEnds(ops), failures)
}

// Incident archives an incident. If the incident is about space that a run left in use, it
// is also shown on request.
func (s *sink) Incident(at time.Duration, i driver.Incident) error {
	if !s.side.keepsIncident(i) {
		return nil
	}
	if i.Kind == protocol.SpaceLeft {
		showDetail(s.observer, fmt.Sprintf("%s: %s", s.run, i.Detail))
	}
	s.warmedUp(i)
	s.metrics.incident(at, i)
	return s.writer.Event(record.Event{At: at, Kind: string(i.Kind), Node: i.Node, Detail: i.Detail})
}

// Finished archives the plugin's final report.
func (s *sink) Finished(f protocol.Finished) error {
	warnings := warning.Join(f.Warnings, f.WarningDetails)
	for i, w := range warnings {
		checked, err := s.checkConfirmed(warning.Regrade(w))
		if err != nil {
			return err
		}
		warnings[i] = checked
	}
	s.warn(warnings...)
	return s.writer.Client(f.Client)
}

func (s *sink) warn(warnings ...record.Warning) { warnOfRun(s.writer, s.run, warnings...) }
