package load

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// Per specifies whether a rate is the total or per thread.
type Per string

// The values of Per.
const (
	PerTotal  Per = "total"  // for all threads together
	PerThread Per = "thread" // for each active thread
)

// Process is the arrival process of an open loop.
type Process string

// The arrival processes.
const (
	ProcessConstant Process = "constant" // evenly spaced
	ProcessPoisson  Process = "poisson"  // exponentially distributed gaps
)

// Bound is the latency target (SLO) of a rate search: a statistic of the latency of
// successful operations must stay below a limit.
type Bound struct {
	Of    Statistic     `json:"of"`
	Below time.Duration `json:"below_ns"`
}

// Statistic names a latency statistic, such as p99.
type Statistic string

// The allowed values of Per, Process and Statistic.
var (
	Pers       = Words[Per]{PerTotal, PerThread}
	Processes  = Words[Process]{ProcessConstant, ProcessPoisson}
	Statistics = Words[Statistic]{"p50", "p90", "p95", "p99", "p999", "max", "mean"}
)

func (b Bound) String() string { return fmt.Sprintf("%s < %v", b.Of, b.Below) }

func (p Phase) validatePace() *Breach {
	open := p.Rate != 0
	ramp := p.RateTo != 0
	search := p.Until != nil
	return cmp.Or(
		within("rate", p.Rate, Limits.Rate),
		within("rate-to", p.RateTo, Limits.Rate),
		within("steps", p.Steps, Limits.Steps),
		within("active", p.Active, Limits.Active),
		within("active-to", p.ActiveTo, Limits.Active),
		rule(p.Think >= 0, "think", "think: %v is negative", p.Think),
		rule(!open || p.Think == 0, "think", "`think` (closed loop) and `rate` (open loop) cannot be combined: remove one"),
		rule(open || !ramp, "rate-to", "`rate-to` needs `rate`, the starting rate of the ramp"),
		rule(open || p.Per == "", "per", "`per` needs `rate`"),
		rule(open || p.Arrivals == "", "arrivals", "`arrivals` needs `rate`"),
		rule(!open || slices.Contains(Pers, p.Per), "per", "per: %q is not one of %s", p.Per, Pers),
		rule(!open || slices.Contains(Processes, p.Arrivals), "arrivals", "arrivals: %q is not one of %s", p.Arrivals, Processes),
		rule(!search || ramp, "until", "`until` needs `rate` and `rate-to`, the range to search"),
		rule(!search || p.RateTo > p.Rate, "rate-to", "`until` searches upwards: set `rate-to` above `rate`"),
		rule(!search || p.For != 0, "until", "`until` needs a phase with a duration: set `for`"),
		rule(!search || p.ActiveTo == 0, "active-to", "`until` needs a fixed number of threads: remove `active-to`"),
		rule(!search || p.Steps != 0, "until", "`until` needs `steps`, the number of rates to try"),
		rule(!search || slices.Contains(Statistics, p.Until.Of) && p.Until.Below > 0, "until",
			"`until` needs a statistic (one of %s) and a latency above 0", Statistics),
		rule(!ramp || p.For != 0, "rate-to", "a ramp needs a phase with a duration: set `for`"),
		rule(p.ActiveTo == 0 || p.For != 0, "active-to", "a ramp needs a phase with a duration: set `for`"),
		rule(p.Steps == 0 || ramp || p.ActiveTo != 0, "steps", "`steps` needs a ramp: set `rate-to` or `active-to`"),
		rule(p.Active == 0 || !p.Fill, "active", "a fill phase uses all threads: remove `active`"),
	)
}

// validatePool checks a phase without groups, if its threads share their arrivals.
func (p Phase) validatePool(pooled bool) *Breach {
	if !pooled {
		return nil
	}
	return cmp.Or(
		rule(p.Fill && p.Rate == 0 || p.For > 0 && p.Rate > 0, "rate", "`threads: auto` needs a `rate` and a phase with `for`, or a fill without a rate"),
		rule(p.Per != PerThread, "per", "`threads: auto` needs the total rate: remove `per`"),
		rule(p.Active == 0 && p.ActiveTo == 0, "active", "`threads: auto` uses any idle thread: remove `active` and `active-to`"),
		rule(p.Until == nil, "until", "`threads: auto` needs a known rate: remove `until`"),
		rule(!p.Has(sample.OpBarrierEnter), "mix", "a barrier waits for all threads, but `threads: auto` uses any idle one: remove it"),
	)
}

// Sleeps reports whether the threads of a load without groups ever sleep until a scheduled time.
func (l *Load) Sleeps() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Think > 0 || p.Rate > 0 || p.Active > 0 || p.HoldFor > 0 })
}

// Searches reports whether the phase is a rate search, which tries each rate for the
// phase's duration.
func (p Phase) Searches() bool { return p.Until != nil }

// At returns the constant-rate phase with which a search tries the given rate.
func (p Phase) At(rate float64) Phase {
	p.Rate = rate
	p.RateTo = 0
	p.Steps = 0
	p.Until = nil
	return p
}

// Offered returns the mean total arrival rate of the phase, in operations per second. It
// is 0 for a closed loop.
func (p Phase) Offered(threads int) float64 {
	rates := staircase{p.Rate, cmp.Or(p.RateTo, p.Rate), cmp.Or(p.Steps, 1), p.For}
	middle := (rates.from + rates.to) / 2 // the mean of both a linear and a stepped ramp
	if p.Per != PerThread {
		return middle
	}
	active := p.active(threads)
	if active.steps == 1 {
		return middle * active.from
	}
	const pieces = 10_000 // integrate numerically, since rate and threads may both change
	sum := 0.0
	for i := range pieces {
		at := time.Duration((float64(i) + 0.5) / pieces * float64(p.For))
		rate := rates.level(rates.at(at))
		if p.Steps == 0 {
			rate = rates.from + (rates.to-rates.from)*float64(at)/float64(p.For)
		}
		sum += rate * float64(active.threads(active.at(at)))
	}
	return sum / pieces
}
