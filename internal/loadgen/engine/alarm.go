package engine

import "time"

// alarm wakes a thread at a given time.
type alarm interface {
	// begin sets the run start, to which all times are relative.
	begin(zero time.Time)
	// sleepUntil returns at the given time, or earlier after a call of wake.
	sleepUntil(at time.Duration)
	// wake ends a sleep that is in progress. Any goroutine may call it.
	wake()
	close()
}

// newAlarm returns the most precise alarm that follows Go's clock. The kernel's timers do not follow the
// virtual time of testing/synctest, which has no monotonic reading.
func newAlarm() (alarm, error) {
	now := time.Now()
	if now == now.Round(0) { //nolint:staticcheck,revive // Unlike Equal, == tells whether Round has removed that reading.
		return newTimerAlarm()
	}
	return newSystemAlarm()
}

// timerAlarm is an alarm with the precision of Go's timers.
type timerAlarm struct {
	zero  time.Time
	timer *time.Timer
}

func newTimerAlarm() (alarm, error) { return &timerAlarm{timer: time.NewTimer(0)}, nil }

func (a *timerAlarm) begin(zero time.Time) { a.zero = zero }

func (a *timerAlarm) sleepUntil(at time.Duration) {
	a.timer.Reset(at - time.Since(a.zero))
	<-a.timer.C
}

func (a *timerAlarm) wake() { a.timer.Reset(0) }

func (a *timerAlarm) close() { a.wake() }
