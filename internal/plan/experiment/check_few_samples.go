package experiment

import (
	"fmt"
	"math"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// sampleMargin is the factor by which a suggested duration exceeds the minimum, because the number of
// samples of an operation varies from run to run.
const sampleMargin = 1.5

// warnOfFewSamples returns a warning for each target on a percentile that a run cannot judge, because
// its rate and duration give too few samples.
func (p *Plan) warnOfFewSamples(run PlannedRun) (warnings []string) {
	if run.Params[ramp.MethodParam] != "" {
		return p.shortages
	}
	for _, parsed := range run.targets(p.Require) {
		if parsed.Metric.Percent == 0 {
			continue
		}
		phase, samples := parsed.FewestSamples(run.Load, run.Threads)
		if samples == 0 || stats.Carries(int64(math.Ceil(samples)), parsed.Metric.Percent) {
			continue
		}
		needed := 100 / (100 - parsed.Metric.Percent)
		duration := time.Duration(math.Ceil(phase.For.Seconds()*sampleMargin*needed/samples-1e-6)) * time.Second
		warnings = append(warnings, fmt.Sprintf("the target %s needs %.0f samples of each operation, but phase %s will have about %.0f: "+
			"raise its duration to %v", parsed, needed, phase.Name, samples, duration))
	}
	return warnings
}
