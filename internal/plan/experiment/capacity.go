package experiment

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// fewestDecidingRuns is how often a deciding step runs, unless the spec has more repeats.
const fewestDecidingRuns = 2

// Search is the steps of one axis for one store and setup.
type Search struct {
	design.Axis
	Series string // the settings that distinguish it from the other searches of its store and axis
	Steps  []Step // in ascending order
}

// Step is one value of a raised parameter.
type Step struct {
	Size float64      // the number that the value stands for
	Runs []PlannedRun // the first run, and those that confirm it
}

// raise reads the field of that name: a parameter, or a mapping.
func (r *reading) raise(w *Workload, e yamlfile.Entry) {
	axis := design.Axis{}
	if yamlfile.IsMapping(e.Value) {
		fields := r.Fields(e.Value, "raise", "param", "axis", "noun", "grow", "on_request")
		if !r.Field(fields, "param", func(e yamlfile.Entry) { axis.Param = r.TextOf(e) }) && r.Errors() == 0 {
			r.Fail(e.At, "raise is missing the field %q", "param")
		}
		r.Field(fields, "axis", func(e yamlfile.Entry) { axis.Name = r.name(e) })
		r.Field(fields, "noun", func(e yamlfile.Entry) { axis.Noun = strings.Join(strings.Fields(r.TextOf(e)), " ") })
		r.Field(fields, "grow", func(e yamlfile.Entry) { axis.Grow = r.Boolean(e) })
		r.Field(fields, "on_request", func(e yamlfile.Entry) { axis.OnRequest = r.Boolean(e) })
	} else {
		axis.Param = r.TextOf(e)
	}
	r.Raise(w, axis)
}

// Raise makes the spec a capacity search, in which one of its workloads has the given axis. The
// axis is named after its parameter by default.
func (s *Spec) Raise(w *Workload, axis design.Axis) {
	axis.Name = cmp.Or(axis.Name, axis.Param)
	w.Axis = &axis
	if s.Capacity == nil {
		s.Capacity = &design.Capacity{}
	}
}

// ChooseAxes keeps the workloads of the named axes. Without names, it keeps all that do not have
// to be requested. A spec on which it is not called runs all its axes.
func (s *Spec) ChooseAxes(names []string) error {
	var known []string
	for _, w := range s.Workloads {
		if w.Axis != nil {
			known = append(known, w.Axis.Name)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return fmt.Errorf("there is no axis %.60q%s; the axes are %s", name, usererr.DidYouMean(name, known), strings.Join(known, ", "))
		}
	}
	s.Workloads = moreslices.Filter(s.Workloads, func(w Workload) bool {
		return w.Axis == nil || slices.Contains(names, w.Axis.Name) || len(names) == 0 && !w.Axis.OnRequest
	})
	if len(s.Workloads) == 0 {
		return fmt.Errorf("every axis runs only on request: choose from %s", strings.Join(known, ", "))
	}
	return nil
}

// checkCapacity rejects a spec that cannot be executed as a capacity search.
func (s Spec) checkCapacity() error {
	if s.Capacity == nil {
		return nil
	}
	if s.ReuseClusters || slices.ContainsFunc(s.Workloads, func(w Workload) bool { return s.of(w).Paired }) {
		return errors.New("`raise` cannot be combined with paired runs or reused clusters, because a step may overload its cluster")
	}
	var names []string
	for _, w := range s.Workloads {
		if err := s.checkAxis(w); err != nil {
			return fmt.Errorf("workload %s: %w", w.Definition.Ref(), err)
		}
		if slices.Contains(names, w.Axis.Name) {
			return fmt.Errorf("two workloads have the axis %s: give each its own `axis`", w.Axis.Name)
		}
		names = append(names, w.Axis.Name)
	}
	return nil
}

func (s Spec) checkAxis(w Workload) error {
	if w.Axis == nil {
		return errors.New("it has no `raise`, although another workload has")
	}
	param := w.Axis.Param
	if !w.Definition.Takes(param) {
		return fmt.Errorf("it has no parameter %.60q to raise", param)
	}
	if len(w.Params[param]) == 0 {
		return fmt.Errorf("the parameter %s has no steps: list its values", param)
	}
	sizes := map[float64]string{}
	for _, value := range w.Params[param] {
		size, ok := w.Definition.ParamNumber(param, value)
		if !ok || size <= 0 {
			return fmt.Errorf("cannot raise %s to %.60q: want a number above 0", param, value)
		}
		if other, twice := sizes[size]; twice {
			return fmt.Errorf("the values %s and %s of %s are the same step", other, value, param)
		}
		sizes[size] = value
	}
	return nil
}

// planSearches checks the combinations of a capacity search, and adds their runs to a new plan.
// The plan lists the runs of each search together, in ascending order.
func (p *Plan) planSearches(spec Spec, combinations []PlannedRun) error {
	p.Capacity = &design.Capacity{Budget: spec.Capacity.Budget}
	for _, w := range spec.Workloads {
		p.Capacity.Axes = append(p.Capacity.Axes, *w.Axis)
		if !w.Definition.HasTargets() && len(spec.Require) == 0 {
			return fmt.Errorf("workload %s has no target, so no step could fail: require one, such as p99<100ms", w.Definition.Ref())
		}
	}
	p.Runs = combinations
	searches := p.Searches()
	p.Runs = nil
	for _, search := range searches {
		for _, step := range search.Steps {
			run := step.Runs[0]
			if err := p.checkStep(search.Axis, run); err != nil {
				return err
			}
			for repeat := range max(run.repeats, fewestDecidingRuns) {
				run.Position = len(p.Runs)
				run.Repeat = repeat
				run.Seed = p.Seed + uint64(repeat)
				p.Runs = append(p.Runs, run)
			}
		}
	}
	return nil
}

