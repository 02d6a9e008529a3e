package archive

import (
	"database/sql/driver"
	_ "embed"
	"fmt"
	"strings"
	"sync"

	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// The view `results` holds no data, and its columns follow the table of dimensions, so no migration
// defines it. Writers store it for other SQLite clients, which means that it may use only the
// functions of SQLite 3.38. Readers create a temporary one if the stored view is missing or outdated.

//go:embed results_view.sql
var resultsTemplate string

const (
	createView = "CREATE VIEW " // as SQLite spells it in sqlite_schema
	// resultsHeader tells the view from a user's object of the same name, which is left alone.
	resultsHeader = "results as /* maintained by benchctl */\n"
	storedResults = "select coalesce(max(sql), '') from main.sqlite_schema where lower(name) = 'results' and type != 'trigger'"
)

// resultsView returns the view's definition, from its name on.
var resultsView = sync.OnceValue(func() string {
	var dimensions, conditions, metrics []string
	for _, d := range dimension.All {
		value := keyColumns[d.Key]
		if hasResultsColumn(d) {
			dimensions = append(dimensions, value+" as "+quoteName(d.Field()))
		}
		conditions = append(conditions, fmt.Sprintf("coalesce(' %s:' || nullif(nullif(%s, ''), '%s'), '')", d.Key, value, d.Default))
	}
	for name := range strings.FieldsSeq("throughput ops errors seconds mean_ns p50_ns p90_ns p95_ns p99_ns p999_ns max_ns hdr") {
		value := fmt.Sprintf("iif(g.run_id is null, s.%[1]s, g.%[1]s)", name)
		switch name { // an import stores zeros for the counts that it lacks
		case "ops":
			value = "iif(r.origin is not null and s.ops + s.errors = 0, null, " + value + ")"
		case "errors":
			value = "iif(r.origin is not null and s.errors = 0 and (s.ops = 0 or " + warned(warning.ErrorsUnknown) + "), null, " + value + ")"
		}
		metrics = append(metrics, value+" as "+name)
	}
	const newLine = "\n       "
	return resultsHeader + variantTables("") + strings.NewReplacer(
		"{dimensions}", strings.Join(dimensions, ","+newLine),
		"{conditions}", strings.Join(conditions, newLine+"|| "),
		"{metrics}", strings.Join(metrics, ","+newLine),
		"{invalid}", cleanups(nil).invalidResult(),
		"{given connections}", givenConnections,
		"{connections}", keyColumns[dimension.SharingKey],
	).Replace(strings.TrimSpace(resultsTemplate))
})

// hasResultsColumn reports whether a dimension has a column of its own. The others appear only in `conditions`,
// because a new column in a released view could make a user's query ambiguous.
func hasResultsColumn(d *dimension.Dimension) bool {
	const lastPlanVersionWithColumns = 4
	return d.PlanVersion <= lastPlanVersionWithColumns
}

// isResultsView reports whether a stored definition is that of benchctl's view, in any release.
func isResultsView(stored string) bool { return strings.HasPrefix(stored, createView+resultsHeader) }

// needsResultsView reports whether the view is missing or outdated, given its stored definition.
func needsResultsView(stored string) bool {
	return stored == "" || isResultsView(stored) && stored != createView+resultsView()
}

// showResultsView gives a reader the current view.
func showResultsView(c *sqlite3.SQLiteConn) error {
	rows, err := c.Query(storedResults, nil)
	if err != nil {
		return err
	}
	row := make([]driver.Value, 1)
	err = rows.Next(row)
	rows.Close()
	stored, _ := row[0].(string)
	if err != nil || !needsResultsView(stored) {
		return err
	}
	_, err = c.Exec("create temp view "+resultsView(), nil)
	return err
}
