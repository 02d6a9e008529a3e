// Package plotting builds the chart of a kind from selected runs. The command `plot` and the web UI share it, so
// that both draw the same.
package plotting

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrOtherNumbers means that the selection in a chart's file is valid only in the archive that it was drawn from.
var ErrOtherNumbers = errors.New("it uses numbers that differ between archives")

// Runs holds the selected runs, and finds among them those that a chart shows.
type Runs struct {
	From       *archive.Archive
	Expression *selection.Expression
	IDs        []int64 // nil for all runs
	Needs      difference.Needs
	File       string                // the chart that recorded the runs, if any
	LeftOut    []string              // the stores that this chart names as left out
	Violations string                // of the chart that recorded the runs
	InDeck     chart.InDeck          // of the chart that recorded the runs
	AsInDeck   bool                  // the review's experiment comes first, even if only one workload is selected
	Warn       func(absent []string) // receives the notes on selected runs that have no result
	Reviews    Reviews               // may be nil

	all     *concluded.Comparison
	chooser *results.Result                      // wraps `all`, and is kept so that each experiment's state is read once
	warned  bool                                 // Warn has received the named sides that are missing
	judged  map[string]*concluded.Comparison     // by the key of a candidate
	choices map[axisQuestion]answerchoice.Choice // cached, because most kinds ask the same question
}

// axisQuestion has the parts of a [answerchoice.Question] that depend on the chart.
type axisQuestion struct {
	sizing bool
	along  string
}

// Notes holds the remarks on a chart.
type Notes struct {
	Workload  *concluded.Workload // nil for a history or a table
	Choice    string              // says which of the selected runs the chart shows, unless it shows all
	Omissions []string            // begins with the choice
	Warnings  []string
}

// Read reads all selected runs once.
func (r *Runs) Read(ctx context.Context) error {
	if r.all != nil {
		return nil
	}
	c, err := results.ForChart(ctx, r.From, r.IDs, r.Expression, r.Needs)
	return r.accept(c, err)
}

// accept checks the result of reading all selected runs, and keeps the first.
func (r *Runs) accept(c *concluded.Comparison, err error) error {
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
	return &EmptyError{c.WhyEmpty()}
}

// Draw builds a chart, and passes it to `write`.
func (r *Runs) Draw(ctx context.Context, chosen plot.Chosen, write func(chart.Figure) error) (Notes, error) {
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
	if r.all != nil && figure.Stores == nil {
		figure.Stores = r.all.Stores()
	}
	figure.Provenance.InDeck = r.InDeck
	return notesOf(figure, nil, choice), write(figure)
}

// notesOf returns the notes on a figure. `choice` says which of the selected runs it shows, or is empty.
func notesOf(figure chart.Figure, w *concluded.Workload, choice string) Notes {
	omissions := append([]string{choice, figure.Provenance.Basis}, figure.Missing...)
	omissions = slices.DeleteFunc(omissions, func(text string) bool { return text == "" || slices.Contains(figure.Warnings, text) })
	inFooter := moreslices.Filter(figure.Caveats, func(text string) bool { return figure.Wordings[text] != "" })
	return Notes{Workload: w, Choice: choice, Omissions: omissions, Warnings: slices.Concat(figure.Warnings, inFooter)}
}

