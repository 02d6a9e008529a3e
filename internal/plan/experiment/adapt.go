package experiment

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Adapt returns the spec with the defaults of a comparison, and with those changes to its [Default] settings
// that need no plugin. Adapting the result again changes nothing. [NewPlan] reports the problems that remain.
func (s Spec) Adapt() Spec {
	s = s.withComparisonDefaults().withTrend()
	if !s.Adapts() || checkRunCount(choices(s.Workloads[0].Params)) != nil {
		return s
	}
	s.adaptDuration()
	loads, err := s.Workloads[0].bind()
	if err != nil {
		return s
	}
	s.adaptToClients(loads)
	existing := s.usesExistingClusters()
	partlyExisting := existing && !s.usesOnlyExistingClusters()
	if NeedsCoordinator(s.Hosts) || slices.ContainsFunc(loads, isUnsliceable) || partlyExisting {
		s.keepMostThreads()
	}
	_, err = NewPlan(s)
	s, _ = s.Unpair(err)
	if !s.Paired && !existing {
		s.keepMostThreads()
	}
	return s
}

// Unpair turns pairing off if it is a default, and if err says that the runs cannot be paired.
func (s Spec) Unpair(err error) (_ Spec, changed bool) {
	obstacle, found := errors.AsType[*unpairable](err)
	if !found || !s.Paired || s.Origins.Pairing != Default {
		return s, false
	}
	s.Paired = false
	s.NoteAdaptation("unpaired, because " + obstacle.cause)
	return s, true
}

func isUnsliceable(run PlannedRun) bool { return run.whyUnsliceable() != "" }

// adaptDuration restores the duration of a workload that cannot be paired, if the suite's is shorter.
// Such a workload needs the time for its faults, or to get enough samples at its rate.
func (s *Spec) adaptDuration() {
	const param = "duration"
	w := s.Workloads[0]
	if s.Origins.Duration != Default || len(w.Params[param]) != 1 {
		return
	}
	ofSuite, err := time.ParseDuration(w.Params[param][0])
	if err != nil {
		return
	}
	w.Params = maps.Clone(w.Params)
	delete(w.Params, param)
	loads, err := w.bind()
	if err != nil || !slices.ContainsFunc(loads, isUnsliceable) {
		return
	}
	own, err := time.ParseDuration(loads[0].Params[param])
	if err == nil && own > ofSuite {
		s.Workloads = []Workload{w}
		s.NoteAdaptation("the workload's own duration of " + format.ExactDuration(own))
	}
}

// adaptToClients drops the thread counts and the cluster size that the workload's clients cannot use.
func (s *Spec) adaptToClients(loads []PlannedRun) {
	followers := slices.ContainsFunc(s.Setups, func(setup Setup) bool { return slices.Contains(setup.Clients, string(load.AimFollowers)) })
	grouped, pooled := true, true
	for _, run := range loads {
		grouped = grouped && len(run.Load.Groups) > 0
		pooled = pooled && run.Load.Pool > 0
		followers = followers || slices.ContainsFunc(run.Load.Groups, func(g load.Group) bool { return g.Aimed() && g.Target == load.AimFollowers })
	}
	if pooled && s.Origins.Threads == Default {
		s.Origins.Threads = Stated
		s.Threads = Defaults().Threads // see ownThreads
		s.StatedThreads = false
		s.NoteAdaptation("the threads that the rate needs")
	}
	if grouped && s.Origins.Threads == Default {
		s.Origins.Threads = Fixed
		s.Threads = Defaults().Threads // see checkGroups
		s.NoteAdaptation("the thread counts of the workload's client groups")
	}
	replicated := moreslices.Filter(s.Setups[0].Nodes, func(n int) bool { return n != 1 })
	if followers && s.SetNodes(replicated) {
		s.NoteAdaptation("no single node, because it has no followers")
	}
}

// SetNodes replaces the cluster sizes if they are defaults, and reports whether that changed them.
func (s *Spec) SetNodes(sizes []int) bool {
	if s.Origins.Nodes != Default || len(sizes) == 0 || slices.Equal(sizes, s.Setups[0].Nodes) {
		return false
	}
	s.Setups = slices.Clone(s.Setups)
	for i := range s.Setups {
		s.Setups[i].Nodes = sizes
	}
	return true
}

// noteOmitted names the counts of nodes or threads that are not measured, if there are any.
func (s *Spec) noteOmitted(counts []int, noun string) {
	if len(counts) == 0 {
		return
	}
	texts := moreslices.Map(counts, func(n int) string { return format.Count(n, noun) })
	s.NoteAdaptation("no runs with " + strings.Join(texts, " or ") + ", which would need their own warm-up")
}

// keepMostThreads keeps the thread count of the headline. A single store keeps two, so that there
// is something to compare.
func (s *Spec) keepMostThreads() {
	kept := 1
	if len(s.Stores) == 1 {
		kept = 2
	}
	if s.Origins.Threads == Default && len(s.Threads) > kept {
		all := slices.Sorted(slices.Values(s.Threads))
		s.Threads = all[len(all)-kept:]
		s.noteOmitted(all[:len(all)-kept], "thread")
	}
}

// KeepMainSizes reduces the default cluster sizes to those that are nearest to three nodes for some store, unless
// the spec measures the others briefly. The spec's plan must hold only sizes that the stores support.
func (s Spec) KeepMainSizes(plan *Plan) (_ Spec, changed bool) {
	if s.Origins.Nodes != Default || s.Paired && s.OtherSetupsFor > 0 || s.usesExistingClusters() {
		return s, false
	}
	distance := func(r PlannedRun) int { return max(r.Nodes-usualNodes, usualNodes-r.Nodes) }
	var sizes []int
	for _, runs := range selection.Partition(plan.Runs, func(r PlannedRun) string { return r.Store + " " + r.Setup }) {
		nearest := slices.MinFunc(runs, func(a, b PlannedRun) int { return cmp.Or(distance(a)-distance(b), b.Nodes-a.Nodes) })
		sizes = append(sizes, nearest.Nodes)
	}
	slices.Sort(sizes)
	var omitted []int
	for _, r := range plan.Runs {
		if !slices.Contains(sizes, r.Nodes) {
			omitted = append(omitted, r.Nodes)
		}
	}
	slices.Sort(omitted)
	changed = s.SetNodes(slices.Compact(sizes))
	if changed {
		s.noteOmitted(slices.Compact(omitted), "node")
	}
	return s, changed
}
