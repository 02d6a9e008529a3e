package archive

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/record"
)

// Info summarizes the contents of an archive.
type Info struct {
	Path        string                 `json:"archive"`
	Bytes       int64                  `json:"bytes"` // size of the file plus its write-ahead log
	Schema      int64                  `json:"schema"`
	Experiments int64                  `json:"experiments"`
	Runs        map[record.State]int64 `json:"runs"`
	Samples     int64                  `json:"samples"`
	Pruned      int64                  `json:"pruned"`             // runs whose samples were dropped
	First       time.Time              `json:"first_run,omitzero"` // start time of the earliest run
	Last        time.Time              `json:"last_run,omitzero"`
	Tables      []TableInfo            `json:"tables"`
}

// TableInfo is the size of one table.
type TableInfo struct {
	Name  string `json:"table"`
	Rows  int64  `json:"rows"`
	Bytes int64  `json:"bytes"` // column data only, at 8 bytes per number; excludes indexes and overhead
}

// Info returns the archive's row counts and sizes.
func (a *Archive) Info(ctx context.Context) (Info, error) {
	info, err := a.info(ctx)
	return info, explain(a.path, "read archive info", err)
}

func (a *Archive) info(ctx context.Context) (Info, error) {
	info := Info{Path: a.path, Bytes: a.size(), Runs: map[record.State]int64{}}
	err := a.reader.QueryRowContext(ctx, `
		select (select max(version_id) from goose_db_version where is_applied), (select count(*) from experiments),
		       (select coalesce(sum(count), 0) from chunks)`).
		Scan(&info.Schema, &info.Experiments, &info.Samples)
	if err != nil {
		return info, err
	}
	runs, err := a.Runs(ctx)
	if err != nil {
		return info, err
	}
	for i, r := range runs {
		info.Runs[r.State]++
		if !r.PrunedAt.IsZero() {
			info.Pruned++
		}
		if i == 0 || r.StartedAt.Before(info.First) {
			info.First = r.StartedAt
		}
		if r.StartedAt.After(info.Last) {
			info.Last = r.StartedAt
		}
	}
	info.Tables, err = a.tables(ctx)
	return info, err
}

func (a *Archive) tables(ctx context.Context) ([]TableInfo, error) {
	rows, err := a.reader.QueryContext(ctx, `
		select t.name, group_concat(case when c.type in ('TEXT', 'BLOB') then format('coalesce(octet_length("%w"), 0)', c.name) else '8' end, ' + ')
		from main.sqlite_schema t, pragma_table_info(t.name, 'main') c
		where t.type = 'table' and t.name not like 'sqlite%' and t.name not like 'goose%'
		group by t.name order by t.name`)
	if err != nil {
		return nil, err
	}
	type source struct{ name, size string }
	sources, err := collect(rows, func(s *source) error { return readRow(rows, &s.name, &s.size) })
	if err != nil {
		return nil, err
	}
	var parts []string
	for _, s := range sources {
		parts = append(parts, fmt.Sprintf("select '%s', count(*), coalesce(sum(%s), 0) from main.\"%s\"",
			strings.ReplaceAll(s.name, "'", "''"), s.size, strings.ReplaceAll(s.name, `"`, `""`))) // user tables can have any name
	}
	if rows, err = a.reader.QueryContext(ctx, strings.Join(parts, " union all ")); err != nil {
		return nil, err
	}
	return collect(rows, func(t *TableInfo) error { return readRow(rows, &t.Name, &t.Rows, &t.Bytes) })
}
