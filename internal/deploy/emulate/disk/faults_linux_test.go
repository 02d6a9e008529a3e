package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// one mounts a disk over a new directory, and returns it with the path at which this
// process can access it.
func one(t testing.TB) (s *Server, d *Disk, seen string) {
	t.Helper()
	directory := t.TempDir()
	s, inside := begin(t, Options{Folder: directory})
	return s, s.Disk(directory), filepath.Join(inside, directory)
}

func check(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// steps performs steps written in the syntax of the [rules] table, and returns the last
// step's error.
func steps(t *testing.T, dir, all string) (last error) {
	t.Helper()
	for step := range strings.SplitSeq(all, ", ") {
		check(t, last)
		last = perform(dir, strings.Fields(step))
	}
	return last
}

func TestInjectedErrors(t *testing.T) {
	_, d, seen := one(t)
	check(t, steps(t, seen, "write a.log old, fsync a.log, mkdir sub, write sub/b old, fsync sub/b"))
	for _, c := range []struct {
		fault Fault
		fails string
		holds string
	}{
		{Fault{On: Fsync, Error: unix.EIO}, "fsync a.log", "write a.log new"},
		{Fault{On: Fsync, Files: "*.log", Error: unix.EIO}, "fdatasync a.log", "fsync sub/b"},
		{Fault{On: Fsync, Files: "sub", Error: unix.EIO}, "fsync sub", "fsync ."},
		{Fault{On: Write, Files: "sub/*", Error: unix.ENOSPC}, "write sub/b new", "write a.log new"},
	} {
		check(t, d.Inject(c.fault), steps(t, seen, c.holds))
		if err := steps(t, seen, c.fails); !errors.Is(err, c.fault.Error) {
			t.Errorf("%+v: %s: %v", c.fault, c.fails, err)
		}
		check(t, d.Heal(), steps(t, seen, c.fails))
	}
	for _, wrong := range []Fault{{On: "read"}, {On: Fsync, Files: "["}} {
		if err := d.Inject(wrong); err == nil {
			t.Errorf("%+v is a fault", wrong)
		}
	}
}

// After a failed fsync, the next fsync succeeds, but the data that the failed fsync should
// have written is lost.
func TestFailedFsyncLosesDirtyPages(t *testing.T) {
	for _, c := range []struct{ do, left string }{
		{"write a new", "a=old"},
		{"write a new, fsync a", "a=old"},
		{"append a new, fsync a", "a=old···"},
		{"append a new, fsync a, append a er, fsync a", "a=oldnewer"}, // the same page is written again
	} {
		_, d, seen := one(t)
		check(t, steps(t, seen, "write a old, fsync a"))
		first, rest, _ := strings.Cut(c.do, ", ")
		check(t, steps(t, seen, first), d.Inject(Fault{On: Fsync, Error: unix.EIO}))
		if err := steps(t, seen, "fsync a"); !errors.Is(err, unix.EIO) {
			t.Fatal(err)
		}
		check(t, d.Heal())
		if rest != "" {
			check(t, steps(t, seen, rest))
		}
		_, err := d.PowerLoss(Loss{})
		check(t, err)
		if got := tree(t, seen); got != c.left {
			t.Errorf("after %q with a first fsync that failed: %q is left, want %q", c.do, got, c.left)
		}
	}
}

func TestFullDisk(t *testing.T) {
	_, d, seen := one(t)
	check(t, steps(t, seen, "write a 12345678"), d.Fill(4), steps(t, seen, "append a 90, write a 87654321"))
	for _, more := range []string{"append a abc", "write b abc", "truncate a 99", "allocate a 99"} {
		if err := steps(t, seen, more); !errors.Is(err, unix.ENOSPC) {
			t.Errorf("%s: %v", more, err)
		}
	}
	check(t, steps(t, seen, "remove b, truncate a 2, append a 34567890"))
	if err := steps(t, seen, "append a abc"); !errors.Is(err, unix.ENOSPC) {
		t.Error(err)
	}
	var room unix.Statfs_t
	check(t, unix.Statfs(seen, &room))
	if room.Bavail != 0 {
		t.Errorf("%d blocks are free", room.Bavail)
	}
	check(t, d.Heal(), steps(t, seen, "append a abc"))
}

func TestDelayedAndHangingRequests(t *testing.T) {
	_, d, seen := one(t)
	const delay = 30 * time.Millisecond
	check(t, steps(t, seen, "write a new"), d.Inject(Fault{On: Fsync, Delay: delay}))
	began := time.Now()
	check(t, steps(t, seen, "fsync a"))
	if took := time.Since(began); took < delay {
		t.Errorf("fsync took %v", took)
	}
	check(t, d.Heal(), d.Inject(Fault{On: Fsync, Hang: true}))
	done := make(chan error)
	go func() { done <- perform(seen, []string{"fsync", "a"}) }()
	for hangs := false; !hangs; {
		c, err := d.Counters()
		check(t, err)
		hangs = c.Failed == 2
	}
	select {
	case err := <-done:
		t.Fatalf("fsync does not hang: %v", err)
	default:
	}
	check(t, d.Heal(), <-done)
}

// A process blocked on a hanging disk can be killed.
func TestBlockedProcessCanBeKilled(t *testing.T) {
	s, d, seen := one(t)
	check(t, steps(t, seen, "write a new"), d.Inject(Fault{On: Fsync, Hang: true}))
	command := s.Inside(d.directory, "/bin/sh", "-c", "trap : TERM; exec sync a")
	cmd := exec.Command(command[0], command[1:]...)
	check(t, cmd.Start())
	for hangs := false; !hangs; {
		c, err := d.Counters()
		check(t, err)
		hangs = c.Failed == 1
	}
	check(t, cmd.Process.Signal(syscall.SIGKILL))
	if err := cmd.Wait(); err == nil {
		t.Error("it was not killed")
	}
	lost, err := d.PowerLoss(Loss{})
	check(t, err, d.Heal())
	if lost.Files != 1 || lost.Names != 1 || tree(t, seen) != "" {
		t.Errorf("%+v, %q", lost, tree(t, seen))
	}
}

// The same seed selects the same surviving pages: a prefix with InOrder, and any subset
// with AnyPages. Synced data is never lost.
func TestSomeUnsyncedWritesSurvivePowerLoss(t *testing.T) {
	const pages = 16
	write := func(f *os.File, what byte) {
		for i := range pages {
			_, err := f.WriteAt([]byte(strings.Repeat(string(what), page)), int64(i*page))
			check(t, err)
		}
	}
	seen := func(name string) string {
		content, err := os.ReadFile(name)
		check(t, err)
		letters := ""
		for at := 0; at < len(content); at += page {
			letters += string(content[at : at+1])
		}
		return strings.ReplaceAll(letters, "\x00", "·")
	}
	for _, how := range []Survival{InOrder, AnyPages} {
		results := map[string]bool{}
		for seed := range uint64(8) {
			dirs := []Options{{Folder: t.TempDir()}, {Folder: t.TempDir()}}
			s, inside := begin(t, dirs...)
			var left []string
			for _, o := range dirs {
				name := filepath.Join(inside, o.Folder, "a")
				f, err := os.Create(name)
				check(t, err)
				write(f, 'o')
				check(t, f.Sync())
				write(f, 'n')
				_, err = f.WriteAt([]byte(strings.Repeat("n", 4*page)), pages*page)
				check(t, err, f.Close())
				_, err = s.Disk(o.Folder).PowerLoss(Loss{Survives: how, Seed: seed})
				check(t, err)
				left = append(left, seen(name))
			}
			if left[0] != left[1] {
				t.Errorf("%s, seed %d: %s, and then %s", how, seed, left[0], left[1])
			}
			if how == InOrder && strings.Contains(left[0], "on") || len(left[0]) < pages {
				t.Errorf("%s, seed %d: %s", how, seed, left[0])
			}
			results[left[0]] = true
		}
		if len(results) < 4 {
			t.Errorf("%s: few seeds differ: %v", how, results)
		}
	}
}

func TestDiskOverhead(t *testing.T) {
	_, d, seen := one(t)
	c, err := d.Cost()
	if err != nil || c.Disk <= 0 || c.Folder <= 0 || tree(t, seen) != "" {
		t.Errorf("%+v, %v, %q", c, err, tree(t, seen))
	}
	t.Logf("%+v", c)
	check(t, steps(t, seen, "write a new, fsync .")) // the disk still works
}

func TestOrdinaryFileOperations(t *testing.T) {
	_, _, dir := one(t)
	name := filepath.Join(dir, "a")
	f, err := os.Create(name)
	check(t, err, f.Truncate(2*page))

	// Writes are visible through mmap, which is how bbolt reads its file.
	mapped, err := unix.Mmap(int(f.Fd()), 0, 2*page, unix.PROT_READ, unix.MAP_SHARED)
	check(t, err)
	if mapped[page] != 0 {
		t.Error("the file is not empty")
	}
	_, err = f.WriteAt([]byte("new"), page)
	check(t, err)
	if got := string(mapped[page : page+3]); got != "new" {
		t.Errorf("through the map: %q", got)
	}
	check(t, unix.Munmap(mapped))

	// Locks work across descriptors.
	other, err := os.Open(name)
	check(t, err, unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB))
	if err := unix.Flock(int(other.Fd()), unix.LOCK_EX|unix.LOCK_NB); !errors.Is(err, unix.EWOULDBLOCK) {
		t.Errorf("a locked file can be locked: %v", err)
	}
	lock := unix.Flock_t{Type: unix.F_WRLCK}
	check(t, unix.FcntlFlock(f.Fd(), unix.F_SETLK, &lock))

	// An unlinked file stays usable while it is open, and has a link count of 0.
	check(t, os.Remove(name), f.Sync())
	_, err = f.WriteAt([]byte("still"), 0)
	check(t, err)
	var st unix.Stat_t
	check(t, unix.Fstat(int(f.Fd()), &st))
	text := make([]byte, 5)
	if _, err := other.ReadAt(text, 0); err != nil || string(text) != "still" || st.Nlink != 0 {
		t.Errorf("a removed file has %q and %d names, %v", text, st.Nlink, err)
	}
	check(t, f.Close(), other.Close())

	// A non-empty directory cannot be removed, and a large one is listed in full.
	check(t, os.Mkdir(filepath.Join(dir, "d"), 0o700))
	for i := range 500 {
		check(t, os.WriteFile(filepath.Join(dir, "d", fmt.Sprint(i)), nil, 0o600))
	}
	if err := unix.Rmdir(filepath.Join(dir, "d")); !errors.Is(err, unix.ENOTEMPTY) {
		t.Errorf("a directory that is not empty can be removed: %v", err)
	}
	entries, err := os.ReadDir(filepath.Join(dir, "d"))
	if err != nil || len(entries) != 500 {
		t.Errorf("%d names, %v", len(entries), err)
	}
	check(t, os.RemoveAll(filepath.Join(dir, "d")))
}

