package reviewtable

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/choosing/question"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file chooses the experiments of a review. Nothing else on the page chooses runs.

// maxReviewed limits the experiments of a table, because each is read by itself.
const maxReviewed = 20

// reviewedExperiment is an experiment that a review may show.
type reviewedExperiment struct {
	record.Invocation
	sizing    bool
	named     int // the number of its stores, if the selection names stores
	questions map[topic]bool
	versions  map[string]string // by store, of its complete runs
	runs      []record.Run      // all attempts
	selected  []record.Run
	violated  []record.Run              // selected or not, so that no selection hides a violation
	own       *results.Result           // of the selected runs
	compared  []*comparison.ComparedRun // those of the selected runs that have a result
	joined    []int64                   // see joinSizings
}

func (e *reviewedExperiment) experiments() []int64 {
	if e.joined == nil {
		return []int64{e.Experiment}
	}
	return e.joined
}

// topic identifies a row of the table. A workload with a fault has another one than without.
type topic struct {
	workload string
	faults   bool
}

// leads reports whether an experiment has a table even by itself.
func (e *reviewedExperiment) leads() bool { return e.precedence() != otherExperiment }

// The precedences of experiments. The lowest comes first.
const (
	suiteExecution = iota // of the comparison suite or of a suite that sizes
	otherSizing
	otherExperiment
)

func (e *reviewedExperiment) precedence() int {
	suite, _, _ := strings.Cut(e.Suite, "@")
	switch {
	case suite == nextcommand.ComparisonSuite, e.sizing && suite != "":
		return suiteExecution
	case e.sizing:
		return otherSizing
	}
	return otherExperiment
}

// reviewChoice holds the selected experiments.
type reviewChoice struct {
	from   *archive.Archive
	ids    []int64               // of the selected runs, or nil for all
	all    []*reviewedExperiment // the newest first
	judges results.Judges
	listed bool

	evenOfOneStore bool // one experiment gets a review even if it has only one store
}

func newReviewChoice(ctx context.Context, r *results.Result, from *archive.Archive, q results.Query) (*reviewChoice, error) {
	invocations, err := from.Invocations(ctx)
	if err != nil {
		return nil, err
	}
	c := &reviewChoice{from: from, ids: q.IDs, judges: results.NewJudges(from, r.Comparison, q.Require), listed: condition.ReviewListsExperiments(q.Selection)}
	if q.JudgedExperiments != nil {
		c.judges.Known = q.JudgedExperiments
	}
	if c.ids == nil {
		c.ids, _, err = reader.Find(ctx, from, q.Selection)
	}
	selected := r.SelectedOf()
	byID := map[int64]*reviewedExperiment{}
	for _, i := range slices.Backward(invocations) {
		if selected[i.Experiment] > 0 {
			e := &reviewedExperiment{Invocation: i, questions: map[topic]bool{}, versions: map[string]string{}}
			e.sizing = strings.HasPrefix(i.Suite, nextcommand.SizingSuite+"@")
			byID[i.Experiment] = e
			c.all = append(c.all, e)
		}
	}
	namesStores := slices.Contains(q.Selection.Keys(), "store")
	for _, w := range r.Workloads {
		for _, run := range w.Selected().Runs {
			e := byID[run.Experiment]
			if e == nil {
				continue
			}
			e.sizing = e.sizing || run.Params[ramp.Param] != "" && run.Origin == nil
			e.questions[topic{w.Name, len(run.Faults) > 0}] = true
			e.versions[run.Store] = run.StoreVersion
			e.compared = append(e.compared, run)
			if namesStores {
				e.named = len(e.versions)
			}
		}
	}
	return c, err
}

// ranked puts the suites first. Among equals, the one with more of the stores that the selection names wins, and then the newest.
func (c *reviewChoice) ranked() []*reviewedExperiment {
	return slices.SortedStableFunc(slices.Values(c.all), func(a, b *reviewedExperiment) int {
		return cmp.Or(cmp.Compare(a.precedence(), b.precedence()), cmp.Compare(b.named, a.named))
	})
}

