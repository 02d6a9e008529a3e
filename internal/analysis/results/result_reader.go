package results

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file reads each experiment by itself, so that it has the same result as when it is selected alone.

// resultReader reads the results of occasions. It reads what they share only once.
type resultReader struct {
	*archive.Archive
	selection *selection.Expression

	mu           sync.Mutex // guards the fields below
	environments []record.Environment
	workloads    []record.Workload
	hosts        map[int64][]record.Host
}

// newResultReader returns a reader of the operations that an expression selects, or of all if it is nil.
func newResultReader(from *archive.Archive, e *selection.Expression) *resultReader {
	return &resultReader{Archive: from, selection: orAll(e)}
}

// orAll returns the expression or, if it is nil, the one that selects everything.
func orAll(e *selection.Expression) *selection.Expression {
	if e == nil {
		e, _ = selection.Parse("") // an empty selection is valid
	}
	return e
}

// Environments implements [comparison.Source].
func (r *resultReader) Environments(ctx context.Context, ids ...int64) (_ []record.Environment, err error) {
	if len(ids) > 0 {
		return r.Archive.Environments(ctx, ids...)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.environments == nil {
		r.environments, err = r.Archive.Environments(ctx)
	}
	return r.environments, err
}

// Workloads implements [comparison.Source].
func (r *resultReader) Workloads(ctx context.Context) (_ []record.Workload, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.workloads == nil {
		r.workloads, err = r.Archive.Workloads(ctx)
	}
	return r.workloads, err
}

// RemoteHosts is like [archive.Archive.RemoteHosts].
func (r *resultReader) RemoteHosts(ctx context.Context) (_ map[int64][]record.Host, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.hosts == nil {
		r.hosts, err = r.Archive.RemoteHosts(ctx)
	}
	return r.hosts, err
}

// Invocations returns nothing, because only a history gate needs them.
func (*resultReader) Invocations(context.Context) ([]record.Invocation, error) { return nil, nil }

// readAll returns the results of some occasions in their order, and a note on each that cannot be judged.
func (r *resultReader) readAll(ctx context.Context, occasions []*occasion) (all []*history.Measurement, notes []string) {
	type outcome struct {
		results []*history.Measurement
		err     error
	}
	outcomes := moreslices.MapConcurrently(occasions, func(o *occasion) outcome {
		results, err := r.read(ctx, o)
		return outcome{results, err}
	})
	for i, o := range outcomes {
		if o.err != nil { // the command that asked may not need this experiment
			notes = append(notes, fmt.Sprintf("Experiment %d is left out, because it cannot be judged: %v.", occasions[i].experiment, o.err))
		}
		all = append(all, o.results...)
	}
	return all, notes
}

// read returns a result for each workload of an occasion. A capacity search has none.
func (r *resultReader) read(ctx context.Context, o *occasion) (all []*history.Measurement, err error) {
	var ids []int64
	for _, own := range o.runs {
		ids = append(ids, own...)
	}
	if len(ids) == 0 {
		return nil, nil
	}
	slices.Sort(ids)
	environments, err := r.Environments(ctx)
	if err != nil {
		return nil, err
	}
	if o.search {
		return r.readSizing(ctx, o, ids, environments)
	}
	source := &attemptsSource{resultReader: r}
	c, err := concluded.OfRead(reader.Runs(ctx, source, ids, r.selection, difference.Needs{Latency: true, NoScaling: true}))
	if _, corrupt := errors.AsType[*reader.NoRuns](err); corrupt {
		c = concluded.Empty()
	} else if err != nil {
		return nil, err
	}
	wasStopped := sync.OnceValues(func() (bool, error) { return r.wasStopped(ctx, o.experiment) })
	for workload, runs := range o.runs {
		result := &history.Measurement{Workload: workload}
		for _, w := range c.Workloads {
			if w.Name+"@"+strconv.Itoa(w.Version) == workload {
				result = HistoryResultOf(w, environments)
			}
		}
		result.Experiment = o.experiment
		result.Started = o.started
		result.Incomplete = len(result.Cases) == 0 || source.lacksResult(runs)
		if !result.Incomplete && hasUnevenRounds(result) {
			result.Incomplete, err = wasStopped()
		}
		if err != nil {
			return nil, err
		}
		all = append(all, result)
	}
	return all, nil
}

// addImpliedOptions gives older results the defaults of the options that their drivers gained later.
func (r *resultReader) addImpliedOptions(ctx context.Context, all []*history.Measurement) error {
	subjects := map[int64][]history.Subject{}
	for _, result := range all {
		for _, c := range result.Cases {
			for _, v := range c.Values {
				subjects[v.RunID] = append(subjects[v.RunID], v.Subject)
			}
		}
		for _, c := range result.Candidates {
			subjects[c.RunID] = append(subjects[c.RunID], c.Subject)
		}
	}
	delete(subjects, 0) // the subjects without a run
	if len(subjects) == 0 {
		return nil
	}
	runs, err := r.Compared(ctx, slices.Sorted(maps.Keys(subjects))...)
	if err != nil {
		return err
	}
	options, err := storeoption.Implied(ctx, r, runs)
	for id, defaults := range options {
		for _, s := range subjects[id] {
			for key, value := range defaults {
				s.Conditions[key] = cmp.Or(s.Conditions[key], value) // see subjectOf for connections
			}
		}
	}
	return err
}

// hasUnevenRounds reports whether a result may be that of an experiment that was stopped between two runs.
// It saves reading the plans of the others.
func hasUnevenRounds(result *history.Measurement) bool {
	rounds := result.Cases[0].Values[0].Estimate.N
	return rounds < design.FewestRounds(result.Paired) || slices.ContainsFunc(result.Cases, func(c history.Case) bool {
		return slices.ContainsFunc(c.Values, func(v history.Value) bool { return v.Estimate.N != rounds })
	})
}

func (r *resultReader) wasStopped(ctx context.Context, id int64) (bool, error) {
	e, err := r.Experiment(ctx, id)
	if err != nil {
		return false, err
	}
	state, err := new(Result).StateOf(ctx, r.Archive, e)
	return state != nil && state.Remaining > 0, err
}

// attemptsSource keeps the runs that a comparison reads, including those without a result.
type attemptsSource struct {
	*resultReader
	runs []record.Run
}

// Compared implements [comparison.Source].
func (s *attemptsSource) Compared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	runs, err := s.Archive.Compared(ctx, ids...)
	s.runs = append(s.runs, runs...)
	return runs, err
}

// lacksResult reports whether one of some runs is not complete, and was not repeated.
func (s *attemptsSource) lacksResult(ids []int64) bool {
	isIntact := func(r record.Run) bool { return r.State == record.Complete && r.LostNodes == 0 }
	return slices.ContainsFunc(s.runs, func(r record.Run) bool {
		repeats := func(other record.Run) bool { return other.Position == r.Position && r.Position >= 0 && isIntact(other) }
		return !isIntact(r) && slices.Contains(ids, r.ID) && !slices.ContainsFunc(s.runs, repeats)
	})
}

func (r *resultReader) readSizing(ctx context.Context, o *occasion, ids []int64, environments []record.Environment) ([]*history.Measurement, error) {
	e, err := r.Experiment(ctx, o.experiment)
	if err != nil {
		return nil, err
	}
	plan, err := ParsePlan(ctx, r.Archive, e.ID, e.Plan)
	if err != nil || plan.Sizing == nil {
		return nil, err
	}
	judged, err := ofPlan(ctx, r.Archive, e.ID, plan)
	if err != nil || len(judged.Workloads) == 0 {
		return nil, err
	}
	result := resultOfSizing(judged, ids, environments)
	result.Started = o.started
	return []*history.Measurement{result}, nil
}
