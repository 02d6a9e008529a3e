package host

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"

	"github.com/benchctl/benchctl/internal/deployment/prereq"
	"github.com/benchctl/benchctl/internal/deployment/variables"
)

const (
	// finallyWithin is the timeout for a Finally command.
	finallyWithin = 30 * time.Second
	// lastWords is how long children may keep a process's output open after it exits.
	lastWords = time.Second
)

// process is a local process.
type process struct {
	cmd     *exec.Cmd
	log     string        // log file, if any
	logged  int64         // size of the log at the start
	keeper  *janitor      // janitor of the working directory, which kills the process if benchctl dies; may be nil
	janitor *janitor      // runs Finally if benchctl dies; may be nil
	gone    chan struct{} // closed once the process is reaped
	ended   chan struct{} // closed once cleanup is complete
}

// Start starts a process from an OS thread that stays alive as long as the process,
// because Linux sends the parent-death signal when the starting thread exits.
func (l *local) Start(_ context.Context, c Command) (Process, error) {
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Dir, cmd.Env = c.Dir, append(variables.Make(nil), c.Env...)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c.Stdout, c.Stderr, lastWords
	cmd.SysProcAttr = attributes()
	p := &process{cmd: cmd, log: c.Log, keeper: l.janitorOf(c.Dir), gone: make(chan struct{}), ended: make(chan struct{})}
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
		if p.janitor, err = startJanitor(c.Dir, cmd.Env, c.Finally, p.keeper); err != nil {
			return nil, fmt.Errorf("start the /bin/sh watchdog that runs %s if benchctl is killed: %w", c.Finally[0], err)
		}
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		err := l.begin(p)
		started <- err
		if err == nil {
			_ = cmd.Wait() // the exit status is in ProcessState
			close(p.gone)
			// Kill the process group so that no children are orphaned.
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
			awaitExited(cmd.Process.Pid)
			p.keeper.tell("ended", cmd.Process.Pid)
			p.tidy(c.Finally)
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
func (l *local) begin(p *process) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return errClosed
	}
	if err := p.cmd.Start(); err != nil {
		return prereq.Exec(p.cmd.Path, err)
	}
	l.processes[p] = true
	p.keeper.tell("begun", p.ID())
	return nil
}

func (l *local) forget(p *process) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.processes, p)
}

// tidy runs the Finally command. A failure is only logged, because it often means that
// there was nothing to clean up.
func (p *process) tidy(command []string) {
	if len(command) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), finallyWithin)
	defer cancel()
	cmd := exec.CommandContext(ctx, command[0], command[1:]...)
	cmd.Dir, cmd.Env = p.cmd.Dir, p.cmd.Env
	said, err := cmd.CombinedOutput()
	if log, opened := os.OpenFile(p.log, os.O_APPEND|os.O_WRONLY, 0); err != nil && opened == nil {
		fmt.Fprintf(log, "%s: %v: %s\n", command[0], err, said)
		log.Close()
	}
}

func (p *process) ID() int                { return p.cmd.Process.Pid }
func (p *process) Logged() int64          { return p.logged }
func (p *process) Ended() <-chan struct{} { return p.ended }
func (p *process) How() string            { return p.cmd.ProcessState.String() }

// Signal does nothing once the process is reaped, because its ID may have been reused.
func (p *process) Signal(s syscall.Signal) {
	select {
	case <-p.gone:
	default:
		_ = syscall.Kill(-p.ID(), s)
		if s == syscall.SIGSTOP {
			awaitStopped(p.ID())
		}
	}
}
