package results

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file chooses the experiments whose results are compared over time.

// A table has the newest results of its workload, up to these limits. A sizing takes longer to judge.
const (
	maxResults = 100
	maxSizings = 20
)

// occasion is the selected runs of one experiment, or of one session of an import.
type occasion struct {
	experiment int64
	started    time.Time
	runs       map[string][]int64 // by workload, as name@version
	search     bool
}

// occasionsOf groups some runs, or all runs if `ids` is nil. The newest occasion comes first.
func occasionsOf(ctx context.Context, from *archive.Archive, ids []int64) ([]*occasion, error) {
	type run struct {
		id, experiment int64
		started        time.Time
		workload       string
		imported       bool
	}
	var runs []run
	keys := []string{"experiment", selection.Started, "workload", "workload-version", selection.Origin, selection.LabelPrefix + selection.BisectionLabel}
	err := from.Values(ctx, keys, func(id int64, values []string) {
		_, selected := slices.BinarySearch(ids, id)
		wanted := selected || ids == nil
		ofBisection := values[5] != ""
		experiment, numberErr := strconv.ParseInt(values[0], 10, 64)
		started, timeErr := time.Parse(time.RFC3339Nano, values[1])
		if wanted && !ofBisection && numberErr == nil && timeErr == nil {
			runs = append(runs, run{id, experiment, started, values[2] + "@" + values[3], values[4] != selection.Measured})
		}
	})
	if err != nil {
		return nil, err
	}
	searches, err := from.CapacitySearches(ctx)
	slices.SortStableFunc(runs, func(a, b run) int {
		return cmp.Or(cmp.Compare(a.experiment, b.experiment), a.started.Compare(b.started))
	})
	var all []*occasion
	for i, r := range runs {
		if i == 0 || r.experiment != runs[i-1].experiment || r.imported && history.StartsSession(runs[i-1].started, r.started) {
			all = append(all, &occasion{r.experiment, r.started, map[string][]int64{}, slices.Contains(searches, r.experiment)})
		}
		own := all[len(all)-1].runs
		own[r.workload] = append(own[r.workload], r.id)
	}
	slices.SortFunc(all, func(a, b *occasion) int {
		return cmp.Or(b.started.Compare(a.started), cmp.Compare(b.experiment, a.experiment))
	})
	return all, err
}

