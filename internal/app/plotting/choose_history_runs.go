package plotting

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// history builds the chart of the first topic to which the options apply. If the first topic was measured repeatedly,
// it does not fall back to a topic that was not. If no topic can be drawn, it returns the first topic's error.
func (r *Runs) history(ctx context.Context, chosen plot.Chosen) (figure chart.Figure, choice string, err error) {
	if r.File == "" { // a file keeps the options that it recorded
		chosen.Options.By = cmp.Or(chosen.Options.By, "setup")
	}
	c, h, err := r.readHistory(ctx, chosen)
	if err != nil {
		return figure, "", err
	}
	topics := h.Topics()
	var reason error
	for _, topic := range topics {
		if topics[0].Repeated() && !topic.Repeated() {
			break
		}
		if topic.Sizings != nil {
			figure, err = r.sizingHistory(ctx, topic.Sizings, chosen)
		} else {
			figure, err = plot.HistoryOf(topic.Workload, c, h, chosen.Options)
		}
		if err == nil {
			return figure, format.If(len(topics) > 1 && r.File == "", describeTopic(topic, figure)), nil
		}
		if !errors.Is(err, plot.ErrHistory) && topic.Sizings != nil {
			return figure, "", err
		}
		reason = cmp.Or(reason, usererr.MarkUsage(err))
	}
	return chart.Figure{}, "", cmp.Or[error](reason, &EmptyError{c.WhyEmpty()})
}

func describeTopic(topic historygate.Topic, figure chart.Figure) string {
	if topic.Sizings == nil {
		return "drew the experiments of " + figure.Provenance.Workload + ": add workload:NAME for others"
	}
	return "drew the sizings of " + topic.Sizings.Title() + ": add experiment:N,M or workload:NAME for others"
}

// readHistory returns the runs that a history has besides its sizings, and that history.
func (r *Runs) readHistory(ctx context.Context, chosen plot.Chosen) (*concluded.Comparison, *historygate.History, error) {
	criteria, err := difference.WithMargin(chosen.Options.Margin)
	if err != nil {
		return nil, nil, usererr.MarkUsage(err)
	}
	c, err := results.ForHistory(ctx, r.From, r.IDs, r.Expression, r.Needs)
	if err != nil || len(c.Workloads) > 0 || len(c.OverTime.Sizings()) == 0 {
		err = r.accept(c, err)
	}
	if err != nil {
		return nil, nil, err
	}
	err = targetcheck.JudgeRequired(ctx, c.Comparison, r.From)
	if err != nil {
		return nil, nil, err
	}
	for _, w := range c.Workloads {
		err = chosen.Read(ctx, r.From, w)
		if err != nil {
			return nil, nil, err
		}
	}
	return c, c.History(criteria.Margin), nil
}

// sizingHistory reads the runs of a table of sizings, whose conditions the chart states, and builds the chart.
func (r *Runs) sizingHistory(ctx context.Context, t *history.ResultTable, chosen plot.Chosen) (chart.Figure, error) {
	var ids []int64
	for _, row := range t.Rows {
		for _, id := range row.Runs {
			if r.IDs == nil || slices.Contains(r.IDs, id) {
				ids = append(ids, id)
			}
		}
	}
	slices.Sort(ids)
	c, err := concluded.OfRead(reader.Runs(ctx, r.From, ids, r.Expression, r.Needs))
	if err != nil {
		return chart.Figure{}, err
	}
	w, err := OnlyWorkload(c)
	if err != nil {
		return chart.Figure{}, err
	}
	w = w.Selected()
	err = chosen.Read(ctx, r.From, w)
	if err != nil {
		return chart.Figure{}, err
	}
	figure, err := plot.SizingHistory(w, t, chosen.Options)
	figure.Stores = c.Stores()
	return figure, err
}
