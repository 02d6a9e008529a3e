package finding

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestAValueIsNeverGivenToASideThatHasNone(t *testing.T) {
	resumed := QuotedResult{Name: "Consul", Value: 2.66e9, N: 1}
	for name, c := range map[string]struct {
		results []QuotedResult
		want    string
	}{
		"an unended outage": {[]QuotedResult{resumed, {Name: "NATS"}}, "2.66 s for Consul, while NATS had not resumed writes"},
		"no failover":       {[]QuotedResult{resumed, {Name: "Redis", NoFailover: true}}, "2.66 s for Consul, while Redis did not fail over"},
		"too many to name":  {[]QuotedResult{resumed, resumed, resumed, resumed, resumed, {Name: "NATS"}}, "2.66 s in some cases, and longer"},
	} {
		outages := Medians{Metric: metric.Of(workload.FigureOutage), Results: c.results}.After("kill:leader")
		for _, short := range []bool{false, true} {
			got := outages.describe(short)
			if !strings.Contains(got, c.want) {
				t.Errorf("%s: got %q, want %q", name, got, c.want)
			}
		}
	}
}
