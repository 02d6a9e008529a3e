package process

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"syscall"
	"time"
)

// Limits of the wait for a signal to take effect. A thread that is blocked in the kernel, for
// example by a hung disk, acts on a signal only when that call returns.
const (
	stopWithin = 5 * time.Second
	exitWithin = 15 * time.Second // releasing much memory takes seconds
)

// ErrSurvived matches the error of a fault that left a process of its node running.
var ErrSurvived = errors.New("a process is still running")

// Signal sends a signal to every member. SIGSTOP and SIGKILL go to the known members before
// the search for others. Signal then waits until all have stopped or exited, and fails if one has not.
// SIGSTOP also fails if a member may not have been found. After SIGKILL, the reaper knows that.
func (t *Tree) Signal(s syscall.Signal) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	switch s {
	case syscall.SIGSTOP:
		t.send(s)
		err := t.enforce(s, entry.stopped, stopWithin)
		if err != nil {
			return err
		}
		return t.checkComplete()
	case syscall.SIGKILL:
		t.send(s)
		if t.reaper.id != 0 {
			_ = t.reaper.signal(syscall.SIGCONT) // a stopped reaper would never report the exit
		}
		t.unrelated = nil
		return t.enforce(s, entry.exited, exitWithin)
	case syscall.SIGCONT: // the members cannot have changed while they were stopped
		t.send(s)
	default:
		t.search()
		t.send(s)
	}
	return nil
}

// send signals the root's process group and the known members outside it, once each.
func (t *Tree) send(s syscall.Signal) {
	// The group's ID is certainly the tree's only until the root is reaped.
	ownsGroup := !t.reaped && (t.reaper.id == 0 || t.members[t.root].exists())
	if ownsGroup {
		_ = syscall.Kill(-t.root, s) // the group may be empty
	}
	for _, e := range t.oldestFirst() {
		if !ownsGroup || e.group != t.root {
			_ = e.signal(s) // enforce reports a failure
		}
	}
}

// enforce repeats a signal until `done` accepts every member. A member may fork just before it
// obeys, so the last search must begin after all have obeyed, and must find no new member.
func (t *Tree) enforce(s syscall.Signal, done func(entry) bool, within time.Duration) error {
	deadline := time.Now().Add(within)
	wasQuiet := false
	for pause := 200 * time.Microsecond; ; pause = min(2*pause, 20*time.Millisecond) {
		grew := t.search()
		left := slices.DeleteFunc(t.oldestFirst(), done)
		var failure error
		quiet := true // no member is left that a signal can still reach
		for _, e := range left {
			err := e.signal(s)
			if err == nil || errors.Is(err, os.ErrProcessDone) {
				quiet = false
			} else if failure == nil {
				failure = fmt.Errorf("%w: signal %s (process %d): %w", ErrSurvived, e.name, e.id, err)
			}
		}
		switch {
		case quiet && wasQuiet && !grew:
			return failure
		case quiet:
		case time.Now().After(deadline):
			return fmt.Errorf("%w: %s (process %d) did not obey its signal within %v", ErrSurvived, left[0].name, left[0].id, within)
		default:
			time.Sleep(pause)
		}
		wasQuiet = quiet
	}
}
