package experiment

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// This file finds the lists of a spec whose product covers some archived runs, so that a flag can replace one list.

// derivedParams are the parameters that the planner sets.
var derivedParams = []string{ramp.Param, ramp.MethodParam, target.LimitParam, target.NoOutageParam}

func distinct[T comparable](runs []PlannedRun, valueOf func(PlannedRun) T) (values []T) {
	for _, run := range runs {
		values = including(values, valueOf(run))
	}
	return values
}

func including[T comparable](list []T, value T) []T {
	if slices.Contains(list, value) {
		return list
	}
	return append(list, value)
}

// setupsOf returns few setups that cover the runs. Each run joins the first group that its lists can describe.
func setupsOf(runs []PlannedRun) []Setup {
	var groups [][]PlannedRun
	for _, same := range selection.Partition(runs, func(r PlannedRun) string { return r.Setup + " " + r.Deployment() }) {
		run := same[0].offNetwork()
		at := slices.IndexFunc(groups, func(group []PlannedRun) bool { return !slices.ContainsFunc(group, run.needsOtherSetup) })
		if at < 0 {
			at = len(groups)
			groups = append(groups, nil)
		}
		groups[at] = append(groups[at], run)
	}
	return moreslices.Map(groups, setupOf)
}

// offNetwork is the inverse of [PlannedRun.onNetwork].
func (r PlannedRun) offNetwork() PlannedRun {
	if r.Networked() && (r.Distance != "" || r.Load.NeedsNetwork()) {
		r.NodeHosts = nil
	}
	return r
}

func (r PlannedRun) needsOtherSetup(other PlannedRun) bool {
	if r.Setup != other.Setup || r.NoServerMetrics != other.NoServerMetrics || !maps.Equal(r.Env, other.Env) {
		return true
	}
	for _, d := range dimension.All {
		own, others := runDimensions.Value(&r, d), runDimensions.Value(&other, d)
		placesExisting := d.Location && len(r.Endpoints)+len(other.Endpoints) > 0
		sweeps := d.Arity == dimension.Swept && (d.Optional || own != "" && others != "")
		if own != others && !sweeps && !placesExisting {
			return true
		}
	}
	sameOptions := slices.Equal(slices.Sorted(maps.Keys(r.Options)), slices.Sorted(maps.Keys(other.Options)))
	return r.Store == other.Store && (!sameOptions || !slices.Equal(r.Endpoints, other.Endpoints) || !slices.Equal(r.Libraries, other.Libraries))
}

func setupOf(runs []PlannedRun) Setup {
	first := runs[0]
	setup := Setup{
		Name: first.Setup, Env: first.Env, NoServerMetrics: first.NoServerMetrics,
		Options: map[string]map[string][]string{}, Endpoints: map[string][]string{}, Libraries: map[string][]string{},
	}
	var deployed []PlannedRun
	for _, run := range runs {
		for name, value := range run.Options {
			if setup.Options[run.Store] == nil {
				setup.Options[run.Store] = map[string][]string{}
			}
			setup.Options[run.Store][name] = including(setup.Options[run.Store][name], value)
		}
		if len(run.Libraries) > 0 {
			setup.Libraries[run.Store] = run.Libraries
		}
		if len(run.Endpoints) > 0 {
			setup.Endpoints[run.Store] = run.Endpoints
		} else {
			deployed = append(deployed, run)
		}
	}
	if len(deployed) == 0 { // the clusters report their size again
		setup.DefaultNodes = true
		deployed = runs[:1]
	}
	setup.Nodes = nodesOf(deployed)
	for _, d := range dimension.All {
		values := runDimensions.List(&deployed[0], d)
		swept := distinct(runs, func(r PlannedRun) string { return runDimensions.Value(&r, d) })
		if d.Arity == dimension.Swept && len(swept) > 1 {
			values = swept
		}
		setupDimensions.SetList(&setup, d, values)
	}
	return setup
}

func nodesOf(runs []PlannedRun) []int {
	return slices.Sorted(slices.Values(distinct(runs, func(r PlannedRun) int { return r.Nodes })))
}

// chosenThreads returns a run's threads, or 0 if they follow from its workload.
func (r PlannedRun) chosenThreads() int {
	if r.Load.GroupThreads() > 0 || r.Threads == r.Load.Pool {
		return 0
	}
	return r.Threads
}

// setWorkloads gives each workload its parameters, and the settings in which it differs from the first.
func (s *Spec) setWorkloads(p *Plan, runs []PlannedRun, typed func(flag string) bool) {
	entry := func(r PlannedRun) string {
		return fmt.Sprintf("%s %q %t %q", r.Workload, r.Axis, r.Paired, slices.Sorted(maps.Keys(r.chosenParams())))
	}
	entries := selection.Partition(runs, entry)
	for i, own := range entries {
		w := s.workloadOf(p, own, typed)
		repeats := slices.MaxFunc(own, func(a, b PlannedRun) int { return a.Repeat - b.Repeat }).Repeat + 1
		if i == 0 {
			s.Repeat, s.Paired = repeats, own[0].Paired
		}
		if repeats != s.Repeat {
			w.Repeat = repeats
		}
		if own[0].Paired != s.Paired {
			w.Paired = new(own[0].Paired)
		}
		if !slices.Equal(nodesOf(own), nodesOf(runs)) {
			w.Nodes = nodesOf(own)
		}
		readsOf := func(r PlannedRun) driver.Consistency { return r.Reads }
		if reads := distinct(own, readsOf); len(reads) < len(distinct(runs, readsOf)) {
			w.Reads = reads
		}
		if len(entries) == 1 && len(w.Threads) > 0 {
			s.Threads = w.Threads
			s.StatedThreads = true
			w.Threads = nil
		}
		s.Workloads = append(s.Workloads, w)
	}
}

