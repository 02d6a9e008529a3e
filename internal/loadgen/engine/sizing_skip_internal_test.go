package engine

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
)

func TestOnlyRequestsEndAClimb(t *testing.T) {
	samples := func(n int, op sample.Op, status sample.Status) []sample.Sample {
		return slices.Repeat([]sample.Sample{{Op: op, Status: status}}, n)
	}
	events := samples(10_000, sample.OpWatch, sample.OK)
	for name, c := range map[string]struct {
		others    []sample.Sample // in addition to 100 successful writes
		unstarted int64
		missed    bool
	}{
		"healthy":                         {events, 0, false},
		"unstarted requests among events": {events, 20, true},
		"failed requests among events":    {slices.Concat(events, samples(20, sample.OpSet, sample.Timeout)), 0, true},
		"missed events":                   {samples(20, sample.OpWatch, sample.Timeout), 0, false},
		"failed unlocks":                  {samples(20, sample.OpUnlock, sample.Timeout), 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			var climb climb
			climb.observe(samples(10_000, sample.OpSet, sample.OK))
			climb.end(ending{samples: 10_000})
			all := slices.Concat(samples(100, sample.OpSet, sample.OK), c.others)
			climb.observe(all)
			climb.end(ending{samples: int64(len(all)), unstarted: c.unstarted})
			if climb.missed != c.missed {
				t.Errorf("missed = %t, want %t", climb.missed, c.missed)
			}
		})
	}
}
