package experiment

import (
	"time"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/values/metric"
	"github.com/benchctl/benchctl/internal/values/persecond"
)

// slowestSeconds measures the slowest second of each phase of a run.
type slowestSeconds struct {
	counter *persecond.Counter // nil unless the current phase is being counted
	values  []record.PhaseValue
}

// begin starts a phase. A sliced phase has no consecutive seconds, and its store catches up in the pauses.
func (s *slowestSeconds) begin(phase load.Phase, at time.Duration, sliced bool) {
	s.counter = nil
	if sliced || !persecond.Applies(phase) {
		return
	}
	s.counter = persecond.NewCounter(phase, at)
}

func (s *slowestSeconds) chunk(thread int, samples []sample.Sample) {
	if s.counter != nil {
		s.counter.Add(thread, samples)
	}
}

func (s *slowestSeconds) end(phase string, at time.Duration) {
	if s.counter == nil {
		return
	}
	seconds := s.counter.Seconds(at)
	s.counter = nil
	if seconds != nil {
		slowest := seconds[persecond.Slowest(seconds)]
		s.values = append(s.values, record.PhaseValue{Phase: phase, Name: metric.SlowestSecond, Value: float64(slowest.Ops)})
	}
}

// archive writes the values. Call it only if the load ran to its end, because an interrupted phase
// may not have reached its slowest second.
func (s *slowestSeconds) archive(into RunWriter) {
	for _, v := range s.values {
		writePhaseValue(into, v)
	}
}
