package engine

import (
	"errors"
	"math"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

func TestMonitorExplainsFailuresAndLatency(t *testing.T) {
	zero := time.Now()
	m := &generatorMonitor{stop: func() {}, delays: []delay{
		{zero, time.Second}, {zero.Add(2 * time.Second), 100 * time.Millisecond}, {zero.Add(3 * time.Second), time.Second}, {zero.Add(time.Minute), 1500 * time.Millisecond},
	}}
	if got := m.stalledWithin(5 * time.Second); got != 2*time.Second {
		t.Errorf("stalled for %v, want the two long delays that are close together", got)
	}
	for tail, want := range map[time.Duration]int{time.Second: 1, 4 * time.Second: 0} {
		if got := m.latencyWarnings("p", zero, zero.Add(10*time.Second), tail); len(got) != want {
			t.Errorf("p99 of %v: %v", tail, got)
		}
	}
	if limit := m.blame(driver.ErrTimeout, time.Hour); limit != nil {
		t.Errorf("short stalls explain a timeout of an hour: %v", limit)
	}
	m.delays = []delay{{zero, time.Hour}}
	if limit := m.blame(driver.ErrTimeout, time.Hour); limit == nil || limit.resource != protocol.ResourceCPU {
		t.Errorf("a stall as long as the timeout gives %v", limit)
	}
}

func TestTooManyConnectionsAreRejected(t *testing.T) {
	if descriptorLimit() >= math.MaxInt32 {
		t.Log("open files are not limited here")
		return
	}
	limit, ok := errors.AsType[*limitError](checkConnections(int(descriptorLimit()), 0))
	if !ok || limit.resource != protocol.ResourceDescriptors {
		t.Errorf("limit %v", limit)
	}
}
