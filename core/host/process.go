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

	"github.com/benchctl/benchctl/core/internal/variables"
	"github.com/benchctl/benchctl/internal/prereq"
)

const (
	// finallyWithin bounds a command that ends what a process has left.
	finallyWithin = 30 * time.Second
	// lastWords is how long what a process has started can keep its output open once it
	// has ended itself.
	lastWords = time.Second
)

// process is a process of this machine.
type process struct {
	cmd     *exec.Cmd
	log     string        // the file that it prints to, if it does
	logged  int64         // how long that was
	keeper  *janitor      // of the folder that it runs in, which ends it should benchctl be killed; nil: there is none
	janitor *janitor      // who executes finally then; nil: there is none
	gone    chan struct{} // closed when it has been reaped
	ended   chan struct{} // closed when nothing is left of it
}

// Start starts a process from a thread that lives as long as it does, because on Linux
// the kernel kills it together with that thread.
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
		if p.janitor, err = hire(c.Dir, cmd.Env, c.Finally, p.keeper); err != nil {
			return nil, fmt.Errorf("start /bin/sh, which executes %s should benchctl be killed: %w", c.Finally[0], err)
		}
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
		err := l.begin(p)
		started <- err
		if err == nil {
			_ = cmd.Wait() // how it ended stands in ProcessState
			close(p.gone)
			// What it started and left behind goes with it.
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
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

// tidy executes a command that ends what the process has left. What goes wrong
// stands in the log: often there was nothing left.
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

// Signal leaves a process alone that has been reaped: its number may belong to another
// by now.
func (p *process) Signal(s syscall.Signal) {
	select {
	case <-p.gone:
	default:
		_ = syscall.Kill(-p.ID(), s)
	}
}
