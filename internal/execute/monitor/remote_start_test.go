package monitor

import (
	"testing"
	"time"
)

func TestRemoteStartIgnoresLateEventsAndFollowsDrift(t *testing.T) {
	const delay = 40 * time.Millisecond
	for _, drift := range []float64{0, 100e-6, -100e-6} {
		began := time.Unix(1000, 0)
		start := NewRemoteStart(delay)
		for second := range 3600 {
			at := time.Duration(second) * time.Second
			want := began.Add(time.Duration(drift * float64(at)))
			arrived := want.Add(at + delay)
			if second%3 != 1 {
				arrived = arrived.Add(700 * time.Millisecond)
			}
			off := start.Observe(at, arrived).Sub(want)
			if second > 0 && off.Abs() > 2*time.Millisecond {
				t.Fatalf("drift %g: off by %v after %v", drift, off, at)
			}
		}
	}
}
