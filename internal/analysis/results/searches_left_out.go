package results

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/workload/ramp"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// A search overloads a store on purpose, so its steps stay out of comparisons and histories, unless
// the selection names them or has no other runs.

// withoutSearches is an archive that hides the runs of searches from a selection with other runs.
type withoutSearches struct {
	*archive.Archive
	hide    bool
	invert  bool     // hide the other runs instead
	omitted []int64  // the experiments whose runs were hidden
	stores  []string // the stores whose runs are hidden too

	oneImport bool // the selection is one import, which has no command to compare with others
	overTime  history.Tables

	// hideSizings also hides the steps of the sizings that `hide` would keep, and notes these in `sizings`.
	hideSizings bool
	sizings     []int64
}

var _ historygate.OverTimeSource = (*withoutSearches)(nil)

// OverTime returns the tables that a history of the runs describes.
func (s *withoutSearches) OverTime() history.Tables { return s.overTime }

// Invocations is like [archive.Archive.Invocations].
func (s *withoutSearches) Invocations(ctx context.Context) ([]record.Invocation, error) {
	if s.oneImport {
		return nil, nil
	}
	return invocationsOf(ctx, s.Archive)
}

// namesRuns reports whether one of some selection keys picks experiments or runs.
func namesRuns(keys []string) bool {
	return slices.Contains(keys, "experiment") || slices.Contains(keys, "run")
}

// namesSteps reports whether one of some selection keys picks the steps of a sizing.
func namesSteps(keys []string) bool { return slices.Contains(keys, "phase") }

// Compared implements [comparison.Source].
func (s *withoutSearches) Compared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	runs, err := s.visible(ctx, ids)
	if err != nil || !s.hideSizings {
		return runs, err
	}
	searches, err := s.CapacitySearches(ctx)
	isStep := func(r record.Run) bool { return r.Params[ramp.Param] != "" && slices.Contains(searches, r.Experiment) }
	for _, r := range runs {
		if isStep(r) {
			s.sizings = moreslices.InsertSorted(s.sizings, r.Experiment)
		}
	}
	return slices.DeleteFunc(runs, isStep), err
}

func (s *withoutSearches) visible(ctx context.Context, ids []int64) ([]record.Run, error) {
	runs, err := s.Archive.Compared(ctx, ids...)
	if len(s.stores) > 0 {
		runs = slices.DeleteFunc(runs, func(r record.Run) bool { return slices.Contains(s.stores, r.Store) })
	}
	if err != nil || !s.hide {
		return runs, err
	}
	searches, err := s.CapacitySearches(ctx)
	isStep := func(r record.Run) bool { return slices.Contains(searches, r.Experiment) }
	if s.invert {
		return slices.DeleteFunc(runs, func(r record.Run) bool { return !isStep(r) }), err
	}
	if len(searches) == 0 || !slices.ContainsFunc(runs, func(r record.Run) bool { return !isStep(r) && r.State == record.Complete }) {
		return runs, err
	}
	for _, r := range runs {
		if isStep(r) {
			s.omitted = moreslices.InsertSorted(s.omitted, r.Experiment)
		}
	}
	return slices.DeleteFunc(runs, isStep), err
}

