package archive

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// Compared returns the given runs, or all runs, ordered by id, with only the fields that
// comparisons need. Equal JSON documents share memory between runs, so the caller must not
// modify the documents.
func (a *Archive) Compared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	return readIntact(ctx, a, ids, a.readCompared)
}

func (a *Archive) readCompared(ctx context.Context, ids ...int64) ([]record.Run, error) {
	const doing = "read runs"
	before, check, err := a.runsBefore(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	found := listWithCapacity[record.Run](before)
	mask := newMasker(new(secret.Set))
	err = comparedTable.eachOfMany(ctx, a.reader, whereIn("id", ids)+" order by id", values(ids), func(r *archivedRun) error {
		mask.run(&r.Run)
		clearUnknownThreads(&r.Run)
		warning.RegradeRun(&r.Run)
		found.add(r.Run)
		return nil
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	runs := found.all()
	err = errors.Join(a.respell(ctx, runs), a.restoreNones(ctx, runs), a.maskPassedOn(ctx, runs))
	if err != nil {
		return nil, err
	}
	err = a.rewordCleanups(ctx, runs)
	if err != nil {
		return nil, err
	}
	return runs, check(len(runs))
}

// Figures returns the summaries of the measured phases of the given runs, or of all runs,
// in insertion order. It reads counts and throughput, plus the latency percentiles if
// `latency` is true.
func (a *Archive) Figures(ctx context.Context, latency bool, ids ...int64) ([]record.Summary, error) {
	if latency {
		return a.FiguresWith(ctx, metric.Percentiles, ids...)
	}
	return a.FiguresWith(ctx, nil, ids...)
}

// FiguresWith is like Figures, but reads the named columns of the summaries table in addition
// to counts and throughput.
func (a *Archive) FiguresWith(ctx context.Context, columns []string, ids ...int64) ([]record.Summary, error) {
	for _, name := range columns {
		if len(figureTable.only(name).columns) == 0 {
			return nil, fmt.Errorf("read summaries: unknown column %q", name)
		}
	}
	more := figureTable.only(moreslices.Filter(columns, func(name string) bool { return !slices.Contains(metric.Counts, name) })...)
	return readIntact(ctx, a, ids, func(ctx context.Context, ids ...int64) ([]record.Summary, error) {
		return a.readFigures(ctx, more, ids...)
	})
}

func (a *Archive) readFigures(ctx context.Context, more table[record.Summary], ids ...int64) ([]record.Summary, error) {
	const doing = "read summaries"
	said, err := a.counts(ctx, doing, ids)
	if err != nil {
		return nil, err
	}
	columns := "rowid, run_id, phase, op, ops, errors, seconds, throughput"
	if len(more.columns) > 0 {
		columns += ", " + more.names()
	}
	expected, err := a.expectedSummaries(ctx, ids)
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	renamed, err := a.readRenamings(ctx, ids...)
	if err != nil {
		return nil, err
	}
	found, rowids := listWithCapacity[record.Summary](expected), listWithCapacity[int64](expected)
	var s record.Summary
	var rowid int64
	fields := append([]any{&rowid, &s.RunID, &s.Phase, &s.Op, &s.Ops, &s.Errors, &s.Seconds, &s.Throughput}, more.fields(&s)...)
	err = eachRow(ctx, a.reader, "select "+columns+measuredSummaries(ids), values(ids), fields, func() error {
		found.add(s)
		rowids.add(rowid)
		return plausible(&s)
	})
	if err != nil {
		return nil, explain(a.path, doing, err)
	}
	figures := found.all()
	renamed.applyToSummaries(figures)
	sort.Sort(byRowid{figures, rowids.all()}) // "order by rowid" would bypass the index
	if err := a.agree(ctx, doing, said, operations(figures), measured); err != nil {
		return nil, err
	}
	return a.omitCleanups(ctx, ids, figures)
}

// measuredSummaries returns the FROM and WHERE clauses for the summaries of measured phases. The
// index summaries_measured covers their counts, throughput and metric.Percentiles.
func measuredSummaries(ids []int64) string {
	return " from summaries" + whereInAnd("run_id", ids) + " warmup = 0"
}

// expectedSummaries returns the capacity to allocate for measured summaries, because growing a
// large list is expensive.
func (a *Archive) expectedSummaries(ctx context.Context, ids []int64) (n int, err error) {
	query := "select count(*)" + measuredSummaries(ids)
	if a.schema < indexedSchema && len(ids) == 0 { // counting would read the whole table
		query = "select coalesce(max(rowid), 0) from summaries"
	}
	err = a.reader.QueryRowContext(ctx, query, values(ids)...).Scan(&n)
	return n, err
}

// byRowid sorts summaries in insertion order.
type byRowid struct {
	summaries []record.Summary
	rowids    []int64
}

func (b byRowid) Len() int           { return len(b.rowids) }
func (b byRowid) Less(i, j int) bool { return b.rowids[i] < b.rowids[j] }
func (b byRowid) Swap(i, j int) {
	b.summaries[i], b.summaries[j] = b.summaries[j], b.summaries[i]
	b.rowids[i], b.rowids[j] = b.rowids[j], b.rowids[i]
}
