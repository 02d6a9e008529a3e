package failover

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

// readStep is the resolution of the time without reads.
const readStep = 10 * time.Millisecond

// Clients accumulates the samples of a failover phase, in any order.
type Clients struct {
	// Disrupted is the time from the failure to the end of the last request that failed or stalled.
	Disrupted time.Duration
	// Failed counts the requests that were not served within the timeout of being due. The wait for a free
	// thread counts, because an application would have sent the request at once.
	Failed int64
	// Hung counts the requests that waited for their timeout although the store was back.
	Hung          int64
	ReadsTimedOut int64

	failed, outage, timeout time.Duration
	steps                   []endedReads // from the failure on
}

// endedReads describes the reads that ended in one step.
type endedReads struct {
	due    time.Duration // the earliest intended start
	served bool
}

// NewClients prepares for a phase whose failure and end are offsets from the run start. `outage` is the
// store's. A `timeout` of 0 is unknown.
func NewClients(failed, ended, outage, timeout time.Duration) *Clients {
	after := max(ended-failed, 0)
	return &Clients{
		failed:  failed,
		outage:  outage,
		timeout: timeout,
		steps:   slices.Repeat([]endedReads{{due: math.MaxInt64}}, int(after/readStep)+1),
	}
}

// Add counts samples.
func (c *Clients) Add(samples []sample.Sample) {
	for _, s := range samples {
		if s.Op.Origin() != sample.FromWatcher {
			c.add(s)
		}
	}
}

// Served reports whether the store answered a request. "Not found" and the like are answers. They follow
// a write whose outcome was unknown.
func Served(s sample.Sample) bool {
	return s.Status != sample.Timeout && s.Status != sample.Unavailable && s.Status != sample.Other
}

func (c *Clients) add(s sample.Sample) {
	due := time.Duration(s.Intended) - c.failed
	end := time.Duration(s.End()) - c.failed
	served := Served(s)
	if end < 0 {
		return
	}
	if !served || c.timeout > 0 && end-due > c.timeout {
		c.Failed++
	}
	if !served || end-due > load.FailoverStall {
		c.Disrupted = max(c.Disrupted, end)
	}
	if s.Status == sample.Timeout && end > c.outage+load.FailoverStall {
		c.Hung++
	}
	if !s.Op.Writes() {
		if s.Status == sample.Timeout {
			c.ReadsTimedOut++
		}
		step := &c.steps[min(int(end/readStep), len(c.steps)-1)]
		step.due = min(step.due, due)
		step.served = step.served || served
	}
}

// WithoutReads returns the longest time in which a read was due and none was served. It returns false
// if the load had no reads.
func (c *Clients) WithoutReads() (longest time.Duration, known bool) {
	due := time.Duration(math.MaxInt64)            // the earliest of the reads that ended after the current step
	next := time.Duration(len(c.steps)) * readStep // the next step in which a read was served, or the end
	for i, step := range slices.Backward(c.steps) {
		if step.served {
			at := time.Duration(i) * readStep
			longest = max(longest, next-max(at, due))
			next = at
		}
		due = min(due, step.due)
	}
	return max(longest, next-max(due, 0)), due < math.MaxInt64
}
