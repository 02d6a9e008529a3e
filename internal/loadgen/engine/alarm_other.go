//go:build !linux

package engine

func newSystemAlarm() (alarm, error) { return newTimerAlarm() }
