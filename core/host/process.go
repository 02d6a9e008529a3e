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

	"github.com/benchctl/benchctl/internal/deployment/envvars"
	"github.com/benchctl/benchctl/internal/deployment/prereq"
	"github.com/benchctl/benchctl/internal/deployment/proctree"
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
	mark    proctree.Mark // empty without Command.Tree
	tree    *proctree.Tree
	log     string        // log file, if any
	logged  int64         // size of the log at the start
	keeper  *janitor      // janitor of the working directory, which kills the process if benchctl dies; may be nil
	janitor *janitor      // kills the tree and runs Finally if benchctl dies; may be nil
	gone    chan struct{} // closed once the process has exited
	ended   chan struct{} // closed once cleanup is complete

	survivor error // names a process that outlived the cleanup; set before `ended` is closed
}

// Start starts a process from an OS thread that stays alive as long as the process,
// because Linux sends the parent-death signal when the starting thread exits.
func (l *local) Start(_ context.Context, c Command) (Process, error) {
	cmd := exec.Command(c.Args[0], c.Args[1:]...)
	cmd.Dir, cmd.Env = c.Dir, append(envvars.Make(nil), c.Env...)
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
	if len(c.Finally) > 0 || c.Tree && p.keeper == nil {
		dir := c.Dir
		if len(c.Finally) == 0 { // it runs no command, and must not look like a process of the node
			dir = "/"
		}
		var err error
		p.janitor, err = startJanitor(dir, cmd.Env, c.Finally, p.keeper)
		if err != nil {
			task := "kills " + c.Args[0]
			if len(c.Finally) > 0 {
				task = "runs " + c.Finally[0]
			}
			return nil, fmt.Errorf("start the /bin/sh watchdog that %s if benchctl is killed: %w", task, err)
		}
	}
	if c.Tree {
		p.mark = proctree.NewMark()
		if file := p.mark.File(); file != nil {
			defer file.Close()
			cmd.ExtraFiles = []*os.File{file}
		}
		p.keeper.tellMark(p.mark)
		p.janitor.tellMark(p.mark)
	}
	started := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with the goroutine
		err := l.begin(p)
		started <- err
		if err == nil {
			p.finish(c.Finally)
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
	p.tree = proctree.New(p.ID(), p.mark)
	l.processes[p] = true
	p.keeper.tell("begun", p.ID())
	return nil
}

// finish waits for the process to exit, kills the rest of its tree, and runs the Finally command.
func (p *process) finish(finally []string) {
	// Until the process is reaped, its ID is reserved, and the group with that ID is certainly its own.
	// A process that writes to pipes is reaped first, so that its children can finish their output.
	unreaped := (p.mark != "" || p.log != "") && p.tree.AwaitRoot()
	if !unreaped {
		_ = p.cmd.Wait() // the exit status is in ProcessState
	}
	close(p.gone)
	p.survivor = p.tree.Signal(syscall.SIGKILL)
	p.tree.Release()
	p.keeper.tell("ended", p.ID())
	if unreaped {
		_ = p.cmd.Wait()
	}
	p.tidy(finally)
	if p.survivor != nil && len(finally) > 0 { // the command may have more permissions
		p.survivor = p.tree.Signal(syscall.SIGKILL)
	}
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

// Signal does nothing once the process has exited, because finish then kills the rest of its tree.
func (p *process) Signal(s syscall.Signal) { _ = p.signal(s) }

func (p *process) signal(s syscall.Signal) error {
	select {
	case <-p.gone:
		return nil
	default:
		return p.tree.Signal(s)
	}
}

// Deliver is like Signal, but fails if SIGSTOP or SIGKILL left a process running. After SIGKILL
// it waits until the process has ended. Signal 0 only searches for the tree's processes.
func (p *process) Deliver(s syscall.Signal) error {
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
