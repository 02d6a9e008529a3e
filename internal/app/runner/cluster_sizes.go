package runner

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/execute/launcher"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// largestTried is the largest cluster that replaces the default sizes if a store supports none of
// them.
const largestTried = 7

// storeSizes holds the cluster sizes that a store accepts with some options.
type storeSizes struct {
	store    string
	accepted []int
	reason   string // why a default size is rejected; empty if none is
}

// withSupportedSizes replaces the cluster sizes that the user did not choose with sizes that the
// stores support, and warns of the change. It prefers sizes that suit all stores, so that they are
// compared at the same sizes. The result has no default sizes left.
func (r Runner) withSupportedSizes(ctx context.Context, spec experiment.Spec, plan *experiment.Plan) (_ experiment.Spec, changed bool, err error) {
	var defaults []*experiment.Setup
	var sizes []int
	spec.Setups = slices.Clone(spec.Setups)
	for i := range spec.Setups {
		if setup := &spec.Setups[i]; spec.DefaultNodes || setup.DefaultNodes || ownSizesPerStore(spec) {
			defaults = append(defaults, setup)
			sizes = setup.Nodes
			setup.DefaultNodes = false
		}
	}
	spec.DefaultNodes = false
	ownSizes := func(w experiment.Workload) bool { return len(w.Nodes) > 0 }
	runs := moreslices.Filter(plan.Runs, func(run experiment.PlannedRun) bool {
		return !isRepetition(run) && len(run.Endpoints) == 0 &&
			slices.ContainsFunc(defaults, func(s *experiment.Setup) bool { return s.Name == run.Setup }) &&
			slices.ContainsFunc(spec.Workloads, func(w experiment.Workload) bool { return w.Definition.Ref() == run.Workload && !ownSizes(w) })
	})
	stores, err := r.askSizes(ctx, plan, runs, sizes)
	if err != nil || !slices.ContainsFunc(stores, func(s storeSizes) bool { return s.reason != "" }) {
		return spec, false, launcher.AsUsage(err)
	}
	// An existing cluster cannot shrink with the deployed stores, so those that support its size must keep it.
	existing := slices.IndexFunc(plan.Runs, func(run experiment.PlannedRun) bool {
		return usesExistingCluster(run) && slices.Contains(sizes, run.Nodes)
	})
	if existing >= 0 && len(stores) > 1 && len(spec.Setups) == 1 {
		stores = append(stores, storeSizes{store: plan.Runs[existing].Store, accepted: sizes})
	}
	var all []int
	for _, s := range stores {
		all = append(all, s.accepted...)
	}
	all = slices.Compact(slices.Sorted(slices.Values(all)))
	chosen := moreslices.Filter(all, func(n int) bool { // the sizes that every store accepts
		return !slices.ContainsFunc(stores, func(s storeSizes) bool { return !slices.Contains(s.accepted, n) })
	})
	using := func(storeSizes) []int { return chosen }
	keepsPairs := spec.Adapts() && len(chosen) > 0 && len(sizesOfPairs(stores, all)) > len(chosen)
	if keepsPairs {
		all = sizesOfPairs(stores, all)
	}
	if len(chosen) == 0 || keepsPairs || ownSizesPerStore(spec) {
		if len(spec.Setups) > 1 || slices.ContainsFunc(spec.Workloads, ownSizes) {
			return spec, false, nil // an exclusion could remove runs that the user asked for
		}
		chosen = all
		using = func(s storeSizes) []int { return s.accepted }
		if spec.Exclude, err = excludeRejected(spec.Exclude, stores, all); err != nil {
			return spec, false, err
		}
	}
	for _, setup := range defaults {
		setup.Nodes = chosen
	}
	replaced := "default"
	if ownSizesPerStore(spec) {
		replaced = "requested"
	}
	warned := map[string]bool{}
	for _, s := range stores {
		if s.reason == "" || warned[s.store] {
			continue
		}
		warned[s.store] = true
		switch {
		case spec.Adapts() && slices.Equal(using(s), chosen):
			spec.NoteAdaptation(fmt.Sprintf("only %s, because %s", describeSizes(chosen), s.reason))
		case spec.Adapts():
			spec.NoteAdaptation(fmt.Sprintf("some cluster sizes without %s, because %s", s.store, s.reason))
		default:
			r.warn(fmt.Sprintf("using %s instead of the %s cluster sizes: %s", describeSizes(using(s)), replaced, s.reason))
		}
	}
	return spec, true, nil
}

// sizesOfPairs returns the sizes at which at least two different stores can be compared.
func sizesOfPairs(stores []storeSizes, sizes []int) []int {
	return moreslices.Filter(sizes, func(n int) bool {
		accepting := map[string]bool{}
		for _, s := range stores {
			if slices.Contains(s.accepted, n) {
				accepting[s.store] = true
			}
		}
		return len(accepting) >= 2
	})
}

