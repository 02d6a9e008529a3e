package engine

import (
	"slices"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// climb decides whether the phases with [load.Phase.Climbs] are executed. That spares the store and
// saves time, but judges nothing. A nil *climb skips no phase.
type climb struct {
	limits      []load.ClimbLimit
	total, slow []int64 // by limit, in the current phase
	started     int64   // the operations that a total counts, in the current phase
	failed      int64
	missed      bool // by the latest measured phase
}

// newClimb returns nil if there are several load generators, because they could disagree.
func (e *engine) newClimb() *climb {
	if e.Lead != nil || !slices.ContainsFunc(e.Load.Phases, func(p load.Phase) bool { return p.Climbs }) {
		return nil
	}
	limits := e.Load.ClimbLimits
	return &climb{limits: limits, total: make([]int64, len(limits)), slow: make([]int64, len(limits))}
}

func (c *climb) skips(stage load.Stage) bool { return c != nil && stage.Climbs && c.missed }

func (c *climb) follows(stage load.Stage) bool {
	return c != nil && !stage.Warmup && stage.Until == nil
}

// observe counts samples of the current phase.
func (c *climb) observe(samples []sample.Sample) {
	for _, s := range samples {
		if s.Op.InTotal() {
			c.started++
		}
		isRequest := s.Op.Origin() != sample.FromWatcher
		if isRequest && (s.Status == sample.Timeout || s.Status == sample.Unavailable) {
			c.failed++
		}
		for i, limit := range c.limits {
			if !slices.Contains(limit.Ops, s.Op) {
				continue
			}
			c.total[i]++
			if s.End()-s.Intended > int64(limit.Latency) {
				c.slow[i]++
			}
		}
	}
}

// end notes whether the current phase has missed a limit, or has left requests unanswered.
func (c *climb) end(ended ending) {
	c.missed = float64(c.failed+ended.unstarted) > searchFailing*float64(c.started+ended.unstarted)
	for i, limit := range c.limits {
		c.missed = c.missed || float64(c.slow[i]) > limit.Allowed*float64(c.total[i])
	}
	c.started = 0
	c.failed = 0
	clear(c.total)
	clear(c.slow)
}
