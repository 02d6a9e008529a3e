package target

import (
	"fmt"
	"regexp"

	"github.com/benchctl/benchctl/internal/values/metric"
)

// bareMinutes matches a limit such as 50m, which becomes 50m0s if it passes through a workload's parameter.
var bareMinutes = regexp.MustCompile(`[<=]([\d.e+-]+)m(0s)?$`)

// UnitWarnings returns a warning for each target whose limit is in minutes although milliseconds, or
// Kubernetes's millicores, are more likely. Such a target is valid, but could never be missed.
func UnitWarnings(texts []string) (warnings []string) {
	for _, text := range texts {
		t, err := Parse(text)
		if err != nil || !t.takesLessThanMinutes() { // an invalid target is reported where it is applied
			continue
		}
		limit := bareMinutes.FindStringSubmatch(t.text)
		if limit == nil {
			continue
		}
		warning := fmt.Sprintf("the target %s means %s minutes: write %[2]sms for milliseconds, or %[2]smin to confirm the unit", t, limit[1])
		if t.Metric.Group == metric.Resources {
			warning += "; the metric is CPU time per operation, not cores"
		}
		warnings = append(warnings, warning)
	}
	return warnings
}

// takesLessThanMinutes is true of latencies and CPU times. An outage or a stale value can last for minutes.
func (t Target) takesLessThanMinutes() bool {
	return t.Metric.Unit == metric.Nanoseconds && t.Metric.Group != metric.Faults && t.Metric.Group != metric.StaleAge
}
