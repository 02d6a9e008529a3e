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

func TestFileMovedDuringRun(t *testing.T) {
	other := func(t *testing.T, path string) {
		t.Helper()
		a := openAt(t, path)
		finished(t, a, 1, 1, 10)
		if err := a.Close(); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		name, want string
		move       func(t *testing.T, path string) error
	}{
		{"removed", "was removed", func(_ *testing.T, path string) error { return os.Remove(path) }},
		{"removed with its directory", "was removed", func(_ *testing.T, path string) error { return os.RemoveAll(filepath.Dir(path)) }},
		{"renamed", "or renamed", func(_ *testing.T, path string) error { return os.Rename(path, path+".old") }},
		{"replaced", "was replaced", func(t *testing.T, path string) error {
			other(t, path+".new")
			return os.Rename(path+".new", path)
		}},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			a := open(t)
			noticed := make(chan error, 1)
			if err := a.WatchFile(t.Context(), func(err error) { noticed <- err }); err != nil {
				t.Fatal(err)
			}
			finished(t, a, 2, 2, 50)
			w, err := begin(t.Context(), a, 1, testPhases)
			if err := errors.Join(err, a.CheckFile(), c.move(t, a.path)); err != nil {
				t.Fatal(err)
			}
			moved := <-noticed
			if !errors.Is(moved, ErrArchive) || !strings.Contains(moved.Error(), c.want) {
				t.Errorf("%v, want %s", moved, c.want)
			}
			if beside(a.path, "-wal") || beside(a.path, "-shm") {
				t.Error("side files are left for the next archive of this name")
			}
			if _, err := writeLoad(w, 1, len(testPhases), 2, 50); err != nil {
				t.Fatal(err)
			}
			if err := w.Finish(t.Context(), record.Interrupted, ""); err != nil {
				t.Fatal(err)
			}
			if _, err := begin(t.Context(), a, 1, testPhases); !errors.Is(err, moved) {
				t.Errorf("the next run: %v", err)
			}
			saved := filepath.Join(t.TempDir(), "saved.db")
			if err := a.Backup(t.Context(), saved, false, func(int, int) {}); err != nil {
				t.Fatal(err)
			}
			b := openReadOnly(t, saved)
			if diff := cmp.Diff(toldBy(t, a), toldBy(t, b)); diff != "" || checkSums(t, b, w.ID()) == 0 {
				t.Errorf("the copy lacks results: %s", diff)
			}
			sound(t, b)
			if err := a.Close(); err != nil {
				t.Error(err)
			}
			if c.name == "replaced" {
				replacement := openReadOnly(t, a.path)
				sound(t, replacement)
				if n := one[int](t, replacement, "select count(*) from runs"); n != 1 {
					t.Errorf("the replacement has %d runs", n)
				}
			}
		})
	}
}
