package comparison

import (
	"context"
	"slices"

	"github.com/benchctl/benchctl/internal/model/record"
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
