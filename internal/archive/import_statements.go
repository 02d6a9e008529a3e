package archive

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/archive/imported"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/input"
)

// Two imported runs with one UID can still differ. A UID does not cover whether the failures are known, the marks as invalid,
// the version of an unknown workload or the publication, and an exported run keeps its UID if the user fills in its gaps.

// SourceVersionLabel holds the version of an imported workload whose definition is not known.
const SourceVersionLabel = "source-version"

// statements is what an imported run states, as far as another run with its UID may lack it.
type statements struct {
	counts
	failuresKnown bool
	values        []string // as a message names them
}

// counts are the totals of a run's measured phases.
type counts struct{ ops, errors int64 }

func statementsOf(r *record.Run, e *record.Environment, total counts) statements {
	s := statements{counts: total, failuresKnown: total != counts{} && !warning.ErrorsUnknown.IsIn(r)}
	add := func(value string, isStated bool) {
		if isStated {
			s.values = append(s.values, value)
		}
	}
	add("store_version", r.StoreVersion != "")
	add("nodes", r.Nodes > 0)
	add("threads", r.Threads > 1) // 1 also stands for an unknown count
	add("fsync_ns", r.Fsync > 0)
	add("cpu", e.CPU != "")
	add("cores", e.Cores > 0)
	add("memory_bytes", e.MemoryBytes > 0)
	add("kernel", e.Kernel != "")
	add("filesystem", e.Filesystem != "")
	for _, name := range slices.Sorted(maps.Keys(r.Params)) {
		add("param."+name, !imported.IsNone(r.Params[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Labels)) {
		add("label."+name, !imported.IsNone(r.Labels[name]))
	}
	if version := r.Labels[SourceVersionLabel]; version != "" {
		s.values = append(s.values, "the workload version "+input.Quote(version))
	}
	_, isBundled := published.MatchOf(r) // its citation differs between releases
	if r.Origin != nil && r.Origin.Kind == record.Published && !isBundled {
		s.values = append(s.values, "the publication "+input.Quote(r.Origin.Source))
	}
	for _, w := range r.WarningDetails {
		if w.Code == warning.ImportedInvalid.Code {
			s.values = append(s.values, fmt.Sprintf("the mark of phase %s as invalid", input.Quote(w.Phase)))
		}
	}
	return s
}

// missingFrom returns the statements that another run lacks.
func (s statements) missingFrom(other statements) (missing []string) {
	if s.ops > other.ops {
		missing = append(missing, "the number of operations")
	}
	if s.errors > other.errors || s.failuresKnown && !other.failuresKnown {
		missing = append(missing, "the number of failed requests")
	}
	for _, value := range s.values {
		if !slices.Contains(other.values, value) {
			missing = append(missing, value)
		}
	}
	return missing
}

// statedRun holds the columns of an archived run that its statements depend on.
type statedRun struct {
	archivedRun
	environment record.Environment
	counts
}

func (r *statedRun) statements() statements { return statementsOf(&r.Run, &r.environment, r.counts) }

// eachStatedRun visits the imported runs that satisfy an SQL condition. The argument of `take` is valid until it returns.
func eachStatedRun(ctx context.Context, from queryer, where string, args []any, take func(*statedRun)) error {
	columns := runTable.only("id", "uid", "experiment", "environment", "started_at", "store_version", "nodes", "threads", "fsync_ns",
		"params", "labels", "warnings", "warning_details", "origin", "seal")
	query := `select r.*, e.cpu, e.cores, e.memory_bytes, e.kernel, e.filesystem,
			(select coalesce(sum(ops), 0) from summaries where run_id = r.id and not warmup),
			(select coalesce(sum(errors), 0) from summaries where run_id = r.id and not warmup)
		from (select ` + columns.names() + " from runs where origin is not null and " + where + `) r
			cross join environments e on e.id = r.environment`
	rows, err := from.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	var r statedRun
	e := &r.environment
	fields := append(columns.fields(&r.archivedRun), &e.CPU, &e.Cores, &e.MemoryBytes, &e.Kernel, &e.Filesystem, &r.ops, &r.errors)
	for rows.Next() {
		r = statedRun{}
		err := readRow(rows, fields...)
		if err != nil {
			return err
		}
		take(&r)
	}
	return rows.Err()
}
