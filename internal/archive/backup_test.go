package archive

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestBackupWhileARunIsRecorded(t *testing.T) {
	defer func(before int) { backupPages = before }(backupPages)
	backupPages = 8
	a := open(t)
	finished(t, a, 2, 3, 400)
	before := toldBy(t, a)
	w, err := begin(t.Context(), a, 1, testPhases)
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "copy.db")
	steps := 0
	err = a.Backup(t.Context(), path, false, func(done, total int) {
		if steps++; steps == 2 { // this write must not appear in the snapshot
			finished(t, a, 1, 3, 400)
		}
		if done > total || steps > 1000 {
			t.Fatalf("step %d: %d of %d pages", steps, done, total)
		}
	})
	if err != nil || steps < 4 {
		t.Fatalf("%d steps, %v", steps, err)
	}
	if entries, err := os.ReadDir(filepath.Dir(path)); err != nil || len(entries) != 1 {
		t.Errorf("extra files next to the backup: %v, %v", entries, err)
	}
	b := openReadOnly(t, path)
	if diff := cmp.Diff(before, toldBy(t, b)); diff != "" {
		t.Error(diff)
	}
	if run, err := b.Run(t.Context(), w.ID()); err != nil || run.State != record.Running {
		t.Errorf("the run that is recorded is %s, %v", run.State, err)
	}
	sound(t, b)
	if err := w.Finish(t.Context(), record.Interrupted, ""); err != nil {
		t.Fatal(err)
	}
}

func TestBackupOverwritesOnlyOnRequest(t *testing.T) {
	a, dir := open(t), t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"taken.db", "used.db-wal"} {
		if err := os.WriteFile(at(name), []byte("mine"), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Symlink(a.Path(), at("link.db")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path    string
		replace bool
		want    string
	}{
		{at("taken.db"), false, "already exists"},
		{at("used.db"), true, "SQLite would treat it as part of the backup"},
		{a.Path(), true, "is the archive itself"},
		{at("link.db"), true, "is the archive itself"},
		{dir, true, "is a directory"},
		{at("none/b.db"), false, "does not exist: create it"},
	} {
		if err := a.Backup(t.Context(), c.path, c.replace, silent); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.path, err, c.want)
		}
	}
	if content, err := os.ReadFile(at("taken.db")); err != nil || string(content) != "mine" {
		t.Errorf("%s, %v", content, err)
	}
	if err := a.Backup(t.Context(), at("taken.db"), true, silent); err != nil {
		t.Error(err)
	}
	sound(t, openReadOnly(t, at("taken.db")))
	if err := a.Backup(t.Context(), at("taken.db"), false, silent); !errors.Is(err, ErrExists) {
		t.Error(err)
	}
}
