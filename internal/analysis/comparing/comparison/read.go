package comparison

import (
	"context"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/choosing/runchoice"
	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storeoption"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Source is the part of the archive that comparisons read.
type Source interface {
	// Values calls `take` with the values of the keys for every run. If a key applies to
	// operations, it calls `take` once per operation, or once in total for a run without
	// operations. `take` must not retain the slice.
	Values(ctx context.Context, keys []string, take func(run int64, values []string)) error
	// The methods Compared, Verified and Figures return data for the runs with these ids,
	// or for all runs if no id is given. Compared fills in only the fields that
	// comparisons use.
	Compared(ctx context.Context, ids ...int64) ([]record.Run, error)
	Verified(ctx context.Context, ids ...int64) (map[int64]record.Result, error)
	// Figures returns summaries of measured phases with counts and throughput and, if latency is
	// set, with latency percentiles.
	Figures(ctx context.Context, latency bool, ids ...int64) ([]record.Summary, error)
	// Failures returns the errors of failed operations.
	Failures(ctx context.Context, ids ...int64) ([]record.Failure, error)
	RunsOf(ctx context.Context, experiment int64) ([]record.Run, error)
	Environments(ctx context.Context, ids ...int64) ([]record.Environment, error)
	// Offered returns the offered rates of measured open-loop phases, by run and phase name.
	Offered(ctx context.Context, ids ...int64) (map[int64]map[string]record.Offered, error)
	// Costs returns the nodes' resource usage over the whole seconds of measured phases.
	Costs(ctx context.Context, ids ...int64) ([]record.Cost, error)
	// Faults returns the injected faults with their impact, ordered by run and fault number.
	Faults(ctx context.Context, ids ...int64) ([]record.Fault, error)
	Workloads(ctx context.Context) ([]record.Workload, error)
}

// DropCorrupt removes the corrupt runs that are among ids, or all corrupt runs if ids is empty.
func (m *Measured) DropCorrupt(damaged, ids []int64) {
	for _, id := range damaged {
		if len(ids) == 0 || slices.Contains(ids, id) {
			m.Runs = slices.DeleteFunc(m.Runs, func(r record.Run) bool { return r.ID == id })
			m.Corrupt = append(m.Corrupt, CorruptRun{ID: id})
		}
	}
}

// Archived is an archive and the name under which its runs appear in a comparison.
type Archived struct {
	Source
	Name string
	// Selection, if set, selects this archive's runs instead of the expression for both archives.
	Selection *selection.Expression
}

// ReadScopes finds the experiments that a selection omits on purpose, whatever their command.
func (m *Measured) ReadScopes(ctx context.Context, from Source, e *selection.Expression) (err error) {
	m.JobScope, err = history.ScopeOf(ctx, from, e, history.NamesJob)
	if err != nil {
		return err
	}
	m.SetupScope, err = history.ScopeOf(ctx, from, e, history.NamesSetup)
	return err
}

// ExperimentsToRead returns the experiments of the runs, or nil for all if `ids` selects all runs.
func (m *Measured) ExperimentsToRead(ids []int64) []int64 {
	if len(ids) == 0 {
		return nil
	}
	experiments := map[int64]bool{}
	for i := range m.Runs {
		experiments[m.Runs[i].Experiment] = true
	}
	return slices.Collect(maps.Keys(experiments))
}

// phaseValueSource is a [Source] that has the values that are measured once per phase. With
// any other source, the metrics that need them have no value.
type phaseValueSource interface {
	PhaseValues(ctx context.Context, ids ...int64) ([]record.PhaseValue, error)
}

// ReadPhaseValues reads the per-phase values of the runs with these ids, or of all runs.
func (m *Measured) ReadPhaseValues(ctx context.Context, from Source, ids []int64) error {
	source, ok := from.(phaseValueSource)
	if !ok {
		return nil
	}
	values, err := source.PhaseValues(ctx, ids...)
	m.Values = map[int64][]record.PhaseValue{}
	for _, v := range values {
		m.Values[v.RunID] = append(m.Values[v.RunID], v)
	}
	return err
}

// ReadImpliedOptions reads the defaults of the options that the runs' drivers gained later. `from` is the source of the
// runs, followed by the baseline archive if some runs come from it.
func (m *Measured) ReadImpliedOptions(ctx context.Context, from ...Source) (err error) {
	m.impliedOptions, err = storeoption.Implied(ctx, PlanSources(from), m.Runs)
	return err
}

// PlanSources reads experiments from sources whose IDs are offset by multiples of runchoice.BaselineOffset.
type PlanSources []Source

// Experiments implements [storeoption.Source].
func (s PlanSources) Experiments(ctx context.Context, ids ...int64) (all []record.Experiment, _ error) {
	for _, id := range ids {
		at := min(max(id/runchoice.BaselineOffset, 0), int64(len(s)-1))
		source, ok := s[at].(storeoption.Source)
		if !ok {
			continue
		}
		found, err := source.Experiments(ctx, id-at*runchoice.BaselineOffset)
		if err != nil {
			return nil, err
		}
		all = append(all, found...)
	}
	return all, nil
}
