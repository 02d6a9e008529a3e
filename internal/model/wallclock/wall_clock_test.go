package wallclock

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestSecond(t *testing.T) {
	const ms = time.Millisecond
	zero := time.Unix(1000, 0)
	paired := []Turn{{500 * ms, 10_000 * ms}, {1000 * ms, 20_000 * ms}, {1500 * ms, 30_000 * ms}, {2500 * ms, 90_000 * ms}}
	for name, c := range map[string]struct {
		turns      []Turn
		second     int64
		phaseEnded time.Duration
		begin, end time.Duration
	}{
		"not paired":             {nil, 0, 700 * ms, 0, 1000 * ms},
		"first of the phase":     {paired, 0, 2400 * ms, 10_500 * ms, 11_000 * ms},
		"in two turns":           {paired, 1, 2400 * ms, 21_000 * ms, 32_000 * ms},
		"last of the phase":      {paired, 2, 2400 * ms, 32_000 * ms, 32_400 * ms},
		"under a millisecond":    {paired, 2, 2000*ms + 1, 32_000 * ms, 32_001 * ms},
		"phase that did not end": {paired, 3, 0, 93_000 * ms, 94_000 * ms},
	} {
		clock := Clock{zero, c.turns}
		begin, end := clock.Second(c.second, record.Phase{Started: 500 * ms, Ended: c.phaseEnded})
		if begin.Sub(zero) != c.begin || end.Sub(zero) != c.end {
			t.Errorf("%s: %v to %v, want %v to %v", name, begin.Sub(zero), end.Sub(zero), c.begin, c.end)
		}
	}
}
