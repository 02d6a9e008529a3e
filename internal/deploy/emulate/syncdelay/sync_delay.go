// Package syncdelay emulates a slower disk by delaying the syncs of some processes: see [Delay].
// It needs no privileges, and leaves all other system calls at full speed.
//
// A launcher installs a seccomp filter and then executes the server. The filter passes the server's
// syncs to a supervisor process, which executes each on the real disk, waits for the rest of the
// delay, and returns the result. Both are this program under another name.
//
// The model is ext4 with its default journal. A sync waits for these consecutive device writes:
//
//   - one for an fdatasync or an O_DSYNC write, in blocks that were written before;
//   - three if the file grew, or if a sparse or preallocated block was written for the first time;
//   - usually three for an fsync or an O_SYNC write, because timestamps are metadata;
//   - two for an fsync of a directory.
//
// The files of msync, sync and syncfs are not inspected, so these calls take the disk's mean latency.
// A file that is truncated and rewritten to the same size between two syncs counts as overwritten.
// Reads, writes with only O_DIRECT, and syncs through io_uring or kernel AIO are not delayed.
package syncdelay

import (
	"errors"
	"fmt"
	"io"
	"net/rpc"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"
)

const (
	programName = "benchctl-fsync"
	socketName  = "fsync.sock"
	service     = "Supervisor"

	// The first argument of the program.
	superviseRole = "supervise"
	launchRole    = "launch"
	probeRole     = "probe"
)

// ErrUnavailable matches the errors of a machine that cannot delay syncs.
var ErrUnavailable = errors.New("this machine cannot emulate fsync latency")

// Counters holds the totals since a supervisor was started.
type Counters struct {
	Syncs int64 // that reached the supervisor
	// Timed counts the syncs that the supervisor executed itself. The others are left to the
	// kernel, after their delay if there is one.
	Timed int64
	Took  time.Duration // by the timed syncs, including the delay
	Real  time.Duration // by the real disk, for the timed syncs
	// Requested is the time that the timed syncs should have taken, according to their [Delay].
	Requested time.Duration
	// Missed counts the files and asynchronous I/O queues whose syncs cannot be delayed.
	Missed int64
	CPU    time.Duration // used by the supervisor
}

// AddGrowth adds the difference between two readings.
func (c *Counters) AddGrowth(from, to Counters) {
	c.Syncs += to.Syncs - from.Syncs
	c.Timed += to.Timed - from.Timed
	c.Took += to.Took - from.Took
	c.Real += to.Real - from.Real
	c.Requested += to.Requested - from.Requested
	c.Missed += to.Missed - from.Missed
	c.CPU += to.CPU - from.CPU
}

// Supervisor delays the syncs of the processes that [Supervisor.Command] starts. It is safe for
// concurrent use.
type Supervisor struct {
	dir    string
	cmd    *exec.Cmd
	client *rpc.Client
}

// Start starts a supervisor that keeps two files in a private directory. `typical` is the usual
// duration of a sync on the real disk. The supervisor exits when this process does.
func Start(dir string, delay Delay, typical time.Duration) (_ *Supervisor, err error) {
	if err := supported(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	s := &Supervisor{dir: dir}
	if err := os.Symlink(self, s.program()); err != nil {
		return nil, err
	}
	s.cmd = exec.Command(s.program(), superviseRole, typical.String())
	s.cmd.Dir, s.cmd.Stderr, s.cmd.SysProcAttr = dir, os.Stderr, attributes()
	in, errIn := s.cmd.StdinPipe()
	out, errOut := s.cmd.StdoutPipe()
	if err = errors.Join(errIn, errOut); err == nil {
		err = s.cmd.Start()
	}
	if err != nil {
		return nil, errors.Join(err, os.Remove(s.program()))
	}
	s.client = rpc.NewClient(pipes{out, in})
	if err := s.SetDelay(delay); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

type pipes struct {
	io.Reader
	io.WriteCloser
}

func (s *Supervisor) program() string { return filepath.Join(s.dir, programName) }

// Command wraps a command line, so that the syncs of its process and all descendants are delayed.
// The process keeps its ID, and has an emulated disk of its own.
func (s *Supervisor) Command(command ...string) []string {
	return append([]string{s.program(), launchRole}, command...)
}

// SetDelay sets the delay of the syncs that begin from now on.
func (s *Supervisor) SetDelay(delay Delay) error {
	return lost(s.client.Call(service+".SetDelay", delay, new(bool)))
}

// Counters reads the totals.
func (s *Supervisor) Counters() (c Counters, err error) {
	err = s.client.Call(service+".Counters", true, &c)
	return c, lost(err)
}

func lost(err error) error {
	if err != nil {
		return fmt.Errorf("the process that emulates fsync latency has exited: %w", err)
	}
	return nil
}

// Close stops the supervisor. Any further sync of its processes fails.
func (s *Supervisor) Close() error {
	_ = s.client.Close() // fails only if the supervisor has exited
	_ = s.cmd.Process.Kill()
	_ = s.cmd.Wait()
	return errors.Join(os.RemoveAll(s.program()), os.RemoveAll(filepath.Join(s.dir, socketName)))
}

// Check delays a real sync in an empty directory. Its error matches [ErrUnavailable] if the kernel
// or a sandbox does not allow that.
func Check(dir string) (err error) {
	s, err := Start(dir, Delay{}, 0)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	command := s.Command(s.program(), probeRole)
	probe := exec.Command(command[0], command[1:]...)
	probe.Dir = dir
	if said, err := probe.CombinedOutput(); err != nil {
		return fmt.Errorf("%w: %s (%w)", ErrUnavailable, strings.TrimSpace(string(said)), err)
	}
	c, err := s.Counters()
	if err == nil && c.Syncs == 0 {
		return fmt.Errorf("%w: the kernel did not pass on a sync", ErrUnavailable)
	}
	return err
}
