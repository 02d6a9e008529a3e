package archive

import (
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// SQLite has no error codes for unknown and ambiguous names, so these patterns match its messages.
var (
	columnError = regexp.MustCompile(`^(?:no such column: |ambiguous column name: |cannot join using column )"?(?:\w+\.)*([^\s"]*)`)
	tableError  = regexp.MustCompile(`^no such table: (?:\w+\.)?(.*)`)
)

// explainNames returns the error for a query with a wrong column or table name, which lists the
// valid names. It returns nil for other errors, and if the names cannot be read.
func (a *Archive) explainNames(ctx context.Context, query string, cause error) error {
	column, table := columnError.FindStringSubmatch(cause.Error()), tableError.FindStringSubmatch(cause.Error())
	if column == nil && table == nil {
		return nil
	}
	if table != nil && a.schema < derivedSchema && slices.Contains([]string{leadTable.name, sizingTable.name}, strings.ToLower(table[1])) {
		return a.underivedError("this archive")
	}
	if table != nil && a.schema < librariesSchema && strings.EqualFold(table[1], librariesView) {
		return a.underivedError("this archive")
	}
	columns, err := a.Columns(ctx)
	if err != nil {
		return nil
	}
	tables := slices.Sorted(maps.Keys(columns))
	if table != nil {
		return queryError(fmt.Sprintf("query: %v%s; the tables are %s", cause, usererr.DidYouMean(table[1], tables), strings.Join(tables, ", ")))
	}
	var lists, candidates []string
	for _, name := range namedTables(query) {
		if len(columns[name]) > 0 {
			lists = append(lists, fmt.Sprintf("the columns of %s are %s", name, strings.Join(columns[name], ", ")))
			candidates = append(candidates, columns[name]...)
		}
	}
	if len(lists) == 0 {
		return nil
	}
	name, hint := strings.ToLower(column[1]), ""
	if !slices.Contains(candidates, name) {
		hint = suggestColumn(name, candidates, columns)
	}
	return queryError(fmt.Sprintf("query: %v%s; %s", cause, hint, strings.Join(lists, "; ")))
}

// Columns returns the columns of each table and view that a query can name.
func (a *Archive) Columns(ctx context.Context) (map[string][]string, error) {
	columns, err := readColumns(ctx, a.reader)
	if err != nil {
		return nil, explain(a.path, "list the tables", err)
	}
	// An older archive gets its newer tables as temporary objects, and samples is a virtual table.
	temporary, err := readTexts(ctx, a.reader, "select name from temp.sqlite_schema where type in ('table', 'view')")
	for _, name := range append(temporary, "samples") {
		columns.read(ctx, a.reader, name)
	}
	maps.DeleteFunc(columns, func(name string, _ []string) bool {
		return strings.HasPrefix(name, "sqlite_") || name == "goose_db_version"
	})
	return columns, explain(a.path, "list the tables", err)
}

// suggestColumn names the other tables that have a column, or else the closest of the candidates.
func suggestColumn(name string, candidates []string, columns tableColumns) string {
	var owners []string
	for _, table := range slices.Sorted(maps.Keys(columns)) {
		if slices.Contains(columns[table], name) {
			owners = append(owners, table)
		}
	}
	if len(owners) > 0 {
		return " (it is in " + strings.Join(owners, ", ") + ")"
	}
	if slices.Contains(candidates, name+"_ns") {
		return " (did you mean " + name + "_ns?)"
	}
	return usererr.DidYouMean(name, candidates)
}

// queryWord matches a string, a comment, a name or a comma.
var queryWord = regexp.MustCompile(`(?s)'[^']*'|--[^\n]*|/\*.*?\*/|\w+|,`)

// namedTables returns the distinct words of a query's FROM clauses, in lower case. Its tables are
// among them.
func namedTables(query string) (names []string) {
	inFrom := false
	for _, word := range queryWord.FindAllString(strings.ToLower(query), -1) {
		switch word {
		case "from", "join":
			inFrom = true
		case "select", "where", "on", "using", "group", "order":
			inFrom = false
		default:
			if inFrom {
				names = append(names, word)
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}
