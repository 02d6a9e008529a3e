package results

import (
	"context"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload"
)

// ParsePlan parses the plan document of an experiment. It uses the archived workloads, even if
// their files have changed.
func ParsePlan(ctx context.Context, from *archive.Archive, id int64, archived []byte) (*experiment.Plan, error) {
	runs, err := from.RunsOf(ctx, id)
	if err != nil {
		return nil, err
	}
	return ParsePlanOf(ctx, from, id, archived, runs)
}

// ParsePlanOf is like [ParsePlan], for a caller that has already read the experiment's runs.
func ParsePlanOf(ctx context.Context, from *archive.Archive, id int64, archived []byte, runs []record.Run) (*experiment.Plan, error) {
	definitions, err := from.WorkloadsAsRun(ctx, id)
	if err != nil {
		return nil, err
	}
	plan, err := experiment.ParsePlan(archived, func(ref string) (*workload.Definition, error) {
		return plannedWorkload(ref, definitions, runs)
	})
	if err != nil {
		return nil, fmt.Errorf("experiment %d: %w", id, err)
	}
	return plan, nil
}

// plannedWorkload finds the workload that a plan names. After a merge, several workloads
// can have the same name and version. In that case it picks the workload that the
// experiment's runs used.
func plannedWorkload(ref string, definitions []record.Workload, runs []record.Run) (*workload.Definition, error) {
	var named []record.Workload
	for _, w := range definitions {
		if ref != fmt.Sprintf("%s@%d", w.Name, w.Version) {
			continue
		}
		if slices.ContainsFunc(runs, func(r record.Run) bool { return r.WorkloadSHA256 == w.SHA256 }) {
			return archivedWorkload(w, ref)
		}
		named = append(named, w)
	}
	switch len(named) {
	case 0:
		return nil, fmt.Errorf("workload %s is not in the archive", ref)
	case 1:
		return archivedWorkload(named[0], ref)
	}
	return nil, fmt.Errorf("merging left %d different workloads named %s in this archive, and it is not known which of them the experiment uses: "+
		"resume the experiment in its original archive", len(named), ref)
}

func archivedWorkload(w record.Workload, ref string) (*workload.Definition, error) {
	definition, err := workload.ParseArchived(ref, w.Source, w.SHA256)
	if err != nil {
		return nil, fmt.Errorf("parse the archived workload: %w", err)
	}
	if definition.SHA256() != w.SHA256 {
		return nil, fmt.Errorf("workload %s has a different hash in this benchctl (sha256 %.12s…) than in the version that archived it (%.12s…): "+
			"resume with that version", ref, definition.SHA256(), w.SHA256)
	}
	return definition, nil
}

// newestJudged returns the newest experiment that has a gate or targets, and whose runs are
// all selected. The id is 0 if there is none.
func newestJudged(ctx context.Context, from *archive.Archive, c *concluded.Comparison, experiments []record.Experiment) (int64, *experiment.Plan, error) {
	selected := c.SelectedOf()
	for _, e := range slices.Backward(experiments) {
		// The targets of a workload are not in the plan, so they count only in a selection of
		// one experiment.
		if !design.MayHaveCriteria(e.Plan) && (len(selected) > 1 || len(c.Targets) == 0 || design.CountRuns(e.Plan) == 0) {
			continue
		}
		runs, err := from.RunsOf(ctx, e.ID)
		if err != nil {
			return 0, nil, err
		}
		if len(design.DeleteRepeatedVoids(runs)) == selected[e.ID] {
			plan, err := ParsePlan(ctx, from, e.ID, e.Plan)
			return e.ID, plan, err
		}
	}
	return 0, nil, nil
}
