// Package listing builds the list of experiments, with the settings and the finding of each.
package listing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Listing is a list of experiments, the oldest first.
type Listing struct {
	Total       int // the experiments that match, including those beyond the limit
	Experiments []Listed

	Missing []selection.Missing // the terms that match no run
}

// Listed describes one experiment of a [Listing].
type Listed struct {
	ID        int64
	UID       string
	CreatedAt time.Time
	Command   string
	Note      string // from `archive note`
	// Kind is benchmark, suite, gate, capacity search, sizing, bisection or import.
	Kind string
	Name string
	// State is complete, failed, interrupted, running, imported, or unknown if the experiment
	// cannot be read.
	State    string
	Runs     int
	Complete int
	Planned  int // 0 if the results decide the number of runs

	Workloads []string
	Stores    []string
	Setups    []string
	Nodes     []int
	Threads   []int
	// Varied holds the other keys whose values differ between runs, such as param.size.
	Varied []string
	// Dimensions holds the values of settings such as the emulated disk, unless all are the default.
	Dimensions map[string][]string

	Verdict  verdict.Status
	Findings []ListedFinding
	// Error says why the experiment failed, or why it could not be read or judged.
	Error string

	// FailedRun is the run whose error is in Error, or 0.
	FailedRun int64
	// StartedAt is the start of the earliest run, which a selection finds, or else CreatedAt.
	StartedAt time.Time

	names    storename.Names
	faults   []string
	clients  []int // of the planned runs that are described by their clients
	threaded bool  // some planned run is described by its threads
	settings listedSettings
	ended    bool // the process that ran the experiment starts no more runs, even if it is alive
}

const (
	stateImported = "imported"
	stateUnknown  = "unknown"
)

// List describes the newest experiments that have a selected run. It lists `limit` of them, or N
// if the selection has last:N. Each is judged as a whole, as at the end of its runs. An experiment
// that cannot be read is listed with its error.
func List(ctx context.Context, from *archive.Archive, selected *selection.Expression, limit int) (*Listing, error) {
	ids, missing, err := SelectExperiments(ctx, from, selected)
	if err != nil {
		return nil, err
	}
	list := &Listing{Missing: missing}
	list.Total = len(ids)
	ids = ids[:min(len(ids), cmp.Or(selected.Last(), limit))]
	slices.Reverse(ids)
	list.Experiments, err = DescribeAll(ctx, from, ids)
	if err != nil {
		return nil, err
	}
	return list, nil
}

// SelectExperiments returns the experiments that have a selected run, the newest first, and the terms that match no run.
func SelectExperiments(ctx context.Context, from *archive.Archive, selected *selection.Expression) (ids []int64, missing []selection.Missing, err error) {
	ids, err = from.NewestExperiments(ctx)
	if err == nil && len(selected.Keys()) > 0 {
		ids, missing, err = keepSelected(ctx, from, selected, ids)
	}
	if err == nil && len(ids) == 0 {
		_, _, err = reader.Find(ctx, from, selected) // its error says which terms match nothing
		err = cmp.Or(err, error(&reader.NoRuns{}))
	}
	return ids, missing, err
}

// DescribeAll returns the entries of some experiments, whose subjects name what tells them apart. It fails only if
// the context ends.
func DescribeAll(ctx context.Context, from *archive.Archive, ids []int64) ([]Listed, error) {
	const batchSize = 8 // the experiments of a batch share their parsed plans
	batches := moreslices.MapConcurrently(slices.Collect(slices.Chunk(ids, batchSize)), func(batch []int64) []Listed {
		plans := &planCache{}
		return moreslices.Map(batch, func(id int64) Listed { return describe(ctx, from, Listed{ID: id}, plans) })
	})
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	list := slices.Concat(batches...)
	tellApart(list)
	return list, nil
}

// Describe returns the entry of one experiment in a [Listing].
func Describe(ctx context.Context, from *archive.Archive, id int64) Listed {
	return describe(ctx, from, Listed{ID: id}, &planCache{})
}

// DescribeEnded is like [Describe], for the process that has run the experiment and is about to exit.
func DescribeEnded(ctx context.Context, from *archive.Archive, id int64) Listed {
	return describe(ctx, from, Listed{ID: id, ended: true}, &planCache{})
}

// planCache holds parsed plans by their document and their runs' workloads. The executions of a command share one.
type planCache = memo.Table[[2]string, *experiment.Plan]

