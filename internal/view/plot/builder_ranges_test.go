package plot

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
)

func TestARangeIsRoundedLikeItsBar(t *testing.T) {
	rate := metric.Unit("ops/s")
	for _, c := range []struct {
		unit  metric.Unit
		value float64
		want  string
	}{{rate, 946, "946"}, {rate, 1335.2, "1,340"}, {rate, 11999, "12,000"}, {metric.Nanoseconds, 11.3e6, "11.3 ms"}} {
		if got := resultBesideBar(c.unit, c.value, false).Text; got != c.want {
			t.Errorf("%v %s: got %q, want %q", c.value, c.unit, got, c.want)
		}
	}
}
