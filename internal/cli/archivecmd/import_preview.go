package archivecmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// ImportPreview is the result of `import --dry-run`.
type ImportPreview struct {
	Archive string              `json:"archive"`
	Read    int                 `json:"read"`     // number of runs in the files
	KnownIn []int64             `json:"known_in"` // the experiments that already hold some of them
	Amended int                 `json:"amended"`  // number of archived runs to which the import would add a statement
	Rows    []map[string]string `json:"rows"`     // the first rows, as printed
	Invalid int                 `json:"invalid"`  // number of invalid results in the files
}

// previewImport prints the first rows as they would be stored.
func previewImport(ctx context.Context, a *cmdenv.App, files []string, runs []archive.External, asJSON bool) error {
	preview := ImportPreview{Archive: a.ArchivePath, Read: len(runs), KnownIn: []int64{}}
	from, err := a.ReadArchive(ctx)
	if err != nil && !errors.Is(err, archive.ErrMissing) {
		return err
	}
	if err == nil {
		defer from.Close()
		holders, err := from.ExperimentsHolding(ctx, runs)
		if err != nil {
			return err
		}
		preview.KnownIn = append(preview.KnownIn, holders...)
		preview.Amended, err = from.CountAmendments(ctx, runs)
		if err != nil {
			return err
		}
		overlap, err := findOverlap(ctx, a, from, files, runs)
		if err != nil {
			return err
		}
		err = adviseReplacing(ctx, a, from, overlap, nil)
		if err != nil {
			return err
		}
	}
	const shown = 10
	total := 0
	for i := range runs {
		preview.Invalid += countInvalid(runs[i])
		for _, s := range runs[i].Summaries {
			total++
			if total <= shown {
				preview.Rows = append(preview.Rows, previewRow(&runs[i].Run, s))
			}
		}
	}
	if asJSON {
		return jsondoc.Write(a.JSON, preview)
	}
	if err := previewTable(preview.Rows).Write(a.Stdout); err != nil {
		return err
	}
	fmt.Fprintf(a.Stdout, "\nread %s in %s, and imported nothing%s\n",
		format.Count(total, "result"), format.Count(len(runs), "run"), invalidClause(preview.Invalid)+skippedClause(runs))
	if len(preview.KnownIn) > 0 {
		fmt.Fprintln(a.Stdout, "an import would skip the runs that are already in", nameNumbers("experiment", preview.KnownIn))
	}
	if preview.Amended > 0 {
		fmt.Fprintf(a.Stdout, "it would add what it states to %d of them\n", preview.Amended)
	}
	return nil
}

var previewColumns = []tables.Column{
	{Name: "store"}, {Name: "version"}, {Name: "nodes", Right: true}, {Name: "threads", Right: true},
	{Name: "workload"}, {Name: "params"}, {Name: "labels"}, {Name: "date"}, {Name: "phase"}, {Name: "op"},
	{Name: "ops", Right: true}, {Name: "errors", Right: true}, {Name: "ops/s", Right: true},
	{Name: "mean", Right: true}, {Name: "p50", Right: true}, {Name: "p90", Right: true}, {Name: "p95", Right: true},
	{Name: "p99", Right: true}, {Name: "p99.9", Right: true}, {Name: "max", Right: true},
}

// previewRow returns the known values of a result, without rounding.
func previewRow(r *record.Run, s record.Summary) map[string]string {
	row := map[string]string{"store": r.Store, "op": s.Op, "ops/s": strconv.FormatFloat(s.Throughput, 'f', -1, 64)}
	set := func(column, value string, known bool) {
		if known {
			row[column] = value
		}
	}
	set("version", r.StoreVersion, r.StoreVersion != "")
	set("nodes", strconv.Itoa(r.Nodes), r.Nodes > 0)
	set("threads", strconv.Itoa(r.Threads), !warning.ThreadsUnknown.IsIn(r))
	set("workload", r.Workload, r.Workload != "external")
	set("params", format.Pairs(r.Params), len(r.Params) > 0)
	set("labels", format.Pairs(r.Labels), len(r.Labels) > 0)
	set("date", r.StartedAt.UTC().Format(time.DateOnly), true)
	set("phase", s.Phase, s.Phase != s.Op)
	set("ops", strconv.FormatInt(s.Ops, 10), s.Ops+s.Errors > 0)
	set("errors", strconv.FormatInt(s.Errors, 10), s.Errors > 0)
	latencies := map[string]int64{"mean": s.MeanNS, "p50": s.P50NS, "p90": s.P90NS, "p95": s.P95NS, "p99": s.P99NS, "p99.9": s.P999NS, "max": s.MaxNS}
	for column, ns := range latencies {
		set(column, strconv.FormatFloat(float64(ns)/1e6, 'f', -1, 64)+" ms", ns > 0)
	}
	return row
}

// previewTable omits the columns that no row has.
func previewTable(rows []map[string]string) tables.Table {
	t := tables.Table{Rows: make([][]string, len(rows))}
	for _, column := range previewColumns {
		if !slices.ContainsFunc(rows, func(row map[string]string) bool { return row[column.Name] != "" }) {
			continue
		}
		t.Columns = append(t.Columns, column)
		for i, row := range rows {
			cell, known := row[column.Name]
			if !known {
				cell = "–"
			}
			t.Rows[i] = append(t.Rows[i], cell)
		}
	}
	return t
}