func describe(ctx context.Context, from *archive.Archive, e Listed, plans *planCache) Listed {
	e.State = stateUnknown
	err := e.read(ctx, from, plans)
	if err != nil {
		e.Error = err.Error()
	}
	return e
}

// keepSelected removes the experiments that have no selected run.
func keepSelected(ctx context.Context, from *archive.Archive, selected *selection.Expression, ids []int64) ([]int64, []selection.Missing, error) {
	keys := runchoice.ArchiveKeys(selected)
	match := selected.Matcher()
	seen := selected.Seen()
	matches := map[int64]bool{}
	err := from.Values(ctx, append(keys, "experiment"), func(_ int64, values []string) {
		seen.Add(values)
		if match(values[:len(keys)]) {
			id, _ := strconv.ParseInt(values[len(keys)], 10, 64) // an invalid number matches no experiment
			matches[id] = true
		}
	})
	return slices.DeleteFunc(ids, func(id int64) bool { return !matches[id] }), seen.Missing(), err
}

// read fills in as much as can be read.
func (e *Listed) read(ctx context.Context, from *archive.Archive, plans *planCache) error {
	archived, err := from.Experiment(ctx, e.ID)
	if err != nil {
		return err
	}
	e.UID = archived.UID
	e.CreatedAt = archived.CreatedAt
	e.Command = archived.Command
	e.Note = archived.Note
	e.StartedAt = e.CreatedAt
	runs, err := from.RunsOf(ctx, e.ID)
	if err != nil {
		return err
	}
	if len(runs) > 0 {
		e.StartedAt = slices.MinFunc(runs, func(a, b record.Run) int { return a.StartedAt.Compare(b.StartedAt) }).StartedAt
	}
	e.describeRuns(runs)
	e.settings = newListedSettings(runs)
	e.addEndpoints(runs)
	e.addLabels(runs)
	imported, err := isImport(ctx, from, e.ID, runs)
	if err != nil {
		return err
	}
	if imported {
		return e.readImport(ctx, from, runs)
	}
	var workloads []string
	for _, r := range runs {
		workloads = moreslices.InsertSorted(workloads, r.WorkloadSHA256)
	}
	plan := plans.Get([2]string{string(archived.Plan), strings.Join(workloads, " ")}, func() *experiment.Plan {
		parsed, _ := results.ParsePlanOf(ctx, from, e.ID, archived.Plan, runs) // its error names the experiment
		return parsed
	})
	if plan == nil { // the cache holds no errors, so parse it again for this experiment's
		plan, err = results.ParsePlanOf(ctx, from, e.ID, archived.Plan, runs)
	}
	if err != nil {
		return err
	}
	e.describePlan(plan)
	e.addGivenSettings(plan)
	r := &results.Result{Comparison: concluded.Empty(), Plan: plan}
	if e.Runs <= maxJudgedRuns {
		judged, err := results.OfArchivedRuns(ctx, from, e.ID, plan, runs)
		if _, none := errors.AsType[*reader.NoRuns](err); err != nil && !none {
			return err
		}
		r = cmp.Or(judged, r)
	}
	if r.Experiment == 0 { // it was not judged
		r.Remaining, err = results.CountRemaining(ctx, from, e.ID, plan, runs)
		if err != nil {
			return err
		}
	}
	e.takeFindings(r)
	return e.readState(ctx, from, r, runs)
}

func (e *Listed) describeRuns(runs []record.Run) {
	e.Runs = len(runs)
	firstOf := map[string]map[string]string{} // the parameters of each workload's first run
	for _, r := range runs {
		if r.State == record.Complete {
			e.Complete++
		}
		e.addConfiguration(r.Workload, r.Store, r.Labels[selection.SetupLabel], r.Nodes, r.Threads)
		if firstOf[r.Workload] == nil {
			firstOf[r.Workload] = r.Params
		}
		e.addVaried(selection.ParamPrefix, firstOf[r.Workload], r.Params)
	}
}

