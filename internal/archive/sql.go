package archive

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// Rows is the result of a query.
type Rows struct {
	*sql.Rows
	// Warning says what the result lacks. It is normally empty.
	Warning string
	path    string
}

// Query runs one read-only SQL query, which cannot modify the archive or any other file.
// The query can use the samples table and the functions in docs/reference/archive.md. Errors
// caused by the query match ErrQuery, and can also come later from Rows.Err.
func (a *Archive) Query(ctx context.Context, query string, args ...any) (*Rows, error) {
	query, rest := first(trimBlank(query)) // byChunk expects SELECT first
	switch {
	case query == "":
		return nil, queryError("the query is empty: write one such as SELECT * FROM runs")
	case !blank(rest):
		return nil, queryError("found several SQL statements: run one query at a time")
	}
	statement, err := a.revealOwnTables(ctx, query)
	if err == nil {
		statement, err = a.disambiguate(ctx, statement)
	}
	if err != nil {
		return nil, explainQuery(a.path, err)
	}
	warnings, err := a.checkDerived(ctx, statement, args)
	if err != nil {
		return nil, err
	}
	faster := byChunk(statement)
	if faster != statement && !a.hasOwnSamples(ctx) {
		statement = faster
	}
	rows, err := a.reader.QueryContext(ctx, statement, args...)
	if err != nil {
		return nil, cmp.Or(a.explainNames(ctx, query, err), explainQuery(a.path, err))
	}
	return &Rows{Rows: rows, Warning: strings.Join(warnings, "; "), path: a.path}, nil
}

// disambiguate rewrites a query in which a column of a later release has made a name ambiguous. It leaves
// any other error to the query's execution.
func (a *Archive) disambiguate(ctx context.Context, query string) (string, error) {
	prepared, err := a.reader.PrepareContext(ctx, query)
	if err == nil {
		return query, prepared.Close()
	}
	if strings.EqualFold(err.Error(), "ambiguous column name: warmup") { // SQLite has no error code for an ambiguous name
		return hideWarmup(query), nil
	}
	return query, nil
}

// Err returns the error that ended the iteration, if any.
func (r *Rows) Err() error { return explainQuery(r.path, r.Rows.Err()) }

// quotes lists the delimiters of string literals, quoted names and comments.
var quotes = []struct{ begin, end string }{
	{"'", "'"}, {`"`, `"`}, {"`", "`"}, {"[", "]"}, {"--", "\n"}, {"/*", "*/"},
}

// first splits off the first non-empty statement. The driver would execute every statement
// and return only the last result.
func first(text string) (statement, rest string) {
	begin := 0
	for i := 0; i < len(text); i++ {
		if text[i] == ';' {
			if !blank(text[begin:i]) {
				return text[begin:i], text[i+1:]
			}
			begin = i + 1
		}
		i += quoted(text[i:])
	}
	if blank(text[begin:]) {
		return "", ""
	}
	return text[begin:], ""
}

// quoted returns the offset of the last byte of the literal, quoted name or comment at the
// start of `text`. It returns 0 if the text starts with anything else.
func quoted(text string) int {
	for _, q := range quotes {
		if !strings.HasPrefix(text, q.begin) {
			continue
		}
		if length := strings.Index(text[len(q.begin):], q.end); length >= 0 {
			return len(q.begin) + length + len(q.end) - 1
		}
		return len(text) - 1
	}
	return 0
}

// blank reports whether there is nothing but space, comments and semicolons.
func blank(query string) bool { return trimBlank(query) == "" }

// trimBlank removes leading space, comments and semicolons.
func trimBlank(query string) string {
	for i := 0; i < len(query); i++ {
		if strings.HasPrefix(query[i:], "--") || strings.HasPrefix(query[i:], "/*") {
			i += quoted(query[i:])
		} else if !strings.ContainsRune(" \t\r\n\f;", rune(query[i])) {
			return query[i:]
		}
	}
	return ""
}

func explainQuery(path string, err error) error {
	var lite sqlite3.Error
	if !errors.As(err, &lite) {
		return explain(path, "query", err)
	}
	switch lite.Code {
	case sqlite3.ErrReadonly, sqlite3.ErrAuth:
		return queryError("query rejected: only read-only access to this archive is allowed; use SELECT")
	case sqlite3.ErrTooBig:
		return queryError("query: " + limits.SQLValueSize.Exceeded().Error())
	case sqlite3.ErrEmpty:
		return &archiveError{
			text:  fmt.Sprintf("query: %v: select only runs that still have samples, with run_id in (select id from runs where pruned_at is null)", lite),
			kinds: []error{ErrQuery, ErrPruned},
		}
	case sqlite3.ErrError, sqlite3.ErrRange, sqlite3.ErrMismatch, sqlite3.ErrConstraint:
		return queryError(fmt.Sprintf("query: %v; docs/reference/archive.md lists the tables and columns", lite))
	}
	return explain(path, "query", err)
}

func queryError(text string) error { return &archiveError{text: text, kinds: []error{ErrQuery}} }
