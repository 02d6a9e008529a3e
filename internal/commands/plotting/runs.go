// Package plotting builds the chart of a kind from selected runs. The command `plot` and the web UI share it, so
// that both draw the same.
package plotting

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
)

// ErrOtherNumbers means that the selection in a chart's file is valid only in the archive that it was drawn from.
var ErrOtherNumbers = errors.New("it uses numbers that differ between archives")

// Runs holds the selected runs, and finds among them those that a chart shows.
type Runs struct {
	From       *archive.Archive
	Expression *selection.Expression
	IDs        []int64 // nil for all runs
	Needs      comparison.Needs
	File       string                // the chart that recorded the runs, if any
	Earlier    bool                  // a release up to 0.10 drew that chart
	AsInDeck   bool                  // the review's experiment comes first, even if only one workload is selected
	Warn       func(absent []string) // receives the notes on selected runs that have no result

	all        *comparison.Comparison
	reviewed   *results.Result
	candidates []results.Candidate
	judged     map[int64]*comparison.Comparison // by experiment; 0 stands for all runs
}

// Notes holds the remarks on a chart.
type Notes struct {
	Workload  *comparison.Workload // nil for a history or a table
	Choice    string               // says which of the selected runs the chart shows, unless it shows all
	Omissions []string             // begins with the choice
	Warnings  []string
}

// Read reads all selected runs once.
func (r *Runs) Read(ctx context.Context) error {
	if r.all != nil {
		return nil
	}
	c, err := comparison.Again(ctx, r.From, r.IDs, r.Expression, r.Needs)
	return r.accept(c, err)
}

// accept checks the result of reading all selected runs, and keeps the first.
func (r *Runs) accept(c *comparison.Comparison, err error) error {
	if err != nil {
		return err
	}
	if r.all == nil && r.Warn != nil {
		r.Warn(c.Absent)
	}
	r.all = cmp.Or(r.all, c)
	switch {
	case len(c.Workloads) > 0:
		return nil
	case r.File != "" && r.Expression.OfOperations():
		return fmt.Errorf(
			"the selection %q of %s matches no operation of these runs in %s: %w",
			r.Expression, r.File, r.From.Path(), ErrOtherNumbers)
	}
	return &EmptyError{c.Nothing()}
}

// Draw builds a chart, and passes it to `write`.
func (r *Runs) Draw(ctx context.Context, chosen kinds.Chosen, write func(chart.Figure) error) (Notes, error) {
	var figure chart.Figure
	var choice string
	var err error
	switch {
	case isTable(chosen.Kind):
		figure, choice, err = r.table(ctx, chosen.Name)
	case chosen.Name == "history":
		figure, choice, err = r.history(ctx, chosen)
	default:
		return r.drawFirst(ctx, chosen, write)
	}
	if err != nil {
		return Notes{}, err
	}
	if r.all != nil {
		figure.Stores = r.all.Stores()
	}
	return notesOf(figure, nil, choice), write(figure)
}

// notesOf returns the notes on a figure. `choice` says which of the selected runs it shows, or is empty.
func notesOf(figure chart.Figure, l *comparison.Workload, choice string) Notes {
	omissions := append([]string{choice, figure.Provenance.Basis}, figure.Missing...)
	omissions = slices.DeleteFunc(omissions, func(text string) bool { return text == "" || slices.Contains(figure.Warnings, text) })
	inFooter := slices.DeleteFunc(slices.Clone(figure.Caveats), func(text string) bool { return figure.Wordings[text] == "" })
	return Notes{Workload: l, Choice: choice, Omissions: omissions, Warnings: slices.Concat(figure.Warnings, inFooter)}
}

