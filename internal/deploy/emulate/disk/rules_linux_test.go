package disk

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestMain lets the test binary also act as a disk server's parent, and as
// the runner of tryRules.
func TestMain(m *testing.M) {
	var err error
	switch {
	case os.Getenv("DISK_TEST_OWNER") != "":
		err = own(os.Args[1])
	case os.Getenv("DISK_TEST_MOUNTS") != "":
		err = tryRules(os.Args[1], os.Args[2])
	default:
		os.Exit(m.Run())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// begin starts a server and returns it with the root path of its mount namespace.
func begin(t testing.TB, disks ...Options) (s *Server, inside string) {
	t.Helper()
	testenv.NeedRoot(t) // only root can access another process's mounts
	s, err := Start("", disks...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := s.Close(); err != nil {
			t.Error(err)
		}
	})
	return s, fmt.Sprintf("/proc/%d/root", s.cmd.Process.Pid)
}

// rules specifies what survives a power loss. The files in the field `before` are already
// durable.
var rules = []struct {
	rule   string
	before string
	do     string
	left   string
}{
	// File contents.
	{rule: "what was written is lost", before: "a=old", do: "write a new", left: "a=old"},
	{rule: "unless fsync asked for it", before: "a=old", do: "write a new, fsync a", left: "a=new"},
	{rule: "or fdatasync", before: "a=old", do: "write a new, fdatasync a", left: "a=new"},
	{rule: "or the file was opened with O_SYNC", before: "a=old", do: "sync-write a new", left: "a=new"},
	{rule: "or O_DSYNC", before: "a=old", do: "dsync-write a new", left: "a=new"},
	{rule: "close does not sync", before: "a=old", do: "write a new, close a", left: "a=old"},
	{rule: "only what was written before fsync is kept", before: "a=old", do: "write a one, fsync a, write a two", left: "a=one"},
	{rule: "an fsync of another file keeps nothing of this one", before: "a=old b=old", do: "write a new, write b new, fsync b", left: "a=old b=new"},
	{rule: "what was appended is lost", before: "a=old", do: "append a new", left: "a=old"},
	{rule: "appended and fsynced is kept", before: "a=old", do: "append a new, fsync a, append a more", left: "a=oldnew"},
	{rule: "an unsynced truncation is undone", before: "a=content", do: "truncate a 3", left: "a=content"},
	{rule: "an fsynced truncation is kept", before: "a=content", do: "truncate a 3, fsync a", left: "a=con"},
	{rule: "an unsynced truncation and rewrite is undone", before: "a=content", do: "truncate a 0, write a new, append a longer-than-it-was", left: "a=content"},
	{rule: "a file that grew has its size again", before: "a=old", do: "truncate a 9", left: "a=old"},
	{rule: "preallocated space is lost", before: "a=old", do: "allocate a 9", left: "a=old"},
	{rule: "and stays with fsync, without what is written there later", before: "a=old", do: "allocate a 6, fsync a, append-at a 3 new", left: "a=old···"},
	{rule: "a hole is filled again", before: "a=content", do: "punch a 4", left: "a=content"},
	{rule: "what was written through a map is lost", before: "a=old", do: "map-write a new", left: "a=old"},
	{rule: "and kept with fsync", before: "a=old", do: "map-write a new, fsync a", left: "a=new"},

	// Directory changes.
	{rule: "a new file is lost", do: "write a new", left: ""},
	{rule: "an fsync of the file keeps its name", do: "write a new, fsync a", left: "a=new"},
	{rule: "so does fdatasync", do: "write a new, fdatasync a", left: "a=new"},
	{rule: "an fsync of the directory keeps the name, not the content", do: "write a new, fsync .", left: "a="},
	{rule: "a removed file is back", before: "a=old", do: "remove a", left: "a=old"},
	{rule: "removed, and the directory fsynced", before: "a=old", do: "remove a, fsync .", left: ""},
	{rule: "written, fsynced and removed: it is back with what was written", before: "a=old", do: "write a new, fsync a, remove a", left: "a=new"},
	{rule: "a renamed file has its old name", before: "a=old", do: "rename a b", left: "a=old"},
	{rule: "renamed, and the directory fsynced", before: "a=old", do: "rename a b, fsync .", left: "b=old"},
	{rule: "renamed, and the file fsynced", before: "a=old", do: "rename a b, fsync b", left: "b=old"},
	{rule: "fdatasync does not ask for the new name", before: "a=old", do: "rename a b, fdatasync b", left: "a=old"},
	{rule: "a file that was replaced is back", before: "a=old", do: "write t new, fsync t, rename t a", left: "a=old t=new"},
	{rule: "replaced, and the directory fsynced", before: "a=old", do: "write t new, fsync t, rename t a, fsync .", left: "a=new"},
	{rule: "replaced without an fsync of the new file: nothing is left of either", before: "a=old", do: "write t new, rename t a, fsync .", left: "a="},
	{rule: "two files that changed their names have them again", before: "a=1 b=2", do: "exchange a b", left: "a=1 b=2"},
	{rule: "a second name is lost, the first stays", before: "a=old", do: "link a b, write b new, fdatasync a", left: "a=new"},
	{rule: "a second name is kept with the directory", before: "a=old", do: "link a b, fsync .", left: "a=old b=old"},
	{rule: "names reach the disk in their order", before: "a=old", do: "rename a b, write c new, fsync c", left: "b=old c=new"},
	{rule: "names are synced up to the last change to the fsynced file", before: "a=old c=old", do: "rename a b, append c new, fsync c", left: "a=old c=oldnew"},
	{rule: "a new directory is lost with all that is in it", do: "mkdir d, write d/a new", left: ""},
	{rule: "an fsync of a file keeps the directories above", do: "mkdir d, write d/a new, fsync d/a", left: "d/ d/a=new"},
	{rule: "a removed directory is back", before: "d/ d/a=old", do: "remove d/a, remove d", left: "d/ d/a=old"},
	{rule: "a renamed directory has its old name", before: "d/ d/a=old", do: "rename d e, write e/a new, fdatasync e/a", left: "d/ d/a=new"},
	{rule: "a file that moved is in its old directory", before: "d/ e/ d/a=old", do: "rename d/a e/a", left: "d/ d/a=old e/"},
	{rule: "moved, and the new directory fsynced: it is there alone", before: "d/ e/ d/a=old", do: "rename d/a e/a, fsync e", left: "d/ e/ e/a=old"},
	{rule: "a symbolic link is lost", before: "a=old", do: "symlink a l", left: "a=old"},
}

func TestStateAfterPowerLoss(t *testing.T) {
	disks := make([]Options, len(rules))
	for i, r := range rules {
		disks[i] = Options{Folder: filepath.Join(t.TempDir(), "disk")}
		if err := os.Mkdir(disks[i].Folder, 0o700); err != nil {
			t.Fatal(err)
		}
		check(t, put(disks[i].Folder, r.before))
	}
	s, inside := begin(t, disks...)
	for i, r := range rules {
		directory := disks[i].Folder
		t.Run(r.rule, func(t *testing.T) {
			seen := filepath.Join(inside, directory)
			for step := range strings.SplitSeq(r.do, ", ") {
				if err := perform(seen, strings.Fields(step)); err != nil {
					t.Fatalf("%s: %v", step, err)
				}
			}
			lost, err := s.Disk(directory).PowerLoss(Loss{})
			if err != nil {
				t.Fatal(err)
			}
			if got := tree(t, seen); got != r.left {
				t.Errorf("after %q: %q is left, want %q (%+v)", r.do, got, r.left, lost)
			}
			if err := os.RemoveAll(filepath.Join(directory, removedDir)); err != nil {
				t.Error(err)
			}
			if got := tree(t, directory); got != r.left {
				t.Errorf("the disk shows %q, and the directory has %q", r.left, got)
			}
		})
	}
}

// put creates files and directories from a listing in the format that [read] returns.
func put(dir, all string) error {
	for file := range strings.FieldsSeq(all) {
		name, content, isFile := strings.Cut(file, "=")
		var err error
		if isFile {
			err = os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600)
		} else {
			err = os.Mkdir(filepath.Join(dir, name), 0o700)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// read lists the directories under dir, and the files with their contents.
func read(dir string) (string, error) {
	var all []string
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == dir {
			return err
		}
		name, _ := filepath.Rel(dir, path)
		if e.IsDir() {
			all = append(all, name+"/")
			return nil
		}
		content, err := os.ReadFile(path)
		all = append(all, name+"="+string(bytes.ReplaceAll(content, []byte{0}, []byte("·"))))
		return err
	})
	slices.Sort(all)
	return strings.Join(all, " "), err
}

func tree(t *testing.T, dir string) string {
	t.Helper()
	all, err := read(dir)
	check(t, err)
	return all
}

// perform executes one step of a rule.
func perform(dir string, step []string) error {
	path := func(i int) string { return filepath.Join(dir, step[i]) }
	open := func(flags int, do func(*os.File) error) error {
		f, err := os.OpenFile(path(1), flags, 0o600)
		if err != nil {
			return err
		}
		return errors.Join(do(f), f.Close())
	}
	text := func(i int) []byte { return []byte(step[i]) }
	number := func(i int) int64 {
		n, err := strconv.ParseInt(step[i], 10, 64)
		if err != nil {
			panic(err)
		}
		return n
	}
	enter := func(f *os.File) error {
		_, err := f.Write(text(2))
		return err
	}
	switch step[0] {
	case "write":
		return open(os.O_CREATE|os.O_RDWR, enter)
	case "append":
		return open(os.O_WRONLY|os.O_APPEND, enter)
	case "append-at":
		return open(os.O_WRONLY, func(f *os.File) error {
			_, err := f.WriteAt(text(3), number(2))
			return err
		})
	case "sync-write":
		return open(os.O_WRONLY|unix.O_SYNC, enter)
	case "dsync-write":
		return open(os.O_WRONLY|unix.O_DSYNC, enter)
	case "map-write":
		return open(os.O_RDWR, func(f *os.File) error {
			mapped, err := unix.Mmap(int(f.Fd()), 0, len(text(2)), unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED)
			if err != nil {
				return err
			}
			copy(mapped, text(2))
			return unix.Munmap(mapped)
		})
	case "truncate":
		return open(os.O_WRONLY, func(f *os.File) error { return f.Truncate(number(2)) })
	case "allocate":
		return open(os.O_WRONLY, func(f *os.File) error { return unix.Fallocate(int(f.Fd()), 0, 0, number(2)) })
	case "punch":
		return open(os.O_WRONLY, func(f *os.File) error {
			return unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, 0, number(2))
		})
	case "fsync":
		return open(os.O_RDONLY, (*os.File).Sync)
	case "fdatasync":
		return open(os.O_RDONLY, func(f *os.File) error { return unix.Fdatasync(int(f.Fd())) })
	case "close":
		return open(os.O_RDWR, func(*os.File) error { return nil })
	case "remove":
		return os.Remove(path(1))
	case "rename":
		return os.Rename(path(1), path(2))
	case "exchange":
		return unix.Renameat2(unix.AT_FDCWD, path(1), unix.AT_FDCWD, path(2), unix.RENAME_EXCHANGE)
	case "link":
		return os.Link(path(1), path(2))
	case "symlink":
		return os.Symlink(step[1], path(2))
	case "mkdir":
		return os.Mkdir(path(1), 0o700)
	}
	return fmt.Errorf("no step is called %s", step[0])
}
