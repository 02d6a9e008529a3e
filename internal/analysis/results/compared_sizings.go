package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// compareSizings gives a table to each workload whose sides are separate sizings. It takes the place of their steps,
// unless the query names a step, or asks about their runs.
func (r *Result) compareSizings(ctx context.Context, q Query, judged Judges) error {
	if !q.HasSides() || q.Explain || len(q.Require) > 0 {
		return nil
	}
	for _, d := range r.Differences {
		var sizings []*history.Measurement
		for _, id := range sizingsOfSides(d) {
			sizing, err := r.readSide(ctx, q, judged, id)
			if err != nil {
				return err
			}
			sizings = append(sizings, sizing)
		}
		if sizings == nil || slices.Contains(sizings, nil) {
			continue
		}
		if q.Baseline == nil {
			err := newResultReader(judged.from, nil).addImpliedOptions(ctx, sizings)
			if err != nil {
				return err
			}
		}
		table := history.SideBySide(sizings)
		noteUnlike(table)
		compared := concluded.ComparedSizings{Workload: d.Workload.Ref(), ResultTable: table}
		i := slices.IndexFunc(d.Workload.Rows, func(row *comparison.Row) bool { return !ramp.RoleOf(row.Phase).Added() })
		compared.Step = d.Workload.Rows[max(i, 0)].Phase
		r.ComparedSizings = append(r.ComparedSizings, compared)
	}
	return nil
}

// sizingsOfSides returns the experiments of the sides, the baseline's first. It returns nil unless each is a sizing that
// belongs to one side. Stores are no such sides, because a table of candidates compares them.
func sizingsOfSides(d *difference.Differences) (all []int64) {
	ofStores := len(d.By) > 0 && !slices.ContainsFunc(d.By, func(key string) bool { return key != "store" })
	if ofStores || namesSteps(d.Workload.NamedKeys()) || namesSteps(d.By) {
		return nil
	}
	disqualifies := func(r *comparison.ComparedRun) bool {
		return !r.OfSizing() || r.Origin != nil || slices.Contains(all, r.Experiment)
	}
	for _, side := range d.Sides {
		if slices.ContainsFunc(side.RunList, disqualifies) {
			return nil
		}
		all = append(all, slices.Sorted(slices.Values(comparison.ExperimentsOf(side.RunList)))...)
	}
	return all
}

// readSide returns the selected candidates of a sizing, which may be in the baseline's archive. It returns nil for
// an experiment without the plan of a sizing, such as a run with its parameters.
func (r *Result) readSide(ctx context.Context, q Query, judged Judges, id int64) (*history.Measurement, error) {
	var selected []int64
	for _, run := range r.SelectedRuns {
		if run.Experiment == id {
			selected = append(selected, run.ID%runchoice.BaselineOffset)
		}
	}
	ofBaseline := id >= runchoice.BaselineOffset
	if ofBaseline {
		judged = NewJudges(q.Baseline, r.Comparison, nil)
	}
	sizing, err := judged.resultOf(ctx, id%runchoice.BaselineOffset)
	if err != nil {
		return nil, err
	}
	environments, err := judged.from.Environments(ctx)
	if err != nil {
		return nil, err
	}
	if sizing.Verdict == nil || sizing.Verdict.Sizing == nil || len(sizing.Workloads) == 0 {
		return nil, nil
	}
	result := resultOfSizing(sizing, selected, environments)
	if len(result.Candidates) == 0 {
		return nil, nil
	}
	result.OfBaseline = ofBaseline
	return result, nil
}
