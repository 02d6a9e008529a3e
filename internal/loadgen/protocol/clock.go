package protocol

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// This file probes another process's monotonic clock to find lower and upper bounds on
// its offset from the local clock. The bounds hold for any network delay in either
// direction, as long as the clocks drift apart by no more than [ClockDrift].

// ClockDrift is the maximum drift between two clocks, as a fraction of elapsed time. It is the
// largest rate correction that the kernel allows: MAXFREQ in Linux's
// include/linux/timex.h.
const ClockDrift = 500e-6

var epoch = time.Now()

// ClockNow returns the time on this process's monotonic clock.
func ClockNow() time.Duration { return time.Since(epoch) }

// ClockAt converts a reading of this process's monotonic clock to a time.Time.
func ClockAt(now time.Duration) time.Time { return epoch.Add(now) }

// ClockProbe holds the four timestamps of one request for a remote clock's time.
type ClockProbe struct {
	Sent, Received  time.Duration // on the local clock
	Asked, Answered time.Duration // on the remote clock
}

// RoundTrip returns the round-trip time, excluding the remote processing time.
func (p ClockProbe) RoundTrip() time.Duration { return (p.Received - p.Sent) - (p.Answered - p.Asked) }

// ClockInterval holds the lower and upper bound of a clock offset (remote minus local).
type ClockInterval struct{ Min, Max time.Duration }

// Middle returns the midpoint, which is the best estimate of the offset.
func (i ClockInterval) Middle() time.Duration { return i.Min + (i.Max-i.Min)/2 }

// Off returns the maximum error that results from taking the value `from` as the offset.
func (i ClockInterval) Off(from time.Duration) time.Duration { return max(i.Max-from, from-i.Min) }

// Possible reports whether the interval is non-empty. An empty interval means that a clock
// was stopped or set, or drifts by more than Drift.
func (i ClockInterval) Possible() bool { return i.Min <= i.Max }

// unknown is the interval before any probe.
var unknown = ClockInterval{math.MinInt64 / 4, math.MaxInt64 / 4}

// ClockComparison collects probes of a remote clock. The zero value is ready to use.
type ClockComparison struct{ probes []ClockProbe }

// Add records a probe.
func (c *ClockComparison) Add(p ClockProbe) { c.probes = append(c.probes, p) }

// RoundTrip returns the shortest round-trip time of all probes, or 0 if there are none.
func (c *ClockComparison) RoundTrip() time.Duration {
	if len(c.probes) == 0 {
		return 0
	}
	return slices.MinFunc(c.probes, func(a, b ClockProbe) int { return cmp.Compare(a.RoundTrip(), b.RoundTrip()) }).RoundTrip()
}

// At returns the bounds on the offset at a given local time. It widens each probe's bounds
// by the drift possible between that probe and the given time, and then intersects them
// all.
func (c *ClockComparison) At(now time.Duration) ClockInterval {
	i := unknown
	for _, p := range c.probes {
		drifted := drift(max(now-p.Sent, p.Received-now))
		i.Max = min(i.Max, p.Asked-p.Sent+drifted)
		i.Min = max(i.Min, p.Answered-p.Received-drifted)
	}
	return i
}

// Within returns bounds that hold for the whole period between the local times `from` and
// `to`.
func (c *ClockComparison) Within(from, to time.Duration) ClockInterval {
	before, at := from, c.At(from)
	all := at
	visit := func(now time.Duration) {
		next := c.At(now)
		// Drift limits how far the offset can move beyond the bounds at the two ends.
		drifted := drift(now - before)
		all.Max = max(all.Max, at.Max/2+next.Max/2+drifted/2+1)
		all.Min = min(all.Min, at.Min/2+next.Min/2-drifted/2-1)
		all.Max, all.Min = max(all.Max, next.Max), min(all.Min, next.Min)
		before, at = now, next
	}
	for _, p := range c.probes {
		if p.Received > before && p.Received < to {
			visit(p.Received)
		}
	}
	visit(to)
	return all
}

func drift(over time.Duration) time.Duration {
	return time.Duration(math.Ceil(ClockDrift * float64(over)))
}
