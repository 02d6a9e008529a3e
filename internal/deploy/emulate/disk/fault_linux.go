package disk

import (
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// faults holds a disk's active faults.
type faults struct {
	mu  sync.Mutex
	now atomic.Pointer[activeFaults] // nil if no fault is active, which keeps fault-free I/O cheap
}

// activeFaults is a set of active faults that are healed together.
type activeFaults struct {
	faults []Fault
	healed chan struct{}
}

func (f *faults) add(added Fault) error {
	if _, err := path.Match(added.Files, ""); err != nil {
		return fmt.Errorf("invalid file pattern %q: %w", added.Files, err)
	}
	if added.On != Fsync && added.On != Write {
		return fmt.Errorf("invalid disk fault operation %q: want %s or %s", added.On, Fsync, Write)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	next := &activeFaults{faults: []Fault{added}, healed: make(chan struct{})}
	if old := f.now.Load(); old != nil {
		next.faults, next.healed = slices.Concat(old.faults, next.faults), old.healed
	}
	f.now.Store(next)
	return nil
}

func (f *faults) heal() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if old := f.now.Swap(nil); old != nil {
		close(old.healed)
	}
}

// begin applies the active faults to a request and returns the request's error, or 0.
// EINTR means that the caller was killed or the disk lost power in the meantime. It also
// read-locks v.power, which blocks a power loss until the caller unlocks v.power.
func (v *volume) begin(what Request, n *node, cancel <-chan struct{}, pid uint32) syscall.Errno {
	losses := v.losses.Load()
	errno := v.applyFaults(what, n, cancel, pid)
	v.power.RLock()
	if losses != v.losses.Load() {
		return unix.EINTR
	}
	return errno
}

func (v *volume) applyFaults(what Request, n *node, cancel <-chan struct{}, pid uint32) syscall.Errno {
	activeFaults := v.faults.now.Load()
	if activeFaults == nil {
		return 0
	}
	for _, f := range activeFaults.faults {
		if f.On != what || !v.concerns(f.Files, n) {
			continue
		}
		v.failed.Add(1)
		if !f.wait(activeFaults.healed, cancel, pid) {
			return unix.EINTR
		}
		if f.Error != 0 {
			return f.Error
		}
	}
	return 0
}

// concerns reports whether a file matches a pattern.
func (v *volume) concerns(pattern string, n *node) bool {
	if pattern == "" {
		return true
	}
	name, err := os.Readlink(n.path())
	root, rootErr := os.Readlink(v.node(1).path()) // node 1 is the root
	if err != nil || rootErr != nil {
		return false
	}
	if name, err = filepath.Rel(root, name); err != nil {
		return false
	}
	if !strings.Contains(pattern, "/") {
		name = filepath.Base(name)
	}
	matches, _ := path.Match(pattern, name) // add validated the pattern
	return matches
}

// killedEvery is the interval for checking whether a blocked caller was killed.
const killedEvery = 20 * time.Millisecond

// wait delays or blocks a request as the fault specifies, and returns false if the caller
// was killed. Other signals do not interrupt the wait, because programs do not expect
// EINTR from disk I/O.
func (f Fault) wait(healed, cancel <-chan struct{}, pid uint32) bool {
	if f.Delay == 0 && !f.Hang {
		return true
	}
	var over <-chan time.Time
	if !f.Hang {
		timer := time.NewTimer(f.Delay)
		defer timer.Stop()
		over = timer.C
	}
	var look <-chan time.Time
	for {
		select {
		case <-healed:
			return true
		case <-over:
			return true
		case <-cancel: // the caller got a signal; FUSE reports only the first signal, so poll from now on
			ticker := time.NewTicker(killedEvery)
			defer ticker.Stop()
			cancel, look = nil, ticker.C
		case <-look:
		}
		if look != nil && killed(pid) {
			return false
		}
	}
}

// killed reports whether a thread has a pending SIGKILL, which cannot take effect while
// the thread is blocked.
func killed(pid uint32) bool {
	status, err := os.ReadFile("/proc/" + strconv.Itoa(int(pid)) + "/status")
	if err != nil {
		return errors.Is(err, os.ErrNotExist) && pid != 0
	}
	_, rest, _ := strings.Cut(string(status), "\nSigPnd:\t")
	pending, _, _ := strings.Cut(rest, "\n")
	signals, err := strconv.ParseUint(pending, 16, 64)
	return err == nil && signals&(1<<(unix.SIGKILL-1)) != 0
}

// room tracks the free space of a disk with a space limit. Usage is counted by file
// length.
type room struct {
	mu      sync.Mutex
	limited bool
	free    int64
}

func (r *room) limit(free int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.limited, r.free = true, free
}

func (r *room) lift() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.limited = false
}

func (r *room) take(bytes int64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if bytes <= 0 || !r.limited {
		return nil
	}
	if bytes > r.free {
		return unix.ENOSPC
	}
	r.free -= bytes
	return nil
}

func (r *room) give(bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.free += max(0, bytes)
}

func (r *room) left() (free int64, limited bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.free, r.limited
}
