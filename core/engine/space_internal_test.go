package engine

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// TestSpaceGuardStopsBeforeTheLimit simulates a store that grows at a constant rate, and
// reports its usage periodically and with a delay.
func TestSpaceGuardStopsBeforeTheLimit(t *testing.T) {
	const mb = 1 << 20
	for name, c := range map[string]struct {
		limit, rate   float64 // bytes, and bytes a second
		period, delay time.Duration
	}{
		"slow growth":          {64 * mb, mb, time.Millisecond, 0},
		"small quota":          {64 * mb, 20 * mb, 100 * time.Millisecond, 0},
		"small quota and fast": {64 * mb, 200 * mb, 100 * time.Millisecond, 0},
		"large quota and fast": {2048 * mb, 400 * mb, 100 * time.Millisecond, 0},
		"rare updates":         {1024 * mb, 20 * mb, 10 * time.Second, 0},
		"delayed usage report": {256 * mb, 40 * mb, time.Millisecond, time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			var g spaceGuard
			var now time.Duration
			for ; now < time.Hour; now += g.interval() {
				reported := c.rate * max(0, now-c.delay).Truncate(c.period).Seconds()
				if g.add(driver.Space{Used: int64(reported), Limit: int64(c.limit)}, time.Unix(0, 0).Add(now)) {
					break
				}
			}
			if used := c.rate * now.Seconds() / c.limit; used > 0.95 || used < 0.25 {
				t.Errorf("stopped with %.0f %% in use", 100*used)
			}
		})
	}
}
