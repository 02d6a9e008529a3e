package executor

import (
	"context"
	"time"
)

// toLocalClock converts the run start `zero` from the plugin's wall clock reading to this
// process's monotonic clock, so that wall clock steps do not affect the run's timestamps.
// The start must lie between `asked` (when the run was requested) and `now`. If it does
// not, the wall clock was stepped, and `now` is the best estimate.
func toLocalClock(zero, asked, now time.Time) time.Time {
	ago := now.Sub(zero)
	if ago < 0 || ago > now.Sub(asked) {
		ago = 0
	}
	return now.Add(-ago)
}

// sleepUntil sleeps until the given time. It returns false if ctx is done first.
func sleepUntil(ctx context.Context, moment time.Time) bool {
	timer := time.NewTimer(time.Until(moment))
	defer timer.Stop()
	select {
	case <-timer.C:
		return ctx.Err() == nil
	case <-ctx.Done():
		return false
	}
}