// drawFirst draws the first candidate to which a kind applies. If there is none, it returns the first one's reason.
func (r *Runs) drawFirst(ctx context.Context, chosen kinds.Chosen, write func(chart.Figure) error) (Notes, error) {
	candidates, err := r.candidatesFor(ctx, chosen.Kind)
	if err != nil {
		return Notes{}, err
	}
	comparesGroups := chosen.Name == "verdict" || chosen.Options.Versus != ""
	if comparesGroups && len(r.all.Workloads) > 1 { // each group may have an experiment of its own
		candidates = append(candidates, results.Candidate{})
	}
	var reason error
	var first *comparison.Workload
	for _, candidate := range candidates {
		if candidate.Sizing && errors.Is(reason, kinds.ErrManySwept) {
			break // the user must choose an axis, and does not want the steps of a search
		}
		c, err := r.judge(ctx, candidate)
		if errors.Is(err, comparison.ErrTarget) {
			reason = cmp.Or(reason, err)
			continue
		}
		if err != nil {
			return Notes{}, err
		}
		for _, l := range newestWorkloadsFirst(c) {
			first = cmp.Or(first, l)
			figure, err := r.figure(ctx, chosen, l)
			skipped := IsInapplicable(err)
			if err == nil {
				err = write(figure)
				skipped = errors.As(err, new(*EmptyError))
			}
			if !skipped {
				return notesOf(figure, l, r.describeChoice(candidate, l)), err
			}
			if candidate.Experiment != 0 {
				err = fmt.Errorf("in experiment %d (%s), %w", candidate.Experiment, l.Name, err)
			}
			reason = cmp.Or(reason, err)
		}
	}
	if errors.Is(reason, kinds.ErrSeveralRuns) {
		return r.drawNewestRun(ctx, chosen, first, write)
	}
	return Notes{}, cmp.Or[error](reason, &EmptyError{"no selected experiment has a complete run"})
}

// figure builds the chart of one workload.
func (r *Runs) figure(ctx context.Context, chosen kinds.Chosen, l *comparison.Workload) (chart.Figure, error) {
	if r.Earlier && !chosen.Options.Brief && !chosen.Options.Floor && chosen.Options.Metric == "" {
		chosen.Options.Metric = earlierMetrics(chosen.Name, l)
	}
	figure, err := FigureOf(ctx, r.From, chosen.Kind, l, chosen.Options)
	if err != nil {
		return figure, err
	}
	figure.Stores = r.all.Stores()
	err = r.addDistrust(ctx, &figure, l)
	return figure, err
}

func newestRun(l *comparison.Workload) *comparison.Run { return slices.MaxFunc(l.Runs, compareStarts) }

func compareStarts(a, b *comparison.Run) int {
	return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
}

// newestWorkloadsFirst sorts the workloads of several experiments. Those of one experiment keep their order.
func newestWorkloadsFirst(c *comparison.Comparison) []*comparison.Workload {
	if len(c.Workloads) == 1 || len(c.SelectedOf()) == 1 {
		return c.Workloads
	}
	return slices.SortedFunc(slices.Values(c.Workloads), func(a, b *comparison.Workload) int {
		return compareStarts(newestRun(b), newestRun(a))
	})
}

func (r *Runs) describeChoice(c results.Candidate, l *comparison.Workload) string {
	if c.Experiment == 0 && len(r.all.Workloads) > 1 && r.File == "" {
		return fmt.Sprintf("drew the experiments of %s: add workload:NAME for others", l.Name)
	}
	if c.Experiment == 0 {
		return ""
	}
	why := "the newest valid one to which the chart applies"
	switch {
	case c.Reviewed:
		why = "as the report does"
	case c.Invalid:
		why = "because the chart applies to no valid one"
	}
	return fmt.Sprintf("drew experiment %d (%s), %s: add experiment:N or workload:NAME for another", c.Experiment, l.Name, why)
}

// candidatesFor returns the experiments that a kind may show, in order of preference. If there is nothing to
// choose, it returns one candidate that stands for all selected runs.
func (r *Runs) candidatesFor(ctx context.Context, kind kinds.Kind) ([]results.Candidate, error) {
	whole := []results.Candidate{{}}
	err := r.Read(ctx)
	if err != nil {
		return nil, err
	}
	oneWorkload := len(r.all.Workloads) == 1
	if r.File != "" || oneWorkload && (!r.AsInDeck || len(r.all.SelectedOf()) == 1) {
		return whole, nil
	}
	if r.candidates == nil {
		r.candidates, err = results.Candidates(ctx, r.From, r.all, r.Expression)
		if err != nil {
			return nil, err
		}
	}
	sweeps := r.threadSweeps()
	var own, singlePoints, others []results.Candidate
	for _, c := range r.candidates {
		switch {
		case c.Sizing != isOfSizing(kind):
			others = append(others, c)
		case kind.Name == "threads" && !c.Reviewed && !sweeps[c.Experiment]: // the other sweeps reject a single value
			singlePoints = append(singlePoints, c)
		default:
			own = append(own, c)
		}
	}
	switch {
	case oneWorkload && len(own) > 0 && own[0].Reviewed:
		return slices.Concat(own[:1], whole), nil
	case oneWorkload:
		return whole, nil
	}
	return slices.Concat(own, singlePoints, others), nil
}

