package engine_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

func TestARunStopsClimbingAfterAMiss(t *testing.T) {
	for name, c := range map[string]struct {
		limit load.ClimbLimit
		want  []bool // whether each phase after the first measured one is executed
	}{
		"met":               {load.ClimbLimit{Ops: []sample.Op{sample.OpGet}, Latency: time.Hour}, []bool{true, true, true}},
		"missed":            {load.ClimbLimit{Ops: []sample.Op{sample.OpGet}, Allowed: 0.5}, []bool{false, false, true}},
		"another operation": {load.ClimbLimit{Ops: []sample.Op{sample.OpSet}}, []bool{true, true, true}},
	} {
		t.Run(name, func(t *testing.T) {
			l := gets(load.Phase{Ops: 5})
			l.ClimbLimits = []load.ClimbLimit{c.limit}
			for i, climbs := range []bool{true, true, false} {
				phase := l.Phases[1]
				phase.Name = fmt.Sprint("step-", i)
				phase.Climbs = climbs
				l.Phases = append(l.Phases, phase)
			}
			a := archived(t, slowed{memory.Driver(), func() { time.Sleep(time.Microsecond) }}, l, 2)
			phases, err := a.Phases(t.Context(), 1)
			if err != nil {
				t.Fatal(err)
			}
			var got []bool
			for _, p := range phases[2:] {
				got = append(got, p.Begun)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("executed %v, want %v", got, c.want)
			}
		})
	}
}
