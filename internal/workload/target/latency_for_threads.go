package target

import (
	"cmp"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/metric"
)

// LimitParam is the parameter in which a run records the latency that its derived threads suffice
// for. A workload cannot declare this name, because it has an underscore.
const LimitParam = "latency_limit"

// NoOutageParam is set to true in a run whose derived threads need no reserve for an outage.
const NoOutageParam = "no_outage"

// LatencyLimit returns the highest latency that the targets allow the requests of a pooled group, or
// 0 if they limit none. Of several limits on one operation, the lowest counts. Invalid targets are skipped.
func LatencyLimit(texts []string, all []Clients) (highest time.Duration) {
	type operation struct{ phase, group, op string }
	limits := map[operation]time.Duration{}
	for _, text := range texts {
		t, err := Parse(text)
		if err != nil || t.Metric.Group != metric.Latency && t.Metric.Group != metric.ServiceTime {
			continue
		}
		scope, err := t.Resolve(all)
		if err != nil {
			continue
		}
		limit := time.Duration(t.Limit)
		for _, c := range scope.Clients {
			for _, op := range c.Ops {
				inScope := scope.Op == "" || scope.Op == op
				if c.Pooled && op != sample.OpWatch.String() && inScope {
					key := operation{c.Phase, c.Group, op}
					limits[key] = min(cmp.Or(limits[key], limit), limit)
				}
			}
		}
	}
	for _, limit := range limits {
		highest = max(highest, limit)
	}
	return highest
}
