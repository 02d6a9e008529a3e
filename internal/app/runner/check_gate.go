package runner

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/schedule"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// checkGate rejects a gate that could not be judged whatever the runs measure. It only warns
// of too few repeats, because a short trial of a gate is useful.
func (j *Job) checkGate() error {
	criteria, err := results.CriteriaOf(j.Plan.Gate)
	if err != nil {
		return usererr.MarkUsage(err)
	}
	repeats, byWorkload := map[string]int{}, map[string][]experiment.PlannedRun{}
	for _, run := range j.Plan.Runs {
		repeats[run.Workload] = max(repeats[run.Workload], run.Repeat+1)
		if run.Repeat == 0 {
			byWorkload[run.Workload] = append(byWorkload[run.Workload], run)
		}
	}
	for _, ref := range j.Plan.Workloads() {
		runs := byWorkload[ref]
		for _, t := range criteria.ByWorkload[ref] {
			if !slices.ContainsFunc(runs, func(r experiment.PlannedRun) bool { return t.AppliesTo(r.Load, r.Threads) }) {
				return usererr.Usagef("the threshold %s cannot be judged: workload %s measures nothing that it names", t, ref)
			}
		}
		if len(criteria.ByWorkload[ref]) == 0 {
			continue
		}
		if err := j.checkAlike(criteria, runs); err != nil {
			return err
		}
		if err := j.checkSharedClusters(runs); err != nil {
			return err
		}
		if n := repeats[ref]; n < stats.FewestEach {
			j.runner.warn(fmt.Sprintf("the thresholds of %s will not be judged: it has %s, and needs at least %d",
				ref, format.Count(n, "repeat"), stats.FewestEach))
		}
	}
	return j.checkDecidable()
}

// onDifferentClusters reports whether all repeats of two combinations would compare the same two
// clusters, of which benchctl deploys at least one.
func (j *Job) onDifferentClusters(a, b experiment.PlannedRun) bool {
	return j.Plan.ReuseClusters && a.Deployment() != b.Deployment() && (len(a.Endpoints) == 0 || len(b.Endpoints) == 0)
}

const oneRepeatPerCluster = "all runs on one cluster count as one repeat; run without reusing clusters"

// checkSharedClusters rejects the runs of one workload if a run of the baseline has counterparts
// only on other reused clusters.
func (j *Job) checkSharedClusters(runs []experiment.PlannedRun) error {
	gate := j.Plan.Gate
	for _, baseline := range runs {
		candidates := moreslices.Filter(runs, func(r experiment.PlannedRun) bool { return r.Setup == gate.Candidate })
		sameCluster := func(r experiment.PlannedRun) bool { return !j.onDifferentClusters(baseline, r) }
		if baseline.Setup == gate.Baseline && len(candidates) > 0 && !slices.ContainsFunc(candidates, sameCluster) {
			return usererr.Usagef("the thresholds of %s cannot be judged, because %s and %s would each keep one cluster, and %s",
				baseline.Workload, gate.Baseline, gate.Candidate, oneRepeatPerCluster)
		}
	}
	return nil
}

// checkDecidable rejects a sequential experiment with a pair that no number of runs would decide.
// As for a gate, it only warns of too few repeats.
func (j *Job) checkDecidable() error {
	deciding, err := schedule.Deciding(j.Plan)
	if deciding == nil {
		return err
	}
	for _, p := range experiment.Pairs(j.Plan) {
		if j.onDifferentClusters(p.A, p.B) {
			return usererr.Usagef("%s against %s cannot be decided, because each would keep one cluster, and %s", p.NameOfB, p.NameOfA, oneRepeatPerCluster)
		}
	}
	if looks := deciding.Looks; !stats.Reachable(looks.At[0], looks.Level) {
		j.runner.warn(fmt.Sprintf("nothing will be decided: %s are too few for this many pairs and operations; allow more repeats",
			format.Count(looks.At[0], "repeat")))
	}
	return nil
}

// checkAlike rejects the runs of one workload if a run of the baseline has no counterpart with
// the same guarantees and transport.
func (j *Job) checkAlike(criteria difference.Criteria, runs []experiment.PlannedRun) error {
	g := j.Plan.Gate
	for _, baseline := range runs {
		if baseline.Setup != g.Baseline {
			continue
		}
		var refusal error
		for _, candidate := range runs {
			if candidate.Setup != g.Candidate || candidate.Store != baseline.Store {
				continue
			}
			a, b := j.declared[baseline.Deployment()], j.declared[candidate.Deployment()]
			differing := gate.Unaccepted(criteria, baseline.Load, [2]driver.Setup{a.setup, b.setup}, [2]driver.Guarantees{a.guarantees, b.guarantees})
			if len(differing) == 0 {
				refusal = nil
				break
			}
			refusal = usererr.WithValue(usererr.AcceptDifference, strings.Join(differing, ","), usererr.Usagef(
				"the thresholds of %s cannot be judged, because the setups differ in %s, or that is not known (%s: %s; %s: %s)",
				baseline.Workload, strings.Join(differing, " and "), g.Baseline, a.guarantees, g.Candidate, b.guarantees))
		}
		if refusal != nil {
			return refusal
		}
	}
	return nil
}
