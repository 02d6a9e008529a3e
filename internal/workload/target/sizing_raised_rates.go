package target

import (
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// This file fits the load of a sizing experiment to its targets.

// A class has enough samples if its target allows enoughSlow slow requests among them. A raised rate
// yields raiseMargin times as many, so that a few slow requests do not leave it undecided.
const (
	enoughSlow  = 5
	raiseMargin = 2
)

// highestRaised is the highest rate per second to which a class is raised. A higher one would be another load.
const highestRaised = 400

// Shortage describes a class of requests that is too rare for a target.
type Shortage struct {
	Target       Target
	Class        string
	Rate, Raised float64       // per second; Raised is 0 if no modest rate would be enough
	Needs        time.Duration // the length of a phase that would have enough samples at the rate
}

// FitMethod returns a method under which the given number of runs yield enough samples for all targets,
// and the classes that are too rare without it. The load must not have the phases of a sizing run.
func FitMethod(m ramp.Method, l *load.Load, threads, runs int, targets []Target) (_ ramp.Method, shortages []Shortage) {
	m.Raised = map[string]float64{}
	l = m.Apply(l)
	for _, t := range targets {
		if t.Metric.Name == "outage" {
			m.Wait = max(m.Wait, time.Duration(min(t.Limit, float64(ramp.LongestWait))))
		}
		for _, class := range t.percentileClasses(l, threads) {
			phase := l.Phases[slices.IndexFunc(l.Phases, func(p load.Phase) bool { return p.Name == class.Phase() })]
			rates := class.Rates(phase)
			if rates == nil || phase.For == 0 {
				continue
			}
			rate := 0.0
			for _, clients := range class.Clients {
				rate += rates[clients.Group]
			}
			samples := math.Round(enoughSlow / ramp.Allowed(t.Metric.Percent))
			lack := samples / (rate * phase.For.Seconds() * float64(runs)) // the needed samples as a multiple of the expected ones
			if lack > 1 {
				short := Shortage{Target: t, Class: class.Name, Rate: rate, Needs: wholeSeconds(lack * phase.For.Seconds())}
				factor := math.Ceil(raiseMargin * lack)
				if rate*factor <= highestRaised {
					for group := range rates {
						m.Raised[group] = max(m.Raised[group], factor)
					}
					rate *= factor
					short.Raised = rate
				}
				shortages = append(shortages, short)
			}
			m.Enough = max(m.Enough, wholeSeconds(samples/rate))
		}
	}
	return m, shortages
}

func wholeSeconds(seconds float64) time.Duration {
	return time.Duration(math.Ceil(min(seconds, math.MaxInt32))) * time.Second
}

// percentileClasses returns the classes of the stated load whose percentile the target limits.
func (t Target) percentileClasses(l *load.Load, threads int) []Class {
	scope, err := t.Resolve(ClientsOf(l, threads))
	if err != nil || !t.LimitsPercentile() {
		return nil
	}
	return scope.Classes()
}

// ClimbLimits returns the limits whose miss ends the ascent of a run. The load generator tells only
// operations apart, so a target that exempts some clients of an operation has none.
func ClimbLimits(l *load.Load, threads int, targets []Target) (limits []load.ClimbLimit) {
	stated := slices.DeleteFunc(ClientsOf(l, threads), func(c Clients) bool { return c.Origin != "" })
	for _, t := range targets {
		scope, err := t.Resolve(stated)
		if err != nil || t.Metric.Group != metric.Latency || t.Metric.Percent == 0 && t.Metric.Name != "max" {
			continue
		}
		for _, class := range scope.Classes() {
			limit := load.ClimbLimit{Latency: time.Duration(t.Limit)}
			if t.LimitsPercentile() {
				limit.Allowed = ramp.Allowed(t.Metric.Percent)
			}
			for _, op := range sample.Ops() {
				if class.Has(op) && !scope.exempts(stated, op) {
					limit.Ops = append(limit.Ops, op)
				}
			}
			limits = append(limits, limit)
		}
	}
	return limits
}

// exempts reports whether clients outside the scope send an operation.
func (s Scope) exempts(all []Clients, op sample.Op) bool {
	return slices.ContainsFunc(all, func(c Clients) bool {
		same := func(own Clients) bool { return own.Phase == c.Phase && own.Group == c.Group }
		return !c.Background && slices.Contains(c.Ops, op.String()) && !slices.ContainsFunc(s.Clients, same)
	})
}
