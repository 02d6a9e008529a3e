package targetcheck

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// LatencyKeys are the keys of the emulated latencies.
var LatencyKeys = []string{selection.Disk, selection.Fsync, selection.Distance}

// AxesOf says which latencies the keys of [summary.emulatedKeys] stand for.
func AxesOf(keys []string, r *comparison.ComparedRun) finding.Axes {
	return finding.Axes{
		Disk:     slices.Contains(keys, selection.Disk) || slices.Contains(keys, selection.Fsync),
		Network:  slices.Contains(keys, selection.Distance),
		InMemory: r.DataInMemory(),
	}
}

// SizeOf omits a count of zero, which stands for an unknown count.
func SizeOf(nodes, threads int) finding.Position {
	return finding.Position{finding.Nodes: format.If(nodes > 0, strconv.Itoa(nodes)), finding.Threads: format.If(threads > 0, strconv.Itoa(threads))}
}

// SharedEmulation names the emulated latencies of a run that are not among the keys that vary.
func SharedEmulation(r *comparison.ComparedRun, varying []string) string {
	keys := slices.DeleteFunc(difference.WithoutKeys(LatencyKeys, varying...), func(key string) bool { return r.Value(key) == "" || r.Value(key) == "0s" })
	if len(keys) == 0 {
		return ""
	}
	return AxesOf(keys, r).Name(r.Latencies())
}

// This file gathers the results of the required targets. Package finding writes their sentences.

// JudgeRequired judges the targets that lead the conclusions and charts, unless
// [Judge] has. These are the targets of [difference.Needs.Targets], or else those that the
// experiments required. Each experiment is judged on its own, and the newest counts for a series.
func JudgeRequired(ctx context.Context, c *comparison.Comparison, from Source) error {
	required := c.Required
	if required == nil || required.Results != nil {
		return nil
	}
	if required.Given != nil {
		return Judge(ctx, c, from, comparison.TargetTexts(required.Given))
	}
	experiments := map[int64]bool{}
	for _, w := range c.Workloads {
		for _, part := range []*comparison.Workload{w, w.Basis()} {
			for _, r := range runsForTargets(part) {
				experiments[r.Experiment] = true
			}
		}
	}
	required.Results = []comparison.TargetResult{}
	for _, id := range slices.Sorted(maps.Keys(experiments)) {
		own := &comparison.Comparison{Definitions: c.Definitions}
		own.SelectedRuns = moreslices.Filter(c.SelectedRuns, func(r *comparison.ComparedRun) bool { return r.Experiment == id })
		// The selection may omit the workload that a target applies to.
		if err := Judge(ctx, own, from, comparison.TargetTexts(required.Planned[id])); err != nil && !errors.Is(err, difference.ErrTarget) {
			return err
		}
		required.Results = append(required.Results, own.Targets...)
	}
	for _, w := range c.Workloads {
		for _, r := range requiredResults(w.Basis()) {
			listed := func(other comparison.TargetResult) bool {
				return other.Target == r.Target && slices.Contains(other.JudgedRuns(), r.JudgedRuns()[0])
			}
			if !slices.ContainsFunc(c.Targets, listed) {
				c.Targets = append(c.Targets, r)
			}
		}
	}
	return nil
}

// Results judges a workload's own and required targets, and marks all of them as required. As in [JudgeRequired],
// the newest experiment counts for a series, unless the query gives the targets.
func Results(ctx context.Context, w *comparison.Workload, from Source) ([]comparison.TargetResult, error) {
	own := &comparison.Comparison{Definitions: map[string]*workload.Definition{w.SHA256: w.Definition}}
	for _, series := range selection.GroupBy(w.SelectedRuns, w.Keys...) {
		newest := slices.MaxFunc(series.Rows, compareStarts).Experiment
		isOlder := func(r *comparison.ComparedRun) bool { return r.Experiment != newest && w.GivenTargets() == nil }
		own.SelectedRuns = append(own.SelectedRuns, moreslices.Filter(series.Rows, func(r *comparison.ComparedRun) bool { return !isOlder(r) })...)
	}
	err := Judge(ctx, own, from, w.RequiredTargets())
	if err != nil && !errors.Is(err, difference.ErrTarget) { // a target may apply only to another workload
		return nil, err
	}
	for i, r := range own.Targets {
		own.Targets[i].Required = r.Words
	}
	return own.Targets, nil
}

func compareStarts(a, b *comparison.ComparedRun) int {
	return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
}

// runsForTargets returns the newest run of each series, complete or not, if targets are required.
func runsForTargets(w *comparison.Workload) (newest []*comparison.ComparedRun) {
	if w.Lead.Targets == nil {
		return nil
	}
	for _, series := range selection.GroupBy(w.SelectedRuns, w.Keys...) {
		newest = append(newest, slices.MaxFunc(series.Rows, compareStarts))
	}
	return newest
}

