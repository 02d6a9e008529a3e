package comparison

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/gate"
	"github.com/benchctl/benchctl/internal/values/target"
)

// This file gathers the results of the required targets. Package finding writes their sentences.

// JudgeRequired judges the targets that lead the conclusions and charts, unless
// [Comparison.JudgeTargets] has. These are the targets of [Needs.Targets], or else those that the
// experiments required. Each experiment is judged on its own, and the newest counts for a series.
func (c *Comparison) JudgeRequired(ctx context.Context, from TargetSource) error {
	required := c.required
	if required == nil || required.results != nil {
		return nil
	}
	if required.given != nil {
		return c.JudgeTargets(ctx, from, targetTexts(required.given))
	}
	experiments := map[int64]bool{}
	for _, l := range c.Workloads {
		for _, part := range []*Workload{l, l.Basis()} {
			for _, r := range part.runsForTargets() {
				experiments[r.Experiment] = true
			}
		}
	}
	required.results = []TargetResult{}
	for _, id := range slices.Sorted(maps.Keys(experiments)) {
		own := &Comparison{definitions: c.definitions}
		own.selected = slices.DeleteFunc(slices.Clone(c.selected), func(r *Run) bool { return r.Experiment != id })
		// The selection may omit the workload that a target applies to.
		if err := own.JudgeTargets(ctx, from, targetTexts(required.planned[id])); err != nil && !errors.Is(err, ErrTarget) {
			return err
		}
		required.results = append(required.results, own.Targets...)
	}
	for _, l := range c.Workloads {
		for _, r := range l.Basis().requiredResults() {
			listed := func(other TargetResult) bool {
				return other.Target == r.Target && slices.Contains(other.JudgedRuns(), r.JudgedRuns()[0])
			}
			if !slices.ContainsFunc(c.Targets, listed) {
				c.Targets = append(c.Targets, r)
			}
		}
	}
	return nil
}

// runsForTargets returns the newest run of each series, complete or not, if targets are required.
func (l *Workload) runsForTargets() (newest []*Run) {
	if l.lead.targets == nil {
		return nil
	}
	for _, series := range selection.GroupBy(l.selected, l.Keys...) {
		newest = append(newest, slices.MaxFunc(series.Rows, func(a, b *Run) int {
			return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
		}))
	}
	return newest
}

// requiredResults returns the results of the required targets for the workload's series.
func (l *Workload) requiredResults() []TargetResult {
	if l.lead.targets == nil {
		return nil
	}
	runs := l.selected
	if l.lead.given == nil {
		runs = l.runsForTargets()
	}
	counted := make(map[int64]bool, len(runs))
	for _, r := range runs {
		counted[r.ID] = true
	}
	return slices.DeleteFunc(slices.Clone(l.lead.results), func(r TargetResult) bool {
		return r.required == "" || !slices.ContainsFunc(r.JudgedRuns(), func(run *Run) bool { return counted[run.ID] })
	})
}

// TargetFindings returns the sentences on who meets the required targets, once they have been judged.
func (l *Workload) TargetFindings() []string {
	sentences := targetsFinding(l.requiredResults()).Sentences()
	if sentences != nil && l.lead.given == nil && selection.Varies(l.Runs, "experiment") {
		return append(sentences, finding.NewestJudged)
	}
	return sentences
}