func (p *Plan) checkStep(axis design.Axis, run PlannedRun) error {
	if axis.Grow && (run.Load.GroupThreads() > 0 || !run.Load.Phases[0].Fill) {
		return fmt.Errorf("workload %s cannot `grow` a cluster: it must begin with a fill, and have no client groups", run.Workload)
	}
	if len(run.Endpoints) > 0 && !slices.Contains(p.Allow, EffectOverload) {
		reason := "a capacity search raises the load on " + run.Where() + " until the cluster misses a target, which slows or fails its other clients"
		return usererr.WithValue(usererr.AllowEffects, string(EffectOverload), &Refused{reason})
	}
	return nil
}

// StepEffects returns the effects of a step on an existing cluster that the user has not allowed.
// Unlike other runs, a step needs consent even if the cluster holds no other data.
func (p *Plan) StepEffects(run PlannedRun) []load.Effect {
	if p.Capacity == nil || len(run.Endpoints) == 0 {
		return nil
	}
	essential, optional := run.Load.Effects()
	return slices.DeleteFunc(slices.Concat(essential, optional), func(e load.Effect) bool { return slices.Contains(p.Allow, e) })
}

// AxisOf returns the axis of a run, or the zero Axis.
func (p *Plan) AxisOf(run PlannedRun) design.Axis {
	if p.Capacity != nil {
		if i := slices.IndexFunc(p.Capacity.Axes, func(a design.Axis) bool { return a.Name == run.Axis }); i >= 0 {
			return p.Capacity.Axes[i]
		}
	}
	return design.Axis{}
}

// SizeOf returns the number that the raised parameter of a run stands for, or 0.
func (p *Plan) SizeOf(run PlannedRun) float64 {
	param := p.AxisOf(run).Param
	size, _ := run.Definition.ParamNumber(param, run.Params[param])
	return size
}

// SearchOf returns a key that is equal for the runs of one search.
func (p *Plan) SearchOf(run PlannedRun) string {
	run.Params = maps.Clone(run.Params)
	delete(run.Params, p.AxisOf(run).Param)
	if run.Load.GroupThreads() > 0 { // the threads of client groups may follow from the parameter
		run.Threads = 0
	}
	return run.Combination()
}

// checkSearches rejects an archived plan whose runs do not belong to its axes.
func (p *Plan) checkSearches() error {
	if p.Capacity != nil && slices.ContainsFunc(p.Runs, func(run PlannedRun) bool { return p.SizeOf(run) <= 0 }) {
		return usererr.Errorf(ErrPlan, "read the plan: a run is not a step of any axis")
	}
	return nil
}

// Searches returns the searches of a plan, ordered by axis. It is empty unless the plan is a
// capacity search.
func (p *Plan) Searches() (searches []Search) {
	if p.Capacity == nil {
		return nil
	}
	for _, axis := range p.Capacity.Axes {
		runs := moreslices.Filter(p.Runs, func(run PlannedRun) bool { return run.Axis == axis.Name })
		var own []Search
		for _, group := range selection.Partition(runs, p.SearchOf) {
			search := Search{Axis: axis}
			for _, repeats := range selection.Partition(group, func(run PlannedRun) string { return run.Params[axis.Param] }) {
				search.Steps = append(search.Steps, Step{Size: p.SizeOf(repeats[0]), Runs: repeats})
			}
			slices.SortStableFunc(search.Steps, func(a, b Step) int { return cmp.Compare(a.Size, b.Size) })
			own = append(own, search)
		}
		p.nameSearches(own)
		searches = append(searches, own...)
	}
	return searches
}

// First returns the first run of a search, which has the settings of all its runs.
func (s Search) First() PlannedRun { return s.Steps[0].Runs[0] }

// nameSteps names each run by its store, setup and step.
func (p *Plan) nameSteps() {
	for _, search := range p.Searches() {
		for _, step := range search.Steps {
			for _, run := range step.Runs {
				value := run.Params[search.Param]
				if search.Unit() == workload.UnitBytes {
					value = format.ExactSize(step.Size)
				}
				p.Runs[run.Position].Name = fmt.Sprintf("%s, %s, %s %s", run.Store, search.Series, search.Param, value)
			}
		}
	}
}

// Unit returns the unit of the raised parameter.
func (s Search) Unit() workload.Unit {
	for _, param := range s.First().Definition.Params {
		if param.Name == s.Param {
			return param.Unit
		}
	}
	return workload.UnitNone
}

// nameSearches sets the Series of the searches of one axis.
func (p *Plan) nameSearches(searches []Search) {
	rows := make([]Planned, len(searches))
	for i, s := range searches {
		rows[i] = Masked([]PlannedRun{s.First()})[0].Planned(p.Labels)
	}
	for i, row := range rows {
		searches[i].Series = nameSetup(row, rows, selection.ParamPrefix+searches[i].Param)
	}
}

// nameSetup names a row by its size, and by the keys other than `except` in which the rows of its
// store differ.
func nameSetup(row Planned, rows []Planned, except string) string {
	rivals := moreslices.Filter(rows, func(other Planned) bool { return other.Store == row.Store })
	var keys, values []string
	for _, key := range selection.Series(rivals) {
		if key != except && (key == "nodes" || selection.Differs(rivals, key)) {
			keys = append(keys, key)
			values = append(values, row.Value(key))
		}
	}
	return selection.Name(keys, values)
}
