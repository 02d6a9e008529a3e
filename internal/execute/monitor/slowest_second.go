package monitor

import (
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
)

// SlowestSeconds measures the slowest second of each phase of a run.
type SlowestSeconds struct {
	counter *metric.SecondCounter // nil unless the current phase is being counted
	values  []record.PhaseValue
}

// Begin starts a phase. A sliced phase has no consecutive seconds, and its store catches up in the pauses.
func (s *SlowestSeconds) Begin(phase load.Phase, at time.Duration, sliced bool) {
	s.counter = nil
	if sliced || !metric.HasSlowestSecond(phase) {
		return
	}
	s.counter = metric.NewSecondCounter(phase, at)
}

// Chunk counts the samples of a thread.
func (s *SlowestSeconds) Chunk(thread int, samples []sample.Sample) {
	if s.counter != nil {
		s.counter.Add(thread, samples)
	}
}

// End ends a phase.
func (s *SlowestSeconds) End(phase string, at time.Duration) {
	if s.counter == nil {
		return
	}
	seconds := s.counter.Seconds(at)
	s.counter = nil
	if seconds != nil {
		slowest := seconds[metric.FindSlowestSecond(seconds)]
		s.values = append(s.values, record.PhaseValue{Phase: phase, Name: metric.SlowestSecond, Value: float64(slowest.Ops)})
	}
}

// Values returns the slowest second of each phase. Use them only if the load ran to its end, because an
// interrupted phase may not have reached its slowest second.
func (s *SlowestSeconds) Values() []record.PhaseValue { return s.values }