// requiredResults returns the results of the required targets for the workload's series.
func requiredResults(w *comparison.Workload) []comparison.TargetResult {
	if w.Lead.Targets == nil {
		return nil
	}
	runs := w.SelectedRuns
	if w.Lead.Given == nil {
		runs = runsForTargets(w)
	}
	counted := make(map[int64]bool, len(runs))
	for _, r := range runs {
		counted[r.ID] = true
	}
	return moreslices.Filter(w.Lead.Results, func(r comparison.TargetResult) bool {
		return r.Required != "" && slices.ContainsFunc(r.JudgedRuns(), func(run *comparison.ComparedRun) bool { return counted[run.ID] })
	})
}

// Findings returns the sentences on who meets the required targets, once they have been judged.
func Findings(w *comparison.Workload) []string {
	sentences := FindingOf(requiredResults(w)).Sentences()
	if sentences != nil && w.Lead.Given == nil && selection.Varies(w.Runs, "experiment") {
		return append(sentences, finding.NewestJudged)
	}
	return sentences
}

// Uncompared returns the runs that [Findings] rests on although they are not compared,
// such as failed runs.
func Uncompared(w *comparison.Workload) (runs []*comparison.ComparedRun) {
	for _, result := range requiredResults(w) {
		for _, r := range result.JudgedRuns() {
			if r.ComparedIn == nil && !slices.Contains(runs, r) {
				runs = append(runs, r)
			}
		}
	}
	return runs
}

// noteRuns records what a finding needs to know about the result of a target.
func noteRuns(r *comparison.TargetResult, runs []*CheckedRun, t target.Target, required []target.Target) {
	var judged []*comparison.ComparedRun
	for _, run := range runs {
		judged = append(judged, run.ComparedRun)
	}
	r.Judged = &judged
	r.Words = comparison.DescribeTarget(t)
	if slices.ContainsFunc(required, func(other target.Target) bool { return comparison.SameTarget(t, other) }) {
		r.Required = r.Words
	}
}

// FindingOf converts the results of required targets for one workload.
func FindingOf(results []comparison.TargetResult) (found finding.Targets) {
	var runs []*comparison.ComparedRun // one for each series
	for _, r := range results {
		if !slices.Contains(found.Names, r.Required) {
			found.Names = append(found.Names, r.Required)
		}
		if !slices.Contains(runs, r.JudgedRuns()[0]) {
			runs = append(runs, r.JudgedRuns()[0])
		}
	}
	if len(runs) == 0 {
		return found
	}
	settings := distinguishingSettings(runs)
	names := storename.Of(runs)
	for _, run := range runs {
		c := finding.Candidate{
			Store:    names.Name(run.Store),
			Size:     SizeOf(run.Nodes, run.Threads),
			Voters:   run.HasNonVoters(),
			Statuses: map[string]judge.Status{},
		}
		if len(settings) > 0 {
			c.Settings = cmp.Or(run.Label(names, settings), "the default settings")
		}
		for _, r := range results {
			if r.JudgedRuns()[0] == run {
				c.Statuses[r.Required] = StatusOf(r.Result)
			}
		}
		found.Candidates = append(found.Candidates, c)
	}
	NoteSharedConditions(&found, runs)
	return found
}

// NoteSharedConditions adds the conditions of some runs that the finding must carry.
func NoteSharedConditions(found *finding.Targets, runs []*comparison.ComparedRun) {
	varying := moreslices.Filter(LatencyKeys, func(key string) bool { return selection.Varies(runs, key) })
	found.Shared = SharedEmulation(runs[0], varying)
	found.InMemory = slices.ContainsFunc(runs, (*comparison.ComparedRun).DataInMemory)
}

// distinguishingSettings returns the keys that tell the runs apart, in addition to store, nodes and
// threads. It prefers the name of a setup to the settings that the name stands for.
func distinguishingSettings(runs []*comparison.ComparedRun) []string {
	const name = selection.LabelPrefix + selection.SetupLabel
	count := func(keys []string) int {
		return len(selection.GroupBy(runs, slices.Concat(finding.MatrixKeys[:], keys)...))
	}
	keys := difference.WithoutKeys(selection.Series(runs), finding.MatrixKeys[:]...)
	all := count(keys)
	candidates := difference.WithoutKeys(keys, name)
	slices.Reverse(candidates)
	for _, key := range append(candidates, name) {
		if fewer := difference.WithoutKeys(keys, key); count(fewer) == all {
			keys = fewer
		}
	}
	return keys
}
