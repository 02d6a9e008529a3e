package results

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/design"
)

// Judges judges the experiments of some selected runs, each at most once.
type Judges struct {
	from     *archive.Archive
	selected *concluded.Comparison
	require  []string // replace the required targets of a search
	Known    map[int64]*Result
}

// NewJudges returns judges that know no experiment yet. The targets in `require` replace those of a search.
func NewJudges(from *archive.Archive, selected *concluded.Comparison, require []string) Judges {
	return Judges{from, selected, require, map[int64]*Result{}}
}

func (j Judges) resultOf(ctx context.Context, id int64) (*Result, error) {
	if r := j.Known[id]; r != nil {
		return r, nil
	}
	r, err := OfExperiment(ctx, j.from, id)
	if err == nil && r.Plan.Kind().Search {
		err = r.rejudge(ctx, j.from, j.require, j.selected)
	}
	j.Known[id] = r
	return r, err
}

// VerdictOf returns the verdict of an experiment, or nil if it is neither a gate nor a search.
func (j Judges) VerdictOf(ctx context.Context, id int64) (*verdict.Verdict, error) {
	e, err := j.from.Experiment(ctx, id)
	if err != nil || !design.MayHaveCriteria(e.Plan) {
		return nil, err
	}
	r, err := j.resultOf(ctx, id)
	if err != nil || !r.Plan.Kind().Judged {
		return nil, err
	}
	return r.Verdict, nil
}

// JudgeGates sets the verdict of each workload whose runs all belong to one gate or search, so that
// its charts do not contradict that verdict. It also judges the required targets. [Of] does this too.
func JudgeGates(ctx context.Context, from *archive.Archive, c *concluded.Comparison) error {
	err := targetcheck.JudgeRequired(ctx, c.Comparison, from)
	if err != nil || len(c.Workloads) == 0 {
		return err
	}
	return NewJudges(from, c, c.Workloads[0].GivenTargets()).judgeWorkloads(ctx)
}

func (j Judges) judgeSearches(ctx context.Context, searches []int64) error {
	return j.selected.JudgeSearches(searches, func(id int64) (*verdict.Verdict, error) { return j.VerdictOf(ctx, id) })
}

func (j Judges) judgeWorkloads(ctx context.Context) error {
	searches, err := j.from.CapacitySearches(ctx)
	if err == nil {
		err = j.judgeSearches(ctx, searches)
	}
	if err != nil {
		return err
	}
	for _, whole := range j.selected.Workloads {
		for _, w := range []*concluded.Workload{whole, whole.Basis()} {
			id := w.Runs[0].Experiment
			if slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Experiment != id }) {
				continue
			}
			w.Verdict, err = j.VerdictOf(ctx, id)
			if err != nil {
				return err
			}
		}
	}
	return nil
}
