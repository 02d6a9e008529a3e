package workload

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// autoThreads is the value of `threads` that derives them from the rate. Archived runs are
// bound again when they are read, so the rule in this file must not change.
const autoThreads = "auto"

const (
	// assumedLatency is the latency for which the threads suffice at the workload's own rates, whatever
	// the target. A store that misses a tight target then still shows its own latency.
	assumedLatency = 200 * time.Millisecond
	// assumedDetection is how long a store may take to notice a fault. The writes of that time can hang
	// until their timeout. If they held every thread, the timeout would be measured as the outage.
	assumedDetection  = 3 * time.Second
	defaultMaxThreads = 5000
	maxMaxThreads     = 30_000 // so that all groups together stay within the limit of a run
	threadMargin      = 3      // in standard deviations, and again in threads for the skew at low rates
)

// threadsFor returns the threads that leave one idle for over 99 % of random arrivals. The operations
// in flight follow a Poisson distribution, whose mean is given by Little's law.
func threadsFor(rate float64, latency time.Duration) float64 {
	// The conversions prevent fused operations, whose rounding differs between processors.
	busy := float64(rate * latency.Seconds())
	return math.Ceil(busy+float64(threadMargin*math.Sqrt(busy))) + threadMargin
}

func (g groupDefinition) pooled() bool { return g.fields["threads"].text == autoThreads }

// threads returns the threads of a group. For `threads: auto` that is their maximum, which
// deriveThreads lowers once all phases are known.
func (b *binder) threads(g groupDefinition) int {
	var threads int64
	switch {
	case g.pooled():
		threads = cmp.Or(b.integer(g.fields, "max-threads", load.Span[int64]{Min: 1, Max: maxMaxThreads}), defaultMaxThreads)
	case g.fields["max-threads"].given:
		b.fail(g.fields["max-threads"].place, "`max-threads` needs `threads: auto`")
	default:
		threads = b.integer(g.fields, "threads", load.Span[int64]{Max: limits.Threads.Max})
	}
	if !b.condition(g.fields, "when", true) || g.pooled() && b.alwaysIdle(g) {
		return 0
	}
	return int(threads)
}

// zeroRate reports whether a group has `rate: 0` in a phase.
func (b *binder) zeroRate(own phaseDefinition) bool {
	rate, valid := finite(b.value(own.fields["rate"]))
	return valid && rate == 0 && !own.fields["rate-to"].given
}

// alwaysIdle reports whether a group has `rate: 0` wherever it does more than fill.
func (b *binder) alwaysIdle(g groupDefinition) (idle bool) {
	for _, phase := range b.definition.phases {
		i := slices.IndexFunc(phase.groups, func(own phaseDefinition) bool { return own.name == g.name })
		if i < 0 || phase.fill {
			continue
		}
		if !b.zeroRate(phase.groups[i]) {
			return false
		}
		idle = true
	}
	return idle
}

func (r *reading) readThreads(e yamlfile.Entry) {
	switch {
	case r.TextOf(e) != autoThreads:
		r.Fail(e.At, "a workload's `threads` can only be auto: set a number when you run it")
	case r.groups != nil:
		r.Fail(e.At, "the workload has groups: move `threads` into a group")
	}
	r.autoThreads = true
}

// paceOf returns the fields that set a phase's pace. With a top-level `threads: auto`, a rate of 0 is a
// closed loop, so that one parameter chooses between both loops.
func (b *binder) paceOf(p phaseDefinition) fields {
	if !b.definition.autoThreads || !b.zeroRate(p) {
		return p.fields
	}
	closed := maps.Clone(p.fields)
	delete(closed, "rate")
	delete(closed, "per")
	delete(closed, "arrivals")
	return closed
}

// deriveThreads gives each pool the threads that its busiest phase needs.
func deriveThreads(l *load.Load, params map[string]string) {
	if l.Pool > 0 {
		l.Pool = int(min(neededThreads(l, "", params), float64(l.Pool)))
	}
	for i, g := range l.Groups {
		if g.Pooled {
			l.Groups[i].Threads = int(min(neededThreads(l, g.Name, params), float64(g.Threads)))
		}
	}
}

func neededThreads(l *load.Load, group string, params map[string]string) (needed float64) {
	limit, _ := input.Duration(cmp.Or(params[target.LimitParam], "0s")) // ParamValue has validated it
	for _, phase := range l.Phases {
		own, _ := phase.Of(group)
		rate := max(own.Rate, own.RateTo)
		stated := rate / max(ramp.RoleOf(phase.Name).Multiple, ramp.Stated)
		needed = max(needed, threadsFor(rate, limit+own.HoldFor), threadsFor(stated, assumedLatency+own.HoldFor))
		writes := slices.ContainsFunc(own.Mix, func(s load.Share) bool { return s.Op.Writes() })
		if writes && phase.Faulty && params[target.NoOutageParam] == "" {
			needed = max(needed, threadsFor(rate, assumedDetection+own.HoldFor))
		}
	}
	return needed
}
