// Package answerchoice chooses the runs that answer a question, in a table or a chart, by the rules in
// docs/guides/queries.md. Package runchoice does so within each workload, and never sees another.
//
// Start at [Lead] for an answer, and at [Choose] for a chart.
package answerchoice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/results/reviewtable"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Question is what an answer or a chart is asked.
type Question struct {
	results.Query
	Along  string // a key that should vary, with or without its prefix; by default the query's only key
	Sizing bool   // only a sizing can answer
	// WithReview makes candidates of the experiments that a review would show.
	WithReview bool

	ofAnswer bool // an answer has room for all listed workloads, but a chart for only one
}

// Choice holds the candidates for a question.
type Choice struct {
	Candidates []Candidate // the best first
	Missing    []string    // sentences on what the question names, and no candidate has
	Listed     bool        // the question lists its experiments

	reviewLeads bool
}

// Candidate is a set of runs that an answer or a chart may show: an experiment of the review, or a part of a workload.
type Candidate struct {
	Experiment int64   // 0 for a part of a workload
	Runs       []int64 // the selected ones of that experiment, and of those that are shown with it
	Sizing     bool    // it is a sizing or, as a part of a workload, a capacity search
	Reviewed   bool    // the review of the selection shows this experiment
	Invalid    bool    // a run violated a guarantee, or has a warning that invalidates it

	Workload *concluded.Workload       // with all selected runs
	Basis    *concluded.Workload       // the runs to show; its summary has their sides
	LeftOut  []*comparison.ComparedRun // the runs of the workload that must not even stand in for those
	Shown    bool                      // an answer shows it: it is the first, or the question asks for it too

	named  namedSides
	flaws  []bool // the reasons not to lead with it, the most serious first
	lacks  int    // the number of named sides that it lacks
	newest *comparison.ComparedRun
}

// Lacks lists the named sides that some of the candidate's runs lack, or returns "".
func (c Candidate) Lacks(runs []*comparison.ComparedRun) string {
	return listSome(c.named.lacking(runs))
}

// chooser holds what the choice for one question knows.
type chooser struct {
	Question
	*results.Result
	from     *archive.Archive
	named    namedSides
	searches []int64
	violated map[int64]bool
	keyless  []string // the stores that are no side
	asGiven  bool     // keep all runs, and in an answer also their order: the question lists experiments, has criteria, or selects one experiment
}

// Choose returns the candidates for a question in order. The result needs only its comparison of the selected runs.
// An answer shows the first candidate (see [Lead]), and a chart the first that it can draw.
func Choose(ctx context.Context, r *results.Result, from *archive.Archive, q Question) (choice Choice, err error) {
	c := chooser{Question: q, Result: r, from: from}
	c.Along = q.keyIn(r.Workloads)
	c.keyless = results.StoresWithout(c.Along, r.Workloads)
	c.named = sidesNamedBy(requestOf(q.Query), r.Workloads, c.keyless)
	c.asGiven = c.named.Listed || q.HasCriteria() || len(r.SelectedOf()) == 1
	c.violated, err = condition.ViolatedInReview(ctx, from)
	if err != nil {
		return choice, err
	}
	c.searches, err = from.CapacitySearches(ctx)
	if err != nil {
		return choice, err
	}
	parts, err := c.partsInOrder(ctx)
	if err != nil {
		return choice, err
	}
	c.markShown(parts)
	choice.Listed = c.named.Listed
	if !c.asGiven || !q.ofAnswer {
		choice.Missing = c.named.missingFrom(r.Workloads)
	}
	if len(r.OmittedStores) > 0 {
		choice.Missing = append(choice.Missing, fmt.Sprintf("Left out: %s, whose runs have no %s.", listSome(r.OmittedStores), q.By[0]))
	}
	reviewed, err := c.reviewedCandidates(ctx)
	choice.reviewLeads = c.reviewLeads(reviewed, parts)
	if choice.reviewLeads && q.WithReview {
		choice.Candidates = slices.DeleteFunc(reviewed, func(candidate Candidate) bool {
			return candidate.Sizing != q.Sizing || candidate.Workload == nil || candidate.lacks > 0
		})
	}
	choice.Candidates = append(choice.Candidates, parts...)
	return choice, err
}

