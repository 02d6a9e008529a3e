package load

import (
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
)

// The time from the last keep-alive to a death averages half the interval, whichever interval a client uses.
func TestLawHoldersDieEvenlyBetweenKeepAlives(t *testing.T) {
	const timeout, threads = 6 * time.Second, 24
	l := &Load{Keys: Keys{Space: SpaceThread}, Phases: []Phase{{Mix: []Share{{sample.OpCrashTakeover, 1}}}}}
	for seed := range uint64(50) {
		for _, interval := range []time.Duration{timeout / 2, timeout / 3, timeout / 4, timeout / 5} {
			mean := 0.0
			for thread := range threads {
				life := NewGenerator(l, seed, thread, threads, "/p").HolderLife(timeout)
				if life.Lifetime <= 0 || life.Delay+life.Lifetime > LatestDeath(timeout) {
					t.Fatalf("seed %d, thread %d: %+v", seed, thread, life)
				}
				mean += float64(life.Lifetime%interval) / float64(interval) / threads
			}
			if math.Abs(mean-0.5) > 0.1 {
				t.Errorf("seed %d: the holders die at %.2f of an interval of %v on average", seed, mean, interval)
			}
		}
	}
}
