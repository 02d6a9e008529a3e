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
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/runchoice"
	"github.com/benchctl/benchctl/internal/commands/workloadchoice"
	"github.com/benchctl/benchctl/internal/views/leftout"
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
	LeftOut    []string              // the stores that this chart names as left out
	Earlier    bool                  // a release up to 0.10 drew that chart
	AsInDeck   bool                  // the review's experiment comes first, even if only one workload is selected
	Warn       func(absent []string) // receives the notes on selected runs that have no result

	all         *comparison.Comparison
	reviewed    *results.Result
	experiments []results.Candidate
	judged      map[string]*comparison.Comparison // by the key of a candidate
}

// candidate is a set of runs that a chart may show: an experiment of the review, or a workload.
type candidate struct {
	key      string // unique among the candidates
	workload string
	sha256   string  // of the workload's definition; empty for any
	runs     []int64 // nil for all selected runs
	reviewed bool
	sizing   bool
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
	c, err := results.ForChart(ctx, r.From, r.IDs, r.Expression, r.Needs)
	return r.accept(c, err)
}

// accept checks the result of reading all selected runs, and keeps the first.
func (r *Runs) accept(c *comparison.Comparison, err error) error {
	if err != nil {
		return err
	}
	if r.all == nil && r.Warn != nil {
		r.Warn(slices.Concat(workloadchoice.NewQuestion(c, r.Expression).Missing(), c.Absent))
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
	candidates, err := r.candidatesFor(ctx, chosen)
	if err != nil {
		return Notes{}, err
	}
	var reason error
	for _, candidate := range candidates {
		if candidate.sizing && errors.Is(reason, kinds.ErrManySwept) {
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
		for _, l := range c.Workloads {
			if candidate.sha256 != "" && candidate.sha256 != l.SHA256 {
				continue
			}
			figure, err := r.figure(ctx, chosen, l)
			choice := r.describeChoice(candidate, l, figure)
			if errors.Is(err, kinds.ErrSeveralRuns) && !candidate.reviewed {
				figure, choice, err = r.newestRunFigure(ctx, chosen, l)
			}
			skipped := IsInapplicable(err)
			if err == nil {
				err = write(figure)
				skipped = errors.As(err, new(*EmptyError))
			}
			if !skipped {
				return notesOf(figure, l, choice), err
			}
			if candidate.runs != nil {
				err = fmt.Errorf("in %s, %w", r.nameExperiments(l, l.Basis().Runs), err)
			}
			reason = cmp.Or(reason, err)
		}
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
	figure.Provenance.LeftOut = r.LeftOut
	if !isOfSizing(chosen.Kind) { // its footer names them
		leftout.Note(&figure, r.all)
	}
	err = r.addDistrust(ctx, &figure, l)
	return figure, err
}

func newestRun(l *comparison.Workload) *comparison.Run { return slices.MaxFunc(l.Runs, compareStarts) }

func compareStarts(a, b *comparison.Run) int {
	return cmp.Or(a.StartedAt.Compare(b.StartedAt), cmp.Compare(a.ID, b.ID))
}

// nameExperiments names the experiments of some runs and their workload, with its version if another is selected too.
func (r *Runs) nameExperiments(l *comparison.Workload, runs []*comparison.Run) string {
	name := l.Name
	if slices.ContainsFunc(r.all.Workloads, func(other *comparison.Workload) bool { return other.Name == l.Name && other.SHA256 != l.SHA256 }) {
		name = l.Ref()
	}
	experiments := (&comparison.Comparison{Workloads: []*comparison.Workload{{Runs: runs}}}).Experiments()
	return fmt.Sprintf("%s (%s)", finding.NameExperiments(experiments), name)
}

func (r *Runs) describeChoice(c candidate, l *comparison.Workload, figure chart.Figure) string {
	if c.runs == nil {
		return ""
	}
	drawn := slices.DeleteFunc(slices.Clone(l.Runs), func(run *comparison.Run) bool { return !slices.Contains(figure.Provenance.Runs, run.UID) })
	text := "drew " + r.nameExperiments(l, drawn)
	if c.reviewed {
		text += ", as the report does"
	}
	lacking := r.question().Lacking(drawn)
	if lacking != "" {
		text += ", without " + lacking
	}
	return text + ": add experiment:N or workload:NAME for another"
}

func (r *Runs) question() *workloadchoice.Question {
	return workloadchoice.NewQuestion(r.all, r.Expression)
}

// candidatesFor returns the runs that a kind may show, in order of preference: the experiments of the review that
// have every named value, and then each workload as if nothing else were selected.
func (r *Runs) candidatesFor(ctx context.Context, chosen kinds.Chosen) ([]candidate, error) {
	err := r.Read(ctx)
	if err != nil {
		return nil, err
	}
	oneWorkload := len(r.all.Workloads) == 1
	if r.File != "" || oneWorkload && (!r.AsInDeck || len(r.all.SelectedOf()) == 1) {
		return []candidate{{}}, nil
	}
	if r.experiments == nil {
		r.experiments, err = results.Candidates(ctx, r.From, r.all, r.Expression)
		if err != nil {
			return nil, err
		}
	}
	q := r.question()
	q.Sizing = isOfSizing(chosen.Kind)
	q.Axis = cmp.Or(chosen.Options.By, chosen.Options.Over)
	if q.Axis != "" && !runchoice.IsSetting(q.Axis) {
		q.Axis = selection.ParamPrefix + q.Axis
	}
	switch chosen.Name {
	case "replication":
		q.Axis = "nodes"
	case "threads":
		q.Axis = "threads"
	case "history":
		q.Axis = comparison.Occasion
	}
	var candidates []candidate
	for _, e := range r.experiments {
		if !e.Reviewed || e.Sizing != q.Sizing {
			continue
		}
		runs := r.runsOf(e.Experiment)
		if len(runs) > 0 && q.Lacking(runs) == "" {
			candidates = append(candidates, candidate{
				key:      fmt.Sprint(e.Experiment),
				workload: runs[0].Workload,
				runs:     e.Runs,
				reviewed: true,
				sizing:   e.Sizing,
			})
		}
	}
	if oneWorkload {
		return append(candidates, candidate{}), nil
	}
	workloads, err := q.Order(ctx, r.From)
	if err != nil {
		return nil, err
	}
	runs := map[string][]int64{} // complete or not
	keys := []string{"workload", "workload-version"}
	err = r.From.Values(ctx, keys, func(id int64, values []string) {
		_, selected := slices.BinarySearch(r.IDs, id)
		if selected || r.IDs == nil {
			name := strings.Join(values, "@")
			runs[name] = append(runs[name], id)
		}
	})
	for _, l := range workloads {
		c := candidate{key: l.Ref(), workload: l.Name, sha256: l.SHA256, sizing: workloadchoice.IsSizing(l)}
		for _, g := range selection.GroupBy(l.Runs, keys...) { // workloads that differ only in their faults may be merged
			c.runs = append(c.runs, runs[strings.Join(g.Values, "@")]...)
		}
		slices.Sort(c.runs)
		candidates = append(candidates, c)
	}
	return candidates, err
}

func (r *Runs) runsOf(experiment int64) (runs []*comparison.Run) {
	for _, l := range r.all.Workloads {
		runs = append(runs, l.Runs...)
	}
	return slices.DeleteFunc(runs, func(run *comparison.Run) bool { return run.Experiment != experiment })
}

// judge returns the comparison of a candidate's runs, with the verdicts of their gates.
func (r *Runs) judge(ctx context.Context, candidate candidate) (c *comparison.Comparison, err error) {
	c = r.judged[candidate.key]
	if c != nil {
		return c, nil
	}
	c = r.all
	if candidate.runs != nil {
		c, err = results.ForChart(ctx, r.From, candidate.runs, r.Expression, r.Needs)
		if err != nil {
			return nil, err
		}
	}
	err = results.JudgeGates(ctx, r.From, c)
	if err != nil {
		return nil, err
	}
	if r.judged == nil {
		r.judged = map[string]*comparison.Comparison{}
	}
	r.judged[candidate.key] = c
	return c, nil
}

// newestRunFigure builds the chart of a kind that shows a single run.
func (r *Runs) newestRunFigure(ctx context.Context, chosen kinds.Chosen, of *comparison.Workload) (figure chart.Figure, choice string, err error) {
	run := newestRun(of)
	c, err := comparison.Again(ctx, r.From, []int64{run.ID}, r.Expression, r.Needs)
	if err != nil {
		return figure, "", err
	}
	l, err := OnlyWorkload(c)
	if err != nil {
		return figure, "", err
	}
	figure, err = r.figure(ctx, chosen, l)
	return figure, fmt.Sprintf("drew run %d, the newest of experiment %d (%s): add run:N for another", run.ID, run.Experiment, l.Name), err
}