// ownSizesPerStore reports whether each store gets the sizes that it supports, even if the user chose
// others. The candidates of a sizing experiment need not be equally large.
func ownSizesPerStore(spec experiment.Spec) bool {
	return spec.SizingPooled && len(spec.Stores) > 1 && len(spec.Setups) == 1 && len(spec.Setups[0].Endpoints) == 0
}

// excludeRejected adds an exclusion for each size that a store does not accept.
func excludeRejected(exclude []*selection.Expression, stores []storeSizes, sizes []int) ([]*selection.Expression, error) {
	for _, s := range stores {
		for _, n := range sizes {
			if slices.Contains(s.accepted, n) {
				continue
			}
			e, err := selection.Parse(fmt.Sprintf("store:%q nodes:%d", s.store, n))
			if err != nil {
				return nil, err
			}
			exclude = append(slices.Clip(exclude), e)
		}
	}
	return exclude, nil
}

func describeSizes(sizes []int) string {
	if len(sizes) == 1 {
		return format.Count(sizes[0], "node")
	}
	return strings.Join(moreslices.Map(sizes, strconv.Itoa), " and ") + " nodes"
}

// askSizes asks the plugins which sizes they accept for the setups of some runs. It omits a setup
// that is rejected at every size, and a store without a plugin, because the size is not their problem.
func (r Runner) askSizes(ctx context.Context, plan *experiment.Plan, runs []experiment.PlannedRun, sizes []int) (stores []storeSizes, err error) {
	probe, err := r.quiet().newJob(plan, runs)
	if err != nil {
		return nil, err
	}
	byProcess := byPluginProcess(runs)
	for _, process := range slices.Sorted(maps.Keys(byProcess)) {
		if _, err := probe.plugins.Search.Find(storename.Driver(byProcess[process][0].Store)); err != nil {
			continue
		}
		found, err := probe.askPluginSizes(ctx, byProcess[process], sizes)
		if err != nil {
			return nil, err
		}
		stores = append(stores, found...)
	}
	return stores, nil
}

func (j *Job) askPluginSizes(ctx context.Context, runs []experiment.PlannedRun, sizes []int) (stores []storeSizes, err error) {
	plugin, description, err := j.launchDescribed(ctx, runs[0])
	if err != nil {
		return nil, err
	}
	defer func() { _ = plugin.Close() }() // no run used the plugin, so the error does not matter
	rejection := func(run experiment.PlannedRun, nodes int) (reason string, err error) {
		if description.Exceeds(nodes) {
			return run.Store + " runs on at most " + format.Count(description.MaxNodes, "node"), nil
		}
		run.Nodes = nodes
		setup, err := j.Plan.SetupOf(description, run)
		if err == nil {
			_, _, err = plugin.Setups.Prepare(ctx, setup)
		}
		if refused, ok := errors.AsType[*client.Refused](err); ok {
			return "plugin " + run.Store + " says: " + refused.Reason, nil
		} else if launcher.IsRejection(err) {
			return err.Error(), nil
		}
		return "", err
	}
	planned := map[string][]experiment.PlannedRun{} // by setup, apart from its size
	for _, run := range runs {
		other := run
		other.Nodes = 0
		planned[other.Deployment()] = append(planned[other.Deployment()], run)
	}
	for _, setup := range slices.Sorted(maps.Keys(planned)) {
		s, err := acceptedSizes(planned[setup], sizes, rejection)
		if err != nil {
			return nil, err
		}
		if len(s.accepted) > 0 {
			stores = append(stores, s)
		}
	}
	return stores, nil
}

// acceptedSizes returns the default sizes that a setup accepts, or else the smallest size that it
// accepts. The runs differ only in settings other than the setup, or in its size.
func acceptedSizes(runs []experiment.PlannedRun, defaults []int, rejection func(experiment.PlannedRun, int) (string, error)) (storeSizes, error) {
	s, supported := storeSizes{store: runs[0].Store}, false
	for _, n := range defaults {
		if !slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return r.Nodes == n }) {
			s.accepted = append(s.accepted, n) // the user has excluded it
			continue
		}
		reason, err := rejection(runs[0], n)
		if err != nil {
			return s, err
		}
		if reason == "" {
			s.accepted = append(s.accepted, n)
			supported = true
		} else {
			s.reason = reason
		}
	}
	if supported {
		return s, nil
	}
	s.accepted = nil
	for n := 1; n <= largestTried; n++ {
		if slices.Contains(defaults, n) {
			continue
		}
		if reason, err := rejection(runs[0], n); reason == "" {
			s.accepted = []int{n}
			return s, err
		}
	}
	return s, nil
}
