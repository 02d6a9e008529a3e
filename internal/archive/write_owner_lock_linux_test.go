package archive

import (
	"path/filepath"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestARunInAnotherContainerIsLeftAlone records a run in another PID namespace, where this
// process cannot see it.
func TestARunInAnotherContainerIsLeftAlone(t *testing.T) {
	testenv.NeedRoot(t)
	path := filepath.Join(t.TempDir(), "test.db")
	c := prepareChild(t, "hold", path)
	c.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWPID}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	c.says(t, "running")
	a := openAt(t, path) // Open finishes orphaned runs
	if run, err := a.Run(t.Context(), 1); err != nil || run.State != record.Running {
		t.Error(run.State, err)
	}
	sound(t, a)
	c.in.Close()
	c.wait(t)
	if run, err := a.Run(t.Context(), 1); err != nil || run.State != record.Complete {
		t.Error(run.State, run.Error, err)
	}
	sound(t, a)
}

func TestOwnerLockIsReleasedOnExit(t *testing.T) {
	directory := t.TempDir()
	isImported := owner{Boot: "elsewhere", PID: 1, Started: 2}
	lock := holdLock(directory, isImported.key())
	if lock == nil {
		t.Fatal("no lock was taken")
	}
	another := isImported
	another.PID++
	if !isLocked(directory, isImported.key()) || isLocked(directory, another.key()) {
		t.Error("the lock is not that of one process")
	}
	if err := lock.Close(); err != nil || isLocked(directory, isImported.key()) {
		t.Error("the lock is still there", err)
	}
}
