package monitor

import (
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// RemoteStart estimates the run start of a single remote load generator on this machine's clock. The
// host's wall clock is of no use, because it may be off by any amount. An event can arrive late but
// never early, so the earliest estimate is the best, until the clocks have drifted apart.
type RemoteStart struct {
	delay   time.Duration // one way
	zero    time.Time
	updated time.Time
}

// NewRemoteStart returns the estimator for a load generator with the given one-way delay.
func NewRemoteStart(delay time.Duration) *RemoteStart { return &RemoteStart{delay: delay} }

// Observe notes the arrival of an event that was sent at the offset `at` into the run, and returns
// the estimate.
func (s *RemoteStart) Observe(at time.Duration, arrived time.Time) time.Time {
	zero := arrived.Add(-s.delay - at)
	if !s.updated.IsZero() {
		latest := s.zero.Add(time.Duration(protocol.ClockDrift * float64(arrived.Sub(s.updated))))
		if latest.Before(zero) {
			zero = latest
		}
	}
	s.zero = zero
	s.updated = arrived
	return zero
}
