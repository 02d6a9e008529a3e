package archive

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func expectAnswer(t *testing.T, a *Archive, query, want string) {
	t.Helper()
	got, err := answer(t, a, query)
	if err != nil || !cmp.Equal(got, []string{want}) {
		t.Errorf("%s: got %q (error: %v), want %q", query, got, err, want)
	}
}

func TestAUsersTableWithTheNameOfANewerTableIsRead(t *testing.T) {
	const schema = 4
	const results = "select run_id, series, machine from results order by 1, 2"
	plain := openReadOnly(t, ofSchema(t, schema))
	wantResults, err := answer(t, plain, results)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, a := range since {
		for name := range a.tables {
			if a.schema > schema {
				names = append(names, name)
			}
		}
	}
	for _, kind := range []string{"table", "view"} {
		var statements string
		for _, name := range names {
			statements += "create " + kind + " " + strings.ToUpper(name) + " as select 1 as run_id, 'mine' as note;"
		}
		path := withUserObjects(t, schema, statements)
		a := openReadOnly(t, path)
		for _, name := range names {
			expectAnswer(t, a, "select note from "+name, "mine")
			expectAnswer(t, plain, "select count(*) from "+name, "0")
		}
		for query, want := range map[string]string{
			`/* a comment */ select count(*) from "Evidence"`:                      "1",
			"select count(*) from 'evidence', main.hosts, clocks":                  "1",
			"values ((select count(*) from evidence))":                             "1",
			"with recursive own as (select * from hosts) select count(*) from own": "1",
			"with evidence as (select 7 as n) select n from evidence, hosts":       "7",
			"select count(*) from runs join evidence on evidence.run_id = runs.id": "1",
		} {
			expectAnswer(t, a, query, want)
		}

		// benchctl's own view and queries still read the stand-ins.
		got, err := answer(t, a, strings.Replace(results, "from results", "from results join (select note from hosts, group_summaries using (note))", 1))
		if diff := cmp.Diff(wantResults, got); err != nil || diff != "" {
			t.Errorf("results: %v\n%s", err, diff)
		}
		stored, err := a.Evidence(t.Context(), 1)
		if stored != nil || err != nil {
			t.Errorf("evidence %v, error %v", stored, err)
		}
		_, err = Open(t.Context(), path)
		if !errors.Is(err, ErrArchive) || errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "your "+kind) {
			t.Error(err)
		}
	}
}

func TestAUsersSamplesAreCounted(t *testing.T) {
	a := openReadOnly(t, withUserObjects(t, 19, "create table samples as select 5 as latency_ns"))
	expectAnswer(t, a, "select sum(latency_ns) from samples", "5")
}
