package archive

import (
	"database/sql"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// lastUnprefixedSchema is the last schema that added columns, or names without the reserved prefix.
const lastUnprefixedSchema = 23

// releasedResults lists the columns that the view results had with that schema.
const releasedResults = `run_id experiment repeat started_at series configuration workload workload_version store store_version
	nodes threads reads node_hosts distance disk fsync node_cores clients conditions params options env labels hosts endpoints
	machine filesystem origin invalid phase client_group op offered_rate throughput_per_thread throughput ops errors seconds
	mean_ns p50_ns p90_ns p95_ns p99_ns p999_ns max_ns hdr controller geometric connections variant`

// unreservedNames lists the objects without the reserved prefix, and their columns.
func unreservedNames(t *testing.T, db *sql.DB) []string {
	t.Helper()
	names, err := readTexts(t.Context(), db, `
		with objects as (select type, name from sqlite_schema where name not glob 'sqlite_*' and name not glob ? || '*')
		select name from objects
		union all select o.name || '.' || c.name from objects o, pragma_table_xinfo(o.name) c where o.type in ('table', 'view')
		order by 1`, reservedPrefix)
	if err != nil {
		t.Fatal(err)
	}
	return names
}

func TestNewNamesCannotCollideWithAUsers(t *testing.T) {
	old := plainly(t, withUserObjects(t, lastUnprefixedSchema,
		"drop view if exists results; create table results ("+strings.Join(strings.Fields(releasedResults), ", ")+")"))
	defer old.Close()
	released := unreservedNames(t, old)
	for name, c := range map[string]struct {
		migration string
		want      []string
	}{
		"the current schema": {"select 1", []string{}},
		"reserved names":     {"create table benchctl_x (a unique); create index benchctl_y on runs (store)", []string{}},
		"a table":            {"create table x (a)", []string{"x", "x.a"}},
		"an index":           {"create index x on runs (store)", []string{"x"}},
		"a trigger":          {"create trigger x after insert on runs begin select 1; end", []string{"x"}},
		"a column":           {"alter table runs add column x text", []string{"runs.x"}},
		"a column of a view": {"drop view results; create view results as select 1 as x", []string{"results.x"}},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "new.db")
			_, err := prepare(t.Context(), path)
			if err != nil {
				t.Fatal(err)
			}
			db := plainly(t, path)
			defer db.Close()
			_, err = db.Exec(c.migration)
			if err != nil {
				t.Fatal(err)
			}
			added := slices.DeleteFunc(unreservedNames(t, db), func(name string) bool { return slices.Contains(released, name) })
			if diff := cmp.Diff(c.want, added); diff != "" {
				t.Errorf("new data belongs in a new table whose name begins with %s:\n%s", reservedPrefix, diff)
			}
		})
	}
}

func TestAUsersObjectWithAReservedNameIsLeftAlone(t *testing.T) {
	for _, statement := range []string{
		"create table benchctl_removed_digests as select 'mine' as sha256, '' as removed_at",
		"create view Benchctl_Removed_Digests as select 1",
		"create index benchctl_removed_digests on runs (store)",
	} {
		path := withUserObjects(t, lastUnprefixedSchema, statement)
		const objects = "select name, sql, (select max(version_id) from goose_db_version) from sqlite_schema"
		before := plainResult(t, path, objects)
		_, err := Open(t.Context(), path)
		if !errors.Is(err, ErrArchive) || errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), reservedPrefix+" are reserved") {
			t.Errorf("%s: %v", statement, err)
		}
		if diff := cmp.Diff(before, plainResult(t, path, objects)); diff != "" {
			t.Errorf("%s: the archive changed: %s", statement, diff)
		}
	}
}