// suites returns the newest execution of each suite that has a result, the sizing first. Without one of the sizing
// suite, the newest other sizing counts. Each comes with the experiments that share its rows.
func (c *reviewChoice) suites(ctx context.Context) (chosen []*reviewedExperiment, _ error) {
	for _, sizing := range []bool{true, false} {
		wanted := moreslices.Filter(c.ranked(), func(e *reviewedExperiment) bool { return e.sizing == sizing && e.leads() })
		first, err := c.withResults(ctx, wanted, 1)
		switch {
		case err != nil || first == nil:
		case sizing:
			first, err = c.sizingsWith(ctx, first[0])
		default:
			first, err = c.withResults(ctx, c.comparisonsWith(first[0]), maxReviewed)
		}
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, first...)
	}
	return chosen, nil
}

// comparisonsWith returns a comparison and those of the same question that are shown with it, the oldest first. Unless they
// are listed, each must add a store on the same machine.
func (c *reviewChoice) comparisonsWith(first *reviewedExperiment) []*reviewedExperiment {
	shown := []*reviewedExperiment{first}
	runs := slices.Clone(first.compared)
	for _, e := range c.all {
		if e == first || e.sizing || len(first.compared) == 0 {
			continue
		}
		addsStore := slices.ContainsFunc(e.compared, func(r *comparison.ComparedRun) bool {
			sameMachine := r.Machine == first.compared[0].Machine && r.Setup.External == first.compared[0].Setup.External
			return sameMachine && !slices.ContainsFunc(runs, func(known *comparison.ComparedRun) bool { return known.Store == r.Store })
		})
		if !addsStore && !c.listed {
			continue
		}
		if question.Includes(first.compared, e.compared) || question.Includes(e.compared, first.compared) {
			shown = append(shown, e)
			runs = append(runs, e.compared...)
		}
	}
	slices.SortFunc(shown, func(a, b *reviewedExperiment) int { return cmp.Compare(a.Experiment, b.Experiment) })
	return shown
}

// sizingsWith returns the sizings that are shown with one. See [verdict.SharingRows].
func (c *reviewChoice) sizingsWith(ctx context.Context, first *reviewedExperiment) ([]*reviewedExperiment, error) {
	alone := []*reviewedExperiment{first}
	var alike []*reviewedExperiment
	for _, e := range c.all {
		if e.sizing && e.compared != nil && question.Of(e.compared, nil) == question.Of(first.compared, nil) { // only the targets may differ
			alike = append(alike, e)
		}
	}
	if len(alike) < 2 {
		return alone, nil
	}
	verdicts := map[int64]*verdict.Verdict{}
	for _, e := range alike {
		v, err := c.judges.VerdictOf(ctx, e.Experiment)
		if err != nil {
			return nil, err
		}
		if v != nil && v.Sizing != nil {
			verdicts[e.Experiment] = v.WithCandidatesOf(e.compared)
		}
	}
	if verdicts[first.Experiment] == nil {
		return alone, nil
	}
	shown := verdict.SharingRows(verdicts[first.Experiment], slices.Collect(maps.Values(verdicts)), c.listed)
	alike = slices.DeleteFunc(alike, func(e *reviewedExperiment) bool { return !slices.Contains(shown, verdicts[e.Experiment]) })
	return c.withResults(ctx, alike, maxReviewed)
}