func (r PlannedRun) chosenParams() map[string]string {
	params := maps.Clone(r.Params)
	maps.DeleteFunc(params, func(name, _ string) bool { return slices.Contains(derivedParams, name) })
	return params
}

func (s *Spec) workloadOf(p *Plan, runs []PlannedRun, typed func(flag string) bool) Workload {
	first := runs[0]
	w := Workload{Definition: first.Definition, Params: map[string][]string{}}
	for name := range first.chosenParams() {
		w.Params[name] = distinct(runs, func(r PlannedRun) string { return r.Params[name] })
	}
	w.Threads = slices.Sorted(slices.Values(distinct(runs, PlannedRun.chosenThreads)))
	if w.Threads[0] == 0 {
		w.Threads = nil
		if first.Load.GroupThreads() == 0 && (typed("threads") || s.StatedThreads) {
			w.Threads = slices.Sorted(slices.Values(distinct(runs, func(r PlannedRun) int { return r.Threads })))
		}
	}
	if first.Axis != "" {
		w.Axis = new(p.AxisOf(first))
	}
	// The planner treats these settings differently if they are unset.
	for _, param := range first.Definition.Params {
		adapts := param.Name == paramWarmUp || param.Name == "duration" && s.SizingHold > 0
		if adapts && !typed(param.Name) && slices.Equal(w.Params[param.Name], []string{param.Default}) {
			delete(w.Params, param.Name)
		}
	}
	w.SuiteWarmUp = p.Suite != nil && !typed(paramWarmUp)
	if over := first.Definition.Answers().Over; s.MaySweep && over == workload.OverThreads {
		w.Threads = nil
	} else if s.MaySweep {
		delete(w.Params, over)
	}
	return w
}

// omission holds the combinations of a spec's lists that its archived experiment lacked, by their values of some keys.
type omission struct {
	keys   []string
	absent map[string]bool
}

func (o omission) of(settings map[string]string) string {
	values := moreslices.Map(o.keys, func(key string) string { return strconv.Quote(settings[key]) })
	return strings.Join(values, " ")
}

// listedSettings returns the values that a run has from the lists of its spec. A key begins with "store" if
// the setting is specific to the run's store.
func (r PlannedRun) listedSettings() map[string]string {
	r = r.offNetwork()
	settings := runDimensions.Values(&r)
	settings["setup"] = r.Setup
	settings["workload"] = r.Workload
	settings["threads"] = strconv.Itoa(r.chosenThreads())
	settings["env"] = fmt.Sprintf("%q", r.Env)
	settings["store"] = r.Store
	settings["store endpoints"] = strings.Join(r.Endpoints, " ")
	if len(r.Endpoints) == 0 {
		settings["nodes"] = strconv.Itoa(r.Nodes)
	}
	for name, value := range r.Options {
		settings["store option "+name] = value
	}
	for name, value := range r.chosenParams() {
		settings["param "+name] = value
	}
	return settings
}

// omitCombinations excludes the combinations that the archived runs lack, whether a file excluded them or a store could
// not run them. What no store ran is omitted for a new store too. A combination with a new value is never omitted.
func (s *Spec) omitCombinations(archived []PlannedRun) error {
	sized, _, err := s.withSizingPhases()
	if err != nil || s.check() != nil {
		return nil //nolint:nilerr // NewPlan reports the error, unless a flag repairs it.
	}
	product, err := sized.combinations()
	if err != nil {
		return err
	}
	listed, ran := settingsOf(product), settingsOf(archived)
	var varying []string
	for _, settings := range listed {
		for key, value := range settings {
			differs := func(other map[string]string) bool { return other[key] != value }
			if !slices.Contains(varying, key) && slices.ContainsFunc(listed, differs) {
				varying = append(varying, key)
			}
		}
	}
	shared := moreslices.Filter(varying, func(key string) bool { return !strings.HasPrefix(key, "store") })
	for _, keys := range [][]string{varying, shared} {
		o := omission{keys, map[string]bool{}}
		for _, settings := range listed {
			o.absent[o.of(settings)] = true
		}
		for _, settings := range ran {
			delete(o.absent, o.of(settings))
		}
		s.omissions = append(s.omissions, o)
	}
	return nil
}

func settingsOf(runs []PlannedRun) (all []map[string]string) {
	for _, same := range selection.Partition(runs, PlannedRun.Combination) {
		all = append(all, same[0].listedSettings())
	}
	return all
}

func (s Spec) omits(run PlannedRun) bool {
	return slices.ContainsFunc(s.omissions, func(o omission) bool { return len(o.absent) > 0 && o.absent[o.of(run.listedSettings())] })
}
