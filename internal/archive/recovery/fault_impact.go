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

func (tl *timeline) impacts(faults []record.Fault, events []record.Event, all Samples) ([]*record.Recovery, error) {
	costs := make([]*record.Recovery, len(faults))
	if len(faults) == 0 {
		return costs, nil
	}
	if err := all(tl.count); err != nil {
		return nil, err
	}
	if !tl.written || tl.over {
		return costs, nil
	}
	tl.loadEnd = math.MaxInt64
	if !tl.earlier {
		if err := tl.findLulls(all); err != nil {
			return nil, err
		}
	}
	tl.end()
	if err := all(tl.time); err != nil {
		return nil, err
	}
	for i, f := range faults {
		costs[i] = tl.cost(f, events)
	}
	return costs, nil
}

// cost returns the impact of a fault.
func (tl *timeline) cost(f record.Fault, events []record.Event) *record.Recovery {
	w := tl.windows[tl.later(int64(f.Injected))+1]
	if tl.last < w.from {
		return nil
	}
	r := &record.Recovery{
		Outage: time.Duration(w.outage.length()), ThreadOutage: time.Duration(w.threadOutage),
		OutageBefore: time.Duration(w.before.quiet.length()),
		RateBefore:   w.before.rate, LostOps: w.lost(tl.loadEnd), Failed: w.failed, Unknown: w.unknown, Reads: w.reads,
		P99Before: p99(&w.before.after), P99During: p99(&w.during), P99After: p99(&w.after),
	}
	if w.firstAck < math.MaxInt64 && !w.outage.unended {
		r.FirstAck = new(time.Duration(w.firstAck - w.from))
	}
	if f.StoreOutage > 0 && r.FirstAck != nil {
		r.Outage = w.probedOutage(f.StoreOutage)
	}
	if w.back >= 0 {
		r.Recovered = new(time.Duration(int64(w.back) * step))
	}
	if tl.watched {
		r.WatchesMissed, r.WatchesLate = new(w.missed), new(w.late())
		r.WatchDelay, r.WatchDelayBefore = new(time.Duration(w.told.Max())), new(time.Duration(w.before.usual))
	}
	for _, e := range events {
		switch at := int64(e.At); {
		case at < w.from || at >= w.to:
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
func (w *window) probedOutage(probed time.Duration) time.Duration {
	sampled := time.Duration(w.outage.length())
	if w.outage.from > w.from+int64(probed) && sampled > probed {
		return sampled
	}
	return min(probed, max(sampled, time.Duration(w.firstAck-w.from)))
}

func p99(h *stats.Histogram) time.Duration { return time.Duration(h.Percentile(99)) }

// fail counts a failed operation. Only a write can have an unknown outcome.
func (w *window) fail(of sample.Status, write bool) {
	switch of {
	case sample.Timeout, sample.Unavailable, sample.Other:
		if write {
			w.unknown++
			return
		}
	}
	w.failed++
}

// lost returns the shortfall in successful operations, relative to the baseline rate,
// until recovery or the end of the load.
func (w *window) lost(loadEnd int64) float64 {
	until := w.back
	lasted := seconds(w.back)
	if w.back < 0 {
		until = len(w.steps)
		lasted = time.Duration(min(w.to, loadEnd) - w.from).Seconds()
	}
	return max(w.before.rate*lasted-float64(w.succeeded(0, until)), 0)
}