// describePlan adds the planned configurations, which an unfinished experiment has not all run.
func (e *Listed) describePlan(plan *experiment.Plan) {
	e.Kind = cmp.Or(plan.Kind().Listed, "benchmark")
	e.Name = plan.Name
	if plan.Suite != nil {
		e.Kind = cmp.Or(plan.Kind().Listed, "suite")
		e.Name = results.Title(plan)
	}
	if plan.Labels[selection.BisectionLabel] != "" {
		e.Kind = "bisection"
	}
	if !plan.StopsEarly() {
		e.Planned = len(plan.Runs)
	}
	firstOf := map[string]experiment.PlannedRun{} // by store
	for _, r := range plan.Runs {
		if plan.Capacity == nil { // a search plans sizes that it never reaches
			e.addConfiguration(r.Definition.Name, r.Store, "", r.Nodes, r.Threads)
			e.addClients(r)
		}
		if _, seen := firstOf[r.Store]; !seen {
			firstOf[r.Store] = r
		}
		first := firstOf[r.Store]
		e.addVaried(selection.OptionPrefix, first.Options, r.Options)
		e.addVaried(selection.EnvPrefix, first.Env, r.Env)
		e.addVaried("", results.RunDimensions.Values(&first), results.RunDimensions.Values(&r))
		e.addDimensions(results.RunDimensions.Values(&r))
	}
	maps.DeleteFunc(e.Dimensions, func(key string, values []string) bool {
		return len(values) == 1 && values[0] == dimension.Find(key).Default
	})
}

func (e *Listed) addDimensions(setup map[string]string) {
	if e.Dimensions == nil {
		e.Dimensions = map[string][]string{}
	}
	for key, value := range setup {
		if slices.Contains(e.Dimensions[key], value) {
			continue
		}
		e.Dimensions[key] = append(e.Dimensions[key], value)
		slices.SortFunc(e.Dimensions[key], func(a, b string) int { return selection.Order([]string{key}, []string{a}, []string{b}) })
	}
}

func (e *Listed) addConfiguration(workload, store, setup string, nodes, threads int) {
	e.Workloads = moreslices.InsertSorted(e.Workloads, workload)
	e.Stores = moreslices.InsertSorted(e.Stores, store)
	e.Setups = moreslices.InsertSorted(e.Setups, setup)
	e.Nodes = moreslices.InsertSorted(e.Nodes, nodes)
	e.Threads = moreslices.InsertSorted(e.Threads, threads)
}

func (e *Listed) addClients(r experiment.PlannedRun) {
	if r.Load == nil || r.Load.DescribingClients(r.Threads) == 0 {
		e.threaded = true
		return
	}
	e.clients = moreslices.InsertSorted(e.clients, r.Load.Clients)
}

func (e *Listed) addVaried(prefix string, a, b map[string]string) {
	for _, settings := range []map[string]string{a, b} {
		for name := range settings {
			if a[name] != b[name] {
				e.Varied = moreslices.InsertSorted(e.Varied, prefix+name)
			}
		}
	}
}

// readState sets the state of a measured experiment. A failed or interrupted run does not count
// once a resumed experiment has repeated it.
func (e *Listed) readState(ctx context.Context, from *archive.Archive, r *results.Result, runs []record.Run) error {
	lastAttempt := map[int]record.Run{}
	for i, run := range runs {
		if run.Position < 0 { // early releases recorded no position
			run.Position = -1 - i
		}
		lastAttempt[run.Position] = run
	}
	count, failure := map[record.State]int{}, record.Run{}
	for _, run := range lastAttempt {
		count[run.State]++
		if run.State == record.Failed && run.ID > failure.ID {
			failure = run
		}
	}
	if r.Plan.Capacity != nil || r.Plan.Sizing != nil && r.Attempts.Missing == 0 { // a step that fails is a result of the search
		count[record.Failed] = 0
	}
	unstarted := r.Remaining > 0
	betweenRuns := false
	if unstarted && !e.ended && count[record.Interrupted] == 0 {
		var err error
		if betweenRuns, err = from.InProgress(ctx, e.ID); err != nil {
			return err
		}
	}
	state := record.Complete
	switch {
	case count[record.Running] > 0 || betweenRuns:
		state = record.Running
	case count[record.Interrupted] > 0 && unstarted:
		state = record.Interrupted
	case count[record.Failed] > 0:
		state, e.Error = record.Failed, fmt.Sprintf("run %d: %s", failure.ID, failure.Error)
		e.FailedRun = failure.ID
	case r.Attempts.Violated > 0:
		state, e.Error = record.Failed, results.ViolationError(r.Attempts).Error()
	case unstarted:
		state = record.Interrupted
	}
	e.State = string(state)
	return nil
}
