package proctree

import (
	"errors"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"testing"
)

func startSleeper(t *testing.T) int {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "sleep", "600")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { cmd.Wait() })
	return cmd.Process.Pid
}

// The stranger has the ID of a former member, and leads a group with the ID of the reaped root.
func TestReusedIDsAreNotSignalled(t *testing.T) {
	stranger, _ := readProcess(startSleeper(t))
	former := stranger
	former.started--
	if err := former.signal(syscall.SIGKILL); !errors.Is(err, os.ErrProcessDone) {
		t.Errorf("signal a former process: %v", err)
	}
	tree := &Tree{root: former.id, started: former.started, mark: NewMark(), visible: true, members: map[int]process{former.id: former}}
	tree.Release()
	if err := tree.Signal(syscall.SIGKILL); err != nil || len(tree.Find()) > 0 || stranger.exited() {
		t.Errorf("%v; members %v; the stranger's states are %q", err, tree.Find(), stranger.threadStates())
	}
}

func TestOnlyTheTreesOwnMarkProvesMembership(t *testing.T) {
	mark := NewMark()
	root, marked, foreign := startSleeper(t), startSleeper(t), startSleeper(t)
	mark.apply(marked)
	NewMark().apply(foreign)
	tree := New(root, mark)
	defer tree.Release()
	got, want := tree.Find(), []int{root, marked}
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("members %v, want %v", got, want)
	}
}
