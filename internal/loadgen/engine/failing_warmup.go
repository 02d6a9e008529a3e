package engine

import (
	"fmt"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/format"
)

// shortestOutage keeps an election from ending a run whose operation timeout is short.
const shortestOutage = 10 * time.Second

// outage ends a warm-up without a fixed duration, such as a fill, whose writes all keep failing. The
// phase would otherwise wait out one timeout for each key. Only the encoder's goroutine uses it.
type outage struct {
	limit time.Duration
	end   func() // ends the phase

	since  time.Duration  // end of the first write of the current outage; 0 if there is none
	ending *sample.Sample // the write that exceeded the limit, or nil
}

// watchOutage returns nil for a phase that is measured, is timed or has rules of its own, and after any fault.
func (e *engine) watchOutage(stage load.Stage, encoder *encoder, end func()) *outage {
	faulty := slices.ContainsFunc(e.Load.Phases[:stage.Of+1], func(p load.Phase) bool { return p.Faulty })
	if !stage.Warmup || stage.For > 0 || stage.Bulk || faulty {
		return nil
	}
	o := &outage{limit: max(bulkTimeouts*e.Setup.Timeout, shortestOutage), end: end}
	encoder.observe = o.observe
	return o
}

func (o *outage) observe(samples []sample.Sample) {
	for _, s := range samples {
		at := time.Duration(s.End())
		switch {
		case !s.Op.Writes() || o.ending != nil:
		case s.Status != sample.Timeout && s.Status != sample.Unavailable && s.Status != sample.Other:
			o.since = 0
		case o.since == 0:
			o.since = at
		case at-o.since >= o.limit:
			o.ending = new(s)
			o.end()
		}
	}
}

// failure returns the error of a phase that an outage has ended, or else nil.
func (o *outage) failure(phase string, failed failures) error {
	if o == nil || o.ending == nil {
		return nil
	}
	cause := o.ending.Status.String()
	known := failed.of(o.ending.Op, o.ending.Status)
	if known != nil { // the failures of hung threads are missing
		cause = known.String()
	}
	return fmt.Errorf("phase %s: every write failed for %s: %s", phase, format.ExactDuration(o.limit), cause)
}
