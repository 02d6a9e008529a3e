package engine

import (
	"errors"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
)

// errOverdue is the error of an operation that the driver reported as successful after the timeout.
var errOverdue = driver.Classed(driver.Timeout, errors.New("the operation succeeded, but only after the timeout"))

// overdue reports whether an operation took longer than its timeout. Drivers should end such an
// operation themselves, but a result must not depend on that.
func (w *worker) overdue(op sample.Op, took time.Duration) bool {
	limit := w.setup.Timeout
	if took <= limit || limit <= 0 || w.phase.Bulk { // a sample of a bulk fill includes its retries
		return false
	}
	switch op {
	case sample.OpCrashTakeover, sample.OpSilenceTakeover:
		return false // they end at their own limit
	case sample.OpLock, sample.OpElection, sample.OpBarrierEnter, sample.OpBarrierLeave, sample.OpExpire, sample.OpOpenSession, sample.OpRegister:
		return took > w.recipeTimeout(op, w.meeting.overtaking) // these wait for other threads, or send several requests
	}
	return true
}
