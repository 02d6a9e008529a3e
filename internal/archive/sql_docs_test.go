package archive

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// tablesPage is relative to the manual, like every argument of page.
const tablesPage = "../migrations/README.md"

func page(t *testing.T, name string) string {
	t.Helper()
	data, err := os.ReadFile(testenv.Path("docs/" + name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestDocumentedQueriesRun(t *testing.T) {
	a := open(t)
	finished(t, a, 2, 3, 300)
	blocks := regexp.MustCompile("(?s)```sql\n(.*?)```").FindAllStringSubmatch(page(t, "reference/archive.md")+page(t, tablesPage), -1)
	if len(blocks) < 4 {
		t.Fatalf("%d queries", len(blocks))
	}
	for i, block := range blocks {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			rows, err := a.Query(t.Context(), block[1])
			if err != nil {
				t.Fatal(err)
			}
			defer rows.Close()
			n := 0
			for rows.Next() {
				n++
			}
			if n == 0 || rows.Err() != nil {
				t.Errorf("%d rows, %v", n, rows.Err())
			}
		})
	}
}

// TestDocumentedQueriesRunOnRealData runs the queries in docs/guides/queries.md on an archive of
// real runs.
func TestDocumentedQueriesRunOnRealData(t *testing.T) {
	a := openAt(t, ofSchema(t, 6))
	if _, err := a.writer.ExecContext(t.Context(), "insert into events (run_id, at_ns, kind, node, detail) values (2, 2e9, 'node-exited', 'node-1', 'signal: killed')"); err != nil {
		t.Fatal(err)
	}
	if _, err := a.writer.ExecContext(t.Context(), `
		insert into faults (run_id, fault, phase, action, target, nodes, injected_ns, outage_ns, recovered_ns)
		select run_id, 0, name, 'kill', 'leader', '["node-1"]', 2e9, 1e9, 1e9 from phases where run_id = 2 limit 1`); err != nil {
		t.Fatal(err)
	}
	mustExec(t, a, "update runs set workload = 'put-then-get' where workload = 'create-set-delete'; update summaries set op = 'put' where op = 'create'")
	deriveAll(t, a)
	_, section, _ := strings.Cut(page(t, "guides/queries.md"), "\n## SQL\n")
	section, _, _ = strings.Cut(section, "\n## ")
	answered := regexp.MustCompile("(?s)\n### ([^\n]+)\n[^#]*?```sql\n(.*?)```\n\n```\n([^\n]+)\n").FindAllStringSubmatch(section, -1)
	if len(answered) < 4 || len(answered) != strings.Count(section, "```sql") {
		t.Fatalf("%d queries with their answers", len(answered))
	}
	for _, q := range answered {
		t.Run(q[1], func(t *testing.T) {
			rows, err := a.Query(t.Context(), q[2])
			if err != nil {
				t.Fatal(err)
			}
			defer rows.Close()
			columns, err := rows.Columns()
			if err != nil {
				t.Fatal(err)
			}
			if want := strings.Fields(q[3]); !slices.Equal(columns, want) {
				t.Errorf("columns %q, and the page shows %q", columns, want)
			}
			if !rows.Next() || rows.Err() != nil {
				t.Errorf("no row, %v", rows.Err())
			}
		})
	}
}

// TestDocsListEveryColumn checks the documented tables against the schema.
func TestDocsListEveryColumn(t *testing.T) {
	a := open(t)
	if want := fmt.Sprintf("This page describes version %d.", Schema); !strings.Contains(page(t, tablesPage), want) {
		t.Errorf("the page lacks: %s", want)
	}
	sections := map[string]string{}
	for _, section := range strings.Split(page(t, tablesPage), "\n### ")[1:] {
		name, text, _ := strings.Cut(section, "\n")
		text, _, _ = strings.Cut(text, "\n## ")
		sections[name] = text
	}
	rows, err := a.Query(t.Context(), "select t.name, c.name from sqlite_schema t, pragma_table_info(t.name) c where t.type = 'table' and t.name not like 'sqlite%' and t.name not like 'goose%'")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	row := regexp.MustCompile(`(?m)^\| ([a-z0-9_, ]+) \|`)
	for rows.Next() {
		var table, column string
		if err := rows.Scan(&table, &column); err != nil {
			t.Fatal(err)
		}
		found := false
		for _, cell := range row.FindAllStringSubmatch(sections[table], -1) {
			for name := range strings.SplitSeq(cell[1], ", ") {
				found = found || name == column
			}
		}
		if !found {
			t.Errorf("the page does not describe %s.%s", table, column)
		}
	}
	if rows.Err() != nil {
		t.Error(rows.Err())
	}
}
