package engine

import "testing"

// UseGoTimers makes the threads follow virtual time. The test must not be parallel.
func UseGoTimers(t *testing.T) {
	newAlarm = newTimerAlarm
	t.Cleanup(func() { newAlarm = newSystemAlarm })
}
