package difference_test

import (
	"math"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/model/stats"
)

func TestLeadNamesTheBetterSide(t *testing.T) {
	pair := difference.Decided{A: "a", B: "b"}
	for name, c := range map[string]struct {
		metric            string
		effect, low, high float64
		subject, factor   string
		interval          string
	}{
		"less throughput":   {"throughput", -0.6, -0.61, -0.59, "a", "2.50×", "2.44 to 2.56"},
		"more throughput":   {"throughput", 1.5, 1.44, 1.56, "b", "2.50×", "2.44 to 2.56"},
		"less latency":      {"p99", -0.6, -0.61, -0.59, "b", "2.50×", "2.44 to 2.56"},
		"more latency":      {"p99", 1.5, 1.44, 1.56, "a", "2.50×", "2.44 to 2.56"},
		"too few repeats":   {"p99", 1.5, math.Inf(-1), math.Inf(1), "a", "2.5×", ""},
		"too wide":          {"p99", 1.5, -0.9, 60, "a", "2.5×", "not enough data"},
		"wide but certain":  {"p99", 631, 28.7, 13424, "a", "632×", "at least 29.7"},
		"a bound below 0":   {"p99", 1.5, -2, 5, "a", "2.5×", "not enough data"},
		"no upper bound":    {"p99", -0.6, -1.2, -0.5, "b", "2.5×", "at least 2.0"},
		"no throughput":     {"throughput", -1, -1, -1, "b", " 0", ""},
		"no latency before": {"p99", math.Inf(1), math.Inf(1), math.Inf(1), "a", " 0", ""},
	} {
		effect, interval := pair.Lead(difference.Look{Metric: c.metric, Difference: &stats.Difference{Effect: c.effect, Low: c.low, High: c.high}})
		if !strings.HasPrefix(effect, c.subject+" ") || !strings.Contains(effect, c.factor) || interval != c.interval {
			t.Errorf("%s: %q, %q", name, effect, interval)
		}
	}
}