// compareOutsideSearches sets the comparison and its sides. It uses the steps of searches only if the other runs lack
// a side. A query without sides keeps them, because it judges each search. A store that never has the key is no side.
func (r *Result) compareOutsideSearches(ctx context.Context, from *archive.Archive, q Query) error {
	keys := q.Selection.Keys()
	if q.Other != nil {
		keys = slices.Concat(keys, q.Other.Keys())
	}
	hide := (q.HasSides() || q.HideSearches) && !q.showSearches
	own := &withoutSearches{Archive: from, hide: hide && !namesRuns(keys), oneImport: q.OneImport}
	baseline := &withoutSearches{Archive: q.Baseline, hide: hide && !namesRuns(cmp.Or(q.BaselineSelection, q.Selection).Keys())}
	all, c, err := q.compare(ctx, own, baseline)
	if errors.Is(err, difference.ErrSides) && len(own.omitted)+len(baseline.omitted) > 0 {
		own = &withoutSearches{Archive: from}
		all, c, err = q.compare(ctx, own, &withoutSearches{Archive: q.Baseline})
	}
	if err != nil {
		return err
	}
	r.Differences = all
	r.Comparison = concluded.Of(c)
	if len(q.By) == 1 && !q.HasCriteria() {
		own.stores = StoresWithout(q.By[0], r.Workloads)
	}
	if len(own.stores) > 0 {
		names := c.Names()
		all, c, err = q.compare(ctx, own, baseline)
		if err != nil && !errors.Is(err, difference.ErrSides) {
			return err
		}
		if err == nil { // otherwise only those stores have the baseline, or a second side
			r.Differences = all
			r.Comparison = concluded.Of(c)
			for _, store := range own.stores {
				r.OmittedStores = append(r.OmittedStores, names.Name(store))
			}
		}
	}
	r.OmittedSearches = own.omitted
	return nil
}

// AddSearches adds the workloads that only the omitted searches measured, because scripts look them up in
// JSON documents. `q` is the query that gave the result. The verdict stays that of the other runs.
func (r *Result) AddSearches(ctx context.Context, from *archive.Archive, q Query) error {
	if len(r.OmittedSearches) == 0 {
		return nil
	}
	q.showSearches = true
	q.OverTime = false
	q.Review = nil
	q.Criteria.Thresholds = nil
	whole, err := Of(ctx, from, q)
	if errors.Is(err, difference.ErrSides) {
		return nil
	}
	if err != nil {
		return err
	}
	compared := r.Workloads
	isNew := func(w *comparison.Workload) bool {
		return !slices.ContainsFunc(compared, func(other *concluded.Workload) bool { return other.Ref() == w.Ref() })
	}
	for _, w := range whole.Workloads {
		if isNew(w.Workload) {
			r.SetWorkloads(append(r.Workloads, w))
		}
	}
	for _, d := range whole.Differences {
		if isNew(d.Workload) {
			r.Differences = append(r.Differences, d)
		}
	}
	return nil
}

// addSearches is like [Result.AddSearches]. It adds the series and their changes after the others.
func (h *History) addSearches(ctx context.Context, from *archive.Archive, e *selection.Expression, criteria difference.Criteria) error {
	if !h.omitsSearches {
		return nil
	}
	searches, _, err := reader.History(ctx, criteria, &withoutSearches{Archive: from, hide: true, invert: true}, e)
	if err != nil {
		return err
	}
	listed := h.Series
	isNew := func(ref string) bool {
		return !slices.ContainsFunc(listed, func(s *history.Series) bool { return s.Workload == ref })
	}
	for _, s := range searches.Series {
		if isNew(s.Workload) {
			h.Series = append(h.Series, s)
		}
	}
	for _, c := range searches.Changes {
		if isNew(c.Effects[0].Workload) {
			h.Changes = append(h.Changes, c)
		}
	}
	return nil
}

// StoresWithout returns the stores that never have a setting, if the others have several values of it.
func StoresWithout(key string, workloads []*concluded.Workload) []string {
	if !runchoice.IsSetting(key) {
		return nil
	}
	var runs []*comparison.ComparedRun
	for _, w := range workloads {
		runs = append(runs, w.Selected().Runs...)
	}
	var stores []string
	var others []*comparison.ComparedRun
	for _, g := range selection.GroupBy(runs, "store") {
		if slices.ContainsFunc(g.Rows, func(r *comparison.ComparedRun) bool { return r.Value(key) != "" }) {
			others = append(others, g.Rows...)
		} else {
			stores = append(stores, g.Values[0])
		}
	}
	if !selection.Varies(others, key) {
		return nil
	}
	return stores
}
