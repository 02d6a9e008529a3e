package experiment

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// checkProduct checks a product of counts, which may be too large for an integer.
func checkProduct(limit limits.Limit, n float64) error {
	if n >= math.MaxInt64 {
		return limit.Exceeded()
	}
	return limit.Check(int64(n))
}

func checkRunCount(n float64) error {
	if err := checkProduct(limits.Runs, n); err != nil {
		return fmt.Errorf("%w: shorten the lists or split the experiment", err)
	}
	return nil
}

// checkTotalDuration rejects an experiment whose timed phases add up to more than the
// limit. Below the limit, no sum of a plan's durations overflows.
func checkTotalDuration(combinations []PlannedRun) error {
	total := 0.0
	for _, run := range combinations {
		for _, phase := range run.Load.Phases {
			steps := 1
			if phase.Searches() {
				steps = phase.Steps
			}
			total += float64(phase.For) * float64(steps) * float64(run.repeats)
		}
	}
	if total > float64(limits.ExperimentDuration.Max) {
		return limits.ExperimentDuration.Exceeded()
	}
	return nil
}

// checkValues rejects durations and free text that cannot be archived as they were given.
func (s Spec) checkValues() error {
	if err := limits.Labels.Check(int64(len(s.Labels))); err != nil {
		return err
	}
	durations := map[string][]time.Duration{"timeout": {s.Timeout}, "ready timeout": {s.ReadyTimeout}}
	texts := map[string][]string{"hosts": s.Hosts}
	add := func(kind, name string, values ...string) {
		key := kind + " " + input.Quote(name)
		texts[key] = append(texts[key], values...)
	}
	for name, value := range s.Labels {
		add("label", name, name, value)
	}
	for _, setup := range s.Setups {
		texts["node hosts"] = append(texts["node hosts"], setup.NodeHosts...)
		for name, value := range setup.Env {
			add("environment variable", name, value)
		}
		for store, endpoints := range setup.Endpoints {
			add("endpoints of", store, endpoints...)
		}
		for store, options := range setup.Options {
			for name, values := range options {
				add("option", store+"."+name, values...)
			}
		}
	}
	for _, w := range s.Workloads {
		for name, values := range w.Params {
			add("parameter", name, values...)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(durations)) {
		for _, d := range durations[name] {
			if err := limits.Duration.Check(int64(d)); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(texts)) {
		for _, text := range texts[name] {
			if err := input.Value(text); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return nil
}
