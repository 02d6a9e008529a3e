package monitor

import (
	"context"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// This file keeps the distance between benchctl and its hosts out of a run's times.

// Transit holds the one-way delays from benchctl to a run's processes, which are 0 on this machine.
// Each is half a round trip. If the two directions differ, the errors cancel out: every measured
// period begins with a request and ends with a reply.
type Transit struct {
	Generator time.Duration
	Nodes     map[string]time.Duration // only in a run with faults
}

// transitPings is the number of round trips of which the shortest counts.
const transitPings = 3

func OneWayDelay(ctx context.Context, on host.Host) (time.Duration, error) {
	roundTrips := make([]time.Duration, transitPings)
	for i := range roundTrips {
		sent := time.Now()
		err := on.CheckPorts(ctx) // with no ports, this is a ping
		if err != nil {
			return 0, err
		}
		roundTrips[i] = time.Since(sent)
	}
	return slices.Min(roundTrips) / 2, nil
}

// ToNodes returns the delay to the nearest of the nodes, which a fault reaches first.
func (t Transit) ToNodes(names []string) time.Duration {
	if len(names) == 0 {
		return 0
	}
	nearest := t.Nodes[names[0]]
	for _, name := range names {
		nearest = min(nearest, t.Nodes[name])
	}
	return nearest
}

// RemoteStart estimates the run start of a single remote load generator on this machine's clock. The
// host's wall clock is of no use, because it may be off by any amount. An event can arrive late but
// never early, so the earliest estimate is the best, until the clocks have drifted apart.
type RemoteStart struct {
	Delay   time.Duration // one way
	zero    time.Time
	updated time.Time
}

// Observe notes the arrival of an event that was sent at the offset `at` into the run, and returns
// the estimate.
func (s *RemoteStart) Observe(at time.Duration, arrived time.Time) time.Time {
	zero := arrived.Add(-s.Delay - at)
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
