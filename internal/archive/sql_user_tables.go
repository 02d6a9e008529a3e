package archive

import (
	"context"
	"slices"
	"strings"
)

// A reader gives an older archive an empty stand-in for each newer table. SQLite prefers these temporary
// tables to a user's tables of the same names, which is right for benchctl's queries, but not for the user's.

const shadowedQuery = `select standin.name from temp.sqlite_schema standin join main.sqlite_schema own on lower(own.name) = standin.name
	where standin.type = 'table' and own.type in ('table', 'view')`

// revealOwnTables rewrites a query so that it reads the user's tables and views instead of their stand-ins.
func (a *Archive) revealOwnTables(ctx context.Context, query string) (string, error) {
	shadowed, err := readTexts(ctx, a.reader, shadowedQuery)
	for _, name := range shadowed {
		if !slices.ContainsFunc(tokenize(query), func(t token) bool { return t.spells(name) }) {
			continue
		}
		revealing := withTable(query, " "+name+" as not materialized (select * from main."+name+")")
		// Any other error is left to the query's execution. SQLite has no code for this one.
		invalid := compile(ctx, a.reader, revealing)
		if invalid == nil || !strings.HasPrefix(invalid.Error(), "duplicate WITH table name") {
			query = revealing
		}
	}
	return query, err
}

// hasOwnSamples reports whether a user's table or view hides the virtual table samples.
func (a *Archive) hasOwnSamples(ctx context.Context) bool {
	own, err := readTexts(ctx, a.reader, "select name from main.sqlite_schema where lower(name) = 'samples' and type in ('table', 'view')")
	return err != nil || len(own) > 0
}
