// Package answering builds the answers of `report`, `compare` and `history`. The commands and the web UI share it, so
// that a page cannot disagree with the terminal.
package answering

import (
	"context"
	"fmt"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// Style holds what an answer must know about the place where it is read.
type Style struct {
	More        string // see [compose.Printer]
	Bars        bool
	ArchiveFlag string            // ends each suggested command
	Warn        func(text string) // receives the problems that do not prevent an answer
}

// Answer is the result of a query after [answerchoice.Lead].
type Answer struct {
	From   *archive.Archive
	Query  results.Query
	Result *results.Result
	Choice answerchoice.Choice
}

// Report returns the answer of `report`.
func (s Style) Report(ctx context.Context, a Answer) (document.Document, error) {
	if a.asksForOwnAnswers() {
		a.Result.Review = nil
	}
	t, err := s.Printer(ctx, a)
	if err != nil {
		return nil, err
	}
	return t.Document(a.Result.Comparison, nil, true), nil
}

// asksForOwnAnswers reports whether a selection's answers say more than its table. That is so if they are about
// one workload, one store or listed targets, unless a sizing stands beside a comparison.
func (a Answer) asksForOwnAnswers() bool {
	r := a.Result
	if r.Review == nil || a.Query.Selection.String() == "" {
		return false
	}
	sources := r.Review.Sources
	if len(sources) == 2 && sources[0].Sizing != sources[1].Sizing && len(r.Review.LeftOut) == 0 {
		return false
	}
	isWhole := r.Review.Listed || len(r.SelectedOf()) == 1
	return isWhole && (len(r.Workloads) == 1 || len(r.Review.Columns) == 1 || len(a.Query.Require) > 0)
}

// Comparison returns the answer of `compare`.
func (s Style) Comparison(ctx context.Context, a Answer) (document.Document, error) {
	t, err := s.Printer(ctx, a)
	if err != nil {
		return nil, err
	}
	return t.Document(a.Result.Comparison, a.Result.Differences, false), nil
}

// History completes the commands of a history's changes, and returns its printer.
func (s Style) History(h *results.History) compose.Printer {
	for _, c := range h.Changes {
		c.AddFlags(nextcommand.MetricFlag(c.ExtraMetric) + s.ArchiveFlag)
	}
	plot := "benchctl plot history" + format.If(h.Selection != "", " "+escape.Shell(h.Selection)) + s.ArchiveFlag
	return compose.Printer{More: s.More, Plot: plot}
}

// Printer returns the printer of an answer.
func (s Style) Printer(ctx context.Context, a Answer) (compose.Printer, error) {
	t := compose.Printer{More: s.More, Bars: s.Bars, Metrics: a.Query.Criteria.Needs().Metrics}
	scope, err := compose.ScopeOf(ctx, a.From, a.Query, a.Result, a.Choice)
	if err != nil || a.Query.Baseline != nil {
		return t, err
	}
	if s.More == "" {
		scope.Hidden = nil
	}
	err = compose.ReadShown(ctx, a.From, a.Result, scope)
	if err != nil { // an unreadable plan must not cost the runs their answer
		s.Warn("cannot name the options of the stores: " + err.Error())
	}
	t.Scope = scope
	t.Plot = s.plotAdvice(a.Query, a.Result)
	return t, nil
}

// IsBeforeAndAfter reports whether a result compares one experiment with another.
func IsBeforeAndAfter(q results.Query, r *results.Result) bool {
	return len(r.Experiments()) == 2 && len(r.Differences) == 1 && q.Other != nil && r.Differences[0].Sides[1].Blocks == 0
}

// BeforeAndAfterKind returns the kind of chart for a result that [IsBeforeAndAfter], or "" if there is none.
func BeforeAndAfterKind(r *results.Result) string {
	if len(r.ComparedSizings) == 0 {
		return "answers"
	}
	if len(r.OverTime.Sizings()) > 0 {
		return "history"
	}
	return ""
}

// plotAdvice returns the command that draws one experiment, or two that are compared, or else "".
func (s Style) plotAdvice(q results.Query, r *results.Result) string {
	if IsBeforeAndAfter(q, r) {
		ids := r.Experiments()
		kind := BeforeAndAfterKind(r)
		if kind == "" {
			return ""
		}
		return fmt.Sprintf("benchctl plot %s %d,%d%s", kind, ids[0], ids[1], s.ArchiveFlag)
	}
	if len(r.SelectedOf()) != 1 || len(r.Workloads) != 1 || len(r.Differences) > 0 {
		return ""
	}
	w := r.Workloads[0]
	kind, options := plot.Fitting(w)
	picture := kind.Name + nextcommand.OverFlag(options.Over)
	switch {
	case len(w.Runs) == 1 && len(w.Faults) > 0 && w.Runs[0].PrunedAt.IsZero():
		picture = "timeline"
	case options.Over == "threads" && w.Answers.Over != options.Over:
		picture = "threads"
	}
	return fmt.Sprintf("benchctl plot %s %d%s%s", picture, w.Runs[0].Experiment, nextcommand.RequireFlags(q.Require), s.ArchiveFlag)
}
