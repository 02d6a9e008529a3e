package experiment

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file fits the load of a sizing experiment to its targets.

// withSizingPhases returns a spec whose workload has the phases of a sizing run, if it needs them. It
// also returns a warning for each class of requests that is too rare for its target.
func (s Spec) withSizingPhases() (_ Spec, warnings []string, err error) {
	if s.Sizing == nil {
		return s, nil, nil
	}
	w := s.Workloads[0]
	params := map[string][]string{ramp.Param: {ramp.Format(s.Sizing)}}
	if s.SizingPooled {
		var method ramp.Method
		method, warnings, err = s.fitMethod()
		params[ramp.MethodParam] = []string{method.String()}
	}
	maps.Copy(params, w.Params)
	w.Params = params
	s.Workloads = []Workload{w}
	return s, warnings, err
}

func (s Spec) fitMethod() (method ramp.Method, warnings []string, err error) {
	runs, err := s.combinations()
	if err != nil || len(runs) == 0 {
		return method, nil, err
	}
	w := s.Workloads[0]
	sharing := ramp.Sharing(s.of(w).repeats(), s.SizingRuns)
	method.Runs = sharing
	if w.Params["duration"] == nil {
		method.Hold = s.SizingHold / time.Duration(sharing)
	}
	if s.SizingHold > 0 {
		method.Failovers = min(sharing, ramp.ConfirmingRuns)
	}
	first := runs[0]
	method, shortages := target.FitMethod(method, first.Load, first.Threads, sharing, first.targets(s.Require))
	existing := slices.IndexFunc(runs, func(r PlannedRun) bool { return len(r.Endpoints) > 0 })
	for _, short := range shortages {
		lack := fmt.Sprintf("at %.3g a second, the %s need a duration of %v for the target %s", short.Rate, short.Class, short.Needs, short.Target)
		switch {
		case short.Raised == 0:
			warnings = append(warnings, lack+", so it will probably not be judged")
		case existing >= 0 && !slices.Contains(s.Allow, EffectOverload):
			err = fmt.Errorf("%s, or a rate of %.3g, and %s is an existing cluster", lack, short.Raised, runs[existing].Where())
			return method, nil, usererr.With(usererr.AllowOverload, err)
		default:
			warnings = append(warnings, fmt.Sprintf("%s: measuring %.3g a second instead", lack, short.Raised))
		}
	}
	return method, warnings, nil
}

// targets returns the required targets and those of the run's workload. It omits malformed ones, which
// checkTargets and the workload report.
func (r PlannedRun) targets(required []string) (targets []target.Target) {
	own, _ := r.Definition.Require(r.Params)
	for _, text := range slices.Concat(required, own) {
		parsed, err := target.Parse(text)
		if err == nil {
			targets = append(targets, parsed)
		}
	}
	return targets
}

// WithClimbLimits returns the load of a run, with the limits that end its ascent if it has one.
func (p *Plan) WithClimbLimits(run PlannedRun) *load.Load {
	if !slices.ContainsFunc(run.Load.Phases, func(p load.Phase) bool { return p.Climbs }) {
		return run.Load
	}
	limited := *run.Load
	limited.ClimbLimits = target.ClimbLimits(run.Load, run.Threads, run.targets(p.Require))
	return &limited
}

// warmUpMargin lets a warm-up reach its minimum number of operations although they arrive at random.
const warmUpMargin = 1.1

// withTypicalWarmUp ends the automatic warm-up of a quick sizing run after the time that the driver declares
// as typical. The latency of an open loop is too noisy to show earlier that it is steady.
func (r PlannedRun) withTypicalWarmUp(l *load.Load, plugin protocol.Description) *load.Load {
	text, pooled := r.Params[ramp.MethodParam]
	method, err := ramp.ParseMethod(text)
	if !pooled || err != nil || method.Hold > 0 || plugin.TypicalWarmUp == 0 {
		return l
	}
	limited := *l
	limited.Phases = slices.Clone(l.Phases)
	for i, phase := range l.Phases {
		offered := l.Offered(phase, r.Threads)
		if phase.Auto != nil && offered > 0 {
			typical := max(plugin.TypicalWarmUp, phase.Auto.Min, timeFor(float64(phase.Auto.Ops), offered))
			limited.Phases[i].For = min(phase.For, time.Duration(warmUpMargin*float64(typical)))
		}
	}
	return &limited
}
