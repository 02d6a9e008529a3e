package postgres

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestSessionSettings(t *testing.T) {
	r := newSessionRig(t, driver.Setup{Options: map[string]string{"config." + isolationLevel: "'repeatable read'", "config.jit": on}})
	s := r.client()
	ask := func(on pool, query string) (lines []string) {
		t.Helper()
		r.must(s.call(t.Context(), on, func(c *conn) error {
			results, err := c.pg.Exec(t.Context(), query).ReadAll()
			for _, result := range results {
				for _, row := range result.Rows {
					lines = append(lines, string(row[0]))
				}
			}
			return err
		}))
		return lines
	}
	const show = "SHOW transaction_isolation; SHOW jit; SHOW enable_seqscan"
	for want, on := range map[string]pool{"repeatable read, on, off": s.writer, "read committed, off, off": s.store.spare} {
		if got := strings.Join(ask(on, show), ", "); got != want {
			t.Errorf("the settings are %s, want %s", got, want)
		}
	}

	plan := strings.Join(ask(s.writer, "PREPARE list AS "+s.store.statements[sqlList]+"; EXPLAIN EXECUTE list('/a/', '/a0')"), "\n")
	if !strings.HasPrefix(plan, "Index") {
		t.Errorf("a list is no range scan:\n%s", plan)
	}

	// The writer's snapshot is older than the listener.
	r.exec(r.admin, "SELECT {schema}.subscribe('/other/')")
	r.exec(r.admin, "BEGIN; SELECT 1")
	events := r.watch(t.Context(), s, "/late/")
	r.exec(r.admin, "INSERT INTO {schema}.keys VALUES ('/late/a', ''); COMMIT")
	r.expect(events, driver.Created, "/late/a", nil)
}

func TestStandbysServeNoSerializableReads(t *testing.T) {
	setup := driver.Setup{Nodes: 3, Reads: driver.Linearizable, Options: map[string]string{"config." + isolationLevel: "serializable"}}
	onPrimary := checkIsolation(setup)
	setup.Reads = driver.Stale
	if onPrimary != nil || checkIsolation(setup) == nil {
		t.Errorf("reads of the primary: %v; of standbys: %v", onPrimary, checkIsolation(setup))
	}
}
