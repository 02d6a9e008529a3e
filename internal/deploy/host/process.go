package host

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/deploy/process"
)

const (
	// finallyWithin is the timeout for a Finally command.
	finallyWithin = 30 * time.Second
	// lastWords is how long children may keep a process's output open after it exits.
	lastWords = time.Second
)

// localProcess is a local process.
type localProcess struct {
	cmd     *exec.Cmd
	reaper  *process.Reaper // nil if the tree is only a process group
	tree    *process.Tree
	log     string        // log file, if any
	logged  int64         // size of the log at the start
	keeper  *janitor      // janitor of the working directory, which kills the process if benchctl dies; may be nil
	janitor *janitor      // runs Finally if benchctl dies; may be nil
	gone    chan struct{} // closed once the process has exited, and a graceful stop of its tree is over
	ended   chan struct{} // closed once cleanup is complete

	stopping atomic.Bool   // SIGTERM was sent
	killed   chan struct{} // closed once SIGKILL was sent
	killOnce sync.Once

	how      string // exit status; set before `ended` is closed
	survivor error  // names a process that outlived the cleanup; set before `ended` is closed
}

// Start starts a process from an OS thread that stays alive as long as the process,
// because Linux sends the parent-death signal when the starting thread exits.
func (l *local) Start(_ context.Context, c Command) (Process, error) {
	c, err := c.asUser()
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Dir, cmd.Env = c.Dir, append(process.MakeEnv(nil), c.Env...)
	cmd.Stdout = c.Stdout
	cmd.Stderr = c.Stderr
	cmd.WaitDelay = lastWords
	cmd.SysProcAttr = attributes()
	p := &localProcess{
		cmd:    cmd,
		log:    c.Log,
		keeper: l.janitorOf(c.Dir),
		gone:   make(chan struct{}),
		ended:  make(chan struct{}),
		killed: make(chan struct{}),
	}
	if c.Log != "" {
		log, err := os.OpenFile(c.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
		if err != nil {
			return nil, err
		}
		defer log.Close()
		if p.logged, err = log.Seek(0, io.SeekEnd); err != nil {
			return nil, err
		}
		cmd.Stdout, cmd.Stderr = log, log
	}
	if len(c.Finally) > 0 {
		var err error
		p.janitor, err = startJanitor(c.Dir, cmd.Env, c.Finally, p.keeper)
		if err != nil {
			return nil, fmt.Errorf("start the /bin/sh watchdog that runs %s if benchctl is killed: %w", c.Finally[0], err)
		}
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		err := l.begin(p, c)
		started <- err
		if err == nil {
			p.finish(c.Finally)
			l.releaseReaper(p)
			l.forget(p)
		}
		if p.janitor != nil {
			p.janitor.dismiss()
		}
		close(p.ended)
	}()
	if err := <-started; err != nil {
		<-p.ended
		return nil, err
	}
	return p, nil
}

// begin starts a process unless the host is closed.
func (l *local) begin(p *localProcess, c Command) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return errClosed
	}
	var err error
	if c.Tree && process.Visible() {
		err = l.startTree(p, c)
	} else {
		err = p.startGroup()
	}
	if err != nil {
		return prereq.Exec(p.cmd.Path, err)
	}
	l.processes[p] = true
	p.tellJanitors("begun")
	return nil
}

// tellJanitors lets each janitor kill the process group first, so that a cleanup never races with the process.
func (p *localProcess) tellJanitors(what string) {
	p.keeper.tell(what, p.ID())
	p.janitor.tell(what, p.ID())
}

func (p *localProcess) startGroup() error {
	err := p.cmd.Start()
	if err == nil {
		p.tree = process.Group(p.cmd.Process.Pid)
	}
	return err
}

// finish waits for the process to exit, kills the rest of its tree, and runs the Finally command.
func (p *localProcess) finish(finally []string) {
	if p.reaper != nil {
		p.endTree()
	} else {
		p.endGroup()
	}
	p.tidy(finally)
	if p.survivor != nil && len(finally) > 0 { // the command may have more permissions
		p.survivor = p.tree.Signal(syscall.SIGKILL)
	}
}

func (p *localProcess) endTree() {
	p.how = p.reaper.AwaitRoot()
	p.tellJanitors("ended")
	if p.stopping.Load() { // a wrapper may exit long before its server has shut down
		select {
		case <-p.reaper.Ended:
		case <-p.killed:
		}
	}
	close(p.gone)
	p.survivor = p.tree.Signal(syscall.SIGKILL)
}

func (p *localProcess) endGroup() {
	// Until the process is reaped, its ID is reserved, and the group with that ID is certainly its own.
	// A process that writes to pipes is reaped first, so that its children can finish their output.
	unreaped := p.log != "" && p.tree.AwaitRoot()
	if !unreaped {
		_ = p.cmd.Wait() // the exit status is in ProcessState
	}
	close(p.gone)
	p.survivor = p.tree.Signal(syscall.SIGKILL)
	p.tree.Release()
	p.tellJanitors("ended")
	if unreaped {
		_ = p.cmd.Wait()
	}
	p.how = p.cmd.ProcessState.String()
}

func (l *local) forget(p *localProcess) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.processes, p)
}

// tidy runs the Finally command. A failure is only logged, because it often means that
// there was nothing to clean up.
func (p *localProcess) tidy(command []string) {
	if len(command) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), finallyWithin)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env = p.cmd.Dir, p.cmd.Env
	said, err := cmd.CombinedOutput()
	if err == nil {
		return
	}
	log, openErr := os.OpenFile(p.log, os.O_APPEND|os.O_WRONLY, 0)
	if openErr == nil {
		fmt.Fprintf(log, "%s: %v: %s\n", command[0], err, said)
		log.Close()
	}
}

func (p *localProcess) ID() int                { return p.tree.Root() }
func (p *localProcess) Logged() int64          { return p.logged }
func (p *localProcess) Ended() <-chan struct{} { return p.ended }
func (p *localProcess) How() string            { return p.how }

// Signal does nothing once the process is gone, because finish then kills the rest of its tree.
func (p *localProcess) Signal(s syscall.Signal) { _ = p.signal(s) }

func (p *localProcess) signal(s syscall.Signal) error {
	switch s {
	case syscall.SIGTERM:
		p.stopping.Store(true)
	case syscall.SIGKILL:
		defer p.killOnce.Do(func() { close(p.killed) })
	}
	select {
	case <-p.gone:
		return nil
	default:
		return p.tree.Signal(s)
	}
}

// Deliver waits after SIGKILL until the process has ended.
func (p *localProcess) Deliver(s syscall.Signal) error {
	if s == 0 {
		p.tree.Find()
		return nil
	}
	err := p.signal(s)
	if s != syscall.SIGKILL {
		return err
	}
	if err != nil {
		select {
		case <-p.gone:
		case <-time.After(lastWords): // the process itself has survived
			return err
		}
	}
	<-p.ended
	return p.survivor
}
