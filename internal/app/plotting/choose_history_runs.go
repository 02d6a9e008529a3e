package plotting

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// history builds the history of the selected runs or, if they have none together, that of the first candidate's workload.
func (r *Runs) history(ctx context.Context, chosen plot.Chosen) (figure chart.Figure, choice string, err error) {
	if r.File == "" { // a file keeps the options that it recorded
		chosen.Options.By = cmp.Or(chosen.Options.By, "setup")
	}
	c, err := results.ForHistory(ctx, r.From, r.IDs, r.Expression, r.Needs)
	err = r.accept(c, err)
	if err != nil {
		return figure, "", err
	}
	figure, reason := historyFigure(ctx, r.From, c, chosen)
	several := slices.ContainsFunc(r.all.Workloads, func(l *conclusion.Workload) bool { return l.Name != r.all.Workloads[0].Name })
	if !several || r.File != "" {
		return figure, "", reason
	}
	if errors.Is(reason, plot.ErrHistory) && chosen.Options.Change == 0 {
		figure, reason = r.historyOfCandidate(ctx, chosen)
	}
	return figure, fmt.Sprintf("drew the experiments of %s: add workload:NAME for others", figure.Provenance.Workload), reason
}

// historyOfCandidate builds the history of the first workload that has one, in the order of the candidates.
func (r *Runs) historyOfCandidate(ctx context.Context, chosen plot.Chosen) (chart.Figure, error) {
	candidates, err := r.candidatesFor(ctx, chosen)
	if err != nil {
		return chart.Figure{}, err
	}
	var names []string
	runs := map[string][]int64{}
	for _, candidate := range candidates {
		name := candidate.Workload.Name
		ids, err := r.idsOf(ctx, candidate)
		if err != nil {
			return chart.Figure{}, err
		}
		if runs[name] == nil {
			names = append(names, name)
		}
		runs[name] = append(runs[name], ids...)
	}
	var reason error
	for _, name := range names {
		slices.Sort(runs[name])
		c, err := results.ForHistory(ctx, r.From, slices.Compact(runs[name]), r.Expression, r.Needs)
		if err != nil {
			return chart.Figure{}, err
		}
		figure, err := historyFigure(ctx, r.From, c, chosen)
		if !IsInapplicable(err) {
			return figure, err
		}
		reason = cmp.Or(reason, err)
	}
	return chart.Figure{}, reason
}