// Lead arranges the result of a query for its answer: the first candidate's workload comes first, and the review and
// the searches stay only if they answer the query.
func Lead(ctx context.Context, r *results.Result, from *archive.Archive, q results.Query) (Choice, error) {
	choice, err := Choose(ctx, r, from, Question{Query: q, ofAnswer: true})
	if err != nil || len(choice.Candidates) == 0 {
		return choice, err
	}
	if !choice.reviewLeads {
		r.Review = nil
	}
	q.Review = nil
	if r.Review != nil {
		q.Review = reviewtable.Add
	}
	keepsSizing := r.Review != nil && (q.IsBare() || q.Contrast) // a page has room for both questions
	isOmittedSearch := func(c Candidate) bool { return c.Sizing && (!c.Shown || len(c.LeftOut) > 0) }
	if !keepsSizing && !q.HideSearches && !choice.Candidates[0].Sizing && slices.ContainsFunc(choice.Candidates, isOmittedSearch) {
		q.HideSearches = true
		err = omitSearches(ctx, r, from, q)
		if err != nil {
			return choice, err
		}
		return Lead(ctx, r, from, q)
	}
	place := func(w *comparison.Workload) int {
		return slices.IndexFunc(choice.Candidates, func(c Candidate) bool { return c.Workload.Workload == w })
	}
	r.SetWorkloads(slices.SortedFunc(slices.Values(r.Workloads), func(a, b *concluded.Workload) int { return place(a.Workload) - place(b.Workload) }))
	slices.SortStableFunc(r.Differences, func(a, b *difference.Differences) int { return place(a.Workload) - place(b.Workload) })
	return choice, nil
}

// omitSearches reads the result again for a query that hides them, unless only they have its baseline.
func omitSearches(ctx context.Context, r *results.Result, from *archive.Archive, q results.Query) error {
	plain, err := results.Of(ctx, from, q)
	if errors.Is(err, difference.ErrSides) {
		return nil
	}
	if err != nil {
		return err
	}
	if plain.Review != nil {
		plain.Review.LeftOut = slices.Concat(plain.OmittedSearches, plain.Review.LeftOut)
		plain.Review.Command = r.Review.Command // the sizing need not be run again
	}
	*r = *plain
	return nil
}

// keyIn returns the full name of the key that should vary, or "" if it varies in no workload.
func (q Question) keyIn(workloads []*concluded.Workload) string {
	name := q.Along
	if len(q.By) == 1 {
		name = cmp.Or(name, q.By[0])
	}
	if name == "" || name == "store" {
		return ""
	}
	for _, key := range []string{name, selection.ParamPrefix + name, selection.OptionPrefix + name} {
		isKey := runchoice.IsSetting(key) || len(q.By) > 0
		if isKey && slices.ContainsFunc(workloads, func(w *concluded.Workload) bool { return selection.Varies(w.Selected().Runs, key) }) {
			return key
		}
	}
	return ""
}

// partsInOrder returns a candidate for each workload, and another for its searches if it has other runs too.
func (c *chooser) partsInOrder(ctx context.Context) (parts []Candidate, err error) {
	for _, w := range c.Workloads {
		all := w.Selected().Runs
		steps := moreslices.Filter(all, func(r *comparison.ComparedRun) bool { return slices.Contains(c.searches, r.Experiment) })
		plain := moreslices.Filter(all, func(r *comparison.ComparedRun) bool {
			return !slices.Contains(c.searches, r.Experiment) && !slices.Contains(c.keyless, r.Store)
		})
		sets := [][]*comparison.ComparedRun{plain, steps}
		if c.asGiven || c.HasSides() || len(plain)+len(steps) == 0 { // the sides were formed from these runs
			sets = [][]*comparison.ComparedRun{all}
		}
		for _, runs := range slices.DeleteFunc(sets, func(runs []*comparison.ComparedRun) bool { return len(runs) == 0 }) {
			part, err := c.candidateOf(ctx, w, runs)
			if err != nil {
				return nil, err
			}
			parts = append(parts, part)
		}
	}
	if c.asGiven && c.ofAnswer {
		return parts, nil
	}
	ended := map[int64]int64{}
	for _, w := range c.Workloads {
		for _, run := range w.Runs {
			ended[run.Experiment] = max(ended[run.Experiment], run.StartedAt.UnixMilli())
		}
	}
	newerFirst := func(a, b *comparison.ComparedRun) int {
		return cmp.Or(cmp.Compare(ended[b.Experiment], ended[a.Experiment]), cmp.Compare(b.Experiment, a.Experiment))
	}
	for i := range parts {
		parts[i].newest = slices.MinFunc(parts[i].Basis.Runs, newerFirst)
		parts[i].flaws, err = c.flawsOf(ctx, parts[i])
		if err != nil {
			return nil, err
		}
	}
	slices.SortStableFunc(parts, func(a, b Candidate) int { // the workloads of one experiment keep their order
		byWorstFlaw := falseFirst(a.flaws[0], b.flaws[0])
		byAllFlaws := slices.CompareFunc(a.flaws, b.flaws, falseFirst)
		return cmp.Or(byWorstFlaw, a.lacks-b.lacks, byAllFlaws, newerFirst(a.newest, b.newest))
	})
	return parts, nil
}

func falseFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// candidateOf chooses among some runs of a workload, as if nothing else were selected.
func (c *chooser) candidateOf(ctx context.Context, wl *concluded.Workload, runs []*comparison.ComparedRun) (Candidate, error) {
	part := Candidate{Workload: wl, named: c.named}
	if len(runs) < len(wl.Selected().Runs) {
		ids := map[int64]bool{}
		for _, r := range runs {
			ids[r.ID] = true
		}
		part.LeftOut = moreslices.Filter(wl.Selected().Runs, func(r *comparison.ComparedRun) bool { return !ids[r.ID] })
		own, err := results.ForChart(ctx, c.from, slices.Sorted(maps.Keys(ids)), c.Selection, difference.Needs{Latency: true, Alike: c.Needs.Alike})
		if err != nil || len(own.Workloads) == 0 {
			return part, cmp.Or(err, fmt.Errorf("the runs of %s were removed while they were read", wl.Ref()))
		}
		wl = own.Workloads[0]
	}
	switch {
	case wl.Summary != nil && wl.Summary.Differences != nil:
		part.Basis = wl.Part(wl.Summary.Differences.Workload)
	case c.Along != "" && selection.Varies(wl.Runs, c.Along):
		part.Basis = wl.Basis(c.Along)
	default:
		part.Basis = wl.Basis()
	}
	if c.named.Listed || len(c.named.lacking(part.Basis.Runs)) > len(c.named.lacking(wl.Runs)) {
		part.Basis = wl
	}
	part.lacks = len(c.named.lacking(part.Basis.Runs))
	part.Sizing = slices.ContainsFunc(part.Basis.Runs, func(r *comparison.ComparedRun) bool { return slices.Contains(c.searches, r.Experiment) })
	part.Invalid = slices.ContainsFunc(part.Basis.Caveats, func(caveat comparison.Caveat) bool { return caveat.Severity == record.SeverityInvalid }) ||
		slices.ContainsFunc(part.Basis.Runs, func(r *comparison.ComparedRun) bool { return c.violated[r.Experiment] })
	return part, nil
}

// flawsOf returns the reasons not to lead with a candidate. Only the first counts for more than a missing side.
func (c *chooser) flawsOf(ctx context.Context, part Candidate) ([]bool, error) {
	w := part.Basis
	unfinished, err := c.isUnfinished(ctx, part)
	isCompared := func(d *difference.Differences) bool { return d.Workload == part.Workload.Workload }
	return []bool{
		c.HasSides() && !slices.ContainsFunc(c.Differences, isCompared) || c.Sizing && !part.Sizing,
		!c.named.haveCommonSetup(w),
		c.Along != "" && !selection.Differs(w.Runs, c.Along),
		part.Sizing,
		runchoice.IsSetting(c.Along) && !hasSweep(w, c.Along),
		part.Invalid,
		slices.ContainsFunc(w.Runs, func(r *comparison.ComparedRun) bool { return r.Origin != nil }),
		unfinished,
		c.named.areSeveral() && len(w.Runs) < 2*len(w.Series),
	}, err
}

// isUnfinished reports whether the newest experiment of a candidate has runs left.
func (c *chooser) isUnfinished(ctx context.Context, part Candidate) (bool, error) {
	known := part.Workload.Summary != nil && len(part.LeftOut) == 0 && c.Along == ""
	if known || len(c.Workloads) == 1 || part.Sizing {
		return part.Workload.Unfinished != nil, nil
	}
	e, err := c.from.Experiment(ctx, part.newest.Experiment)
	if err != nil {
		return false, err
	}
	state, err := c.StateOf(ctx, c.from, e)
	return state != nil && state.Remaining > 0, err
}

