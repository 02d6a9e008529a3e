package experiment

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/internal/target"
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/stats"
)

// sampleMargin is the factor by which a suggested duration exceeds the minimum, because the number of
// samples of an operation varies from run to run.
const sampleMargin = 1.5

// warnOfFewSamples returns a warning for each target on a percentile that a run cannot judge, because
// its rate and duration give too few samples.
func (p *Plan) warnOfFewSamples(run Run) (warnings []string) {
	own, _ := run.definition.Require(run.Params) // the plan has already bound these parameters
	for _, text := range slices.Concat(p.Require, own) {
		parsed, err := target.Parse(text)
		if err != nil || parsed.Metric.Percent == 0 {
			continue
		}
		phase, samples := fewestSamples(run, parsed)
		if samples == 0 || stats.Carries(int64(math.Ceil(samples)), parsed.Metric.Percent) {
			continue
		}
		needed := 100 / (100 - parsed.Metric.Percent)
		duration := time.Duration(math.Ceil(phase.For.Seconds()*sampleMargin*needed/samples-1e-6)) * time.Second
		warnings = append(warnings, fmt.Sprintf("the target %s needs %.0f samples of each operation, but phase %s will have about %.0f: raise its duration to %v",
			parsed, needed, phase.Name, samples, duration))
	}
	return warnings
}

// fewestSamples returns the phase in which a target's operations have the fewest samples, and their
// number. It assumes that the operations of a group are equally frequent, unless the target names one,
// so that it does not underestimate the rarest. The number is 0 if no rate and duration determine it.
func fewestSamples(run Run, t target.Target) (sparsest load.Phase, fewest float64) {
	scope, err := t.Resolve(target.ClientsOf(run.load, run.Threads))
	if err != nil || scope.Op == sample.OpWatch.String() {
		return sparsest, 0
	}
	for _, clients := range scope.Clients {
		i := slices.IndexFunc(run.load.Phases, func(p load.Phase) bool { return p.Name == clients.Phase })
		phase := run.load.Phases[i]
		if clients.Search || phase.UntilRecovered > 0 {
			continue
		}
		samples := clients.Offered * phase.For.Seconds()
		if scope.Op == "" {
			group, _ := phase.Of(clients.Group)
			samples /= float64(max(len(group.Mix), 1))
		}
		if samples > 0 && (fewest == 0 || samples < fewest) {
			sparsest = phase
			fewest = samples
		}
	}
	return sparsest, fewest
}
