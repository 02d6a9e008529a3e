package web

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/answering"
	"github.com/benchctl/benchctl/internal/view/deck"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// compared is the result behind the files of a report, with the request parameters that produced it.
type compared struct {
	*concluded.Comparison
	differences []*difference.Differences
	selected    *selection.Expression
	options     plot.Options
	answer      answering.Answer
}

// fileName returns the name of a download, which begins with the experiments that it shows.
func (c compared) fileName(name string) string {
	const maxNamed = 4
	var drawn []*comparison.ComparedRun
	for _, w := range c.Workloads {
		drawn = append(drawn, w.Basis().Runs...)
	}
	ids := slices.Sorted(slices.Values(comparison.ExperimentsOf(drawn)))
	if c.Review != nil {
		ids = slices.Compact(slices.Sorted(slices.Values(c.Review.Experiments)))
	}
	switch {
	case len(ids) == 0:
		return name
	case len(ids) == 1:
		return fmt.Sprintf("experiment-%d-%s", ids[0], name)
	case len(ids) > maxNamed:
		return fmt.Sprintf("experiments-%d-to-%d-%s", ids[0], ids[len(ids)-1], name)
	}
	var prefix strings.Builder
	prefix.WriteString("experiments-")
	for _, id := range ids {
		prefix.WriteString(strconv.FormatInt(id, 10) + "-")
	}
	return prefix.String() + name
}

// read compares the selected runs as `report -o` does, or by the requested keys.
func (s *Server) read(r *http.Request, e *selection.Expression, ids []int64) (compared, error) {
	o := options(r)
	criteria, err := checkOptions(r)
	if err != nil {
		return compared{}, err
	}
	q := answering.ReportQuery(e, criteria)
	q.IDs = ids
	q.Needs = plot.NeedsOf(plot.All...)
	q.Contrast = o.By == ""
	q.Versus = o.Versus
	q.By, err = keysOf(o.By)
	if err != nil {
		return compared{}, err
	}
	a, err := s.resultOf(r.Context(), q)
	if err != nil {
		return compared{}, err
	}
	return compared{a.Result.Comparison, a.Result.Differences, e, o, a}, nil
}

// resultOf computes the result of a query, and arranges it for its answer.
func (s *Server) resultOf(ctx context.Context, q results.Query) (a answering.Answer, err error) {
	a = answering.Answer{From: s.Archive, Query: q}
	a.Result, err = results.Of(ctx, s.Archive, q)
	if errors.Is(err, difference.ErrSides) {
		return a, &badRequest{err.Error()}
	}
	if err != nil {
		return a, explainNoRuns(err)
	}
	a.Choice, err = answerchoice.Lead(ctx, a.Result, s.Archive, q)
	if err == nil && len(a.Result.Workloads) == 0 {
		err = &notFound{"There is nothing to compare: " + a.Result.WhyEmpty() + "."}
	}
	return a, err
}

// keysOf splits a list of keys, and rejects those that runs cannot be compared by.
func keysOf(list string) ([]string, error) {
	keys, err := answering.Keys(list)
	if err != nil {
		return nil, inField("by", badRequestf("%s.", err))
	}
	return keys, nil
}

// review builds the report for a design review, as one file.
func (s *Server) review(ctx context.Context, c compared) (page.Page, error) {
	o := c.options
	d := &deck.Drawing{From: s.Archive, Program: s.Program, Selection: c.Selection, By: o.By, Versus: o.Versus, Margin: o.Margin, Metric: o.Metric}
	d.Inline = true
	again := Question{Command: "report", Selection: c.Selection, Options: plot.Options{Versus: o.Versus, Margin: o.Margin, Metric: o.Metric}, AsFiles: true}
	asked := deck.Asked{Versus: o.Versus, Archive: s.Archive.Path(), Command: s.Commands.Answer(again), Missing: c.answer.Choice.Missing}
	err := difference.Explain(ctx, c.differences, s.Archive, nil)
	if err != nil {
		return page.Page{}, err
	}
	return deck.Page(ctx, s.Archive, c.Comparison, c.differences, asked, d)
}