// tablesOverTime lines up the results of the experiments of some runs, whose ids must be sorted, or of all
// runs. It returns nil unless two of them measured the same thing.
func tablesOverTime(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression) ([]*history.ResultTable, error) {
	occasions, err := occasionsOf(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	return tablesOf(ctx, from, occasions, e)
}

func tablesOf(ctx context.Context, from *archive.Archive, occasions []*occasion, e *selection.Expression) ([]*history.ResultTable, error) {
	type kind struct {
		workload string
		search   bool
	}
	total := map[kind]int{}
	for _, o := range occasions {
		for workload := range o.runs {
			total[kind{workload, o.search}]++
		}
	}
	read := map[kind]int{}
	for _, o := range occasions {
		limit := maxResults
		if o.search {
			limit = maxSizings
		}
		for workload := range o.runs {
			k := kind{workload, o.search}
			read[k]++
			if total[k] < 2 || read[k] > limit {
				delete(o.runs, workload)
			}
		}
	}
	reader := newResultReader(from, e)
	all, unread := reader.readAll(ctx, occasions)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	err := reader.addImpliedOptions(ctx, all)
	if err != nil {
		return nil, err
	}
	tables := history.TablesOf(all)
	for _, t := range tables {
		noteUnlike(t)
		t.Notes = append(t.Notes, unread...)
		if n := total[kind{t.Workload, t.OfSizings()}]; n > maxResults || t.OfSizings() && n > maxSizings {
			t.Notes = append(t.Notes, "Older experiments of "+t.Workload+" are left out; select them with until:DATE.")
		}
	}
	return tables, nil
}

// addExecutions sets OverTime to the history that ends with one experiment: that of its suite and its reruns or, for
// a sizing, of all sizings of its workload. It does nothing if there is no earlier execution.
func (r *Result) addExecutions(ctx context.Context, from *archive.Archive, id int64) error {
	invocations, err := from.Invocations(ctx)
	at := slices.IndexFunc(invocations, func(i record.Invocation) bool { return i.Experiment == id })
	if err != nil || at <= 0 {
		return err
	}
	executions := executionsOf(invocations[:at+1])
	searches, err := from.CapacitySearches(ctx)
	if err != nil {
		return err
	}
	if slices.Contains(searches, id) {
		for _, i := range invocations[:at] {
			executions[i.Experiment] = slices.Contains(searches, i.Experiment)
		}
	} else if len(executions) == 1 {
		return nil
	}
	occasions, err := occasionsOf(ctx, from, nil)
	if err != nil {
		return err
	}
	var workloads []string
	for _, o := range occasions {
		if o.experiment == id {
			workloads = slices.AppendSeq(workloads, maps.Keys(o.runs))
		}
	}
	occasions = slices.DeleteFunc(occasions, func(o *occasion) bool {
		return !executions[o.experiment] || o.search && !slices.ContainsFunc(workloads, func(ref string) bool { return o.runs[ref] != nil })
	})
	var ids []int64
	for _, o := range occasions {
		ids = append(ids, slices.Concat(slices.Collect(maps.Values(o.runs))...)...)
	}
	tables, err := tablesOf(ctx, from, occasions, nil)
	if err != nil {
		return err
	}
	r.OverTime = slices.DeleteFunc(tables, func(t *history.ResultTable) bool { return t.Newest().Experiment != id })
	r.OverTimeOfSuite = true
	return r.addHistory(ctx, from, slices.Sorted(slices.Values(ids)), nil, difference.Criteria{})
}

// executionsOf returns the experiments that have the same suite as the last of some, or the same origin.
func executionsOf(invocations []record.Invocation) map[int64]bool {
	origins := map[int64]int64{}
	for _, i := range invocations {
		origins[i.Experiment] = cmp.Or(origins[i.RerunOf], i.Experiment)
	}
	suiteOf := func(i record.Invocation) string { return strings.Split(i.Suite, "@")[0] }
	last := invocations[len(invocations)-1]
	executions := map[int64]bool{}
	for _, i := range invocations {
		ofSuite := last.Suite != "" && suiteOf(i) == suiteOf(last) && i.Continues == last.Continues
		if ofSuite || origins[i.Experiment] == origins[last.Experiment] {
			executions[i.Experiment] = true
		}
	}
	return executions
}

// addHistory sets OverTimeHistory. It reads the runs again only if the result has others.
func (r *Result) addHistory(ctx context.Context, from *archive.Archive, ids []int64, e *selection.Expression, criteria difference.Criteria) error {
	if !slices.ContainsFunc(r.OverTime, func(t *history.ResultTable) bool { return !t.OfSizings() }) {
		return nil
	}
	c := r.Comparison
	selected := r.SelectedOf()
	searches, err := from.CapacitySearches(ctx)
	if err == nil && (e == nil || slices.ContainsFunc(searches, func(id int64) bool { return selected[id] > 0 })) {
		e = orAll(e)
		c, err = concluded.OfRead(reader.Runs(ctx, &withoutSearches{Archive: from, hide: !namesRuns(e.Keys())}, ids, e, difference.Needs{Latency: true}))
	}
	if err != nil {
		return err
	}
	r.OverTimeHistory = historygate.OfComparison(criteria.Margin, c.Comparison, r.OverTime, c.OmittedSearches)
	return nil
}

// AddEarlierExecutions sets OverTime if the result is that of a rerun, or of a suite or a sizing that has run before.
func (r *Result) AddEarlierExecutions(ctx context.Context, from *archive.Archive) error {
	return r.addExecutions(ctx, from, r.Experiment)
}

// addOverTime sets OverTime for a query. Two selections get it only if each is one experiment.
func (r *Result) addOverTime(ctx context.Context, from *archive.Archive, q Query) error {
	var selections []*selection.Expression
	if q.IDs == nil {
		selections = append(selections, q.Selection)
	}
	if q.Other != nil {
		selections = append(selections, q.Other)
	}
	ids := slices.Clone(q.IDs)
	for _, e := range selections {
		found, _, err := reader.Find(ctx, from, e)
		if err != nil {
			return err
		}
		ids = append(ids, found...)
	}
	slices.Sort(ids)
	experiments := slices.Collect(maps.Keys(r.SelectedOf()))
	if q.Other != nil && (len(experiments) != 2 || !namesRuns(q.Selection.Keys()) || !namesRuns(q.Other.Keys())) {
		return nil
	}
	filter := q.Selection
	if q.Other != nil {
		filter = nil
	}
	tables, err := tablesOverTime(ctx, from, ids, filter)
	if err != nil {
		return err
	}
	r.OverTime = tables
	if len(tables) > 0 || len(experiments) != 1 || slices.ContainsFunc(q.Selection.Keys(), func(key string) bool { return key != "experiment" }) {
		return r.addHistory(ctx, from, slices.Compact(ids), filter, q.Criteria)
	}
	return r.addExecutions(ctx, from, experiments[0])
}