// Changes that exceed the limits on undo data become durable without an fsync.
func TestUndoDataIsBounded(t *testing.T) {
	defer func(names int, bytes int64) { maxPending, maxHeld = names, bytes }(maxPending, maxHeld)
	maxPending, maxHeld = 8, 2*page
	j := journal{marks: map[uint64]mark{}}
	settled := 0
	for i := range uint64(9) {
		j.add(change{settle: func() { settled++ }, about: []uint64{i}})
	}
	if settled != 4 || len(j.changes) != 5 || len(j.marks) != 5 || j.end() != 9 {
		t.Errorf("%d changes of names have reached the disk, %d have not; %d marks", settled, len(j.changes), len(j.marks))
	}

	name := filepath.Join(t.TempDir(), "a")
	check(t, os.WriteFile(name, []byte(strings.Repeat("o", 4*page)), 0o600))
	v := &volume{}
	n := &node{content: content{held: &v.held}}
	check(t, n.content.open(name))
	defer n.content.close()
	for i, changed := range []bool{true, true, false} {
		_, err := v.write(n, []byte("new"), int64(i*page))
		check(t, err)
		if n.content.changed.Load() != changed || changed != (v.held.Load() > 0) {
			t.Errorf("after %d pages %d bytes are remembered", i+1, v.held.Load())
		}
	}
}
