package engine

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestASearchCountsTimeoutsAsTooSlow(t *testing.T) {
	for _, c := range []struct {
		statistic load.Statistic
		status    sample.Status
		waited    time.Duration
		kept      bool
	}{
		{"max", sample.Timeout, 5 * time.Second, false},
		{"max", sample.Timeout, time.Millisecond, false},
		{"max", sample.Unavailable, 5 * time.Second, false},
		{"max", sample.Unavailable, time.Millisecond, true},
		{"p999", sample.Timeout, 5 * time.Second, false},
		{"p99", sample.Timeout, 5 * time.Second, true},
		{"mean", sample.Timeout, 5 * time.Second, false},
	} {
		s := newSearch(load.Phase{Rate: 100, RateTo: 200, Until: &load.Bound{Of: c.statistic, Below: 10 * time.Millisecond}})
		s.observe(slices.Repeat([]sample.Sample{{Latency: 1e6}}, 995))
		s.observe(slices.Repeat([]sample.Sample{{Latency: int64(c.waited), Status: c.status}}, 5))
		if kept, why := s.end(100, 0); kept != c.kept {
			t.Errorf("%+v: %s", c, why)
		}
	}
}