// hasSweep reports whether some runs of a workload differ only in a key.
func hasSweep(w *concluded.Workload, axis string) bool {
	keys := moreslices.Filter(selection.KeysOf(w.Runs), func(key string) bool { return runchoice.SplitsSweep(key, axis) })
	return slices.ContainsFunc(selection.GroupBy(w.Runs, keys...), func(g selection.Group[*comparison.ComparedRun]) bool {
		return selection.Differs(g.Rows, axis)
	})
}

// markShown marks the first candidate, the others of its experiments, and any that the user named or that adds a
// named value. A name without a version means one version.
func (c *chooser) markShown(parts []Candidate) {
	leading := map[int64]bool{}
	var shown []*comparison.ComparedRun
	for i, part := range parts {
		runs := part.Workload.Runs
		for _, run := range part.Basis.Runs {
			leading[run.Experiment] = leading[run.Experiment] || i == 0
		}
		isAsked := func(key string) bool {
			if key == "workload" {
				return !slices.ContainsFunc(shown, func(r *comparison.ComparedRun) bool { return r.Workload == part.Workload.Name })
			}
			return key == "workload-version" || addsValue(key, shown, runs)
		}
		isLeading := slices.ContainsFunc(runs, func(r *comparison.ComparedRun) bool { return leading[r.Experiment] })
		parts[i].Shown = c.asGiven || isLeading || slices.ContainsFunc(c.named.Named, isAsked)
		if parts[i].Shown {
			shown = append(shown, runs...)
		}
	}
}

// addsValue reports whether some runs have a value of a setting that no shown run has.
func addsValue(key string, shown, runs []*comparison.ComparedRun) bool {
	if !runchoice.IsSetting(key) {
		return false
	}
	has := append(selection.ValuesOf(shown, key), "")
	return slices.ContainsFunc(selection.ValuesOf(runs, key), func(value string) bool { return !slices.Contains(has, value) })
}

// reviewedCandidates returns the sizings and the comparisons of the result's review, or else those that a review would have.
func (c *chooser) reviewedCandidates(ctx context.Context) (all []Candidate, err error) {
	chosen := c.Reviewed
	if c.WithReview {
		chosen, err = reviewtable.SuiteRuns(ctx, c.from, c.Query, c.Result)
		if err != nil {
			return nil, err
		}
	}
	for _, together := range selection.Partition(chosen, func(e results.ReviewedRuns) bool { return e.Sizing }) {
		candidate := Candidate{Experiment: together[0].Experiment, Sizing: together[0].Sizing, Reviewed: true, named: c.named}
		for _, e := range together {
			candidate.Runs = append(candidate.Runs, e.IDs...)
		}
		slices.Sort(candidate.Runs)
		var runs []*comparison.ComparedRun
		for _, w := range c.Workloads {
			for _, r := range w.Selected().Runs {
				if slices.Contains(candidate.Runs, r.ID) {
					runs = append(runs, r)
				}
			}
			if len(runs) > 0 && candidate.Workload == nil {
				candidate.Workload = w
			}
		}
		candidate.lacks = len(c.named.lacking(runs))
		all = append(all, candidate)
	}
	return all, nil
}

// reviewLeads reports whether the review answers the question. For a narrow selection, or if a setting must vary,
// the review needs to have all runs of the first candidate.
func (c *chooser) reviewLeads(reviewed, parts []Candidate) bool {
	isBroad := (c.IsBare() || c.asGiven) && !runchoice.IsSetting(c.Along)
	if len(parts) == 0 || c.HasCriteria() || c.Sizing || isBroad {
		return true
	}
	if parts[0].Sizing && len(reviewed) > 1 && c.ofAnswer && !c.Contrast { // its comparison lacks a side
		return false
	}
	return !slices.ContainsFunc(parts[0].Basis.Runs, func(r *comparison.ComparedRun) bool {
		return !slices.ContainsFunc(reviewed, func(candidate Candidate) bool { return slices.Contains(candidate.Runs, r.ID) })
	})
}
