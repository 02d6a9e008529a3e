package tempdir

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"
)

// TestMain lets the test binary also act as an owner process that tests can kill. In that
// mode, it creates a directory under each path argument, prints the new paths and waits.
func TestMain(m *testing.M) {
	if os.Getenv("OWNED_TEST_OWNER") == "" {
		os.Exit(m.Run())
	}
	for _, dir := range os.Args[1:] {
		f, err := Make(dir, "run-1")
		if err == nil {
			err = os.WriteFile(filepath.Join(f.Path, "data"), []byte("x"), 0o600)
		}
		if err != nil {
			fmt.Println(err)
			os.Exit(1)
		}
		fmt.Println(f.Path)
	}
	_, _ = io.Copy(io.Discard, os.Stdin) // until the test ends
}

// killed creates directories from two processes, kills one, and keeps the other alive
// until the test ends. It returns the live owner's directories.
func killed(t *testing.T, dirs ...string) (alive []string) {
	t.Helper()
	for _, kill := range []bool{true, false} {
		owner := exec.Command(os.Args[0], dirs...)
		owner.Env = append(os.Environ(), "OWNED_TEST_OWNER=1")
		if _, err := owner.StdinPipe(); err != nil {
			t.Fatal(err)
		}
		out, err := owner.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := owner.Start(); err != nil {
			t.Fatal(err)
		}
		end := func() {
			_ = owner.Process.Kill()
			_ = owner.Wait() // it was killed
		}
		lines := bufio.NewScanner(out)
		for range dirs {
			if !lines.Scan() {
				t.Error("the owner has ended")
			}
			if !kill {
				alive = append(alive, lines.Text())
			}
		}
		if kill {
			end()
		} else {
			t.Cleanup(end)
		}
	}
	return alive
}

func names(t *testing.T, dir string) (all []string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		all = append(all, filepath.Join(dir, entry.Name()))
	}
	return all
}

func TestRemovesOnlyOrphanedDirectories(t *testing.T) {
	temporary, data := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temporary)
	alive := killed(t, temporary, data)
	mine, err := Make(temporary, "plugin")
	if err != nil {
		t.Fatal(err)
	}
	kept, err := Keepable(data, "run-2")
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(kept.Path, "data"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	old, young := filepath.Join(temporary, "benchctl-run-3-1"), filepath.Join(temporary, "benchctl-run-3-2")
	for _, dir := range []string{old, young} {
		if err := os.Mkdir(dir, 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dir, unfinished), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Chtimes(old, time.Time{}, time.Now().Add(-2*making)); err != nil {
		t.Fatal(err)
	}

	Sweep(temporary)
	if left := names(t, data); len(left) != 2 || left[0] != min(alive[1], kept.Path) || left[1] != max(alive[1], kept.Path) {
		t.Errorf("left are %q, want %q and %q", left, alive[1], kept.Path)
	}
	want := map[string]bool{alive[0]: true, mine.Path: true, young: true}
	for _, left := range names(t, temporary) {
		if _, err := os.Stat(filepath.Join(left, realPathFile)); err == nil {
			continue // the live owner's note
		}
		if !want[left] {
			t.Errorf("%s is left", left)
		}
		delete(want, left)
	}
	if len(want) > 0 {
		t.Errorf("removed: %v", want)
	}
	if err := mine.Remove(); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat(mine.Path); !os.IsNotExist(err) {
		t.Errorf("its owner has not removed it: %v", err)
	}
}

// Other users can plant entries in the temporary directory that look like owned
// directories.
func TestIgnoresEntriesPlantedByOthers(t *testing.T) {
	dir, theirs := t.TempDir(), t.TempDir()
	file := filepath.Join(theirs, "file")
	if err := os.WriteFile(file, []byte("precious"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, bait := range map[string]func(string) error{
		"benchctl-a": func(path string) error { return os.Symlink(theirs, path) },
		"benchctl-b": func(path string) error {
			return os.Symlink(file, filepath.Join(path, mark))
		},
		"benchctl-c": func(path string) error { return os.WriteFile(filepath.Join(path, mark, "x"), nil, 0o600) },
		"benchctl-d": func(path string) error { // a note that points to an unrelated directory
			if err := os.WriteFile(filepath.Join(path, mark), nil, 0o600); err != nil {
				return err
			}
			return os.WriteFile(filepath.Join(path, realPathFile), []byte(theirs), 0o600)
		},
	} {
		path := filepath.Join(dir, name)
		if name != "benchctl-a" {
			if err := os.Mkdir(path, 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if name == "benchctl-c" {
			if err := os.Mkdir(filepath.Join(path, mark), 0o700); err != nil {
				t.Fatal(err)
			}
		}
		if err := bait(path); err != nil {
			t.Fatal(err)
		}
	}
	Sweep(dir)
	if content, err := os.ReadFile(file); string(content) != "precious" || err != nil {
		t.Errorf("%q, %v", content, err)
	}
	if _, err := os.Stat(filepath.Join(dir, "benchctl-d")); !os.IsNotExist(err) {
		t.Error("the note is left")
	}
}

func TestMissingTempDirectory(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("TMPDIR", missing)
	made, err := Make(t.TempDir(), "x")
	if err != nil {
		t.Fatal(err)
	}
	if err := made.Remove(); err != nil {
		t.Error(err)
	}
	if _, err := Make(missing, "x"); !os.IsNotExist(err) {
		t.Errorf("in a directory that is missing: %v", err)
	}
}

func TestMakeWithoutNoteLeavesTheTemporaryDirectoryAlone(t *testing.T) {
	cache, temporary := t.TempDir(), t.TempDir()
	t.Setenv("TMPDIR", temporary)
	f, err := MakeWithoutNote(cache, "program")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Remove()
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("the temporary directory has %v, %v", left, err)
	}
}

func TestSweepKeepsAUsersEmptyDirectory(t *testing.T) {
	dir := t.TempDir()
	users := filepath.Join(dir, "benchctl-results")
	for _, path := range []string{users, unused(dir, "run")} {
		err := os.Mkdir(path, 0o700)
		if err == nil {
			err = os.Chtimes(path, time.Time{}, time.Now().Add(-2*making))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	Sweep(dir)
	if left := names(t, dir); len(left) != 1 || left[0] != users {
		t.Errorf("left are %q, want %q", left, users)
	}
}
