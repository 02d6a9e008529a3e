package experiment

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// sizingRepeats is the most runs of a candidate, unless the file sets `repeat`.
const sizingRepeats = 3

const maxSizingRuns = 100

func (r *reading) sizing(top map[string]yamlfile.Entry) {
	r.Field(top, "sizing", func(e yamlfile.Entry) {
		if yamlfile.IsMapping(e.Value) {
			r.sizingSettings(e)
		} else {
			r.multiples(e)
		}
		if _, given := top["repeat"]; !given {
			r.Repeat = max(sizingRepeats, r.SizingRuns)
		}
	})
}

func (r *reading) sizingSettings(e yamlfile.Entry) {
	fields := r.Fields(e.Value, "sizing", "multiples", "hold", "runs")
	r.SizingPooled = true
	r.Sizing = []float64{ramp.Stated}
	r.Field(fields, "multiples", r.multiples)
	r.Field(fields, "hold", func(e yamlfile.Entry) { r.SizingHold = r.duration(e) })
	r.Field(fields, "runs", func(e yamlfile.Entry) { r.SizingRuns = int(r.Whole(e, ramp.ConfirmingRuns, maxSizingRuns)) })
}

func (r *reading) multiples(e yamlfile.Entry) {
	r.Sizing = ramp.Normalize(list(r, e, r.multiple))
	if len(r.Sizing) > ramp.MaxSteps {
		r.Fail(e.At, "sizing has %d multiples: want at most %d", len(r.Sizing), ramp.MaxSteps)
	}
}

func (r *reading) multiple(e yamlfile.Entry) float64 {
	text, at := r.Scalar(e)
	multiple, err := ramp.ParseMultiple(text)
	if err != nil {
		r.Fail(at, "%s: %v", e.Name, err)
	}
	return multiple
}

// checkSizing rejects a spec that cannot be executed as a sizing experiment.
func (s Spec) checkSizing() error {
	if s.Sizing == nil {
		return nil
	}
	switch {
	case len(s.Workloads) != 1:
		return fmt.Errorf("sizing needs one workload, but the experiment has %d", len(s.Workloads))
	case s.ReuseClusters, s.of(s.Workloads[0]).Paired:
		return errors.New("sizing cannot be combined with paired runs or reused clusters, because it overloads a cluster and kills its leader")
	}
	w := s.Workloads[0]
	for _, name := range slices.Sorted(maps.Keys(w.Params)) {
		if len(w.Params[name]) > 1 {
			return fmt.Errorf("sizing judges one load, but the parameter %s has %d values: give the one that you expect", name, len(w.Params[name]))
		}
	}
	return nil
}

// Candidate is one store and setup of a sizing experiment.
type Candidate struct {
	Setup    string       // its size, and the settings that distinguish it from others of its store
	Settings string       // the same without its size
	Runs     []PlannedRun // in the order of their repeats
}

// Candidates returns the candidates of a sizing experiment, ordered by store and setup.
func (p *Plan) Candidates() (candidates []Candidate) {
	if p.Sizing == nil {
		return nil
	}
	var rows []Planned
	for _, runs := range selection.Partition(p.Runs, PlannedRun.Combination) {
		candidates = append(candidates, Candidate{Runs: runs})
		rows = append(rows, Masked(runs[:1])[0].Planned(p.Labels))
	}
	for i, row := range rows {
		candidates[i].Setup = nameSetup(row, rows, "")
		candidates[i].Settings = nameSetup(row, rows, "nodes")
	}
	keys := selection.Series(rows)
	values := func(c Candidate) []string { return moreslices.Map(keys, c.Runs[0].Planned(p.Labels).Value) }
	slices.SortStableFunc(candidates, func(a, b Candidate) int { return selection.Order(keys, values(a), values(b)) })
	return candidates
}

// WithStepsAndFailures returns a run of a sizing experiment that measures the stated load, the given
// multiples of it, and perhaps the leader's crash and its silence.
func (r PlannedRun) WithStepsAndFailures(multiples []float64, crash, silence bool) PlannedRun {
	r.Load = ramp.Choice{Multiples: multiples, Failover: crash, Silence: silence}.Of(r.Load)
	return r
}

// Overloads reports whether a phase exceeds the stated load on an existing cluster without consent.
func (p *Plan) Overloads(run PlannedRun, phase load.Phase) bool {
	return len(run.Endpoints) > 0 && ramp.RoleOf(phase.Name).Multiple > ramp.Stated && !slices.Contains(p.Allow, EffectOverload)
}