// drawFirst draws the first candidate to which a kind applies. If there is none, it returns the first one's reason.
func (r *Runs) drawFirst(ctx context.Context, chosen plot.Chosen, write func(chart.Figure) error) (Notes, error) {
	candidates, err := r.candidatesFor(ctx, chosen)
	if err != nil {
		return Notes{}, err
	}
	var reason error
	for _, candidate := range candidates {
		if candidate.Sizing && errors.Is(reason, plot.ErrManySwept) {
			break // the user must choose an axis, and does not want the steps of a search
		}
		c, err := r.judge(ctx, candidate)
		if errors.Is(err, difference.ErrTarget) {
			reason = cmp.Or(reason, err)
			continue
		}
		if err != nil {
			return Notes{}, err
		}
		for _, w := range c.Workloads {
			if candidate.Basis != nil && candidate.Workload.SHA256 != w.SHA256 {
				continue
			}
			figure, err := r.figure(ctx, chosen, w)
			choice := r.describeChoice(candidate, w, figure)
			if errors.Is(err, plot.ErrSeveralRuns) && !candidate.Reviewed {
				figure, choice, err = r.newestRunFigure(ctx, chosen, w)
			}
			skipped := IsInapplicable(err)
			if err == nil {
				err = write(figure)
				skipped = errors.As(err, new(*EmptyError))
			}
			if !skipped {
				return notesOf(figure, w, choice), err
			}
			if !r.isWhole(candidate) {
				err = fmt.Errorf("in %s, %w", r.nameExperiments(w, w.Basis().Runs), err)
			}
			reason = cmp.Or(reason, err)
		}
	}
	return Notes{}, cmp.Or[error](reason, &EmptyError{"no selected experiment has a complete run"})
}

// figure builds the chart of one workload.
func (r *Runs) figure(ctx context.Context, chosen plot.Chosen, w *concluded.Workload) (chart.Figure, error) {
	if r.File == "" { // a file records the kind that was drawn
		chosen = chosen.For(w)
	}
	figure, err := FigureOf(ctx, r.From, chosen.Kind, w, chosen.Options)
	if err != nil {
		return figure, err
	}
	figure.Stores = r.all.Stores()
	figure.Provenance.LeftOut = r.LeftOut
	figure.Provenance.InDeck = r.InDeck
	if !isOfSizing(chosen.Kind) || len(w.Sizings()) == 0 { // the footer of a sizing names them
		plot.LeftOutNote(&figure, r.all.Comparison)
	}
	figure.Provenance.Violations = r.Violations
	plot.WarnOfLaterViolations(&figure, r.all.SelectedRuns)
	err = r.addDistrust(ctx, &figure, w)
	return figure, err
}

func newestRun(w *concluded.Workload) *comparison.ComparedRun {
	return slices.MaxFunc(w.Runs, compareStarts)
}

func compareStarts(a, b *comparison.ComparedRun) int {
	return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
}

// nameExperiments names the experiments of some runs and their workload, with its version if another is selected too.
func (r *Runs) nameExperiments(w *concluded.Workload, runs []*comparison.ComparedRun) string {
	name := w.Name
	if slices.ContainsFunc(r.all.Workloads, func(other *concluded.Workload) bool { return other.Name == w.Name && other.SHA256 != w.SHA256 }) {
		name = w.Ref()
	}
	experiments := comparison.ExperimentsOf(runs)
	return fmt.Sprintf("%s (%s)", finding.NameExperiments(experiments), name)
}

func (r *Runs) describeChoice(c answerchoice.Candidate, w *concluded.Workload, figure chart.Figure) string {
	if r.isWhole(c) {
		return ""
	}
	drawn := moreslices.Filter(w.Runs, func(run *comparison.ComparedRun) bool { return slices.Contains(figure.Provenance.Runs, run.UID) })
	text := "drew " + r.nameExperiments(w, drawn)
	if c.Reviewed {
		text += ", as the report does"
	}
	lacking := c.Lacks(drawn)
	if lacking != "" {
		text += ", without " + lacking
	}
	return text + ": add experiment:N or workload:NAME for another"
}

