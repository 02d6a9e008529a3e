package proctree

import (
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
)

// reaperArgs is a reaper's command line. It names neither benchctl nor the server, so that killing those by name spares it.
var reaperArgs = []string{"reaper", "--reap-node"}

// reportDescriptor is the first of a reaper's extra files.
const reportDescriptor = 3

// request is the command that a reaper reads from stdin.
type request struct {
	Path, Dir  string
	Args, Env  []string
	ExtraFiles int // of the reaper; the root inherits none
}

// report is a message from a reaper. The first has Root or Errno, and the second has the root's Status.
type report struct {
	Root   int
	Errno  syscall.Errno
	Status syscall.WaitStatus
}

// Reaper is a copy of this program that is the parent of a tree's root, and adopts the tree's orphans.
// It exits after the last member, and kills all members if this process dies.
type Reaper struct {
	Tree  *Tree
	Ended chan struct{} // closed once the reaper has exited

	cmd    *exec.Cmd
	stdin  io.WriteCloser
	status chan syscall.WaitStatus
}

// StartReaper starts a command below a reaper, which keeps the files `held` open while it lives. It needs [Visible].
func StartReaper(root *exec.Cmd, held ...*os.File) (*Reaper, error) {
	if root.Err != nil {
		return nil, root.Err
	}
	pipe, theirs, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	r := &Reaper{Ended: make(chan struct{}), status: make(chan syscall.WaitStatus, 1)}
	r.cmd = &exec.Cmd{
		Path: "/proc/self/exe", Args: reaperArgs, Env: append(os.Environ(), "GOMAXPROCS=1"),
		Stdout: root.Stdout, Stderr: root.Stderr, WaitDelay: root.WaitDelay,
		ExtraFiles:  append([]*os.File{theirs}, held...),
		SysProcAttr: &syscall.SysProcAttr{Setpgid: true},
	}
	r.stdin, err = r.cmd.StdinPipe()
	if err == nil {
		err = r.cmd.Start()
	}
	theirs.Close()
	if err != nil {
		pipe.Close()
		return nil, fmt.Errorf("start the reaper of %s: %w", root.Path, err)
	}
	// If the request cannot be sent, no report arrives.
	_ = gob.NewEncoder(r.stdin).Encode(request{Path: root.Path, Dir: root.Dir, Args: root.Args, Env: root.Env, ExtraFiles: len(r.cmd.ExtraFiles)})
	reports := gob.NewDecoder(pipe)
	var started report
	err = reports.Decode(&started)
	go r.listen(reports, pipe)
	if err != nil {
		_ = r.Close()
		return nil, fmt.Errorf("start the reaper of %s: %v", root.Path, r.cmd.ProcessState)
	}
	if started.Errno != 0 {
		_ = r.Close()
		return nil, &os.PathError{Op: "fork/exec", Path: root.Path, Err: started.Errno}
	}
	r.Tree = newTree(started.Root, r.cmd.Process.Pid)
	open.Store(r.Tree, nil)
	return r, nil
}

func (r *Reaper) listen(reports *gob.Decoder, pipe *os.File) {
	var exited report
	err := reports.Decode(&exited)
	if err != nil { // the root dies with its reaper
		exited.Status = syscall.WaitStatus(syscall.SIGKILL)
	}
	r.status <- exited.Status
	_, _ = io.Copy(io.Discard, pipe)
	pipe.Close()
	close(r.Ended)
}

// AwaitRoot waits until the root has exited, and returns its status in the format of os.ProcessState. Call it once.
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
	open.Delete(r.Tree)
	r.stdin.Close()
	err := r.cmd.Wait()
	if r.cmd.ProcessState.ExitCode() != 0 {
		return fmt.Errorf("%w, or may be: the node's reaper ended early: %w", ErrSurvived, err)
	}
	return nil
}
