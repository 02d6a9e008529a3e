package archive

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// fillUp keeps a directory's filesystem full until `free` is called.
func fillUp(t *testing.T, directory string) (free func()) {
	t.Helper()
	ballast := filepath.Join(directory, "ballast")
	if err := os.WriteFile(ballast, make([]byte, 64<<20), 0o600); !errors.Is(err, unix.ENOSPC) {
		t.Fatal(err)
	}
	return func() {
		if err := os.Remove(ballast); err != nil {
			t.Fatal(err)
		}
	}
}

// external returns an archive's runs in the form of imported results.
func external(t *testing.T, path string) []External {
	t.Helper()
	a := openReadOnly(t, path)
	var figures []External
	for id := range one[int64](t, a, "select max(id) from runs") {
		run, err := a.Run(t.Context(), id+1)
		if err != nil {
			t.Fatal(err)
		}
		phases, err := a.Phases(t.Context(), run.ID)
		if err != nil {
			t.Fatal(err)
		}
		summaries, err := a.Summaries(t.Context(), run.ID)
		if err != nil {
			t.Fatal(err)
		}
		run.UID, run.Origin = fmt.Sprint("other-", run.ID), &record.Origin{Kind: record.External, Source: "other.csv"}
		figures = append(figures, External{
			Run: run, Environment: &record.Environment{}, Phases: phases, Summaries: summaries,
			Load: record.Workload{Name: run.Workload, Version: run.WorkloadVersion, SHA256: run.WorkloadSHA256, Definition: []byte("{}")},
		})
	}
	return figures
}

// TestMaintenanceOnFullDisk fills the disk before a merge, an import, a backup and a
// prune. Each must report the error, leave the archive intact, and succeed once space is
// available.
func TestMaintenanceOnFullDisk(t *testing.T) {
	testenv.WithoutRace(t)
	source := filepath.Join(t.TempDir(), "from.db")
	from := openAt(t, source)
	for range 4 {
		finished(t, from, 1, 4, 2000)
	}
	closeNow(t, from)
	figures := external(t, source)
	data, err := os.ReadFile(source)
	if err != nil {
		t.Fatal(err)
	}
	for name, work := range map[string]func(a *Archive) error{
		"merge": func(a *Archive) error {
			_, err := a.Merge(t.Context(), from, MergeOptions{}, silent)
			return err
		},
		"import": func(a *Archive) error {
			_, err := a.Import(t.Context(), "benchctl import", figures)
			return err
		},
		"backup": func(a *Archive) error { return a.Backup(t.Context(), a.Path()+".copy", true, silent) },
		"prune": func(a *Archive) error {
			p, err := a.Prunable(t.Context(), time.Now().Add(time.Hour))
			if err == nil {
				_, err = a.Prune(t.Context(), p, unseen)
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			directory := tmpfs(t, "size=4m")
			path := filepath.Join(directory, "a.db")
			if name == "merge" || name == "import" {
				closeNow(t, openAt(t, path))
				from = openReadOnly(t, source)
			} else if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
			a := openAt(t, path)
			before := toldBy(t, a)
			free := fillUp(t, directory)
			if err := work(a); !errors.Is(err, ErrFull) {
				t.Errorf("on a full disk: %v", err)
			}
			if after := toldBy(t, a); len(after) != len(before) {
				t.Errorf("%d runs are there, %d were", len(after), len(before))
			}
			closeNow(t, a)
			free()
			a = openAt(t, path)
			sound(t, a)
			if err := work(a); err != nil {
				t.Error("when there is room:", err)
			}
			sound(t, a)
			if n := one[int](t, a, "select count(*) from runs"); n != 4 {
				t.Errorf("%d runs", n)
			}
		})
	}
}