// joinSizings replaces the sizings that ask the same question with one that has all their runs, in the place of the first.
func joinSizings(ctx context.Context, from *archive.Archive, q results.Query, all []*reviewedExperiment) (joined []*reviewedExperiment, _ error) {
	questionOf := func(e *reviewedExperiment) string {
		if !e.sizing || len(e.own.Workloads) != 1 || !e.own.Workloads[0].AboutSizing() {
			return strconv.FormatInt(e.Experiment, 10)
		}
		return e.own.Workloads[0].Sizings()[0].Sizing.Question
	}
	for _, same := range selection.Partition(all, questionOf) {
		slices.SortFunc(same, func(a, b *reviewedExperiment) int { return cmp.Compare(b.Experiment, a.Experiment) })
		e := *same[0]
		joined = append(joined, &e)
		if len(same) == 1 {
			continue
		}
		e.joined = e.experiments()
		for _, older := range same[1:] {
			e.joined = slices.Insert(e.joined, 0, older.Experiment)
			e.runs = slices.Concat(e.runs, older.runs)
			e.selected = slices.Concat(e.selected, older.selected)
			e.violated = slices.Concat(e.violated, older.violated)
		}
		err := e.readAlone(ctx, from, q)
		if err != nil {
			return nil, err
		}
	}
	return joined, nil
}

// withResults returns the first experiments that have a result.
func (c *reviewChoice) withResults(ctx context.Context, all []*reviewedExperiment, limit int) (chosen []*reviewedExperiment, _ error) {
	for i := 0; i < len(all) && len(chosen) < limit; i++ {
		hasResult, err := c.readRuns(ctx, all[i])
		if err != nil {
			return nil, err
		}
		if hasResult {
			chosen = append(chosen, all[i])
		}
	}
	return chosen, nil
}

// choose returns the experiments in the order of their rows: those that are listed, or else the suites and the answers
// to further questions. It returns none if they would make no table.
func (c *reviewChoice) choose(ctx context.Context, q results.Query) ([]*reviewedExperiment, error) {
	chosen, err := c.suites(ctx)
	if err != nil || q.HasSides() || q.HasCriteria() && !c.listed {
		return chosen, err
	}
	all := slices.Concat(chosen, c.furtherAnswers(chosen))
	if c.listed {
		all = c.inTypedOrder(q.Selection)
	}
	questions := 0
	stores := map[string]string{}
	for _, e := range all {
		questions += len(e.questions)
		maps.Copy(stores, e.versions)
	}
	if chosen == nil && (questions < 2 || len(all)+len(stores) < 3 && !c.evenOfOneStore) {
		return nil, nil
	}
	for _, e := range slices.Clone(all) {
		if e.leads() || c.listed {
			continue
		}
		for _, added := range c.comparisonsWith(e) {
			if !slices.Contains(all, added) {
				all = append(all, added)
			}
		}
	}
	return c.withResults(ctx, all, maxReviewed)
}

// inTypedOrder returns all experiments in the order of the deck's slides.
func (c *reviewChoice) inTypedOrder(e *selection.Expression) (all []*reviewedExperiment) {
	byID := map[int64]*reviewedExperiment{}
	for _, one := range c.all {
		byID[one.Experiment] = one
	}
	for _, id := range condition.InTypedOrder(slices.Sorted(maps.Keys(byID)), e) {
		all = append(all, byID[id])
	}
	return all
}

// furtherAnswers returns the newest comparison of stores for each question that the suites leave open, the oldest
// first. It must have two of the table's stores, and no other version of any.
func (c *reviewChoice) furtherAnswers(suites []*reviewedExperiment) (further []*reviewedExperiment) {
	answered := map[topic]bool{}
	versions := map[string]string{}
	for _, e := range suites {
		maps.Copy(versions, e.versions)
		if !e.sizing {
			maps.Copy(answered, e.questions)
		}
	}
	for _, e := range c.ranked() {
		isNew := slices.ContainsFunc(slices.Collect(maps.Keys(e.questions)), func(t topic) bool { return !answered[t] })
		common := 0
		for store, version := range e.versions {
			known, has := versions[store]
			isNew = isNew && (!has || known == version)
			if has || len(versions) == 0 {
				common++
			}
		}
		if isNew && common >= 2 && !e.leads() {
			further = append(further, e)
			maps.Copy(answered, e.questions)
			maps.Copy(versions, e.versions)
		}
	}
	slices.SortFunc(further, func(a, b *reviewedExperiment) int { return slices.Index(c.all, b) - slices.Index(c.all, a) })
	return further
}
