package process

import (
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

// reaperArgs is a reaper's command line. It names neither benchctl nor the server, so that killing those by name spares it.
var reaperArgs = []string{"reaper", "of-node"}

// guardArgs is the command line of a guard until it has become a shell.
var guardArgs = []string{"guard", "of-node"}

const ownProgram = "/proc/self/exe"

// The first of a reaper's extra files. The read end of the lifeline follows them.
const (
	reportDescriptor   = 3
	lifelineDescriptor = 4 // a pipe to the guard, which the reaper's death closes
)

// request is a command that a reaper reads from stdin.
type request struct {
	Path, Dir  string
	Args, Env  []string
	Log        string // replaces the reaper's own output, unless it is empty
	ExtraFiles int    // of the reaper; the root inherits none
}

// report is a reaper's answer to a request. The first has Root and Reaper, or Errno. The second has the root's Status, and
// the third says that no member is left.
type report struct {
	Root   int
	Reaper int
	Errno  syscall.Errno
	Status syscall.WaitStatus
}

// Reaper is a copy of this program that is the parent of a tree's root, and adopts the tree's orphans. It kills
// all members if this process dies. It can run one tree after another, so that its own start delays no restart.
// Its own parent is a guard, which kills the members if the reaper dies, even together with this process.
type Reaper struct {
	Tree  *Tree
	Ended chan struct{} // closed once the tree has no member, or the reaper has exited

	guard    *exec.Cmd // exits after the reaper, with its exit code
	stdin    io.WriteCloser
	pipe     *os.File
	requests *gob.Encoder
	reports  *gob.Decoder
	status   chan syscall.WaitStatus
	lost     error // why a report is missing; set before Ended is closed
}

// NewReaper starts a reaper, which keeps the files `held` open while it lives. It needs [Visible].
func NewReaper(stdout, stderr io.Writer, held ...*os.File) (*Reaper, error) {
	pipe, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer theirs.Close()
	guardsEnd, reapersEnd, err := os.Pipe()
	if err != nil {
		pipe.Close()
		return nil, err
	}
	defer guardsEnd.Close()
	defer reapersEnd.Close()
	r := &Reaper{pipe: pipe, reports: gob.NewDecoder(pipe)}
	r.guard = &exec.Cmd{
		Path: ownProgram, Args: guardArgs, Env: append(os.Environ(), "GOMAXPROCS=1"),
		Stdout: stdout, Stderr: stderr, WaitDelay: time.Second,
		ExtraFiles:  append([]*os.File{theirs, reapersEnd, guardsEnd}, held...),
		SysProcAttr: &syscall.SysProcAttr{Setpgid: true},
	}
	r.stdin, err = r.guard.StdinPipe()
	if err == nil {
		err = r.guard.Start()
	}
	if err != nil {
		pipe.Close()
		return nil, fmt.Errorf("start a reaper: %w", err)
	}
	r.requests = gob.NewEncoder(r.stdin)
	return r, nil
}

// Start starts a command below a new or idle reaper. If it fails, it closes the reaper.
func (r *Reaper) Start(root *exec.Cmd, log string) error {
	if root.Err != nil {
		_ = r.Close()
		return root.Err
	}
	// If the request cannot be sent, no report arrives.
	_ = r.requests.Encode(request{Path: root.Path, Dir: root.Dir, Args: root.Args, Env: root.Env, Log: log, ExtraFiles: len(r.guard.ExtraFiles)})
	var started report
	err := r.reports.Decode(&started)
	if err != nil {
		_ = r.Close()
		return fmt.Errorf("start the reaper of %s: %v", root.Path, r.guard.ProcessState)
	}
	if started.Errno != 0 {
		_ = r.Close()
		return &os.PathError{Op: "fork/exec", Path: root.Path, Err: started.Errno}
	}
	r.Tree = newTree(started.Root, started.Reaper)
	r.Ended = make(chan struct{})
	r.status = make(chan syscall.WaitStatus, 1)
	openTrees.Store(r, r.Tree)
	go r.listen()
	return nil
}

func (r *Reaper) listen() {
	var exited report
	err := r.reports.Decode(&exited)
	if err != nil { // the root dies with its reaper
		exited.Status = syscall.WaitStatus(syscall.SIGKILL)
	}
	r.status <- exited.Status
	r.lost = r.reports.Decode(new(report))
	close(r.Ended)
}

// Idle reports whether a reaper whose tree was killed can start another. The former tree then stays empty.
func (r *Reaper) Idle() bool {
	select {
	case <-r.Ended:
		r.Tree.retire()
		return r.lost == nil && !r.Tree.reaper.exited()
	case <-time.After(stopWithin):
		return false
	}
}

// AwaitRoot waits until the root has exited, and returns its status in the format of os.ProcessState. Call it once for each tree.
func (r *Reaper) AwaitRoot() string {
	status := <-r.status
	switch {
	case status.CoreDump():
		return fmt.Sprintf("signal: %v (core dumped)", status.Signal())
	case status.Signaled():
		return fmt.Sprintf("signal: %v", status.Signal())
	}
	return fmt.Sprintf("exit status %d", status.ExitStatus())
}

// Close ends the reaper and its tree. It fails unless the kernel has told the reaper that no member is left.
func (r *Reaper) Close() error {
	openTrees.Delete(r)
	defer r.pipe.Close()
	r.stdin.Close()
	_ = r.guard.Process.Signal(syscall.SIGCONT) // a stopped guard would never exit
	err := r.guard.Wait()
	if r.guard.ProcessState.ExitCode() != 0 {
		return fmt.Errorf("%w, or may be: the node's reaper ended early: %w", ErrSurvived, err)
	}
	return nil
}
