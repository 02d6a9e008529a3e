package archive

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// deriveAll gives every experiment one lead and one candidate, both without figures.
func deriveAll(t *testing.T, a *Archive) {
	t.Helper()
	experiments, err := a.Underived(t.Context(), true)
	for _, e := range experiments {
		source := DerivedSource{Experiment: e.ID, Started: time.Unix(1e9, 0), Workload: "put-then-get"}
		e.Leads = []DerivedLead{{DerivedSource: source, MainSetup: true}}
		e.Sizings = []DerivedSizing{{DerivedSource: source}}
		err = errors.Join(err, a.StoreDerived(t.Context(), e))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func isUnderived(t *testing.T, a *Archive, query string) bool {
	t.Helper()
	_, err := answer(t, a, query)
	if err != nil && (!errors.Is(err, ErrQuery) || !strings.Contains(err.Error(), "benchctl archive upgrade")) {
		t.Errorf("%s: %v", query, err)
	}
	return err != nil
}

func TestQueriesNeverReadOutdatedConclusions(t *testing.T) {
	if !isUnderived(t, openReadOnly(t, ofSchema(t, 19)), "select * from leads") {
		t.Error("an older schema has leads")
	}
	a := openAt(t, ofSchema(t, 6))
	mustExec(t, a, "create view mine as select ratio from leads")
	queries := map[string]bool{
		"select * from leads":                           true,
		"select count(*) from main.Sizings":             true,
		"select * from mine":                            true,
		"with leads as (select 1) select * from leads":  false,
		"select count(*) as leads, 'sizings' from runs": false,
	}
	for _, change := range []string{
		"select 1",
		"delete from runs where id = 2",
		"update runs set ended_at = '2100-01-01T00:00:00.000Z' where id = 1",
		"update experiments set extension = '{}' where id = 1",
	} {
		mustExec(t, a, "pragma foreign_keys = off; "+change)
		for query, want := range queries {
			if got := isUnderived(t, a, query); got != want {
				t.Errorf("after %q, %q is rejected: %v", change, query, got)
			}
		}
		deriveAll(t, a)
		for query := range queries {
			if isUnderived(t, a, query) {
				t.Errorf("%q is rejected although the rows are fresh", query)
			}
		}
	}
	const unknown = "select count(*) from leads, sizings using (experiment) where coalesce(ratio, low, ahead_value, leads.nodes, value, headroom, crash_outage_ns, crash_at_least) is null"
	if got, want := one[int64](t, a, unknown), one[int64](t, a, "select count(*) from experiments"); got != want {
		t.Errorf("%d pairs of rows with unknown figures, want %d", got, want)
	}
}

func TestQueriesWarnOfExperimentsWithoutConclusions(t *testing.T) {
	a := open(t)
	finished(t, a, 1, 1, 10)
	expectWarning := func(want string) {
		t.Helper()
		rows, err := a.Query(t.Context(), "select * from leads")
		if err != nil {
			t.Fatal(err)
		}
		defer rows.Close()
		if !strings.Contains(rows.Warning, want) {
			t.Errorf("warning %q, want %q", rows.Warning, want)
		}
	}
	expectWarning("in progress")
	own, err := a.Underived(t.Context(), false)
	if err != nil || len(own) != 1 {
		t.Fatal(own, err)
	}
	own[0].Error = "a reason"
	err = a.StoreDerived(t.Context(), own[0])
	if err != nil {
		t.Fatal(err)
	}
	expectWarning("a reason")
}

func TestRowsOfOtherRulesAreReadableAndDerivedAgain(t *testing.T) {
	a := openAt(t, ofSchema(t, 6))
	for _, rules := range []string{"", " rules 0"} { // release 0.15.0 named none
		deriveAll(t, a)
		mustExec(t, a, "update derivations set fingerprint = replace(fingerprint, ' rules "+derivedRules+"', '"+rules+"') where experiment = 1")
		outdated, err := a.Underived(t.Context(), false)
		if err != nil || len(outdated) != 1 || outdated[0].ID != 1 {
			t.Errorf("with %q, the outdated experiments are %+v: %v", rules, outdated, err)
		}
		warnings, err := a.checkDerived(t.Context(), "select * from leads", nil)
		if err != nil || len(warnings) != 1 || !strings.Contains(warnings[0], "benchctl archive upgrade") {
			t.Errorf("with %q, a query has the warnings %q: %v", rules, warnings, err)
		}
	}
}

func TestUsersLeadsAreReadButBlockTheUpgrade(t *testing.T) {
	for _, kind := range []string{"table", "view"} {
		path := withUserObjects(t, 19, "create "+kind+" leads as select 7 as mine")
		if got := one[int64](t, openReadOnly(t, path), "select mine from leads"); got != 7 {
			t.Errorf("the %s has %d", kind, got)
		}
		_, err := Open(t.Context(), path)
		if !errors.Is(err, ErrArchive) || errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), kind+` "leads"`) {
			t.Error(err)
		}
	}
}

func TestWarmupOfSamplesBreaksNoJoin(t *testing.T) {
	a := openReadOnly(t, ofSchema(t, 6))
	want, err := answer(t, a, "select sum(samples) from phases where not warmup")
	if err != nil {
		t.Fatal(err)
	}
	const on = " p on p.run_id = s.run_id and p.name = s.phase "
	for _, query := range []string{
		"select count(*) from samples where not warmup",
		"select count(*) from samples s join phases" + on + "where not warmup",
		"select sum(chunk_count) from samples s join phases" + on + "where not warmup",
		"select count(*) from samples s join (select * from phases)" + on + "where not warmup",
		"with recursive own as (select * from phases) select count(*) from samples s join own" + on + "where not warmup",
		"with own as (select 1) select count(*) from samples s join phases" + on +
			"join runs r on r.id = s.run_id join environments e on e.id = environment where not warmup and coalesce(r.fsync_ns, 0) >= 0",
	} {
		got, err := answer(t, a, query)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", query, err, diff)
		}
	}
}

func TestAUsersObjectStaysInThePlaceOfTheLibrariesView(t *testing.T) {
	for _, kind := range []string{"table", "view"} {
		path := ofSchema(t, librariesSchema-1)
		db := plainly(t, path)
		_, err := db.ExecContext(t.Context(), "create "+kind+" Sizing_Libraries as select 'mine' as note")
		db.Close()
		if err != nil {
			t.Fatal(err)
		}
		notes, err := readTexts(t.Context(), openAt(t, path).reader, "select note from sizing_libraries")
		if err != nil || len(notes) != 1 {
			t.Errorf("after the upgrade, the %s has %q: %v", kind, notes, err)
		}
	}
}