// candidatesFor returns the runs that a kind may show, in order of preference. A redrawn chart has only its own runs.
func (r *Runs) candidatesFor(ctx context.Context, chosen plot.Chosen) ([]answerchoice.Candidate, error) {
	err := r.Read(ctx)
	if err != nil || r.File != "" {
		return []answerchoice.Candidate{{}}, err
	}
	q := answerchoice.Question{
		Sizing:     isOfSizing(chosen.Kind),
		Query:      results.Query{Selection: r.Expression, IDs: r.IDs, Needs: r.Needs},
		WithReview: len(r.all.Workloads) > 1 || r.AsInDeck && len(r.all.SelectedOf()) > 1,
	}
	ownKeys := map[string]string{"replication": "nodes", "threads": "threads"}
	q.Along = cmp.Or(ownKeys[chosen.Name], chosen.Options.By, chosen.Options.Over)
	asked := axisQuestion{q.Sizing, q.Along}
	choice, known := r.choices[asked]
	if !known {
		r.chooser = cmp.Or(r.chooser, &results.Result{Comparison: r.all})
		choice, err = answerchoice.Choose(ctx, r.chooser, r.From, q)
	}
	if r.choices == nil {
		r.choices = map[axisQuestion]answerchoice.Choice{}
	}
	if err == nil {
		r.choices[asked] = choice
	}
	if r.Warn != nil && !r.warned {
		r.Warn(choice.Missing)
		r.warned = true
	}
	return choice.Candidates, err
}

// isWhole reports whether a candidate has all selected runs.
func (r *Runs) isWhole(c answerchoice.Candidate) bool {
	if c.Workload == nil {
		return true
	}
	return !c.Reviewed && len(r.all.Workloads) == 1 && len(c.LeftOut) == 0
}

// idsOf returns the selected runs of a candidate, complete or not.
func (r *Runs) idsOf(ctx context.Context, c answerchoice.Candidate) (ids []int64, _ error) {
	if c.Reviewed {
		return c.Runs, nil
	}
	keys := []string{"workload", "workload-version", "experiment", "store"}
	wanted := map[[2]string]bool{} // workloads that differ only in their faults may be merged
	for _, g := range selection.GroupBy(c.Workload.Runs, keys[:2]...) {
		wanted[[2]string(g.Values)] = true
	}
	leftOut := map[[2]string]bool{}
	for _, g := range selection.GroupBy(c.LeftOut, keys[2:]...) {
		leftOut[[2]string(g.Values)] = true
	}
	err := r.From.Values(ctx, keys, func(id int64, values []string) {
		_, selected := slices.BinarySearch(r.IDs, id)
		if (selected || r.IDs == nil) && wanted[[2]string(values[:2])] && !leftOut[[2]string(values[2:])] {
			ids = append(ids, id)
		}
	})
	slices.Sort(ids)
	return ids, err
}

// judge returns the comparison of a candidate's runs, with the verdicts of their gates.
func (r *Runs) judge(ctx context.Context, candidate answerchoice.Candidate) (c *concluded.Comparison, err error) {
	var key string // empty for a candidate with all selected runs
	if !r.isWhole(candidate) {
		key = fmt.Sprint(candidate.Experiment, candidate.Workload.Ref(), candidate.Sizing, len(candidate.LeftOut))
	}
	c = r.judged[key]
	if c != nil {
		return c, nil
	}
	c = r.all
	if key != "" {
		ids, err := r.idsOf(ctx, candidate)
		if err != nil {
			return nil, err
		}
		c, err = results.ForChart(ctx, r.From, ids, r.Expression, r.Needs)
		if err != nil {
			return nil, err
		}
	}
	err = results.JudgeGates(ctx, r.From, c)
	if err != nil {
		return nil, err
	}
	if r.judged == nil {
		r.judged = map[string]*concluded.Comparison{}
	}
	r.judged[key] = c
	return c, nil
}

// newestRunFigure builds the chart of a kind that shows a single run.
func (r *Runs) newestRunFigure(ctx context.Context, chosen plot.Chosen, of *concluded.Workload) (figure chart.Figure, choice string, err error) {
	run := newestRun(of)
	c, err := concluded.OfRead(reader.Runs(ctx, r.From, []int64{run.ID}, r.Expression, r.Needs))
	if err != nil {
		return figure, "", err
	}
	w, err := OnlyWorkload(c)
	if err != nil {
		return figure, "", err
	}
	figure, err = r.figure(ctx, chosen, w)
	return figure, fmt.Sprintf("drew run %d, the newest of experiment %d (%s): add run:N for another", run.ID, run.Experiment, w.Name), err
}
