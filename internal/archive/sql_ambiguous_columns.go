package archive

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/moreslices"
)

// When a schema version adds a column to a table, an existing join can become ambiguous,
// because the other table in the join may have a column of the same name. The ambiguity
// cannot be avoided by defining the tables differently. This file therefore rewrites SQL
// that was written for the older schema, and prefixes each ambiguous column with its
// table's name.

// tableColumns holds the column names of tables and views, all in lower case.
type tableColumns map[string][]string

// readColumns returns the columns of every table and view.
func readColumns(ctx context.Context, from queryer) (tableColumns, error) {
	tables, err := readTexts(ctx, from, "select lower(name) from main.sqlite_schema where type in ('table', 'view')")
	columns := tableColumns{}
	for _, table := range tables {
		columns.read(ctx, from, table)
	}
	return columns, err
}

// read adds the columns of one table or view. It skips a view that SQLite cannot compile,
// such as a view that calls another program's functions.
func (c tableColumns) read(ctx context.Context, from queryer, table string) {
	if names, err := readTexts(ctx, from, "select lower(name) from pragma_table_info(?)", table); err == nil {
		c[strings.ToLower(table)] = names
	}
}

func readTexts(ctx context.Context, from queryer, query string, args ...any) ([]string, error) {
	rows, err := from.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	return collect(rows, func(text *string) error { return readRow(rows, text) })
}

// fsyncColumn existed only in the environments table until schema 5 added it to the runs
// table.
const fsyncColumn = "fsync_ns"

// hideWarmup rewrites a query that was written before the table samples had the column warmup. It hides the
// column instead of qualifying the name, because the other warmup may come from a subquery.
func hideWarmup(query string) string {
	columns := "seq, op, status, intended_ns, start_ns, latency_ns"
	tokens := tokenize(query)
	if slices.ContainsFunc(tokens, func(t token) bool { return t.is("chunk_count", "chunk_min", "chunk_max", "chunk_sum") }) {
		columns = "chunk_count, chunk_min, chunk_max, chunk_sum"
	}
	earlier := " samples as not materialized (select run_id, phase, thread, " + columns + " from main.samples)"
	if strings.Contains(query, earlier) {
		return query
	}
	return withTable(query, earlier)
}

// withTable puts a common table expression before those of a query. It leaves other statements unchanged.
func withTable(query, table string) string {
	tokens := tokenize(query)
	switch {
	case tokens[0].is("select", "values"):
		return "with" + table + " " + query
	case !tokens[0].is("with") || len(tokens) == 1:
		return query
	case tokens[1].is("recursive"):
		return "with recursive" + table + "," + query[tokens[1].end():]
	}
	return "with" + table + "," + query[tokens[0].end():]
}

// qualify adds the table name to each column that was unambiguous in the schema `before`
// and is ambiguous in the schema `now`.
func qualify(statement string, before, now tableColumns) string {
	tokens := tokenize(statement)
	references, results, _ := scanSelects(tokens)
	replacements := make([]string, len(tokens))
	for _, r := range references {
		if owner, ambiguous := r.scope.owner(tokens[r.token].name, before, now); ambiguous {
			replacements[r.token] = owner.alias + "." + tokens[r.token].text
		}
	}
	return replaceTokens(statement, tokens, results, replacements)
}

// replaceTokens replaces each token whose replacement is not empty. Result columns keep their headings.
func replaceTokens(statement string, tokens []token, results []resultColumn, replacements []string) string {
	suffixes := make([]string, len(tokens))
	for _, r := range results {
		switch {
		case cmp.Or(replacements[r.first:r.last+1]...) == "":
		case r.first == r.last: // keep the name, so that a union's ORDER BY still finds the column
			suffixes[r.last] = " as " + quoteName(tokens[r.last].name)
		case r.unnamedExpression(tokens):
			suffixes[r.last] = " as " + quoteName(statement[tokens[r.first].begin:tokens[r.last].end()])
		}
	}
	var out strings.Builder
	done := 0
	for i, t := range tokens {
		out.WriteString(statement[done:t.begin] + cmp.Or(replacements[i], t.text) + suffixes[i])
		done = t.end()
	}
	return out.String() + statement[done:]
}

// owner returns the source that a column name referred to in the old schema, if the name
// is ambiguous in the new schema. Like SQLite, it looks in the innermost SELECT that has
// such a column.
func (s *scope) owner(column string, before, now tableColumns) (source, bool) {
	for ; s != nil; s = s.outer {
		have := s.filter(func(table string) bool { return slices.Contains(now[table], column) })
		unknown := s.filter(func(table string) bool { return now[table] == nil })
		if len(have)+len(unknown) == 0 {
			continue
		}
		had := s.filter(func(table string) bool { return slices.Contains(before[table], column) })
		if len(have) < 2 || len(had) != 1 {
			break
		}
		// Both tables have the same value for old runs, and only the runs table has a
		// value for new runs.
		runs := s.filter(func(table string) bool { return table == "runs" })
		if column == fsyncColumn && had[0].table == "environments" && len(runs) == 1 {
			return runs[0], true
		}
		return had[0], true
	}
	return source{}, false
}

func (s *scope) filter(keep func(table string) bool) []source {
	return moreslices.Filter(s.sources, func(from source) bool { return keep(from.table) })
}

func quoteName(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