// UncomparedForTargets returns the runs that TargetFindings rests on although they are not compared,
// such as failed runs.
func (l *Workload) UncomparedForTargets() (runs []*Run) {
	for _, result := range l.requiredResults() {
		for _, r := range result.JudgedRuns() {
			if r.workload == nil && !slices.Contains(runs, r) {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// noteRuns records what a finding needs to know about the result of a target.
func (r *TargetResult) noteRuns(runs []*targetRun, t target.Target, required []target.Target) {
	var judged []*Run
	for _, run := range runs {
		judged = append(judged, run.Run)
	}
	r.judged = &judged
	if slices.ContainsFunc(required, func(other target.Target) bool { return sameTarget(t, other) }) {
		r.required = describeTarget(t)
	}
}

// runs returns the runs that the result rests on.
// JudgedRuns returns the runs on which the target was judged.
func (r TargetResult) JudgedRuns() []*Run {
	if r.judged == nil {
		return nil
	}
	return *r.judged
}

func describeTarget(t target.Target) string {
	return finding.StateTarget(t.ScopeText(), t.Metric, t.Limit, t.OrEqual)
}

// describeRequired sets the findings about the required targets.
func (v *FinalVerdict) describeRequired(results []TargetResult) {
	var workloads []string
	byWorkload := map[string][]TargetResult{}
	for _, r := range results {
		if r.required == "" {
			continue
		}
		if byWorkload[r.Workload] == nil {
			workloads = append(workloads, r.Workload)
		}
		byWorkload[r.Workload] = append(byWorkload[r.Workload], r)
		if !slices.Contains(v.Required, r.Target) {
			v.Required = append(v.Required, r.Target)
		}
	}
	// A target may not apply to every workload, and those that it does not apply to come last.
	unjudged := func(ref string) int {
		if slices.ContainsFunc(byWorkload[ref], func(r TargetResult) bool { return r.Result != TargetNotJudged }) {
			return 0
		}
		return 1
	}
	slices.SortStableFunc(workloads, func(a, b string) int { return unjudged(a) - unjudged(b) })
	for _, ref := range workloads {
		sentences := targetsFinding(byWorkload[ref]).Sentences()
		if len(workloads) > 1 && len(sentences) > 0 {
			sentences[0] = ref + ": " + sentences[0]
		}
		v.addFinding(sentences)
	}
}

// targetsFinding converts the results of required targets for one workload.
func targetsFinding(results []TargetResult) (found finding.Targets) {
	var runs []*Run // one for each series
	for _, r := range results {
		if !slices.Contains(found.Names, r.required) {
			found.Names = append(found.Names, r.required)
		}
		if !slices.Contains(runs, r.JudgedRuns()[0]) {
			runs = append(runs, r.JudgedRuns()[0])
		}
	}
	if len(runs) == 0 {
		return found
	}
	settings := distinguishingSettings(runs)
	for _, run := range runs {
		c := finding.Candidate{Store: run.Store, Size: sizeOf(run.Nodes, run.Threads), Voters: run.hasNonVoters(), Statuses: map[string]gate.Status{}}
		if len(settings) > 0 {
			values := make([]string, len(settings))
			for i, key := range settings {
				values[i] = run.Value(key)
			}
			c.Settings = cmp.Or(selection.Name(settings, values), "the default settings")
		}
		for _, r := range results {
			if r.JudgedRuns()[0] == run {
				c.Statuses[r.required] = targetStatus(r.Result)
			}
		}
		found.Candidates = append(found.Candidates, c)
	}
	noteSharedConditions(&found, runs)
	return found
}

// noteSharedConditions adds the conditions of some runs that the finding must carry.
func noteSharedConditions(found *finding.Targets, runs []*Run) {
	varying := slices.DeleteFunc(slices.Clone(latencyKeys), func(key string) bool { return !selection.Varies(runs, key) })
	found.Shared = sharedEmulation(runs[0], varying)
	found.InMemory = slices.ContainsFunc(runs, (*Run).dataInMemory)
}

// distinguishingSettings returns the keys that tell the runs apart, in addition to store, nodes and
// threads. It prefers the name of a setup to the settings that the name stands for.
func distinguishingSettings(runs []*Run) []string {
	const name = selection.LabelPrefix + selection.SetupLabel
	count := func(keys []string) int {
		return len(selection.GroupBy(runs, slices.Concat(finding.MatrixKeys[:], keys)...))
	}
	keys := withoutKeys(selection.Series(runs), finding.MatrixKeys[:]...)
	all := count(keys)
	candidates := withoutKeys(keys, name)
	slices.Reverse(candidates)
	for _, key := range append(candidates, name) {
		if fewer := withoutKeys(keys, key); count(fewer) == all {
			keys = fewer
		}
	}
	return keys
}
