package archive

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestRepairSetsCorruptRunsAside(t *testing.T) {
	testenv.WithoutRace(t)
	db, path, _ := changing(t, eventful(t))
	if _, err := db.Exec(unruly + `
		update chunks set data = x'00' where id = (select min(id) from chunks where run_id = 2);
		update experiments set command = 'benchctl run --faster' where id = (select experiment from runs where id = 3)`); err != nil {
		t.Fatal(err)
	}
	before := files(t, path)
	want, err := openReadOnly(t, path).Account(t.Context(), 1)
	if err != nil {
		t.Fatal(err)
	}
	done, err := Repair(t.Context(), path, nil)
	if diff := cmp.Diff(Repaired{Kept: path + ".damaged", Runs: 2, SetAside: []int64{2}, Warned: []int64{3}, From: Schema}, done); diff != "" || err != nil {
		t.Fatal(err, diff)
	}
	a := openAt(t, path)
	sound(t, a)
	got, err := a.Account(t.Context(), 1)
	if diff := cmp.Diff(want, got); diff != "" || err != nil {
		t.Error(err, diff)
	}
	run, err := a.Run(t.Context(), 3)
	if err != nil || !slices.Equal(run.Warnings, []string{"this run's row in the table experiments was changed after the run had ended"}) ||
		len(run.WarningDetails) != 1 || run.WarningDetails[0].Code != "record-changed" {
		t.Errorf("%q, %v", run.Warnings, err)
	}
	if next, _ := finished(t, a, 1, 1, 10); next != 4 {
		t.Errorf("the next run is %d", next)
	}
	if kept := files(t, done.Kept)[filepath.Base(done.Kept)]; kept != before[filepath.Base(path)] {
		t.Errorf("what was kept is %s, and was %v", kept, before)
	}
	if left, err := filepath.Glob(path + ".repaired*"); err != nil || len(left) > 0 {
		t.Error("it leaves", left, err)
	}
}

// TestRepairOfCorruptPages checks that a repair either produces an archive that passes
// Verify or changes nothing.
func TestRepairOfCorruptPages(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	whole, err := os.ReadFile(eventful(t))
	if err != nil {
		t.Fatal(err)
	}
	repaired, left := 0, int64(0)
	for page := 3; page < len(whole)/pageSize; page += len(whole) / pageSize / 6 {
		path := filepath.Join(t.TempDir(), "a.db")
		data := append([]byte(nil), whole...)
		clear(data[page*pageSize:][:pageSize])
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		before := files(t, path)
		done, err := Repair(t.Context(), path, nil)
		if err != nil {
			if diff := cmp.Diff(before, files(t, path)); diff != "" || !errors.Is(err, ErrArchive) {
				t.Errorf("page %d: %v, and %s", page, err, diff)
			}
			continue
		}
		repaired, left = repaired+1, left+done.Runs
		if v := verification(t, path); len(v.Problems) > 0 || v.Runs != done.Runs {
			t.Errorf("page %d: %d runs are left: %v", page, done.Runs, v)
		}
	}
	if repaired < 3 || left < 6 {
		t.Errorf("%d were repaired, with %d runs", repaired, left)
	}
}

func TestRepairRejectsArchiveInUse(t *testing.T) {
	a := open(t)
	if _, err := begin(t.Context(), a, 1, testPhases); err != nil {
		t.Fatal(err)
	}
	if _, err := Repair(t.Context(), a.Path(), nil); !errors.Is(err, ErrBusy) {
		t.Error(err)
	}
	if left, err := filepath.Glob(a.Path() + ".*"); err != nil || len(left) > 0 {
		t.Error("it leaves", left, err)
	}
}
