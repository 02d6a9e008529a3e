//go:build race

package failover

import (
	"runtime"
	"testing"
)

// TestMain uses one processor, because Go's race detector can crash if two threads fire timers of one synctest bubble
// at once (golang/go#78156). It still finds races, because it judges the order of accesses and not their overlap.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	m.Run()
}
