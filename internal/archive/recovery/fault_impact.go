package recovery

import (
	"math"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// Samples passes all samples of a phase to take, one chunk at a time. Each thread's chunks
// arrive in order, but threads may be interleaved.
type Samples func(take func(thread int, chunk []sample.Sample)) error

// Of returns the impact of each fault injected in a phase. `events` holds the run's
// events. Of reads the samples three times. Its memory use grows with the duration of the phase,
// not the number of samples: 30 MB per hour. A fault's result is
// nil if the phase has no writes, no operation ended after the injection, or the phase
// lasted more than 23 hours.
func Of(phase record.Phase, faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	return newTimeline(phase, faults).impacts(faults, events, all)
}

func (c *timeline) impacts(faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	costs := make([]*record.Recovery, len(faults))
	if len(faults) == 0 {
		return costs, nil
	}
	if err := all(c.count); err != nil {
		return nil, err
	}
	if !c.written || c.over {
		return costs, nil
	}
	c.loadEnd = math.MaxInt64
	if !c.earlier {
		if err := c.findLulls(all); err != nil {
			return nil, err
		}
	}
	c.end()
	if err := all(c.time); err != nil {
		return nil, err
	}
	for i, f := range faults {
		costs[i] = c.cost(f, events)
	}
	return costs, nil
}

// cost returns the impact of a fault.
func (c *timeline) cost(f record.Fault, events []record.Event) *record.Recovery {
	s := c.windows[c.later(int64(f.Injected))+1]
	if c.last < s.from {
		return nil
	}
	r := &record.Recovery{
		Outage: time.Duration(s.outage.length()), ThreadOutage: time.Duration(s.threadOutage),
		OutageBefore: time.Duration(s.before.quiet.length()),
		RateBefore:   s.before.rate, LostOps: s.lost(c.loadEnd), Failed: s.failed, Unknown: s.unknown, Reads: s.reads,
		P99Before: p99(&s.before.after), P99During: p99(&s.during), P99After: p99(&s.after),
	}
	if s.firstAck < math.MaxInt64 && !s.outage.unended {
		r.FirstAck = new(time.Duration(s.firstAck - s.from))
	}
	if f.StoreOutage > 0 && r.FirstAck != nil {
		r.Outage = s.probedOutage(f.StoreOutage)
	}
	if s.back >= 0 {
		r.Recovered = new(time.Duration(int64(s.back) * step))
	}
	if c.watched {
		r.WatchesMissed, r.WatchesLate = new(s.missed), new(s.late())
		r.WatchDelay, r.WatchDelayBefore = new(time.Duration(s.told.Max())), new(time.Duration(s.before.usual))
	}
	for _, e := range events {
		switch at := int64(e.At); {
		case at < s.from || at >= s.to:
		case e.Kind == "session-lost":
			r.SessionsLost++
		case e.Kind == "session-expired":
			r.SessionsExpired++
		}
	}
	return r
}

// probedOutage returns the outage of a fault after which a probe could write again. The load may have waited longer,
// but only for its own requests to time out. It may also have been first, because the probe must connect.
// The probe stops at its success, so it cannot excuse a later outage.
func (s *window) probedOutage(probed time.Duration) time.Duration {
	sampled := time.Duration(s.outage.length())
	if s.outage.from > s.from+int64(probed) && sampled > probed {
		return sampled
	}
	return min(probed, max(sampled, time.Duration(s.firstAck-s.from)))
}

func p99(h *stats.Histogram) time.Duration { return time.Duration(h.Percentile(99)) }

// fail counts a failed operation. Only a write can have an unknown outcome.
func (s *window) fail(of sample.Status, write bool) {
	switch of {
	case sample.Timeout, sample.Unavailable, sample.Other:
		if write {
			s.unknown++
			return
		}
	}
	s.failed++
}

// lost returns the shortfall in successful operations, relative to the baseline rate,
// until recovery or the end of the load.
func (s *window) lost(loadEnd int64) float64 {
	until := s.back
	lasted := seconds(s.back)
	if s.back < 0 {
		until = len(s.steps)
		lasted = time.Duration(min(s.to, loadEnd) - s.from).Seconds()
	}
	return max(s.before.rate*lasted-float64(s.succeeded(0, until)), 0)
}
