package executor

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/hostcheck"
	"github.com/benchctl/benchctl/internal/deploy/node"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// This file decides what remains of a run whose contact with its hosts has broken.

// shutdownTime is how long before its agent a node may exit when their host shuts down.
const shutdownTime = 2 * time.Second

// storeFailures holds the failures that a later loss of a host must not erase.
type storeFailures struct {
	mu        sync.Mutex
	violation error // the first; found while the contact held
	crashes   []crash
}

// crash is an unexpected exit of a node.
type crash struct {
	at    time.Time // a paired run's event has the time of its side's clock instead
	event node.LifecycleEvent
}

func (f *storeFailures) addCrash(e node.LifecycleEvent) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.crashes = append(f.crashes, crash{time.Now(), e})
}

func (f *storeFailures) addViolation(violation error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.violation = cmp.Or(f.violation, violation)
}

// before returns the number of crashes, and the failure, that a break at the given time cannot explain.
func (f *storeFailures) before(broke time.Time) (crashes int, failure error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	failure = f.violation
	for _, c := range f.crashes {
		if broke.Sub(c.at) > shutdownTime {
			crashes++
			if failure == nil {
				failure = fmt.Errorf("%s exited: %s", c.event.Node, cmp.Or(c.event.Cause, c.event.Detail))
			}
		}
	}
	return crashes, failure
}

// outcomeAfterBreak returns the outcome of a run whose contact has broken, or the zero outcome if it
// has held. The run is void unless its store had already failed.
func (r *running) outcomeAfterBreak(failure error) runOutcome {
	c := r.execution.contact
	if c == nil {
		return runOutcome{}
	}
	if r.failedToStart(failure) { // a stall may have caused a timeout
		c.enforce(hostcheck.StallLimit, time.Time{})
	}
	cause := c.settle()
	if cause == nil {
		return runOutcome{}
	}
	crashes, earlier := r.storeFailures.before(c.since)
	_ = r.writer.LostNodes(crashes) // see RunWriter
	if earlier != nil {
		return runOutcome{record.Failed, secret.Input.Error(fmt.Errorf("%w; later, %s", earlier, cause.Error()))}
	}
	cause = secret.Input.Error(cause)
	r.warn(warning.HostLost.New(warning.Detail(cause.Error())))
	return runOutcome{record.Interrupted, cause}
}

// failedToStart reports whether the run, or another side of its round, failed before its load began.
func (r *running) failedToStart(failure error) bool {
	if r.side == nil {
		return failure != nil && !r.journal.begun()
	}
	return slices.ContainsFunc(r.side.round.sides, func(s *side) bool { return s.failure != nil && !s.journal.begun() })
}
