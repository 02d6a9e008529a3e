package load

import (
	"cmp"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// Default minimum and maximum duration of an automatic warm-up.
const (
	MinWarmUp = 4 * time.Second
	MaxWarmUp = 90 * time.Second
)

// warmUpKeys is how many keys a thread may add during an automatic warm-up. At that limit
// the thread deletes its oldest key instead of adding one, so that the amount of data does
// not depend on the warm-up's duration.
const warmUpKeys = 4

// Auto makes a warm-up end as soon as performance is steady and both the minimum duration
// and the minimum operation count are reached. [Phase.For] is the maximum duration.
type Auto struct {
	Min time.Duration `json:"least_ns"`
	Ops int64         `json:"ops,omitempty"` // successful operations of all threads together
	// Brief ends the warm-up at its minimums, unless performance is clearly still changing.
	Brief bool `json:"brief,omitempty"`
	// Percent, unless it is 0, also continues the warm-up while that percentile of the latency is clearly falling.
	Percent float64 `json:"percent,omitempty"`
	// Op is the operation whose latency counts for Percent. 0 means all but watch.
	Op sample.Op `json:"op,omitempty"`
}

func (p Phase) validateAuto() *Breach {
	if p.Auto == nil {
		return nil
	}
	numbered := slices.ContainsFunc(p.Mix, func(s Share) bool { return s.Op.Numbered() })
	return cmp.Or(
		rule(p.Warmup, "for", "`for: auto` is allowed only with `warmup: true`: give a measured phase a fixed duration"),
		rule(p.For > 0 && p.Auto.Min > 0 && p.Auto.Ops >= 0, "for", "an automatic warm-up needs a minimum and a maximum above 0"),
		rule(p.Auto.Percent >= 0 && p.Auto.Percent <= 100, "for", "an automatic warm-up needs a percentile from 0 to 100"),
		rule(p.RateTo == 0 && p.ActiveTo == 0, "for", "a ramp or a rate search never reaches steady state: give the phase a fixed duration instead of auto"),
		rule(!numbered, "for",
			"an automatic warm-up cannot delete the sequential keys that it creates, so stores would start with different amounts of data: "+
				"give the warm-up a fixed duration"),
	)
}

// WarmsUpUntilSteady reports whether the load has an automatic warm-up.
func (l *Load) WarmsUpUntilSteady() bool {
	return slices.ContainsFunc(l.Phases, func(p Phase) bool { return p.Auto != nil })
}

// WithMinimumWarmUp returns a copy whose automatic warm-ups have at least these minimums.
func (l *Load) WithMinimumWarmUp(minimum time.Duration, ops int64) *Load {
	return l.WithAutoWarmUps(func(p *Phase) {
		p.Auto.Min = max(p.Auto.Min, minimum)
		p.Auto.Ops = max(p.Auto.Ops, ops)
	})
}

// WithLongerWarmUps returns a copy in which the named automatic warm-ups last at least the given times. Their
// maximums leave time to find a steady state.
func (l *Load) WithLongerWarmUps(least map[string]time.Duration) *Load {
	return l.WithAutoWarmUps(func(p *Phase) {
		p.Auto.Min = max(p.Auto.Min, least[p.Name])
		p.For = max(p.For, least[p.Name]*3/2)
	})
}

// WithAutoWarmUps returns a copy in which each automatic warm-up has been changed, in the order of the phases.
func (l *Load) WithAutoWarmUps(change func(*Phase)) *Load {
	changed := *l
	changed.Phases = slices.Clone(l.Phases)
	for i, p := range l.Phases {
		if p.Auto != nil {
			changed.Phases[i].Auto = new(*p.Auto)
			change(&changed.Phases[i])
		}
	}
	return &changed
}