// threadSweeps returns the selected experiments that measured a workload with several thread counts.
func (r *Runs) threadSweeps() map[int64]bool {
	sweeps := map[int64]bool{}
	for _, l := range r.all.Workloads {
		for _, g := range selection.GroupBy(l.Runs, "experiment") {
			if selection.Differs(g.Rows, "threads") {
				sweeps[g.Rows[0].Experiment] = true
			}
		}
	}
	return sweeps
}

// judge returns the comparison of a candidate's runs, with the verdicts of their gates.
func (r *Runs) judge(ctx context.Context, candidate results.Candidate) (c *comparison.Comparison, err error) {
	c = r.judged[candidate.Experiment]
	if c != nil {
		return c, nil
	}
	c = r.all
	if candidate.Experiment != 0 {
		c, err = comparison.Again(ctx, r.From, candidate.Runs, r.Expression, r.Needs)
		if err != nil {
			return nil, err
		}
	}
	err = results.JudgeGates(ctx, r.From, c)
	if err != nil {
		return nil, err
	}
	if r.judged == nil {
		r.judged = map[int64]*comparison.Comparison{}
	}
	r.judged[candidate.Experiment] = c
	return c, nil
}

// drawNewestRun draws a kind that shows a single run.
func (r *Runs) drawNewestRun(
	ctx context.Context, chosen kinds.Chosen, of *comparison.Workload,
	write func(chart.Figure) error,
) (Notes, error) {
	run := newestRun(of)
	c, err := comparison.Again(ctx, r.From, []int64{run.ID}, r.Expression, r.Needs)
	if err != nil {
		return Notes{}, err
	}
	l, err := OnlyWorkload(c)
	if err != nil {
		return Notes{}, err
	}
	figure, err := r.figure(ctx, chosen, l)
	if err != nil {
		return Notes{}, err
	}
	choice := fmt.Sprintf("drew run %d, the newest of experiment %d (%s): add run:N for another", run.ID, run.Experiment, l.Name)
	return notesOf(figure, l, choice), write(figure)
}

// history builds the history of the selected runs or, if they have none together, that of the first candidate's workload.
func (r *Runs) history(ctx context.Context, chosen kinds.Chosen) (figure chart.Figure, choice string, err error) {
	c, err := r.readHistory(ctx, chosen.Options)
	err = r.accept(c, err)
	if err != nil {
		return figure, "", err
	}
	figure, reason := historyFigure(ctx, r.From, c, chosen)
	several := slices.ContainsFunc(r.all.Workloads, func(l *comparison.Workload) bool { return l.Name != r.all.Workloads[0].Name })
	if !several || r.File != "" {
		return figure, "", reason
	}
	if errors.Is(reason, kinds.ErrHistory) && chosen.Options.Change == 0 {
		figure, reason = r.historyOfCandidate(ctx, chosen)
	}
	return figure, fmt.Sprintf("drew the experiments of %s: add workload:NAME for others", figure.Provenance.Workload), reason
}

func (r *Runs) readHistory(ctx context.Context, o kinds.Options) (*comparison.Comparison, error) {
	if r.File != "" && o.By == "" { // a chart of a table of experiments records its form
		return comparison.Again(ctx, r.From, r.IDs, r.Expression, r.Needs)
	}
	return results.ForHistory(ctx, r.From, r.IDs, r.Expression, r.Needs)
}

// historyOfCandidate builds the history of the first workload that has one, in the order of the candidates.
func (r *Runs) historyOfCandidate(ctx context.Context, chosen kinds.Chosen) (chart.Figure, error) {
	candidates, err := r.candidatesFor(ctx, chosen.Kind)
	if err != nil {
		return chart.Figure{}, err
	}
	workloads := map[int64]string{}
	err = r.From.Values(ctx, []string{"workload"}, func(id int64, values []string) { workloads[id], _, _ = strings.Cut(values[0], "@") })
	if err != nil {
		return chart.Figure{}, err
	}
	var names []string
	runs := map[string][]int64{}
	for _, candidate := range candidates {
		for _, id := range candidate.Runs {
			name := workloads[id]
			if runs[name] == nil {
				names = append(names, name)
			}
			runs[name] = append(runs[name], id)
		}
	}
	var reason error
	for _, name := range names {
		slices.Sort(runs[name])
		c, err := results.ForHistory(ctx, r.From, runs[name], r.Expression, r.Needs)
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
