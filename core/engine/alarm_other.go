//go:build !linux

package engine

import "time"

// alarm wakes a thread at a given time, with the precision of Go's timers.
type alarm struct{ zero time.Time }

func newAlarm() (*alarm, error) { return &alarm{}, nil }

// begin sets the run start, to which all times are relative.
func (a *alarm) begin(zero time.Time) { a.zero = zero }

func (a *alarm) sleepUntil(at time.Duration) { time.Sleep(at - time.Since(a.zero)) }

func (a *alarm) close() {}
