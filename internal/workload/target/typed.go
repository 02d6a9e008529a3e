package target

import (
	"fmt"
	"regexp"

	"github.com/benchctl/benchctl/internal/model/metric"
)

var bareMinutes = regexp.MustCompile(`[<=]([\d.e+-]+)m$`)

// CheckUnit rejects a limit such as 50m where milliseconds, or Kubernetes's millicores, are more likely than minutes.
// It is for text that a user has just typed. [Parse] accepts such a limit, because archived targets may have one,
// and reports all other mistakes.
func CheckUnit(text string) error {
	t, err := Parse(text)
	limit := bareMinutes.FindStringSubmatch(t.text)
	if err != nil || limit == nil || !t.takesLessThanMinutes() {
		return nil
	}
	note := ""
	if t.Metric.Group == metric.Resources {
		note = "; the metric is CPU time per operation, not cores"
	}
	return fmt.Errorf("target %s has an ambiguous unit: write %sms for milliseconds, or %[2]smin for minutes%s", t, limit[1], note)
}

// takesLessThanMinutes is true of latencies and CPU times. An outage or a stale value can last for minutes.
func (t Target) takesLessThanMinutes() bool {
	return t.Metric.Unit == metric.Nanoseconds && t.Metric.Group != metric.Faults && t.Metric.Group != metric.StaleAge
}
