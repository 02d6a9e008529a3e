package monitor

import (
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestSlicedPhaseHasNoSlowestSecond(t *testing.T) {
	for sliced, values := range map[bool]int{false: 1, true: 0} {
		var s SlowestSeconds
		s.Begin(load.Phase{For: time.Minute}, 0, sliced)
		s.Chunk(0, []sample.Sample{{Op: sample.OpPut, Latency: 1}})
		s.End("p", time.Minute)
		if len(s.values) != values {
			t.Errorf("sliced %t: %v", sliced, s.values)
		}
	}
}
