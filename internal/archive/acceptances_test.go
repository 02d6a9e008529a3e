package archive

import (
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

// accepted returns an open archive with one acceptance.
func accepted(t *testing.T, path string) *Archive {
	t.Helper()
	a, err := Open(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := a.Accept(t.Context(), "why", []record.Acceptance{{Run: 1, Metric: "p99", Part: "p//get", Results: 4}}); err != nil {
		t.Fatal(err)
	}
	return a
}

func expectAcceptance(t *testing.T, path string) {
	t.Helper()
	all, err := openReadOnly(t, path).Acceptances(t.Context())
	if err != nil || len(all) != 1 || all[0].Run != 1 || all[0].Reason != "why" {
		t.Errorf("%+v, %v", all, err)
	}
}

func TestTheFileAloneHasTheCommitsOfAClosedWriter(t *testing.T) {
	path := ofSchema(t, Schema-1)
	a := accepted(t, path)
	expectAcceptance(t, path) // this reader stays open, as the web UI does
	if err := a.Close(); err != nil {
		t.Fatal(err)
	}
	copied := filepath.Join(t.TempDir(), "copy.db")
	if err := copyFile(path, copied); err != nil {
		t.Fatal(err)
	}
	expectAcceptance(t, copied)
}

func TestRepairKeepsAcceptances(t *testing.T) {
	path := ofSchema(t, Schema-1)
	if err := accepted(t, path).Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := Repair(t.Context(), path, func(_, _ int64) {}); err != nil {
		t.Fatal(err)
	}
	expectAcceptance(t, path)
}

func TestCapacitySearchesAreFoundByTheirPlan(t *testing.T) {
	path := ofSchema(t, Schema-1)
	db := plainly(t, path)
	defer db.Close()
	for _, plan := range []string{`{"capacity":{}}`, `{"sizing":[1,2]}`} {
		_, err := db.Exec(`update experiments set plan = iif(id = 1, ?, '{"labels":{"capacity":"x","sizing":"x"}}')`, plan)
		if err != nil {
			t.Fatal(err)
		}
		ids, err := openReadOnly(t, path).CapacitySearches(t.Context())
		if err != nil || len(ids) != 1 || ids[0] != 1 {
			t.Error(plan, ids, err)
		}
	}
}
