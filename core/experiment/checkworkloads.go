package experiment

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/sizing"
	"github.com/benchctl/benchctl/internal/values/yamlfile"
)

// CheckWorkloads applies [workload.Definition.Check] to the parameters of every run. It also warns
// of targets for which a run will have too few samples.
func (p *Plan) CheckWorkloads() (warnings []string, err error) {
	var mistakes []*workload.Error
	checked := map[string]bool{}
	for _, run := range p.Runs {
		id := fmt.Sprintf("%s %q", run.Workload, run.Params)
		if checked[id] {
			continue
		}
		checked[id] = true
		more, err := run.definition.Check(run.Params)
		if mistake, ok := errors.AsType[*workload.Error](err); ok {
			mistakes = append(mistakes, mistake)
		} else if err != nil {
			return nil, err
		}
		for _, warning := range slices.Concat(more, p.warnOfFewSamples(run)) {
			if !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings, yamlfile.Join(mistakes)
}

// sampleMargin is the factor by which a suggested duration exceeds the minimum, because the number of
// samples of an operation varies from run to run.
const sampleMargin = 1.5

// warnOfFewSamples returns a warning for each target on a percentile that a run cannot judge, because
// its rate and duration give too few samples.
func (p *Plan) warnOfFewSamples(run Run) (warnings []string) {
	if run.Params[sizing.MethodParam] != "" {
		return p.shortages
	}
	for _, parsed := range p.targetsOf(run) {
		if parsed.Metric.Percent == 0 {
			continue
		}
		phase, samples := parsed.FewestSamples(run.load, run.Threads)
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
